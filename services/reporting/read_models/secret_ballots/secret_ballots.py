"""
The read model of secret ballots: their setup, voter credentials, hashes of votes and key holders' messages.

It never contains a voter's choice, because the log does not.
"""

from itertools import count

from services.reporting.engine.columns import (
    boolean_column,
    code_column,
    define_table,
    digest_column,
    event_hash_column,
    integer_column,
    json_column,
    mark_log_order_dependent,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projected_entry import ProjectedEntry, format_log_time
from services.reporting.engine.projection import Projection
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.voting.rounds import places
lazy from services.reporting.engine.rows import BufferedRows, Row

elections = define_table(
    "elections",
    "Phiếu kín: nội dung đã chốt",
    "Secret ballots: their set-up",
    code_column("cycle", key=True),
    code_column("ballot", key=True),
    code_column("state"),
    mark_log_order_dependent(
        code_column("uuid", "mã riêng của phiếu kín", "unique id of the secret ballot")
    ),
    code_column("about"),
    json_column("nominees"),
    code_column("form", "mẫu phiếu", "form of the ballot"),
    code_column("previous"),
    event_hash_column("drafted_by", "mã băm sự kiện chuẩn bị", "event hash of the draft"),
    json_column("trustees_wanted", "các nhóm người giữ khóa", "groups of trustees"),
    code_column("keys_of", "dùng khóa của phiếu", "ballot whose keys are reused"),
    integer_column(
        "min_ballots", "số phiếu ít nhất để kiểm", "minimum number of votes for decryption"
    ),
    integer_column(
        "decrypt_hours", "số giờ để mở kết quả", "hours allowed for decrypting the tally"
    ),
    integer_column("complaint_days", "số ngày khiếu nại", "days for complaints"),
    mark_log_order_dependent(
        digest_column("fingerprint", "mã băm nội dung phiếu", "fingerprint of the election")
    ),
    mark_log_order_dependent(
        text_column("election_text", "toàn văn nội dung phiếu", "exact text of the election")
    ),
    json_column("roll"),
    timestamp_column("closes"),
    integer_column("box_opened", "lúc mở hòm, giây", "when the box opened, in seconds"),
    integer_column("counted", "số phiếu được cộng", "votes that were added up"),
    mark_log_order_dependent(text_column("encrypted_sum", "tổng đã mã hóa", "the encrypted sum")),
    json_column("sums", "các tổng đã mở", "decrypted sums"),
    text_column("void_reason"),
    position_column(),
)
credentials = define_table(
    "credentials",
    "Thẻ cử tri đã đăng ký",
    "Registered credentials",
    code_column("cycle", key=True),
    code_column("ballot", key=True),
    code_column("unit", key=True),
    mark_log_order_dependent(
        text_column("credential", "phần công khai của thẻ cử tri", "public half of a credential")
    ),
    timestamp_column("rx"),
    position_column(),
)
secret_votes = define_table(
    "secret_votes",
    "Phiếu kín trong hòm, theo mã tra cứu",
    "Votes in the secret box, by tracker",
    code_column("cycle", key=True),
    code_column("ballot", key=True),
    code_column("unit", key=True),
    integer_column("sequence", "lần bỏ phiếu", "number of the member's vote", key=True),
    mark_log_order_dependent(digest_column("tracker", "mã tra cứu", "tracker", index=True)),
    boolean_column(
        "checked",
        "chính đơn vị bỏ phiếu xác nhận đã tìm thấy",
        "the voter confirmed finding the tracker",
    ),
    timestamp_column("rx"),
    event_hash_column(),
    position_column(),
)
key_shares = define_table(
    "key_shares",
    "Người giữ khóa kiểm phiếu",
    "Trustees and their keys",
    code_column("cycle", key=True),
    code_column("ballot", key=True),
    integer_column("trustee", "số của người giữ khóa", "trustee's number", key=True),
    text_column("source"),
    code_column("office"),
    mark_log_order_dependent(json_column("committed", "cam kết khóa", "commitment to the key")),
    mark_log_order_dependent(json_column("shared_out", "mảnh khóa đã niêm phong", "sealed shares")),
    mark_log_order_dependent(
        json_column("key_published", "phần khóa công bố", "published part of the key")
    ),
    mark_log_order_dependent(json_column("key_confirmed", "khóa đã xác nhận", "confirmed key")),
    boolean_column("drilled", "đã thử khóa", "the key share was tested"),
    mark_log_order_dependent(text_column("decryption", "phần giải mã", "partial decryption")),
    boolean_column("destroyed", "đã hủy mảnh khóa", "the share is destroyed"),
)

SECRET_BALLOTS = Projection(
    "secret-ballots",
    "Phiếu kín",
    "Secret ballots",
    1,
    elections,
    credentials,
    secret_votes,
    key_shares,
)


@SECRET_BALLOTS.on(s.ElectionDrafted)
def _on_election_drafted(
    entry: ProjectedEntry, data: s.ElectionDrafted, rows: BufferedRows
) -> None:
    rows.put(
        elections,
        cycle=entry.subject,
        ballot=data.ballot,
        state="drafted",
        uuid=data.uuid,
        about=data.about,
        nominees=list(data.nominees),
        form=data.form,
        previous=data.previous,
        drafted_by=entry.hash,
        trustees_wanted=[group.model_dump(mode="json") for group in data.trustees],
        keys_of=data.keys_of,
        min_ballots=data.min_ballots,
        decrypt_hours=data.decrypt_hours,
        complaint_days=data.complaint_days,
        position=entry.position,
    )
    offices = [holder.office for group in data.trustees for holder in group.holders]
    for seat, office in zip(places(data.trustees), offices, strict=True):
        rows.put(
            key_shares,
            cycle=entry.subject,
            ballot=data.ballot,
            trustee=seat.owner,
            source=seat.source,
            office=office,
            drilled=False,
            destroyed=False,
        )


@SECRET_BALLOTS.on(s.TrusteeCommitted)
def _on_trustee_commitment(
    entry: ProjectedEntry, data: s.TrusteeCommitted, rows: BufferedRows
) -> None:
    _store_trustee_message(entry, data, rows, "committed", "certificate", "coefexps")


@SECRET_BALLOTS.on(s.TrusteePublished)
def _on_trustee_key_data_published(
    entry: ProjectedEntry, data: s.TrusteePublished, rows: BufferedRows
) -> None:
    _store_trustee_message(entry, data, rows, "key_published", "certificate", "coefexps")


@SECRET_BALLOTS.on(s.TrusteeSharesSealed)
def _on_trustee_shares_encrypted(
    entry: ProjectedEntry, data: s.TrusteeSharesSealed, rows: BufferedRows
) -> None:
    _store_trustee_message(entry, data, rows, "shared_out", "approval", "shares")


@SECRET_BALLOTS.on(s.TrusteeKeyConfirmed)
def _on_trustee_key_confirmed(
    entry: ProjectedEntry, data: s.TrusteeKeyConfirmed, rows: BufferedRows
) -> None:
    _store_trustee_message(entry, data, rows, "key_confirmed", "public_key", "proof", "signature")


@SECRET_BALLOTS.on(s.ElectionFixed)
def _on_election_parameters_fixed(
    entry: ProjectedEntry, data: s.ElectionFixed, rows: BufferedRows
) -> None:
    rows.upsert(
        elections,
        entry.subject,
        data.ballot,
        state="fixed",
        fingerprint=data.fingerprint,
        election_text=data.election,
    )


@SECRET_BALLOTS.on(s.TrusteeDrillPassed)
def _on_test_decryption_passed(
    entry: ProjectedEntry, data: s.TrusteeDrillPassed, rows: BufferedRows
) -> None:
    rows.upsert(key_shares, entry.subject, data.ballot, data.owner, drilled=True)


@SECRET_BALLOTS.on(s.CredentialRegistered)
def _on_credential_registered(
    entry: ProjectedEntry, data: s.CredentialRegistered, rows: BufferedRows
) -> None:
    rows.put(
        credentials,
        cycle=entry.subject,
        ballot=data.ballot,
        unit=entry.unit or entry.source,
        credential=data.credential,
        rx=entry.rx,
        position=entry.position,
    )


@SECRET_BALLOTS.on(b.BallotOpened)
def _on_ballot_opened(entry: ProjectedEntry, data: b.BallotOpened, rows: BufferedRows) -> None:
    if data.mode == "secret":
        rows.upsert(elections, entry.subject, data.ballot, closes=format_log_time(data.closes))


@SECRET_BALLOTS.on(b.RollFrozen)
def _on_voter_roll_frozen(entry: ProjectedEntry, data: b.RollFrozen, rows: BufferedRows) -> None:
    if _get_election(entry, data.ballot, rows):
        rows.upsert(elections, entry.subject, data.ballot, roll=list(data.roll))


@SECRET_BALLOTS.on(b.BallotExtended)
def _on_ballot_extended(entry: ProjectedEntry, data: b.BallotExtended, rows: BufferedRows) -> None:
    if _get_election(entry, data.ballot, rows):
        rows.upsert(elections, entry.subject, data.ballot, closes=format_log_time(data.closes))


@SECRET_BALLOTS.on(s.ElectionOpened)
def _on_election_opened(entry: ProjectedEntry, data: s.ElectionOpened, rows: BufferedRows) -> None:
    rows.upsert(elections, entry.subject, data.ballot, state="open", box_opened=data.timestamp)


@SECRET_BALLOTS.on(s.SecretVoteCast)
def _on_secret_vote_cast(entry: ProjectedEntry, data: s.SecretVoteCast, rows: BufferedRows) -> None:
    rows.put(
        secret_votes,
        cycle=entry.subject,
        ballot=data.ballot,
        unit=entry.unit or entry.source,
        sequence=data.sequence,
        tracker=data.tracker,
        checked=False,
        rx=entry.rx,
        hash=entry.hash,
        position=entry.position,
    )


@SECRET_BALLOTS.on(s.TrackerChecked)
def _on_voter_confirmed_vote(
    entry: ProjectedEntry, data: s.TrackerChecked, rows: BufferedRows
) -> None:
    unit = entry.unit or entry.source
    for sequence in count(1):
        vote = rows.get(secret_votes, entry.subject, data.ballot, unit, sequence)
        if vote is None:
            return
        if vote["tracker"] == data.tracker:
            rows.upsert(secret_votes, entry.subject, data.ballot, unit, sequence, checked=True)
            return


@SECRET_BALLOTS.on(s.TallyEncrypted)
def _on_tally_encrypted(entry: ProjectedEntry, data: s.TallyEncrypted, rows: BufferedRows) -> None:
    rows.upsert(
        elections,
        entry.subject,
        data.ballot,
        state="closed",
        counted=data.counted,
        encrypted_sum=data.tally,
    )


@SECRET_BALLOTS.on(s.PartiallyDecrypted)
def _on_partial_decryption(
    entry: ProjectedEntry, data: s.PartiallyDecrypted, rows: BufferedRows
) -> None:
    rows.upsert(key_shares, entry.subject, data.ballot, data.owner, decryption=data.decryption)


@SECRET_BALLOTS.on(s.ResultPublished)
def _on_result_published(
    entry: ProjectedEntry, data: s.ResultPublished, rows: BufferedRows
) -> None:
    sums = [list(row) for row in data.result]
    rows.upsert(elections, entry.subject, data.ballot, state="counted", sums=sums)


@SECRET_BALLOTS.on(b.BallotVoided)
def _on_ballot_voided(entry: ProjectedEntry, data: b.BallotVoided, rows: BufferedRows) -> None:
    if _get_election(entry, data.ballot, rows):
        rows.upsert(elections, entry.subject, data.ballot, state="void", void_reason=data.reason)


@SECRET_BALLOTS.on(s.KeyShareDestroyed)
def _on_key_share_destroyed(
    entry: ProjectedEntry, data: s.KeyShareDestroyed, rows: BufferedRows
) -> None:
    rows.upsert(key_shares, entry.subject, data.ballot, data.owner, destroyed=True)


def _store_trustee_message(
    entry: ProjectedEntry, data: s.TrusteeEvent, rows: BufferedRows, column: str, *names: str
) -> None:
    message = data.model_dump(mode="json", include=set(names))
    rows.upsert(key_shares, entry.subject, data.ballot, data.owner, **{column: message})


def _get_election(entry: ProjectedEntry, ballot: str, rows: BufferedRows) -> Row | None:
    return rows.get(elections, entry.subject, ballot)
