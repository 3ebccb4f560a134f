"""Building blocks of the event contracts: roles, codes, points, fractions, deadlines and the event data base class."""

import inspect
import re
from collections.abc import Callable
from datetime import date, datetime, timedelta
from decimal import Decimal
from enum import StrEnum
from functools import cache, lru_cache
from typing import TYPE_CHECKING, Annotated, Any, ClassVar, Final, Literal

from pydantic import (
    AfterValidator,
    AwareDatetime,
    BaseModel,
    ConfigDict,
    Field,
    GetCoreSchemaHandler,
    StringConstraints,
    ValidationError,
    WithJsonSchema,
)
from pydantic_core import PydanticCustomError, core_schema

lazy from thidua.contracts.about import About


class Role(StrEnum):
    """A publisher's role; each event type lists the roles that may publish it, and they are checked against the log."""

    AUTHORITY = "authority"
    CHAIR = "chair"
    DEPUTY = "deputy"
    MEMBER = "member"
    PRESIDING = "presiding"
    BOARD = "counting-board"
    TEAM = "cross-check-team"
    TRUSTEE = "trustee"
    OWNER = "key-owner"
    SERVICE = "service"


class Scope(StrEnum):
    """The kind of subject that an event belongs to: an authority's registry or a cluster's cycle."""

    REGISTRY = "registry"
    CYCLE = "cycle"


Code = Annotated[str, StringConstraints(pattern=r"^[A-Z0-9][A-Z0-9-]{1,15}$")]
"""Code of a unit, an authority or a cluster: 2 to 16 capitals, digits and hyphens."""
Slug = Annotated[str, StringConstraints(pattern=r"^[a-z0-9][a-z0-9.-]{0,47}$")]
"""An identifier that the publisher chooses, unique within one subject, such as a ballot's or a conference's."""
Name = Annotated[str, StringConstraints(min_length=1, max_length=300)]
Text = Annotated[str, StringConstraints(min_length=1, max_length=8000)]
Reason = Annotated[str, StringConstraints(min_length=5, max_length=2000)]
LegalBasis = Annotated[str, StringConstraints(min_length=1, max_length=300)]
"""A citation of the decision or article that authorises an action, such as ``QĐ 34/QĐ-BVHTTDL 07/01/2021``."""
EventHash = Annotated[str, StringConstraints(pattern=r"^[A-Za-z0-9_-]{43}$")]
Sha256 = Annotated[str, StringConstraints(pattern=r"^[0-9a-f]{64}$")]
Commitment = Annotated[str, StringConstraints(pattern=r"^[0-9a-f]{64}$")]
"""Salted hash commitment to a person's name (``thidua.client.personal_data.commit``); the log never stores the name."""
CycleSubject = Annotated[
    str,
    StringConstraints(
        pattern=r"^[A-Z0-9][A-Z0-9-]{1,15}/[A-Z0-9][A-Z0-9-]{1,15}/(19|20|21)[0-9]{2}$"
    ),
]
"""The subject of a cycle, ``<authority>/<cluster>/<year>``, such as ``BVHTTDL/BGPB/2021``."""
Kid = Annotated[str, StringConstraints(pattern=r"^[A-Za-z0-9._/-]{1,64}$")]
Source = Annotated[
    str, StringConstraints(pattern=r"^/(units|authorities|services)/[A-Za-z0-9-]{2,16}$")
]
FIRST_YEAR: Final = 1990
Year = Annotated[int, Field(ge=FIRST_YEAR, le=2200)]
Day = date
"""Alias of ``date``, for annotations in classes that have a field named ``date``."""


def _require_supported_year(moment: datetime) -> datetime:
    if 1990 <= moment.year <= 2200:  # noqa: PLR2004 - the bounds of Year
        return moment
    raise PydanticCustomError("moment_years", "a moment lies between the years 1990 and 2200")


Moment = Annotated[AwareDatetime, AfterValidator(_require_supported_year)]
"""A timezone-aware datetime within the years that a cycle may have (1990 to 2200)."""
Count = Annotated[int, Field(ge=0, le=100_000)]
CriterionCode = Annotated[str, StringConstraints(pattern=r"^[A-Z]{1,5}(\.[0-9]{1,2}){0,3}$")]

CriterionNumber = Annotated[
    str, StringConstraints(pattern=r"^[A-Z0-9][A-Za-z0-9]{0,4}(\.[A-Za-z0-9]{1,3}){0,3}$")
]
"""A criterion code made of digits, letters and dots, such as ``I.4.2``, ``1``, ``2.1a`` or ``C.100``."""
CriterionLabel = Annotated[
    str, StringConstraints(pattern=r"^[A-Z0-9][A-Za-zĐđ0-9]{0,4}(\.[A-Za-zĐđ0-9]{1,4}){0,4}$")
]
"""A criterion code in the numbering of Vietnamese documents, which has the letter *đ*, such as ``I.5.đ``."""

_POINTS = re.compile(r"^-?\d{1,5}(\.\d{1,2})?$")


_FIGURE = re.compile(r"^-?\d{1,15}(\.\d{1,2})?$")


# Cached because a score sheet has about twenty marks and the same few values recur.
@lru_cache(maxsize=4096)
def _parse_points(text: str) -> Decimal:
    if _POINTS.fullmatch(text):
        return Decimal(text)
    raise PydanticCustomError(
        "points_form", "points are a string such as '57.5', at most two decimals"
    )


def _parse_decimal_figure(text: str) -> Decimal:
    if _FIGURE.fullmatch(text):
        return Decimal(text)
    raise PydanticCustomError(
        "figure_form",
        "a figure is a string such as '1234567.5', at most 15 digits and two decimals",
    )


class _DecimalSchema:
    """
    A pydantic schema for decimal numbers.

    JSON input must be a string, which is parsed by the function passed as *read*. Python input may also be a
    ``Decimal``.
    """

    def __init__(self, read: Callable[[str], Decimal]) -> None:
        self.read = read

    def __get_pydantic_core_schema__(
        self, _source: type[Decimal], _handler: GetCoreSchemaHandler
    ) -> core_schema.CoreSchema:
        text = core_schema.no_info_after_validator_function(
            self.read, core_schema.str_schema(strict=True)
        )
        return core_schema.json_or_python_schema(
            json_schema=text,
            python_schema=core_schema.union_schema(
                [core_schema.is_instance_schema(Decimal), text], mode="left_to_right"
            ),
            serialization=core_schema.plain_serializer_function_ser_schema(
                format_points, return_schema=core_schema.str_schema()
            ),
        )


def format_points(points: Decimal) -> str:
    """Format points for events and pages, with one decimal place, or two if needed."""
    # Fast path: almost all values already have one decimal place, and rounding is five times slower.
    text = str(points)
    if text[-2:-1] == ".":
        return text
    tenths = points.quantize(Decimal("0.1"))
    return str(tenths if tenths == points else points.quantize(Decimal("0.01")))


Points = Annotated[
    Decimal,
    _DecimalSchema(_parse_points),
    WithJsonSchema({"type": "string", "pattern": _POINTS.pattern, "examples": ["57.5"]}),
]
"""An exact score: a decimal string in JSON, a ``Decimal`` in Python."""
Figure = Annotated[
    Decimal,
    _DecimalSchema(_parse_decimal_figure),
    WithJsonSchema({"type": "string", "pattern": _FIGURE.pattern, "examples": ["1234567.0"]}),
]
"""
A counted or measured quantity, such as visitors or đồng, encoded like points.

It is limited to 15 digits, which Excel stores exactly.
"""


def _with_tuples(value: Any) -> Any:
    if isinstance(value, dict):
        return {name: _with_tuples(item) for name, item in value.items()}
    return tuple(map(_with_tuples, value)) if isinstance(value, list) else value


class Value(BaseModel):
    """Base class for immutable parts of an event, with strict types and no unknown fields."""

    # A command uses only a few of about a hundred contracts, so each schema is built on first use.
    model_config = ConfigDict(frozen=True, extra="forbid", strict=True, defer_build=True)

    if not TYPE_CHECKING:

        def __init__(self, /, **fields: Any) -> None:
            try:
                super().__init__(**fields)
            except ValidationError:
                # Strict validation takes no list for a tuple. Converting first would slow every other call.
                frozen = _with_tuples(fields)
            else:
                return
            super().__init__(**frozen)

        # Otherwise pydantic would call this for parsed JSON too.
        __init__.__pydantic_base_init__ = True

    @classmethod
    def model_rebuild(
        cls, *, raise_errors: bool = True, _parent_namespace_depth: int = 2, **options: Any
    ) -> bool | None:
        """Build the schema, reading the caller's local variables only if an annotation needs one of them."""
        # Pydantic calls this on a model's first use, which can be anywhere, and a variable of that
        # caller could be taken for a field's type.
        built = super().model_rebuild(raise_errors=False, _parent_namespace_depth=0, **options)
        if built is not False:
            return built
        depth = _parent_namespace_depth and _parent_namespace_depth + 1  # this method's own frame
        return super().model_rebuild(
            raise_errors=raise_errors, _parent_namespace_depth=depth, **options
        )


class Deadline(Value):
    """
    A deadline in whole local days (+07:00).

    A ``before`` deadline expires when *date* begins ("trước ngày 05/12": the last valid day is 4 December);
    an ``at-latest`` deadline expires when *date* ends. *counts* selects the day that is compared: the day of
    receipt or the attested day of sending (postmark).
    """

    date: date
    kind: Literal["before", "at-latest"]
    counts: Literal["received", "sent"] = "received"

    def days_late(self, day: Day) -> int:
        """Return the number of whole days by which *day* is late; 0 on or before the last valid day."""
        past = (day - self.date).days + (1 if self.kind == "before" else 0)
        return max(0, past)

    @property
    def last_day(self) -> Day:
        """The last day that is on time."""
        return self.date - timedelta(days=1) if self.kind == "before" else self.date

    def passed(self, received: str) -> dict[str, str]:
        """Return the details of a ``DEADLINE_PASSED`` refusal for an event that arrived at *received*."""
        hour = "00:00" if self.kind == "before" else "24:00"
        return {
            "deadline": f"{self.date} {hour}",
            "received": received,
            "rule": f"{self.kind} {self.date}, {self.counts}",
        }


class Share(Value):
    """
    A threshold expressed as an exact fraction of a base, such as two thirds of the members.

    It is reached when ``part * den >= num * base`` (or ``>`` for ``more-than``).
    """

    num: Annotated[int, Field(ge=0, le=1000)]
    den: Annotated[int, Field(ge=1, le=1000)]
    op: Literal["at-least", "more-than"] = "at-least"

    def needed(self, base: int) -> int:
        """Return the smallest whole number that reaches this share of *base*."""
        exact, rest = divmod(self.num * base, self.den)
        if self.op == "more-than":
            return exact + 1
        return exact + (1 if rest else 0)

    def reached(self, part: int, base: int) -> bool:
        """Return whether *part* out of *base* reaches this share."""
        left, right = part * self.den, self.num * base
        return left > right if self.op == "more-than" else left >= right


class Evidence(Value):
    """A reference to an evidence file stored outside the log: its hash, size, name and the criterion it supports."""

    sha256: Sha256
    bytes: Annotated[int, Field(ge=1)]
    name: Name
    criterion: CriterionCode | None = None


class EvidenceV2(Evidence):
    """A reference to an evidence file stored outside the log; its criterion code may look like ``2.1a``."""

    criterion: CriterionNumber | None = None


class EvidenceV3(EvidenceV2):
    """A reference to an evidence file stored outside the log; its criterion code may contain the Vietnamese letter *đ*."""

    criterion: CriterionLabel | None = None


class EventData(Value):
    """
    Base class for the ``data`` of an event type; a subclass declares its wire type, roles and scope.

    A new version of a type extends the previous version's class and declares its own ``TYPE`` and ``SINCE``.
    Every field that it adds must have a default that preserves the meaning of older events.
    """

    TYPE: ClassVar[str]
    SINCE: ClassVar[int] = 1
    """The first judge version that accepts this type; earlier versions refuse it as unknown."""
    ROLES: ClassVar[tuple[Role, ...]]
    SCOPE: ClassVar[Scope] = Scope.CYCLE
    SETTLES: ClassVar[bool] = False
    """Whether the event closes or approves whatever the log then has, so that a missing event can change its effect."""

    @classmethod
    def __pydantic_init_subclass__(cls, **_: object) -> None:
        """Append the publishing roles from ``ROLES`` to the subclass's docstring, and therefore to its JSON schema."""
        if "TYPE" in vars(cls):
            cls.__doc__ = (
                f"{inspect.cleandoc(cls.__doc__ or '')}\n\nPublished by: {', '.join(cls.ROLES)}."
            )

    @classmethod
    def describe_type(cls) -> About | None:
        """Return the type's words, remedy and form hints. As a method, it can name classes that are defined later."""
        return None

    @classmethod
    def word(cls) -> str:
        """Return the short name of the event type used in refusals, such as ``ranking-approved``."""
        return cls.TYPE.split(".")[2]

    @classmethod
    def from_former(cls, data: EventData) -> EventData:
        """Convert *data* from an earlier version of this event type to this version."""
        # Most events are published in an earlier version, and every process reads them. Building the instance
        # the way pydantic copies a model is several times faster than ``model_construct``.
        new = object.__new__(cls)
        _set(new, "__dict__", data.__dict__ | _added_defaults(cls, type(data)))
        _set(new, "__pydantic_fields_set__", data.__pydantic_fields_set__)
        _set(new, "__pydantic_extra__", None)
        _set(new, "__pydantic_private__", None)
        return new

    @classmethod
    def _with_newer(cls, data: EventData, member: str, kind: type[Value]) -> EventData:
        """
        Convert event *data* from an earlier version to this one, including the items of a nested list.

        *member* is the name of the list field, and *kind* the new class of its items.
        """
        values = dict(data)
        values[member] = tuple(
            kind.model_construct(set(item.model_fields_set), **dict(item))
            for item in values[member]
        )
        return cls.model_construct(set(data.model_fields_set), **values)

    def to_former(self, kind: type[EventData]) -> EventData:
        """Convert this data to the earlier version *kind* of its event type, dropping the fields added since."""
        return kind.model_validate({name: getattr(self, name) for name in kind.model_fields})

    def touches(self, subject: str) -> tuple[str, ...]:  # noqa: ARG002 - most events touch their own subject alone
        """Return the subjects other than *subject* whose state this event changes."""
        return ()


_set = object.__setattr__


@cache
def _added_defaults(kind: type[EventData], former: type[EventData]) -> dict[str, object]:
    """Return the fields that the event class *kind* has added since its *former* version, with their defaults."""
    return {
        name: field.get_default(call_default_factory=True)
        for name, field in kind.model_fields.items()
        if name not in former.model_fields
    }


class RegistryEvent(EventData):
    """Base class for registry events, whose subject is the authority's code."""

    SCOPE: ClassVar[Scope] = Scope.REGISTRY


class DerivedEventData(EventData):
    """Base class for derived events, which only a deciding service publishes; they are refused from anyone else."""

    ROLES: ClassVar[tuple[Role, ...]] = (Role.SERVICE,)


def next_year(subject: str, year: int) -> str:
    """Return the event subject that identifies the given *year* of the cluster to which *subject* belongs."""
    return f"{subject.rsplit('/', 1)[0]}/{year}"
