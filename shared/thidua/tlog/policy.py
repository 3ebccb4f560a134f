"""
A verifier's trust policy, which lists the public keys that must have signed a log (C2SP tlog-policy).

It names the log's own key, the independent co-signers (witnesses) and how many of them must sign. It also
holds the root key, from which all keys that sign events get their authority.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

from thidua.errors import StopError
from thidua.language import both, concat, english
from thidua.tlog.faults import ArchiveFaultError
from thidua.tlog.notes import COSIGNATURE, LOG, Checkpoint, NoteKey

MOST_POLICY_BYTES: Final = 65_536
NONE: Final = "none"
ROOT: Final = "#root "
"""The prefix of the policy line that holds the event log's root key. Other programs treat it as a comment."""


class PolicyFileError(StopError):
    """The verifier's policy file is unusable, so the archive was not verified."""

    remedy = both(
        "Chép lại chính sách từ hồ sơ giấy, để ngoài kho lưu.",
        "Copy the policy again from the log's paper records, outside the archive.",
    )

    def __init__(self, path: Path, fault: str) -> None:
        super().__init__(
            concat(
                both("tệp chính sách không dùng được", "the policy file is not usable"),
                f": {path}: ",
                fault,
            )
        )


@dataclass(frozen=True, slots=True)
class Group:
    """
    A group of independent co-signers (witnesses) or nested groups in a trust policy.

    The field ``least`` is the minimum number of members that must have signed.
    """

    least: int
    members: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class Quorum:
    """The independent co-signers (witnesses) that signed a checkpoint, their timestamps, and whether enough of them signed."""

    cosigned: Mapping[str, int]
    reached: bool


@dataclass(frozen=True, slots=True)
class Policy:
    """
    A trust policy: a log's key, its witnesses, and the combinations of witnesses that form a quorum.

    ``urls`` are the witnesses' endpoints. ``root_spki`` is the event log's root public key, which the
    verifier receives on paper and not from the server.
    """

    log: NoteKey
    witnesses: Mapping[str, NoteKey] = field(default_factory=dict)
    groups: Mapping[str, Group] = field(default_factory=dict)
    quorum: str = NONE
    urls: Mapping[str, str] = field(default_factory=dict)
    root_spki: str | None = None

    def check(self, checkpoint: Checkpoint) -> Quorum:
        """
        Verify the log's and the witnesses' signatures on a checkpoint, and return the quorum status.

        Raises :class:`ArchiveFaultError` if the log did not sign, the origin differs or a signature is
        invalid. A missing witness signature is not an error.
        """
        if checkpoint.origin != self.log.name:
            raise ArchiveFaultError(
                "checkpoint",
                english(f"origin {self.log.name}", vi_alone=f"sổ {self.log.name}"),
                checkpoint.origin,
            )
        if not checkpoint.signed_by(self.log)[0]:
            raise ArchiveFaultError(
                "checkpoint",
                english(f"a signature of {self.log.name}", vi_alone=f"chữ ký của {self.log.name}"),
                english("none", vi_alone="không có"),
            )
        cosigned: dict[str, int] = {}
        for name, key in self.witnesses.items():
            signed, when = checkpoint.signed_by(key)
            if signed:
                cosigned[name] = when or 0
        return Quorum(cosigned, self.suffices(set(cosigned)))

    def suffices(self, names: set[str]) -> bool:
        """Return whether signatures from the named co-signers (witnesses) are enough to satisfy the trust policy."""
        return self.quorum == NONE or self._has_witness_or_group_signed(self.quorum, names)

    def _has_witness_or_group_signed(self, name: str, names: set[str]) -> bool:
        group = self.groups.get(name)
        if group is None:
            return name in names
        return (
            sum(self._has_witness_or_group_signed(member, names) for member in group.members)
            >= group.least
        )


def read_policy(text: str) -> Policy:
    """Parse the text of a policy file; raise :class:`ArchiveFaultError` with the line number if it is invalid."""
    if len(text) > MOST_POLICY_BYTES:
        raise ArchiveFaultError(
            "policy",
            english(
                f"at most {MOST_POLICY_BYTES} characters",
                vi_alone=f"tối đa {MOST_POLICY_BYTES} ký tự",
            ),
            english("more", vi_alone="nhiều hơn"),
        )
    log: NoteKey | None = None
    witnesses: dict[str, NoteKey] = {}
    groups: dict[str, Group] = {}
    urls: dict[str, str] = {}
    quorum: str | None = None
    root: str | None = None
    for number, line in enumerate(text.splitlines(), 1):
        where = f"policy:{number}"
        if line.startswith(ROOT):
            root = line.removeprefix(ROOT).strip()
        match line.partition("#")[0].split():
            case []:
                pass
            case ["log", vkey, *_] if log is None:
                log = _parse_key(vkey, LOG, where)
            case ["witness", name, vkey, *url] if (
                _is_unused_name(name, witnesses, groups) and len(url) <= 1
            ):
                witnesses[name] = _require_unique_key(
                    _parse_key(vkey, COSIGNATURE, where), witnesses, where
                )
                urls |= dict.fromkeys([name], url[0]) if url else {}
            case ["group", name, least, *members] if members and _is_unused_name(
                name, witnesses, groups
            ):
                # A name may belong to only one group, so that it counts once.
                placed = {member for group in groups.values() for member in group.members}
                groups[name] = _parse_group(least, members, {*witnesses, *groups} - placed, where)
            case ["quorum", name] if quorum is None and name in {NONE, *witnesses, *groups}:
                quorum = name
            case _:
                raise ArchiveFaultError(
                    where,
                    english(
                        "log, witness, group or quorum", vi_alone="log, witness, group hoặc quorum"
                    ),
                    ascii(line[:80]),
                )
    if log is None or quorum is None:
        raise ArchiveFaultError(
            "policy",
            english("a log line and a quorum line", vi_alone="một dòng log và một dòng quorum"),
            english("one is missing", vi_alone="tệp thiếu dòng"),
        )
    return Policy(log, witnesses, groups, quorum, urls, root)


def write_policy(policy: Policy) -> str:
    """Serialise a policy as the text of a policy file."""
    lines = [f"{ROOT}{policy.root_spki}"] if policy.root_spki else []
    lines.append(f"log {policy.log.vkey}")
    for name, key in policy.witnesses.items():
        lines.append(f"witness {name} {key.vkey} {policy.urls.get(name, '')}".rstrip())
    for name, group in policy.groups.items():
        lines.append(f"group {name} {group.least} {' '.join(group.members)}")
    return "\n".join([*lines, f"quorum {policy.quorum}"]) + "\n"


def _is_unused_name(name: str, *namespaces: Mapping[str, object]) -> bool:
    return name != NONE and not any(name in names for names in namespaces)


def _parse_key(vkey: str, kind: int, where: str) -> NoteKey:
    key = NoteKey.parse(vkey)
    if key.kind != kind:
        raise ArchiveFaultError(
            where,
            english(f"a key of type {kind}", vi_alone=f"khóa loại {kind}"),
            english(f"type {key.kind}", vi_alone=f"loại {key.kind}"),
        )
    return key


def _require_unique_key(key: NoteKey, known: Mapping[str, NoteKey], where: str) -> NoteKey:
    """Return *key* after checking that no other witness uses it; under two names it would count twice in a quorum."""
    for name, other in known.items():
        if other.public == key.public:
            raise ArchiveFaultError(
                where,
                english("a key of its own", vi_alone="một khóa không trùng"),
                english(f"the key of {name!a}", vi_alone=f"khóa của {name!a}"),
            )
    return key


def _parse_group(least: str, members: list[str], known: set[str], where: str) -> Group:
    number = {"any": 1, "all": len(members)}.get(least)
    if number is None and least.isascii() and least.isdecimal():
        number = int(least[:4])
    if number is None or not 1 <= number <= len(members):
        raise ArchiveFaultError(
            where,
            english(
                f"any, all or 1 to {len(members)}",
                vi_alone=f"any, all hoặc từ 1 đến {len(members)}",
            ),
            ascii(least[:20]),
        )
    if set(members) - known or len(set(members)) != len(members):
        expected = "witnesses and groups named above, each in one group, once"
        raise ArchiveFaultError(where, expected, ascii(" ".join(members))[:80])
    return Group(number, tuple(members))
