"""
The read model of secret ballots: their setup, voter credentials, hashes of votes and key holders' messages.

It never contains a voter's choice, because the log does not.
"""

from __future__ import annotations

from itertools import count
from typing import TYPE_CHECKING

from services.reporting.columns import (
    code,
    digest,
    document,
    event_hash,
    flag,
    log_dependent,
    moment,
    number,
    position,
    read_model,
    text,
)
from services.reporting.projected_entry import format_log_time
from services.reporting.projection import Projection
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.voting.rounds import places

if TYPE_CHECKING:
    from services.reporting.projected_entry import ProjectedEntry
    from services.reporting.rows import Row, Rows

elections = read_model(
    "elections",
    "Phiếu kín: nội dung đã chốt",
    "Secret ballots: their set-up",
    code("cycle", key=True),
    code("ballot", key=True),
    code("state"),
    log_dependent(code("uuid", "mã riêng của phiếu kín", "unique id of the secret ballot")),
    code("about"),
    document("nominees"),
    code("form", "mẫu phiếu", "form of the ballot"),
    code("previous"),
    event_hash("drafted_by", "mã băm sự kiện chuẩn bị", "event hash of the draft"),
    document("trustees_wanted", "các nhóm người giữ khóa", "groups of trustees"),
    code("keys_of", "dùng khóa của phiếu", "ballot whose keys are reused"),
    number("min_ballots", "số phiếu ít nhất để kiểm", "minimum number of votes for decryption"),
    number("decrypt_hours", "số giờ để mở kết quả", "hours allowed for decrypting the tally"),
    number("complaint_days", "số ngày khiếu nại", "days for complaints"),
    log_dependent(digest("fingerprint", "mã băm nội dung phiếu", "fingerprint of the election")),
    log_dependent(text("election_text", "toàn văn nội dung phiếu", "exact text of the election")),
    document("roll"),
    moment("closes"),
    number("box_opened", "lúc mở hòm, giây", "when the box opened, in seconds"),
    number("counted", "số phiếu được cộng", "votes that were added up"),
    log_dependent(text("encrypted_sum", "tổng đã mã hóa", "the encrypted sum")),
    document("sums", "các tổng đã mở", "decrypted sums"),
    text("void_reason"),
    position(),
)
credentials = read_model(
    "credentials",
    "Thẻ cử tri đã đăng ký",
    "Registered credentials",
    code("cycle", key=True),
    code("ballot", key=True),
    code("unit", key=True),
    log_dependent(
        text("credential", "phần công khai của thẻ cử tri", "public half of a credential")
    ),
    moment("rx"),
    position(),
)
secret_votes = read_model(
    "secret_votes",
    "Phiếu kín trong hòm, theo mã tra cứu",
    "Votes in the secret box, by tracker",
    code("cycle", key=True),
    code("ballot", key=True),
    code("unit", key=True),
    number("sequence", "lần bỏ phiếu", "number of the member's vote", key=True),
    log_dependent(digest("tracker", "mã tra cứu", "tracker", index=True)),
    flag(
        "checked",
        "chính đơn vị bỏ phiếu xác nhận đã tìm thấy",
        "the voter confirmed finding the tracker",
    ),
    moment("rx"),
    event_hash(),
    position(),
)
key_shares = read_model(
    "key_shares",
    "Người giữ khóa kiểm phiếu",
    "Trustees and their keys",
    code("cycle", key=True),
    code("ballot", key=True),
    number("trustee", "số của người giữ khóa", "trustee's number", key=True),
    text("source"),
    code("office"),
    log_dependent(document("committed", "cam kết khóa", "commitment to the key")),
    log_dependent(document("shared_out", "mảnh khóa đã niêm phong", "sealed shares")),
    log_dependent(document("key_published", "phần khóa công bố", "published part of the key")),
    log_dependent(document("key_confirmed", "khóa đã xác nhận", "confirmed key")),
    flag("drilled", "đã thử khóa", "the key share was tested"),
    log_dependent(text("decryption", "phần giải mã", "partial decryption")),
    flag("destroyed", "đã hủy mảnh khóa", "the share is destroyed"),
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
def _on_election_drafted(entry: ProjectedEntry, data: s.ElectionDrafted, rows: Rows) -> None:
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
def _on_trustee_committed(entry: ProjectedEntry, data: s.TrusteeCommitted, rows: Rows) -> None:
    _store_trustee_message(entry, data, rows, "committed", "certificate", "coefexps")


@SECRET_BALLOTS.on(s.TrusteePublished)
def _on_trustee_published(entry: ProjectedEntry, data: s.TrusteePublished, rows: Rows) -> None:
    _store_trustee_message(entry, data, rows, "key_published", "certificate", "coefexps")


@SECRET_BALLOTS.on(s.TrusteeSharesSealed)
def _on_trustee_shares_sealed(
    entry: ProjectedEntry, data: s.TrusteeSharesSealed, rows: Rows
) -> None:
    _store_trustee_message(entry, data, rows, "shared_out", "approval", "shares")


@SECRET_BALLOTS.on(s.TrusteeKeyConfirmed)
def _on_trustee_key_confirmed(
    entry: ProjectedEntry, data: s.TrusteeKeyConfirmed, rows: Rows
) -> None:
    _store_trustee_message(entry, data, rows, "key_confirmed", "public_key", "proof", "signature")


@SECRET_BALLOTS.on(s.ElectionFixed)
def _on_election_fixed(entry: ProjectedEntry, data: s.ElectionFixed, rows: Rows) -> None:
    rows.upsert(
        elections,
        entry.subject,
        data.ballot,
        state="fixed",
        fingerprint=data.fingerprint,
        election_text=data.election,
    )


@SECRET_BALLOTS.on(s.TrusteeDrillPassed)
def _on_trustee_drill_passed(entry: ProjectedEntry, data: s.TrusteeDrillPassed, rows: Rows) -> None:
    rows.upsert(key_shares, entry.subject, data.ballot, data.owner, drilled=True)


@SECRET_BALLOTS.on(s.CredentialRegistered)
def _on_credential_registered(
    entry: ProjectedEntry, data: s.CredentialRegistered, rows: Rows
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


@SECRET_BALLOTS.on(b.BallotOpened, fills=False)
def _on_ballot_opened(entry: ProjectedEntry, data: b.BallotOpened, rows: Rows) -> None:
    if data.mode == "secret":
        rows.upsert(elections, entry.subject, data.ballot, closes=format_log_time(data.closes))


@SECRET_BALLOTS.on(b.RollFrozen, fills=False)
def _on_roll_frozen(entry: ProjectedEntry, data: b.RollFrozen, rows: Rows) -> None:
    if _get_election(entry, data.ballot, rows):
        rows.upsert(elections, entry.subject, data.ballot, roll=list(data.roll))


@SECRET_BALLOTS.on(b.BallotExtended, fills=False)
def _on_ballot_extended(entry: ProjectedEntry, data: b.BallotExtended, rows: Rows) -> None:
    if _get_election(entry, data.ballot, rows):
        rows.upsert(elections, entry.subject, data.ballot, closes=format_log_time(data.closes))


@SECRET_BALLOTS.on(s.ElectionOpened)
def _on_election_opened(entry: ProjectedEntry, data: s.ElectionOpened, rows: Rows) -> None:
    rows.upsert(elections, entry.subject, data.ballot, state="open", box_opened=data.timestamp)


@SECRET_BALLOTS.on(s.SecretVoteCast)
def _on_secret_vote_cast(entry: ProjectedEntry, data: s.SecretVoteCast, rows: Rows) -> None:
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
def _on_tracker_checked(entry: ProjectedEntry, data: s.TrackerChecked, rows: Rows) -> None:
    unit = entry.unit or entry.source
    for sequence in count(1):
        vote = rows.get(secret_votes, entry.subject, data.ballot, unit, sequence)
        if vote is None:
            return
        if vote["tracker"] == data.tracker:
            rows.upsert(secret_votes, entry.subject, data.ballot, unit, sequence, checked=True)
            return


@SECRET_BALLOTS.on(s.TallyEncrypted)
def _on_tally_encrypted(entry: ProjectedEntry, data: s.TallyEncrypted, rows: Rows) -> None:
    rows.upsert(
        elections,
        entry.subject,
        data.ballot,
        state="closed",
        counted=data.counted,
        encrypted_sum=data.tally,
    )


@SECRET_BALLOTS.on(s.PartiallyDecrypted)
def _on_partially_decrypted(entry: ProjectedEntry, data: s.PartiallyDecrypted, rows: Rows) -> None:
    rows.upsert(key_shares, entry.subject, data.ballot, data.owner, decryption=data.decryption)


@SECRET_BALLOTS.on(s.ResultPublished)
def _on_result_published(entry: ProjectedEntry, data: s.ResultPublished, rows: Rows) -> None:
    sums = [list(row) for row in data.result]
    rows.upsert(elections, entry.subject, data.ballot, state="counted", sums=sums)


@SECRET_BALLOTS.on(b.BallotVoided, fills=False)
def _on_ballot_voided(entry: ProjectedEntry, data: b.BallotVoided, rows: Rows) -> None:
    if _get_election(entry, data.ballot, rows):
        rows.upsert(elections, entry.subject, data.ballot, state="void", void_reason=data.reason)


@SECRET_BALLOTS.on(s.KeyShareDestroyed)
def _on_key_share_destroyed(entry: ProjectedEntry, data: s.KeyShareDestroyed, rows: Rows) -> None:
    rows.upsert(key_shares, entry.subject, data.ballot, data.owner, destroyed=True)


def _store_trustee_message(
    entry: ProjectedEntry, data: s.TrusteeEvent, rows: Rows, column: str, *names: str
) -> None:
    message = data.model_dump(mode="json", include=set(names))
    rows.upsert(key_shares, entry.subject, data.ballot, data.owner, **{column: message})


def _get_election(entry: ProjectedEntry, ballot: str, rows: Rows) -> Row | None:
    return rows.get(elections, entry.subject, ballot)
