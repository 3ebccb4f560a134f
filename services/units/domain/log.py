"""
Rules for the events that administer the event log.

These events open or restore the log, activate a version of the decision rules, adjust the clock or add an
authority.
"""

from datetime import timedelta
from typing import Final

from services.units.domain.event_context import RegistryContext, check_root_authority
from services.units.domain.topic import RegistryTopic
from thidua.contracts import SERVICES, EventData
from thidua.contracts import units as u
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.arrivals import AHEAD_MS
from thidua.deciding.rule_versions import SIGNER_CODES_UNIQUE_SINCE
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase


def decide_log_opened(_data: u.LogOpened, context: RegistryContext) -> Judgement:
    """Refuse an event that opens the log again; only the log's first entry opens it."""
    return Refused(Code.ALREADY_DONE, {"what": Phrase.LOG_NAMED(context.root.origin)})


def decide_log_restored(_data: u.LogRestored, context: RegistryContext) -> Judgement:
    """Record a log restore if the authority that initialised the log reports it."""
    return check_root_authority(context) or Recorded()


def decide_judge_activated(data: u.JudgeActivatedV2, context: RegistryContext) -> Judgement:
    """Validate the activation of the next version of a service's decision rules; versions cannot be skipped."""
    if refusal := check_root_authority(context):
        return refusal
    if data.service not in SERVICES:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.SERVICE, "given": data.service})
    current = context.registry.judges.get(data.service, 0)
    if data.version <= current:
        return Refused(
            Code.ALREADY_DONE, {"what": Phrase.JUDGE_VERSION(f"{data.service}/{data.version}")}
        )
    if data.version > current + 1:
        facts = {
            "state": f"{data.service}/{current}",
            "needed": f"{data.service}/{data.version - 1}",
        }
        return Refused(Code.STATE_FORBIDS, facts)
    return Recorded()


def decide_clock_advanced(data: u.ClockAdvanced, context: RegistryContext) -> Judgement:
    """Validate a move of the log's clock: only in a sandbox, and never backwards."""
    if not context.root.sandbox:
        return state_fault(Phrase.REAL_LOG, Phrase.SANDBOX)
    earliest = max(context.rx, context.registry.clock or context.rx)
    if data.to.tzinfo is None or data.to < earliest:
        facts = {
            "given": data.to.isoformat(),
            "expected": Phrase.FROM_MOMENT_WITH_ZONE(earliest.isoformat()),
        }
        return Refused(Code.DATE_INVALID, facts)
    return Recorded()


def decide_clock_corrected(_data: u.ClockCorrected, context: RegistryContext) -> Judgement:
    """
    Validate a correction of a production log's clock.

    Only the authority that initialised the log may publish it, and only if the clock is far ahead of the
    event's time.
    """
    if refusal := check_root_authority(context):
        return refusal
    if context.root.sandbox:
        return state_fault(Phrase.SANDBOX, Phrase.REAL_LOG)
    latest = context.rx - timedelta(milliseconds=AHEAD_MS)
    if context.event.time > latest:
        facts = {
            "given": context.event.time.isoformat(),
            "expected": Phrase.MOMENT_OR_EARLIER(latest.isoformat()),
        }
        return Refused(Code.DATE_INVALID, facts)
    return Recorded()


def decide_authority_established(
    data: u.AuthorityEstablished, context: RegistryContext
) -> Judgement:
    """
    Validate the addition of an authority to the log.

    Its authority code must be unused, and only the log's first authority may add it.
    """
    if refusal := check_root_authority(context):
        return refusal
    if data.authority in context.registry.authorities:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.AUTHORITY_NAMED(data.authority)})
    if context.version >= SIGNER_CODES_UNIQUE_SINCE and any(
        data.authority in registry.units for registry in context.all
    ):
        return Refused(Code.ALREADY_DONE, {"what": Phrase.UNIT_NAMED(data.authority)})
    return Recorded()


TOPIC: Final[RegistryTopic[EventData]] = RegistryTopic[EventData](
    rules={
        u.LogOpened: decide_log_opened,
        u.LogRestored: decide_log_restored,
        u.JudgeActivatedV2: decide_judge_activated,
        u.ClockAdvanced: decide_clock_advanced,
        u.ClockCorrected: decide_clock_corrected,
        u.AuthorityEstablished: decide_authority_established,
    }
)
