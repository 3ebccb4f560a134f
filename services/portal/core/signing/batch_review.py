"""The page on which a user reviews a batch of events, and signs and sends them all with one confirmation."""

import json
from base64 import b64encode
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, Final

lazy from fastapi import Response

from services.portal.core.desk.display_names import DisplayNames
from services.portal.core.desk.request_context import ROOT, DeskPages, DeskRequest
from services.portal.core.field_names import dumped_event_field
from services.portal.core.forms.field_specs import FieldSpec, field_specs
from services.portal.core.forms.personal_data import PersonalDataMatch, find_personal_data_in_text
from services.portal.core.signing.refused_review import render_refused_review
from services.portal.core.signing.review_checks import Rehearsed, review_findings
from services.portal.core.signing.rule_changes import changes_since_last_year
from services.reporting.read_models.registry.year_kinds import own_year_kind
from thidua.clock import format_instant, local_day
from thidua.contracts import CONTRACTS
from thidua.contracts.subject import parse_subject
from thidua.contracts.units import HonourRulesSetV2
from thidua.deciding.namesakes import distinct_name
from thidua.words.events import event_name
from thidua.words.years import joint_span
lazy from services.portal.core.forms.form_parsing import FormInput
lazy from services.portal.core.signing.batch_plan import EventBatchPlan, PlannedEvent
lazy from services.portal.core.signing.findings import Finding

_MAX_PERSONAL_DATA_SHOWN: Final = 20
_UNIT_ATTRIBUTE: Final = "onbehalfof"


def render_batch_review(
    pages: DeskPages,
    request: DeskRequest,
    plan: EventBatchPlan,
    *,
    title: str,
    back: str,
    typed: FormInput,
    next_page: tuple[str, str] | None = None,
    template: str = "batch_review.html",
    own_findings: Iterable[Finding] = (),
    **context: Any,
) -> Response:
    """
    Render the review of a batch. The browser shows the details from the exact events that it signs.

    The "Change it" button posts the original input (*typed*) back to the form at the path *back*, which is
    relative to the signer's workspace. *next_page* is the address and label of the link shown afterwards. A
    *template* that extends the default can fill the block ``summary`` from *context*.
    """
    rehearsed = Rehearsed(request, pages.live, plan.ledger, plan.accepted)
    findings = review_findings(rehearsed, own_findings)
    if findings.obstacles:
        return render_refused_review(pages, request, findings, title=title, back=back, typed=typed)
    counts = Counter(event.envelope["type"] for event in plan.events)
    lookup = _NameLookup(request, plan)
    persons: dict[PersonalDataMatch, None] = {}
    for event in plan.events:
        envelope = event.envelope
        lookup.look_up(envelope["subject"], "unit", envelope.get(_UNIT_ATTRIBUTE, ""))
        lookup.look_up_years(envelope)
        for spec, text in _iter_text_values(
            field_specs(CONTRACTS[envelope["type"]].data), envelope["data"]
        ):
            lookup.look_up(envelope["subject"], _name_category_for_field(spec), text)
            if spec.kind in {"line", "text"}:
                label = request.formatter.t(spec.words.vi, spec.words.en)
                for found in find_personal_data_in_text(text):
                    persons[PersonalDataMatch(label, found)] = None
    fields = {name: _describe_fields(request, field_specs(CONTRACTS[name].data)) for name in counts}
    return pages.render_page(
        template,
        f"{ROOT}/{request.code}/{back}",
        request.read,
        request.ledger,
        code=request.code,
        signer=request.source,
        title=title,
        back=back,
        typed=typed,
        next_page=next_page,
        total=len(plan.events),
        unchanged=plan.unchanged,
        groups=[(name, event_title(name, pages.language), count) for name, count in counts.items()],
        events=_to_json(envelopes_for_browser(plan)),
        fields=_to_json(fields),
        names=_to_json(lookup.names),
        persons=tuple(persons)[:_MAX_PERSONAL_DATA_SHOWN],
        findings=findings,
        rule_changes=changes_since_last_year(rehearsed),
        **context,
    )


def envelopes_for_browser(plan: EventBatchPlan) -> list[dict[str, Any]]:
    """Return the events of a batch as the browser signs and sends them."""
    return [_envelope_for_browser(plan, event) for event in plan.events]


def event_title(wire_type: str, language: str) -> str:
    """Return the name of an event type with an initial capital."""
    name = event_name(wire_type, language)
    return f"{name[:1].upper()}{name[1:]}"


def _to_json(value: object) -> str:
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"))


def _envelope_for_browser(plan: EventBatchPlan, event: PlannedEvent) -> dict[str, Any]:
    """Return an event's attributes for the browser to sign, with instructions for sending it under the key ``sending``."""
    instructions = {
        "remoteEffects": event.has_remote_effects,
        "files": [
            {"name": file.name, "unit": file.unit, "content": b64encode(file.content).decode()}
            for file in event.files
        ],
    }
    sending = {name: value for name, value in instructions.items() if value}
    return {
        **event.envelope,
        **({"time": format_instant(plan.at)} if plan.ledger.is_sandbox else {}),
        **({"sending": sending} if sending else {}),
    }


def _name_category_for_field(spec: FieldSpec) -> str:
    """Return what a field's codes identify, such as ``unit`` or ``ballot``, or an empty string if the field holds no codes."""
    if spec.kind == "keyed":
        return spec.words.codes if spec.options else spec.words.known or "unit"
    if spec.name == "ballot":
        return "ballot"
    return (spec.words.known or spec.words.codes) if spec.kind in {"choice", "picks"} else ""


def _describe_fields(request: DeskRequest, specs: Iterable[FieldSpec]) -> dict[str, Any]:
    """Return each event field's label, type and kind of code, nested in the same way as the event's data."""
    return {
        spec.name: {
            "label": request.formatter.t(spec.words.vi, spec.words.en),
            "kind": spec.kind,
            "isYear": spec.is_year,
            "vocabulary": _name_category_for_field(spec),
            "internal": spec.is_internal or bool(spec.words.made),
            "parts": _describe_fields(
                request, spec.parts or (spec.item.parts if spec.item else ())
            ),
            "itemVocabulary": _name_category_for_field(spec.item) if spec.item else "",
        }
        for spec in specs
    }


def _iter_text_values(
    specs: Iterable[FieldSpec], data: Mapping[str, Any]
) -> Iterator[tuple[FieldSpec, str]]:
    """Yield every text value and mapping key in an event's data, together with the specification of its field."""
    for spec in specs:
        value = data.get(spec.name)
        if spec.kind == "keyed" and value:
            yield from ((spec, key) for key in value)
            value = list(value.values())
        item = spec.item or spec
        for element in value if isinstance(value, list) else [value]:
            if isinstance(element, dict):
                yield from _iter_text_values(item.parts, element)
            elif isinstance(element, str):
                yield item, element


class _NameLookup:
    """The display names of the codes in a batch of events, as ``names[event subject][kind of code][code]``."""

    def __init__(self, request: DeskRequest, plan: EventBatchPlan) -> None:
        self.names: dict[str, dict[str, dict[str, str]]] = {}
        self._request, self._plan = request, plan
        self._staff_kind: dict[str, Any] = {}
        self._choices: dict[tuple[str, str], Mapping[str, str]] = {}

    def look_up_years(self, envelope: Mapping[str, Any]) -> None:
        """Store the names of an event's years. Types and offices number them differently, so each has its own."""
        subject, data, model = (
            envelope["subject"],
            envelope["data"],
            CONTRACTS[envelope["type"]].data,
        )
        for year in (
            data[spec.name] for spec in field_specs(model) if spec.is_year and spec.name in data
        ):
            # The read models do not know a kind of year that the batch itself sets.
            kind = own_year_kind(self._request.read, model.word(), subject, self._staff_kind | data)
            parsed = parse_subject(subject)
            cluster = parsed.cluster if parsed.is_cycle else dumped_event_field(data, "cluster")
            registry = self._plan.ledger.registry(parsed.authority)
            clusters = (
                [cluster] if cluster else dumped_event_field(data, "clusters") or registry.clusters
            )
            kinds = {kind} if kind else {registry.terms(code, year).year_kind for code in clusters}
            vocabulary = " ".join(
                (
                    envelope["type"],
                    dumped_event_field(data, "unit", ""),
                    dumped_event_field(data, "year_kind", ""),
                )
            )
            self.names[subject].setdefault(vocabulary, {})[str(year)] = joint_span(kinds, year)
        if issubclass(model, HonourRulesSetV2):
            self._staff_kind = {"year_kind": dumped_event_field(data, "year_kind")}

    def look_up(self, subject: str, vocabulary: str, code: str) -> None:
        """Look up and store the display names of an event's cycle or registry, and of one code that the event uses."""
        parsed = parse_subject(subject)
        registry, formatter = self._plan.ledger.registry(parsed.authority), self._request.formatter
        if subject not in self.names:
            if parsed.is_cycle:
                span = registry.terms(parsed.cluster, parsed.year).span(parsed.year)
                title = f"{registry.clusters.get(parsed.cluster, parsed.cluster)}, {span}"
            else:
                title = formatter.name(parsed.authority)
            self.names[subject] = {"subject": {subject: title}}
        if not vocabulary or not code:
            return
        if vocabulary in {"unit", "tied"} and code in registry.units:
            # The read models do not know the units that the batch itself registers.
            name = distinct_name(registry, code, local_day(self._plan.at)).short_vi
        else:
            names = DisplayNames(
                self._plan.ledger, self._request.read, formatter, subject, self._plan.at
            )
            if (subject, vocabulary) not in self._choices:
                self._choices[subject, vocabulary] = names.options(vocabulary)
            name = self._choices[subject, vocabulary].get(code) or names.label(vocabulary, code)
        if name != code:
            self.names[subject].setdefault(vocabulary, {})[code] = name
