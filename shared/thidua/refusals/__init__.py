"""The codes for refusing an event, the details (facts) that accompany each code, and the user-facing messages."""

from thidua.refusals.catalogue import CATALOGUE, ELSEWHERE, Code, Refusal, Stage, Words, problem

__all__ = [
    "CATALOGUE",
    "ELSEWHERE",
    "Code",
    "Refusal",
    "Stage",
    "Words",
    "problem",
]
