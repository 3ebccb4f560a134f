"""Detection, from its tokens ([MS-XLS] 2.5.198), of whether a formula in an .xls file can only produce a number."""

from typing import Final

_ARITHMETIC: Final = range(0x03, 0x08)
_OTHER_BINARY: Final = range(0x08, 0x12)
_UNARY: Final = range(0x12, 0x15)
_PARENTHESES, _TEXT, _ATTRIBUTE, _FUNCTION, _VARIADIC = 0x15, 0x17, 0x19, 0x21, 0x22
_NUMBER_SIZES: Final = {0x1E: 2, 0x1F: 8}
_OPERAND_SIZES: Final = {0x16: 0, 0x1D: 1, 0x23: 4, 0x24: 4, 0x25: 8, 0x2C: 4, 0x2D: 8, 0x3A: 6, 0x3B: 10}  # fmt: skip
"""The sizes of the other operands: missing arguments, Booleans, names and references."""
_SUM_FLAG, _CHOOSE_FLAG = 0x10, 0x04
_IF: Final = 1
_NUMERIC_FUNCTIONS: Final = frozenset(
    {0, 4, 5, 6, 7, 24, 25, 27, 169, 183, 212, 213, 228, 345, 346}
)
"""COUNT, SUM, AVERAGE, MIN, MAX, ABS, INT, ROUND, COUNTA, PRODUCT, ROUNDUP, ROUNDDOWN, SUMPRODUCT, SUMIF and COUNTIF."""


def has_numeric_result(tokens: bytes) -> bool:
    """
    Return whether an .xls formula is certain to produce a number.

    A plain cell reference or an unknown token may produce text, so the result is then false.
    """
    stack: list[bool] = []
    at = 0
    while at < len(tokens):
        # Bits 5 and 6 of an operand only say how it is passed.
        kind = tokens[at] & 0x1F | 0x20 if tokens[at] & 0x60 else tokens[at]
        rest = tokens[at + 1 : at + 4].ljust(3, b"\0")
        if kind == _FUNCTION:
            # The token does not say how many arguments it takes, so only the outermost call can be judged.
            return (
                at + 3 == len(tokens) and int.from_bytes(rest[:2], "little") in _NUMERIC_FUNCTIONS
            )
        step = _describe_token(kind, rest, stack)
        if step is None:
            return False
        size, arguments, is_number = step
        stack[max(len(stack) - arguments, 0) :] = [] if is_number is None else [is_number]
        at += 1 + size
    return stack == [True]


def _describe_token(
    kind: int, rest: bytes, stack: list[bool]
) -> tuple[int, int, bool | None] | None:
    """Return an .xls formula token's size, its number of arguments and whether it produces a number; ``None`` if it is unknown."""
    if kind in _NUMBER_SIZES or kind in _OPERAND_SIZES:
        return (_NUMBER_SIZES | _OPERAND_SIZES)[kind], 0, kind in _NUMBER_SIZES
    if kind in _ARITHMETIC or kind in _OTHER_BINARY:
        return 0, 2, kind in _ARITHMETIC
    if kind in _UNARY:
        # A leading plus leaves text as it is.
        return (0, 0, None) if kind == _UNARY.start else (0, 1, True)
    if kind == _PARENTHESES:
        return 0, 0, None
    if kind == _TEXT:
        return 2 + rest[0] * (1 + (rest[1] & 1)), 0, False
    if kind == _ATTRIBUTE and not rest[0] & _CHOOSE_FLAG:
        return (3, 1, True) if rest[0] & _SUM_FLAG else (3, 0, None)
    if kind == _VARIADIC:
        count, function = rest[0] & 0x7F, int.from_bytes(rest[1:], "little")
        is_numeric_choice = function == _IF and stack[-count:][1:] == [True, True]
        return 3, count, is_numeric_choice or function in _NUMERIC_FUNCTIONS
    return None
