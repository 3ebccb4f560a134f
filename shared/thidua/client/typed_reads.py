"""The routes of the typed reads, and the conversion of their answers."""

from collections.abc import Callable, Mapping
from datetime import date
from functools import cache
from typing import Any, Final, NamedTuple
from urllib.parse import quote

from pydantic import TypeAdapter, ValidationError

from thidua import reads
from thidua.errors import RejectError
from thidua.language import both

AsOf = int | date | None
"""A log position, a day or a time."""

_YEAR: Final = "/v1/cycles/{subject}"


class UnreadableAnswerError(RejectError):
    """The site's answer does not have the form that this release knows."""

    remedy = both("Hãy cài bản thư viện mới hơn.", "Install a newer release of the library.")

    def __init__(self, path: str, error: ValidationError) -> None:
        place = ".".join(map(str, error.errors()[0]["loc"]))
        fault = both(f"không đọc được {place}", f"cannot read {place}")
        super().__init__(f"{path}: " + fault)


def _as_given(document: Mapping[str, Any]) -> object:
    return document["data"]


class Route[DataT](NamedTuple):
    """A route's ``template``, the ``kind`` of its data, and the function that gets those from its answer."""

    template: str
    kind: Any
    extract: Callable[[Mapping[str, Any]], object] = _as_given

    def path(self, **parts: str) -> str:
        return self.template.format(**{name: quote(part) for name, part in parts.items()})

    def parse(self, path: str, document: Mapping[str, Any]) -> DataT:
        data = self.extract(document)
        if isinstance(data, Mapping):
            # A pledge's or a ranking's own field of this name is that of its event, if it has one.
            data = {**data, "position": document["position"]}
        try:
            parsed = _adapter(self.kind).validate_python(data)
        except ValidationError as error:
            raise UnreadableAnswerError(path, error) from None
        if isinstance(parsed, tuple):
            parsed = reads.Rows(parsed)
            parsed.position = document["position"]
        result: DataT = parsed
        return result

    def dump(self, data: object) -> object:
        """Return the JSON from which :meth:`parse` gives *data*."""
        return _adapter(self.kind).dump_python(data, mode="json", warnings="error")


@cache
def _adapter(kind: Any) -> TypeAdapter[Any]:
    return TypeAdapter(kind)


def query_of(as_of: AsOf) -> dict[str, str | int]:
    if as_of is None:
        return {}
    return {"as_of": as_of.isoformat() if isinstance(as_of, date) else as_of}


def _outdated_names(document: Mapping[str, Any], kind: str) -> set[str | None]:
    return {one["name"] for one in document.get("outdated", ()) if one["kind"] == kind}


def _ballots(document: Mapping[str, Any]) -> object:
    outdated = _outdated_names(document, "ballot")
    return [
        {
            "chosen": (ballot.get("tie") or {}).get("chosen", ()),
            "outdated": ballot.get("ballot") in outdated,
            **ballot,
        }
        for ballot in document["data"]
    ]


def _pledge(document: Mapping[str, Any]) -> object:
    pledge = document["data"]
    return pledge and {"outdated": bool(_outdated_names(document, "pledge")), **pledge}


REPORTS: Final = Route[reads.Rows[reads.Report]](
    _YEAR + "/units/{unit}/reports", tuple[reads.Report, ...]
)
RANKING: Final = Route[reads.Ranking | None](_YEAR + "/ranking", reads.Ranking | None)
BALLOTS: Final = Route[reads.Rows[reads.Ballot]](
    _YEAR + "/ballots", tuple[reads.Ballot, ...], _ballots
)
OFFICERS: Final = Route[reads.Officers](_YEAR + "/officers", reads.Officers)
PLEDGE: Final = Route[reads.Pledge | None](_YEAR + "/pledge", reads.Pledge | None, _pledge)
TASKS: Final = Route[reads.Rows[reads.Task]]("/v1/units/{unit}/tasks", tuple[reads.Task, ...])
UNIT: Final = Route[reads.Unit]("/v1/units/{unit}", reads.Unit)
