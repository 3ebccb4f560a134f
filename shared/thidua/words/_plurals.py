"""The singular and plural of English nouns that follow a number."""


def noun_for(count: int, noun: str) -> str:
    """Return the form of a regular *noun* that follows *count*: ``entry`` or ``entries``."""
    if count == 1:
        return noun
    is_after_consonant = noun.endswith("y") and noun[-2] not in "aeiou"
    return f"{noun[:-1]}ies" if is_after_consonant else f"{noun}s"


def format_count(count: int, noun: str) -> str:
    """Return *count* with its *noun*: ``1 day`` or ``2 days``."""
    return f"{count} {noun_for(count, noun)}"
