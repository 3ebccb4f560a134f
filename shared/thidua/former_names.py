"""
Import aliases for the module names of earlier releases, which resolve to the same objects at their new locations.

Each row of the table maps a whole module or, with a colon, a single name. ``make golden`` generates the
matching type stubs in ``shared/thidua-stubs`` from the table.

A name that was renamed within its module is an assignment at the end of that module, under the comment
"Former names". For a renamed attribute, see :mod:`thidua._former_attributes`.
"""

from __future__ import annotations

from importlib import import_module
from importlib.machinery import ModuleSpec
from typing import TYPE_CHECKING, Final, cast

if TYPE_CHECKING:
    from collections.abc import Sequence
    from importlib.abc import InspectLoader, Loader
    from types import CodeType, ModuleType

MOVED: Final = {
    "thidua.audit.asking": "thidua.audit.log_position",
    "thidua.audit.held": "thidua.audit.verified_archive",
    "thidua.audit.parts": "thidua.audit.workers",
    "thidua.audit.parts:Part": "thidua.audit.workers:WorkerFindings",
    "thidua.audit.registered": "thidua.audit.registered_keys",
    "thidua.audit.secret": "thidua.audit.secret_ballots",
    "thidua.base64url": "thidua.signing.base64url",
    "thidua.collecting": "thidua.service.garbage_collection",
    "thidua.custody.choosing": "thidua.custody.choices",
    "thidua.custody.following": "thidua.custody.verified_log",
    "thidua.custody.generating": "thidua.custody.key_ceremony",
    "thidua.custody.keeping": "thidua.custody.secret_store",
    "thidua.custody.told": "thidua.custody.election_state",
    "thidua.deciding.kept_out": "thidua.deciding.log_control",
    "thidua.deciding.own_events": "thidua.deciding.derived_events",
    "thidua.drafting": "thidua.deciding.batch",
    "thidua.drafting:Answer": "thidua.deciding.batch:UnloggedResponse",
    "thidua.embedded": "thidua.service.embedded_redis",
    "thidua.ending": "thidua.service.tasks",
    "thidua.event_names": "thidua.words.events",
    "thidua.evidence": "thidua.client.evidence",
    "thidua.evolving": "thidua.deciding.evolve",
    "thidua.excel.telling": "thidua.excel.confirmation",
    "thidua.fact_phrases": "thidua.refusals.fact_phrases",
    "thidua.fact_steps": "thidua.refusals.fact_steps",
    "thidua.fact_words": "thidua.refusals.fact_words",
    "thidua.folding": "thidua.deciding.state",
    "thidua.form": "thidua.client.validation",
    "thidua.form_words": "thidua.refusals.form_words",
    "thidua.frozen": "thidua.deciding.frozen",
    "thidua.genesis": "thidua.deciding.genesis",
    "thidua.holding": "thidua.client.outbox_state",
    "thidua.identity": "thidua.client.identity",
    "thidua.judging": "thidua.service.loop",
    "thidua.key_material": "thidua.signing.keys",
    "thidua.keys": "thidua.signing.key_ring",
    "thidua.knowledge": "thidua.deciding.log_index",
    "thidua.log.whole": "thidua.service.whole_log",
    "thidua.metrics": "thidua.service.metrics",
    "thidua.observe": "thidua.service.logs",
    "thidua.outbox": "thidua.client.outbox",
    "thidua.packages": "thidua.client.packages",
    "thidua.publishing": "thidua.client.door_client",
    "thidua.receipts": "thidua.client.receipts",
    "thidua.receipts:Receipt": "thidua.client.receipts:ReceiptClaims",
    "thidua.sending": "thidua.client.publisher_client",
    "thidua.serving": "thidua.service.app",
    "thidua.settings": "thidua.service.settings",
    "thidua.standing": "thidua.deciding.registry",
    "thidua.stream": "thidua.service.stream_reader",
    "thidua.strict_json": "thidua.signing.strict_json",
    "thidua.telling": "thidua.service.progress",
    "thidua.tracing": "thidua.service.tracing",
    "thidua.uploading": "thidua.client.uploads",
    "thidua.vault": "thidua.client.personal_data",
    "thidua.working_days": "thidua.deciding.working_days",
}


class FormerNames:
    """A fallback import finder that resolves former module names. Each module is loaded only once, under either name."""

    @staticmethod
    def find_spec(
        name: str, path: Sequence[str] | None = None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        """Return the import spec for a former module name, or ``None`` for any other name."""
        del path, target
        if name not in MOVED:
            return None
        return ModuleSpec(name, cast("Loader", FormerNames()), origin=_current_spec(name).origin)

    @staticmethod
    def create_module(spec: ModuleSpec) -> ModuleType:
        """Import the module at its current location and add its former attribute names to it."""
        module = import_module(MOVED[spec.name])
        for former, current in MOVED.items():
            if former.startswith(f"{spec.name}:"):
                module_name, _, name = current.partition(":")
                setattr(module, former.partition(":")[2], getattr(import_module(module_name), name))
        spec.loader_state = module.__spec__
        return module

    @staticmethod
    def exec_module(module: ModuleType) -> None:
        """Restore the module's own spec, which the import system has replaced with that of the former name."""
        if module.__spec__ is not None:
            module.__spec__ = module.__spec__.loader_state

    @staticmethod
    def get_code(name: str) -> CodeType | None:
        """Return the code that ``python -m`` runs for a former module name."""
        spec = _current_spec(name)
        return cast("InspectLoader", spec.loader).get_code(spec.name)


def _current_spec(name: str) -> ModuleSpec:
    from importlib.util import find_spec  # noqa: PLC0415 - it would slow down every import of thidua

    spec = find_spec(MOVED[name])
    if spec is None:
        raise ModuleNotFoundError(name=name)
    return spec
