"""Terminal output of the auditor commands, in Vietnamese followed by English. An explanation has one language."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any, Final

from services.reporting.engine.columns import canonical_json
from services.reporting.read_models.catalogue import ALL
from services.reporting.read_models.open_data import CURRENT
from services.tools.auditing.exporting import DICTIONARY, SUMS
from thidua.clock import LOCAL, parse_instant
from thidua.language import Language, both, concat, in_language, join
from thidua.text import display_date
from thidua.tlog.release_ranges import UPGRADE_ADVICE, name_release_range
lazy from services.tools.auditing.chain import Explanation, Note
lazy from services.tools.auditing.dossiers import GeneratedDossier
lazy from services.tools.auditing.exporting import ExportResult
lazy from services.tools.auditing.names import with_names
lazy from services.tools.auditing.replaying import RowChange
lazy from thidua.audit.comparing import Compared
lazy from thidua.tlog.notes import Checkpoint
lazy from thidua.tlog.prints import Compared as Prints

MAX_CHANGES_SHOWN: Final = 200
_MODEL_LABELS: Final = {model.name: both(model.vi, model.en) for model in ALL}


def format_fingerprints(
    position: int,
    checkpoint_id: str | None,
    fingerprints: Mapping[str, str],
    compared: Prints | None,
    release: str | None = None,
    *,
    answer_first: bool = False,
) -> str:
    """
    Format the fingerprint (content hash) of each read model, and whether it matches the published fingerprint.

    The argument *release* is the software version that published the fingerprints.
    """
    lines = [*_header_lines(position, checkpoint_id), ""]
    marks = _comparison_symbols(compared) if compared else {}
    for name, value in fingerprints.items():
        lines.append(concat(f"{marks.get(name, '·')} {value}  ", _MODEL_LABELS[name]))
    if compared is None:
        verdict = both(
            "Không có mã băm công bố ở vị trí này.",
            "No fingerprints were published for this position.",
        )
    elif compared.differing:
        verdict = both(
            "KHÔNG ĐÚNG: khác mã băm đã công bố (✗).",
            "They differ from the published ones.",
            en_alone="FAILED: the figures differ from the published fingerprints (✗).",
        )
    elif compared.unlike and (named := name_release_range(release)) is not None:
        verdict = both(
            f"Do bản phát hành {named.vi} công bố; không so (?):",
            f"Published by release {named.en}; not compared:",
        )
    elif compared.unlike:
        verdict = concat(
            UPGRADE_ADVICE, " ", both("CHƯA SO ĐƯỢC HẾT (?):", "Not all could be compared:")
        )
    else:
        verdict = both(
            "ĐÚNG: bằng các mã băm đã công bố.",
            "They equal the published fingerprints.",
            en_alone="PASSED: the figures equal the published fingerprints.",
        )
    unlike = compared.unlike if compared else {}
    reasons = [f"? {name}: " + both(why.vi, why.en) for name, why in unlike.items()]
    answer = [verdict, *reasons]
    return join("\n", [*answer, "", *lines] if answer_first else [*lines, "", *answer])


def _comparison_symbols(compared: Prints) -> dict[str, str]:
    return {
        **dict.fromkeys(compared.equal, "✓"),
        **dict.fromkeys(compared.differing, "✗"),
        **dict.fromkeys(compared.unlike, "?"),
    }


def format_rows(
    position: int, checkpoint_id: str | None, tables: Mapping[str, Sequence[Any]]
) -> str:
    """Format the rows of each table as tab-separated lines under the column names."""
    lines = _header_lines(position, checkpoint_id)
    for name, rows in tables.items():
        lines += ["", f"# {name} ({len(rows)})"]
        if rows:
            lines.append("\t".join(rows[0]))
        lines += ["\t".join(_format_cell(value) for value in row.values()) for row in rows]
    return join("\n", lines)


def format_changes(first: int, second: int, changes: Sequence[RowChange]) -> str:
    """Format the rows that were added, removed or changed between two log positions."""
    lines = [both(f"Từ vị trí {first} đến {second}", f"from position {first} to {second}")]
    counted = Counter(change.model for change in changes)
    for name, number in counted.items():
        lines.append(concat("  ", _MODEL_LABELS[name], f": {number}"))
    for change in changes[:MAX_CHANGES_SHOWN]:
        key = " ".join(map(_format_cell, change.key))
        if change.before is None:
            lines.append(concat(f"+ {change.table} {key}: ", both("mới", "new")))
        elif change.after is None:
            lines.append(concat(f"- {change.table} {key}: ", both("không còn", "removed")))
        else:
            pairs = (
                f"{name}: {_format_cell(a)} → {_format_cell(b)}"
                for name, (a, b) in change.changed_columns.items()
            )
            lines.append(f"~ {change.table} {key}: {'; '.join(pairs)}")
    if len(changes) > MAX_CHANGES_SHOWN:
        rest = len(changes) - MAX_CHANGES_SHOWN
        lines.append(both(f"… còn {rest} dòng, xem --json", f"{rest} more with --json"))
    if not changes:
        lines.append(both("Không số liệu nào đổi.", "No figure changed."))
    return join("\n", lines)


def format_comparison(comparison: Compared, sentences: Sequence[str]) -> str:
    """
    Format the result of comparing two copies of a log.

    Either one copy is a prefix of the other, or the output shows where they diverge and the proof of that.
    """
    sizes = f"{comparison.first.size}, {comparison.second.size}"
    lines = [
        concat(
            both("Số mục", "entries"),
            f": {sizes}; ",
            both("giống nhau", "the same"),
            f": {comparison.common}",
        )
    ]
    if not comparison.parts:
        same = comparison.first.size == comparison.second.size
        sentence = (
            both("Hai bản có cùng gốc: cùng một nhật ký.", "Both have the same root: one log.")
            if same
            else both(
                "Bản ngắn là phần đầu của bản dài.", "The shorter one is a prefix of the longer."
            )
        )
        return join("\n", [*lines, sentence])
    place = comparison.common + 1
    lines.append(concat(both(f"KHÁC NHAU từ mục {place}", f"they diverge at entry {place}"), ":"))
    lines += [f"  {name}: {sentence}" for name, sentence in zip("AB", sentences, strict=True)]
    lines.append(
        both(
            "Hai mã xác nhận dưới đây cùng một khóa ký mà trái nhau: giữ cả hai làm bằng chứng.",
            "The two checkpoints below are signed by one key and contradict each other: keep both as evidence.",
        )
    )
    return join("\n", [*lines, "", comparison.first.note, comparison.second.note])


def describe_earlier_state(position: int, size: int, language: Language) -> str:
    """Return the line that keeps the explanation of an earlier state from passing for today's."""
    return language.choose(
        f"TẠI MỤC {position} TRONG {size} MỤC: các mục ghi sau có thể đã thay đổi kết quả này. Bỏ --at để xem kết quả hiện tại.",
        f"AS OF ENTRY {position} OF {size}: later entries may have changed this result. Omit --at for the current one.",
    )


def format_explanation(chain: Explanation, checkpoint: Checkpoint, language: Language) -> str:
    """Format the explanation of a result: the conclusion, whether it holds, any problems, and then the supporting entries."""
    t = language.choose
    named = partial(with_names, chain, language)
    lines = []
    if chain.conclusion.vi:
        lines.append(f"{t('KẾT LUẬN', 'CONCLUSION')}: {named(chain.conclusion)}")
    lines += _verdict_lines(chain, language)
    if chain.has_unchecked_receipts:
        lines.append(
            t(
                "Chưa đối chiếu biên nhận, vì việc này cần toàn bộ sổ. Hãy bỏ --at, hoặc chạy thidua verify.",
                "The receipts were not checked, because that needs the whole log. Omit --at, or run thidua verify.",
            )
        )
    lines += [
        f"✗ {_format_place(finding.position, language)}{named(finding.words)}"
        for finding in chain.findings
        if finding is not chain.not_found
    ]
    lines += [f"{t('CẦN XEM LẠI', 'OUTDATED')}: {named(item.words)}" for item in chain.outdated]
    lines += [in_language(caveat.format(), language) for caveat in chain.caveats]
    lines += [_format_note(chain, note, language) for note in chain.notes]
    lines += ["", f"{chain.result} · {t('mã xác nhận của sổ', 'checkpoint')} {checkpoint.short}"]
    if chain.links:
        lines.append(
            t(
                "Căn cứ là các mục dưới đây; --json cho bằng chứng mỗi mục có trong sổ.",
                "It rests on the entries below; --json gives the proof that each is in the log.",
            )
        )
    for position, link in sorted(chain.links.items()):
        lines += [
            f"{t('mục', 'entry')} {position} · {_format_arrival_time(link.rx)} · {link.signer}",
            f"  {t(*link.sentence)}",
            *(f"  {t('vì', 'why')}: {named(text)}" for text in link.why),
            *(f"  = {t(*text)}" for text in link.figures),
        ]
    return join("\n", lines)


def _verdict_lines(chain: Explanation, language: Language) -> list[str]:
    t = language.choose
    if any(finding is not chain.not_found for finding in chain.findings):
        return [
            t(
                "CHUỖI KHÔNG ĐẦY ĐỦ HOẶC KHÔNG KHỚP:",
                "NOT CONFIRMED: the chain is incomplete or inconsistent.",
            )
        ]
    if chain.not_found is not None:
        return [t("KHÔNG CÓ KẾT QUẢ NÀY.", "No such result.")]
    if chain.is_inconclusive:
        return [t("CHƯA THỂ KẾT LUẬN, xem bên dưới.", "NOT CONFIRMED: see the lines below.")]
    lines = [
        t(
            "ĐÚNG: Chuỗi đầy đủ, mọi số tính lại đều khớp.",
            "CONFIRMED: The chain is complete; every recomputed figure matches.",
        )
    ]
    if chain.outdated:
        lines.append(
            t(
                "Kết quả khớp với số liệu lúc công bố, nhưng nay cần xem lại.",
                "The result matched the facts when it was published, but now needs review.",
            )
        )
    if chain.caveats:
        lines.append(
            t(
                "Các dòng có dấu ! dựa vào lời bên vận hành.",
                "The lines marked ! rest on the operator's word.",
            )
        )
    return lines


def _format_place(position: int | None, language: Language) -> str:
    return "" if position is None else f"{language.choose('mục', 'entry')} {position}: "


def _format_note(chain: Explanation, note: Note, language: Language) -> str:
    t = language.choose
    label = {
        "tie": t("BẰNG NHAU", "TIE"),
        "exemption": t("ĐƯỢC MIỄN", "EXEMPT"),
        "version": t("CÁC BẢN", "VERSION"),
        "change": t("DIỄN BIẾN", "HISTORY"),
    }[note.kind]
    line = (
        f"{label} ({t('mục', 'entry')} {note.position}): {with_names(chain, language, note.words)}"
    )
    if note.kind != "change":
        return line
    link = chain.links[note.position]
    return f"{line}\n  {_format_arrival_time(link.rx)} · {link.signer} · {t(*link.sentence)}"


def format_export(exported: ExportResult, to: Path) -> str:
    """Format a summary of an export. Its folder has each file's hash, and the reason for each empty table."""
    advice = []
    if any(name.startswith(f"{CURRENT}/") for name in exported.files):
        use = both(
            "Để cộng và vẽ biểu đồ, dùng các bảng trong", "For sums and charts, use the tables in"
        )
        advice = [concat(use, f" {to / CURRENT}")]
    return join(
        "\n",
        [
            concat(
                both(
                    f"Đã ghi {len(exported.files)} tệp vào",
                    "files written to",
                    en_alone=f"{len(exported.files)} files written to",
                ),
                f" {to}",
            ),
            both(
                f"Mã băm của từng tệp ở {SUMS}. Có {len(exported.empty)} bảng không có dòng nào; xem {DICTIONARY}.",
                f"{SUMS} has the hash of each file. Tables without rows: {len(exported.empty)}; see {DICTIONARY}.",
            ),
            *advice,
        ],
    )


def _header_lines(position: int, checkpoint_id: str | None) -> list[str]:
    provenance = (
        both("mã xác nhận", "checkpoint") + f" {checkpoint_id}"
        if checkpoint_id
        else both(
            "đọc từ Redis, chưa niêm: không có bằng chứng",
            "from Redis, not sealed: nothing is proven",
        )
    )
    return [both("Tính đến vị trí", "as of position") + f" {position}", provenance]


def _format_arrival_time(rx: str) -> str:
    local = parse_instant(rx).astimezone(LOCAL)
    return f"{display_date(local.date())} {local:%H:%M:%S}"


def _format_cell(value: Any) -> str:
    if value is None:
        return "–"
    return value if isinstance(value, str) else canonical_json(value)


def format_dossiers(dossiers: Iterable[GeneratedDossier]) -> str:
    """Format the path of each dossier file with the documents that it still lacks."""
    lines = []
    for dossier in dossiers:
        lines.append(f"{dossier.path}")
        if dossier.missing is None:
            lines.append(
                concat(
                    "  ",
                    both(
                        "chưa có danh mục văn bản của năm",
                        "the authority has set no list of documents",
                    ),
                )
            )
        lines += [
            concat("  ✗ ", both("Thiếu", "missing"), f": {name}") for name in dossier.missing or ()
        ]
    return join("\n", lines)
