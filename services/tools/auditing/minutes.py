"""
``thidua minutes``: the command that regenerates the minutes of a vote count from an archived copy of the log.

The result matches the minutes on the public web page.
"""

from contextlib import suppress
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from services.portal.features.papers.catalogue import DOCUMENT_KINDS, build_document
from services.portal.features.voting.counting_minutes import CountingMinutes, build_counting_minutes
from services.portal.papers.ballot_archives import BallotArchiveCache
from services.portal.papers.provenance import provenance_at_position
from services.portal.papers.word import to_word
from services.reporting.read_models.year.cycles import find_cycle
from services.tools.auditing.masking import replay_masked
from thidua.errors import RejectError
from thidua.language import both, concat, join
from thidua.words.codes import WORDS
lazy from thidua.audit.verified_archive import HeldFolder


class NoMinutesError(RejectError):
    """The error raised if the ballot does not exist or has no outcome at the requested log position."""

    def __init__(self, cycle: str, ballot: str, position: int) -> None:
        super().__init__(
            concat(
                f"{cycle}/{ballot}: ",
                both(
                    f"chưa có kết quả đến vị trí {position}, nên chưa có biên bản",
                    "no outcome up to that position",
                    en_alone=f"no outcome up to position {position}",
                ),
            )
        )


class DocumentNotWrittenError(RejectError):
    """The error raised if a document file cannot be written; no existing file is overwritten."""

    def __init__(self, path: Path, why: str) -> None:
        super().__init__(concat(f"{path}: ", why))

    @classmethod
    def already_exists(cls, path: Path) -> DocumentNotWrittenError:
        """Return the error for a file that already exists, which may be a copy that someone has filled in."""
        why = both(
            "đã có, không ghi đè; hãy chọn tên khác",
            "exists and is not overwritten: choose another name",
        )
        return cls(path, why)


@dataclass(frozen=True, slots=True)
class GeneratedMinutes:
    """A ballot's counting minutes, as data and as a Word file."""

    minutes: CountingMinutes
    paper: bytes


def generate_minutes(
    archive: HeldFolder, cycle: str, ballot: str, position: int
) -> GeneratedMinutes:
    """Generate a ballot's counting minutes as of *position*; raise :class:`NoMinutesError` if it has no outcome."""
    with replay_masked(archive, position) as read:
        boxes = BallotArchiveCache(lambda: archive.size, archive.entries)
        cycle_exists = find_cycle(read, cycle) is not None
        minutes = build_counting_minutes(read, boxes, cycle, ballot) if cycle_exists else None
        kind = DOCUMENT_KINDS["bien-ban-kiem-phieu"]
        paper = build_document(read, boxes, kind, cycle, ballot) if cycle_exists else None
        if minutes is None or paper is None:
            raise NoMinutesError(cycle, ballot, position)
    origin = archive.checkpoint.origin
    footer = provenance_at_position(
        archive.files, origin, position, sandbox=origin.startswith("sandbox/")
    )
    return GeneratedMinutes(minutes, to_word(paper, footer))


def write_document(path: Path, paper: bytes) -> None:
    """Write a document to a new file; raise :class:`DocumentNotWrittenError` instead of overwriting one."""
    try:
        with path.open("xb") as file:
            file.write(paper)
    except FileExistsError:
        raise DocumentNotWrittenError.already_exists(path) from None
    except OSError as error:
        # Remove the partial file that a full disk may have left.
        with suppress(OSError):
            path.unlink(missing_ok=True)
        why = concat(both("không ghi được", "cannot be written"), f": {error.strerror}")
        raise DocumentNotWrittenError(path, why) from None


def minutes_to_json_dict(minutes: CountingMinutes) -> dict[str, Any]:
    """Return the minutes as JSON data, the same as ``data`` in ``/v1/cycles/…/ballots/…/minutes``."""
    return asdict(minutes)


def format_minutes(minutes: CountingMinutes) -> str:
    """Format the figures of the counting minutes, one per line, for comparison with a printed copy."""
    ballot, names = minutes.ballot, minutes.names
    figures = "\t–\t–\t–"
    if slips := minutes.slips:
        figures = f"\t{slips.issued}\t{slips.returned}\t{slips.valid}"
    lines = [
        f"{minutes.cycle} · {ballot.ballot} · {ballot.about}",
        concat(both("Hình thức", "mode"), "\t", _label(*ballot.method_label)),
        concat(both("Tình trạng", "state"), "\t", _label("ballot state", ballot.state)),
        concat(
            both("Phát, thu, hợp lệ", "issued, returned, valid"),
            figures,
        ),
        concat(
            both("Cần", "needed"),
            "\t–\t(",
            both("bỏ phiếu lại, không áp dụng tỷ lệ", "a re-vote, no threshold applies"),
            ")",
        )
        if ballot.tie_round
        else concat(
            both("Cần", "needed"),
            f"\t{ballot.needed}\t({ballot.share} / {ballot.base} ",
            _label("base", ballot.base_of),
            ")",
        ),
        *(
            join(
                "\t",
                (
                    names.get(line.unit, line.unit),
                    f"{line.yes}",
                    "–" if line.percent is None else f"{line.percent}%".replace(".", ","),
                    _label("nominee outcome", line.outcome),
                ),
            )
            for line in minutes.lines
        ),
    ]
    if slips and slips.added:
        lines.append(concat(both("Ý kiến bằng văn bản", "in writing"), f"\t{slips.added}"))
    if minutes.by_hand:
        lines.append(concat(both("Giơ tay", "by hand"), f"\t{', '.join(minutes.by_hand)}"))
    if ballot.void_reason:
        lines.append(concat(both("Đã hủy", "void"), f"\t{ballot.void_reason}"))
    if minutes.secret is not None:
        lines += [
            concat(both("Mã băm", "fingerprint"), f"\t{minutes.secret.fingerprint}"),
            f".bel SHA-256\t{minutes.secret.bel_sha256}",
            *(
                concat(both("Mã tra cứu", "tracker"), f"\t{tracker}")
                for tracker in minutes.secret.trackers
            ),
        ]
    return join("\n", lines)


def _label(kind: str, code: str | None) -> str:
    word = WORDS[kind].get(code or "")
    return both(word.vi, word.en) if word else code or "–"
