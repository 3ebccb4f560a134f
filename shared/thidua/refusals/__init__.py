"""Refusal codes for rejected events, the facts that accompany them, and their user-facing messages."""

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
