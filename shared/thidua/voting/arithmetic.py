"""Modular exponentiation with gmpy2 if it is installed, or in pure Python with identical results."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any, Final

_WINDOW: Final = 256


@dataclass(frozen=True, slots=True)
class Arithmetic:
    """
    A backend for modular exponentiation, whose power functions take and return ``int``.

    ``secret_power`` runs in time independent of the exponent if the backend supports that. Python's integers
    do not, so trustees should install gmpy2 (``thidua[voting]``).
    """

    name: str
    number: Callable[[int], Any]
    power: Callable[[int, int, int], int]
    secret_power: Callable[[int, int, int], int]


def _python_modular_power(base: int, exponent: int, modulus: int) -> int:
    return pow(base, exponent, modulus)


PURE: Final = Arithmetic("python", int, _python_modular_power, _python_modular_power)
FAST: Arithmetic | None

try:
    import gmpy2
except ImportError:
    FAST = None
else:

    def _gmpy2_modular_power(base: int, exponent: int, modulus: int) -> int:
        return int(gmpy2.powmod(base, exponent, modulus))

    def _gmpy2_constant_time_power(base: int, exponent: int, modulus: int) -> int:
        # powmod_sec accepts only positive exponents; a random secret is practically never zero.
        power = gmpy2.powmod_sec if exponent > 0 else gmpy2.powmod
        return int(power(base, exponent, modulus))

    FAST = Arithmetic("gmpy2", gmpy2.mpz, _gmpy2_modular_power, _gmpy2_constant_time_power)

BEST: Final = FAST or PURE


class Table:
    """Precomputed powers ``base^(digit * 256^row)``, which reduce exponentiation to one multiplication per exponent byte."""

    __slots__ = ("_modulus", "_one", "_rows")

    def __init__(self, arithmetic: Arithmetic, base: int, modulus: int, bits: int) -> None:
        self._modulus, self._one = arithmetic.number(modulus), arithmetic.number(1)
        rows: list[Sequence[Any]] = []
        step = arithmetic.number(base)
        for _ in range((bits + 7) // 8):
            row = [self._one]
            for _ in range(_WINDOW - 1):
                row.append(row[-1] * step % self._modulus)
            rows.append(row)
            step = row[-1] * step % self._modulus
        self._rows = rows

    def power(self, exponent: int) -> int:
        """Raise the base to *exponent*, which must be non-negative and fit the table's bit length."""
        result, modulus = self._one, self._modulus
        digits = exponent.to_bytes(len(self._rows), "little")
        for row, digit in zip(self._rows, digits, strict=True):
            if digit:
                result = result * row[digit] % modulus
        return int(result)
