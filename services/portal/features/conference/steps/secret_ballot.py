"""The presiding unit's steps in an electronic secret ballot: drafting, opening and voiding it."""

from collections.abc import Callable, Sequence
from datetime import datetime, timedelta
from typing import Final

from services.ballots import queries as ballots
from services.portal.core.forms.form_parsing import format_input, parse_local_datetime
from services.portal.core.workspace.facts import Fault
from services.portal.core.workspace.tabs import Link
from services.portal.features.conference.authority_shares import (
    keepers_of_ballot,
    keepers_of_new_key,
)
from services.portal.features.conference.steps.step import Screen, Step
from services.portal.features.conference.vote_cells import question_title
from services.portal.features.secret_ballots.secret_drafts import new_uuid
from thidua.clock import format_instant
from thidua.contracts import ballots as b
from thidua.contracts.secret_ballots import ElectionDrafted
from thidua.excel.cells import CellFaultError
from thidua.refusals import Code
from thidua.words.codes import Word
lazy from services.portal.core.workspace.cells import Cell

_UNITS_NEEDED: Final = 2
_MINUTES: Final = 10
_NOT_A_TIME: Final = Word("Cần giờ và ngày, ví dụ 08:00 21/11/2020.", "Such as 08:00 21/11/2020.")
_SAME_TRUSTEE: Final = Word(
    "Hãy chọn ba đơn vị giữ khóa khác nhau.", "Choose three different trustees."
)
_NOMINEES_HOLD_KEY: Final = Word(
    "Khi chỉ các đơn vị giữ khóa, nhiều nhất một đơn vị giữ khóa được có tên trên phiếu. Hãy đổi đơn vị giữ khóa, hoặc để cơ quan chủ trì cùng giữ.",
    "If only units hold the key, at most one of them may be a nominee. Choose other trustees, or include the authority.",
)


def drafting_step(
    screen: Screen, title: str, offered: ElectionDrafted, nominees: Sequence[str]
) -> Step:
    """Complete the *offered* draft with the *nominees* and the chosen trustees."""
    t = screen.t
    units = screen.state.possible_trustees(offered.conference, nominees)
    names = {unit: screen.name(unit) for unit in screen.year.formatter.sort_as_listed(units)}
    seats = [
        screen.cell(
            f"trustee/{number}",
            "choice",
            f"{t('Đơn vị giữ khóa mới', 'Trustee of a new key')} {number}",
            unit,
            names,
        )
        for number, unit in enumerate(units[: _UNITS_NEEDED + 1], 1)
    ]
    chosen = [*dict.fromkeys(seat.value for seat in seats if seat.value in names)]
    kept = screen.state.reusable_keys(offered.conference)
    # Only a further round has nominees that this form cannot change.
    allows_one_group = not offered.previous or len({*units} - {*nominees}) >= _UNITS_NEEDED
    options = _key_options(screen, kept, allows_one_group=allows_one_group)
    suggested = next(iter(options))
    # With the authority's two shares, a record keeper among the units would hold three of five.
    if suggested == "both" and allows_one_group and screen.state.record_keepers & {*chosen}:
        suggested = "units"
    keys = screen.cell(
        "keys",
        "choice",
        t("Ai giữ khóa kiểm phiếu", "Who holds the key"),
        suggested,
        options,
    )
    values = dict(offered) | {"nominees": nominees, "uuid": new_uuid()}
    faults = []
    if kept and keys.value == "kept":
        values |= {"keys_of": kept.ballot, "trustees": kept.trustees}
    elif len(chosen) <= _UNITS_NEEDED:
        faults.append(Fault(seats[-1], _SAME_TRUSTEE))
    else:
        of_authority, of_units = ballots.trustee_groups(screen.authority, chosen)
        values["trustees"] = (of_authority, of_units)
        if keys.value == "units":
            values["trustees"] = (of_units,)
    drafted = screen.act(ElectionDrafted, keys, **values)
    return Step(
        name=f"draft {offered.about} {offered.ballot} {kept and kept.ballot}",
        title=title,
        decision=keys,
        fields=seats,
        button=t("Ký và chuẩn bị phiếu kín", "Sign and prepare the ballot"),
        facts=[
            *faults,
            drafted._replace(refusal_advice=(Code.TRUSTEES_INVALID, _NOMINEES_HOLD_KEY)),
        ],
    )


def _key_options(
    screen: Screen, kept: ElectionDrafted | None, *, allows_one_group: bool
) -> dict[str, str]:
    t = screen.t
    authority = screen.name(screen.authority)
    options = {}
    if kept:
        sources = dict.fromkeys(one.source for group in kept.trustees for one in group.holders)
        holders = ", ".join(screen.name(source.rpartition("/")[2]) for source in sources)
        options["kept"] = t(
            f"Dùng lại khóa trước, nếu mọi người giữ khóa đều có mặt và còn máy: {holders}.",
            f"The earlier key, if every trustee is here with her device: {holders}.",
        )
        if keepers := keepers_of_ballot(screen.request, screen.year.cycle, kept):
            options["kept"] += _keeper_warning(screen, keepers)
        if absent := ", ".join(map(screen.name, screen.state.absent_from_last_decryption(kept))):
            options["kept"] += t(
                f" Lần trước không góp khóa: {absent}; hãy hỏi lại xem người và máy còn ở đây không.",
                f" Took no part in the last decryption: {absent}; check that she and her device are here.",
            )
    options["both"] = t(
        f"Khóa mới: {authority} (hai phần) và ba đơn vị dưới đây. Mở kết quả cần cơ quan này và hai đơn vị.",
        f"A new key: {authority} (two shares) and the three units below. Decrypting needs that office and two units.",
    )
    if keepers := keepers_of_new_key(screen.request, screen.authority):
        options["both"] += _keeper_warning(screen, keepers)
    if allows_one_group:
        options["units"] = t(
            "Khóa mới: chỉ ba đơn vị dưới đây, trong đó nhiều nhất một đơn vị có tên trên phiếu. Hai trong ba đơn vị này thông đồng thì đọc được từng phiếu.",
            "A new key: only the three units below, with at most one nominee among them. Any two of them could together read each vote.",
        )
    return options


def _keeper_warning(screen: Screen, keepers: str) -> str:
    authority = screen.name(screen.authority)
    return screen.t(
        f" Lưu ý: các phần khóa của {authority} {keepers}, vì cơ quan giữ sổ dùng khóa ký của cơ quan chủ trì.",
        f" Note that the shares of {authority} are {keepers}, because the record keeper has the authority's signing key.",
    )


def closing_rule(secret: ballots.SecretProgress, t: Callable[[str, str], str]) -> str:
    """Say whether the rulebook lets a ballot close before its time."""
    if secret.closes_early:
        return t(
            "Theo quy chế, hòm tự đóng sớm khi mọi đơn vị đã đăng ký bỏ phiếu xong.",
            "Under the rulebook, it closes early once every registered unit has voted.",
        )
    return t(
        "Quy chế cho bỏ phiếu lại đến hết giờ, nên hòm không đóng sớm, dù mọi đơn vị đã bỏ phiếu.",
        "The rulebook lets units vote again until the time is up, so it does not close early, even if all have voted.",
    )


def opening_step(screen: Screen, secret: ballots.SecretProgress) -> Step:
    """Open a drafted ballot, once the presiding unit has ticked each present unit that will have no vote."""
    t = screen.t
    draft = secret.draft
    title = f"{t('Mở hòm phiếu', 'Open the ballot')}: {question_title(screen.year, draft.about, draft.for_year)}"
    if not secret.can_open:
        note = t(
            "Nút mở hiện ở đây khi mọi người giữ khóa đã đối chiếu và đủ số đơn vị đăng ký.",
            "The button appears here once all trustees have confirmed and enough units have registered.",
        )
        return Step(title=title, notes=[note])
    excluded = [
        screen.cell(f"unregistered/{unit}", "yes", screen.name(unit))
        for unit in screen.year.formatter.sort_as_listed(secret.awaited_voters)
    ]
    faults = [_unconfirmed(cell) for cell in excluded if not cell.value]
    limit, closes = _time_limit(screen, draft)
    if closes is None:
        faults.append(Fault(limit, _NOT_A_TIME))
    notes = [
        closing_rule(secret, t),
        t(
            f"Khi đã có {secret.quorum} đơn vị bỏ phiếu thì không gia hạn được nữa.",
            f"No extension is possible once {secret.quorum} units have voted.",
        ),
    ]
    if absent := set(secret.trustees) - secret.present - {screen.authority}:
        notes.append(
            f"{t('Đơn vị giữ khóa đang vắng', 'Absent trustees')}: {screen.names(absent)}."
        )
    opened = ballots.build_opening_event_from_draft(draft, closes)
    return Step(
        name=f"open {draft.ballot}",
        title=title,
        notes=notes,
        units=excluded,
        legend=t(
            "Chưa đăng ký. Hãy chờ, hoặc đánh dấu để xác nhận đơn vị sẽ không được bỏ phiếu",
            "Not registered. Wait, or tick each to confirm that it will have no vote",
        ),
        fields=[limit],
        button=t("Ký và mở hòm phiếu", "Sign and open the ballot"),
        facts=[*faults, screen.act(b.BallotOpened, limit, **dict(opened))],
    )


def _unconfirmed(cell: Cell) -> Fault:
    message = Word(
        f"{cell.label} chưa đăng ký nên sẽ không được bỏ phiếu. Hãy chờ đơn vị đăng ký, hoặc đánh dấu để xác nhận.",
        f"{cell.label} has not registered, so it would have no vote. Wait for it, or tick it to confirm.",
    )
    return Fault(cell, message)


def _time_limit(screen: Screen, draft: ElectionDrafted) -> tuple[Cell, datetime | None]:
    if draft.conference:
        return screen.time_limit(_MINUTES)
    tomorrow = format_input("moment", format_instant(screen.request.now + timedelta(days=1)))
    cell = screen.cell("closes", "line", screen.t("Đóng hòm lúc", "Closes at"), tomorrow)
    try:
        return cell, parse_local_datetime(cell.text)
    except CellFaultError:
        return cell, None


def voiding_step(screen: Screen, secret: ballots.SecretProgress) -> Step:
    t = screen.t
    draft = secret.draft
    usual = "Thiếu người giữ khóa hoặc máy giữ khóa"
    note = t(
        "Sau khi hủy, hãy chuẩn bị lại với khóa mới hoặc dùng phiếu giấy. Các đơn vị phải đăng ký lại; phiếu đã bỏ không được mở.",
        "Afterwards, prepare it again with a new key, or use paper slips. The units must register again, and no cast vote is opened.",
    )
    if secret.stage == "unused":
        usual = "Đã chuẩn bị nhưng không dùng đến"
        note = t(
            "Cuộc này không còn mở được. Hủy rồi thì người giữ khóa mới hủy được phần khóa.",
            "It can no longer be opened. The trustees can destroy their shares only after it is voided.",
        )
    reason = screen.cell("reason", "line", t("Lý do", "Reason"), usual)
    return Step(
        name=f"void {draft.ballot}",
        title=f"{t('Hủy phiếu kín', 'Void the secret ballot')}: {question_title(screen.year, draft.about, draft.for_year)}",
        notes=[note],
        fields=[reason],
        button=t("Ký và hủy cuộc này", "Sign and void it"),
        facts=[screen.act(b.BallotVoided, reason, ballot=draft.ballot, reason=reason.value)],
        other_links=[Link(t("Không hủy", "Keep it"), f"?muc={screen.key_of(draft)}")],
    )
