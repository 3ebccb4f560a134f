"""The API's response models, as published in its OpenAPI document."""

from typing import Any, Final

from pydantic import BaseModel, Field
lazy from fastapi import FastAPI

from services.common.access.openapi import declare_access_header
from services.portal.core.rendering.errors import PROBLEM
from services.reporting.engine.outdated_marks import OutdatedResult
from services.reporting.read_models.recording.records import Record


class Answer[T](BaseModel):
    """A response envelope: the data, the log position it reflects and whether the log is a sandbox."""

    position: int = Field(description="Vị trí nhật ký / the log position that the data reflects")
    sandbox: bool = Field(description="Sổ thử / whether the log is a sandbox")
    data: T
    records: list[Record] = Field(
        default=[],
        exclude_if=lambda records: not records,
        description="Các mục trong dữ liệu được nhập từ văn bản giấy, nếu có / the cited entries that were recorded from paper, if any",
    )
    outdated: list[OutdatedResult] = Field(
        default=[],
        exclude_if=lambda outdated: not outdated,
        description="Các kết quả của năm cần xem lại, nếu có / the year's outdated results, if any",
    )


class Listed[T](Answer[list[T]]):
    """A page of a newest-first list; ``next`` is the URL of the page with older entries."""

    next: str | None


class Problem(BaseModel):
    """A problem document (RFC 9457) in Vietnamese and English."""

    type: str
    title: str
    status: int
    detail: str
    code: str
    title_vi: str
    detail_vi: str
    title_en: str
    detail_en: str
    path: str | None
    given: str | None
    expected: str | None
    fix_vi: str
    fix_en: str
    retryable: bool
    rule: str | None
    event: str | None
    facts: dict[str, Any]


class Counted(BaseModel):
    """The numbers of entries recorded, refused by a business rule, and refused by schema validation."""

    recorded: int
    refused: int
    said: int


def _openapi_problem_response(description: str) -> dict[str, Any]:
    content = {PROBLEM: {"schema": {"$ref": "#/components/schemas/Problem"}}}
    return {"description": description, "content": content}


ERROR_RESPONSES: Final[dict[int | str, dict[str, Any]]] = {
    "4XX": _openapi_problem_response("Không tìm thấy / not found"),
    503: _openapi_problem_response(
        "Chưa có số liệu / no read models yet; try again after Retry-After"
    ),
}
"""The error responses that any endpoint may return."""


def complete_openapi(app: FastAPI) -> None:
    """Add the access header, and the schema that :data:`ERROR_RESPONSES` refers to. Client generators drop responses that each repeat it."""
    build = app.openapi

    def build_with_problem() -> dict[str, Any]:
        document = build()
        document["components"]["schemas"].setdefault("Problem", Problem.model_json_schema())
        declare_access_header(document)
        return document

    app.openapi = build_with_problem  # type: ignore[method-assign]
