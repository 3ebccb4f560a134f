"""The singular and plural of English nouns that follow a number."""

import re
from collections.abc import Mapping
from typing import Final

_COUNTED: Final = re.compile(
    r"\{(\w+)\} (byte|day|member|month|place|point|second|unit|vote|year)s\b( are\b| were\b|)"
)
_SINGULAR_VERBS: Final = {" are": " is", " were": " was", "": ""}


def noun_for(count: int, noun: str) -> str:
    """Return the form of *noun* that follows *count*: ``entry`` or ``entries``."""
    if count == 1:
        return noun
    if noun == "criterion":
        return "criteria"
    is_after_consonant = noun.endswith("y") and noun[-2] not in "aeiou"
    return f"{noun[:-1]}ies" if is_after_consonant else f"{noun}s"


def format_count(count: int, noun: str) -> str:
    """Return *count* with its *noun*: ``1 day`` or ``2 days``."""
    return f"{count} {noun_for(count, noun)}"


def format_sentence(template: str, values: Mapping[str, str]) -> str:
    """Fill in *template*, in which ``{n} votes are`` becomes ``1 vote is``. The *values* stay as they are."""

    def agree(match: re.Match[str]) -> str:
        name, noun, verb = match.groups()
        if values[name] != "1":
            return match[0]
        return f"1 {noun}{_SINGULAR_VERBS[verb]}"

    return _COUNTED.sub(agree, template).format_map(values)
