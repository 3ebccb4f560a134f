"""The classes that describe whether and how a mistaken event can be corrected or withdrawn."""

from thidua.contracts._remedy import Bilingual, NoRemedy, Remedy

__all__ = ["Bilingual", "NoRemedy", "Remedy"]
