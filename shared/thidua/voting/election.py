"""
An election's parameters, their exact JSON text, and the hash of that text (the election's fingerprint).

Every proof and signature includes the hash, so it is valid for this election only.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final

from thidua.refusals.fact_phrases import Shape
from thidua.voting.canonical import integer, members, parse, short_hash, shown, string, written
from thidua.voting.credentials import BASE58
from thidua.voting.faults import BallotFaultError
from thidua.voting.group import BELENIOS_2048, Group, group_named
from thidua.voting.questions import Question, read_questions
from thidua.voting.rule import Rule, read_rule

_MIN_UUID_LENGTH: Final = 14
_MAX_UUID_LENGTH: Final = 64
_REQUIRED_FIELDS: Final = (
    "version",
    "description",
    "name",
    "group",
    "public_key",
    "questions",
    "uuid",
    "x_rule",
)
_OPTIONAL_FIELDS: Final = ("administrator", "credential_authority")


@dataclass(frozen=True, slots=True)
class Election:
    """
    An election's parameters, which are fixed before the first vote.

    *text* is their exact JSON serialisation. Its hash identifies the election, so any change makes a
    different election.
    """

    text: str
    fingerprint: str
    group: Group
    uuid: str
    name: str
    key: int
    questions: tuple[Question, ...]
    rule: Rule

    def prepared(self) -> Election:
        """Return a copy with precomputed powers of the generator and public key, for verifying many votes faster."""
        return replace(self, group=self.group.with_tables(self.group.g, self.key))


def draft_election(
    *,
    uuid: str,
    name: str,
    description: str = "",
    key: int,
    questions: Sequence[Question],
    rule: Rule,
    more: Mapping[str, object] | None = None,
) -> Election:
    """
    Build an election from its parameters.

    The argument *more* holds extension fields, whose names start with ``x_``, such as the voter roll. Raise
    BallotFaultError in the same cases as `read_election`.
    """
    document = {
        "version": 1,
        "description": description,
        "name": name,
        "group": BELENIOS_2048.name,
        "public_key": str(key),
        "questions": [question.document() for question in questions],
        "uuid": uuid,
        "x_rule": rule.document(),
        **(more or {}),
    }
    return read_election(written(document))


def read_election(text: str) -> Election:
    """
    Parse an election (Belenios specification 4.7) in any field order; its fingerprint is the hash of the exact *text*.

    Raise BallotFaultError if the election is malformed, lacks a decision rule or has a public key outside the
    group.
    """
    document = parse(text, "election")
    field_names = tuple(document) if isinstance(document, dict) else ()
    extension_fields = tuple(
        name for name in field_names if name.startswith("x_") and name not in _REQUIRED_FIELDS
    )
    fields = members(
        document, "election", *_REQUIRED_FIELDS, optional=(*_OPTIONAL_FIELDS, *extension_fields)
    )
    integer(fields["version"], "election/version", 1, 1)
    for name in ("description", *(name for name in _OPTIONAL_FIELDS if name in fields)):
        string(fields[name], f"election/{name}")
    group = group_named(fields["group"], "election/group")
    key = group.element(fields["public_key"], "election/public_key")
    if key == 1:
        raise BallotFaultError(
            "election/public_key", Shape.KEY_THAT_HIDES_SOMETHING, Shape.NUMBER_1
        )
    return Election(
        text=text,
        fingerprint=short_hash(text),
        group=group,
        uuid=_read_uuid(fields["uuid"]),
        name=string(fields["name"], "election/name"),
        key=key,
        questions=read_questions(fields["questions"], "election/questions"),
        rule=read_rule(fields["x_rule"], "election/x_rule"),
    )


def _read_uuid(value: object) -> str:
    uuid = string(value, "election/uuid")
    if not _MIN_UUID_LENGTH <= len(uuid) <= _MAX_UUID_LENGTH or any(
        character not in BASE58 for character in uuid
    ):
        raise BallotFaultError("election/uuid", Shape.BASE58_CHARACTERS, shown(uuid))
    return uuid
