"""A rulebook's threshold for a vote in plain words, for a user who is about to sign or apply them."""

from services.portal.core.forms.thresholds import format_proportion
lazy from services.portal.core.rendering.formatting import Formatter
lazy from thidua.contracts.rulebook import Question


def describe_threshold(question: Question, formatter: Formatter) -> str:
    """Describe in words the share of votes that a nominee needs, and the total from which it is calculated."""
    share = format_proportion(question.threshold.model_dump(), english=formatter.english)
    base = formatter.label("base", question.base)
    return formatter.t(f"Cần đạt {share} {base}", f"A nominee needs {share} of {base}")
