"""A service's state as other packages hold it: they pass it to that service's queries, and cannot read its fields."""

lazy from thidua.deciding.state import Folded


class OpaqueState[S]:
    """The state of the service whose cycles have the type ``S``."""

    __slots__ = ("fold",)

    def __init__(self, fold: Folded[S]) -> None:
        self.fold = fold

    def version(self) -> int:
        """Return the service's judge version for the next log entry."""
        return self.fold.version()


def unwrap[S](state: OpaqueState[S]) -> Folded[S]:
    """Return the readable state. This is not a method, so that an import rule can keep it from the portal."""
    return state.fold
