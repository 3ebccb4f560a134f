"""The receipts that an auditor is given: all of them, or all but some of those for the repair."""

from collections import Counter

from tests.audit.losses.acts import DOOR


def held(play):
    """Return the deliveries that an office has a receipt for. The door keeps none for its own events."""
    return [one for one in play.history if one.act.office != DOOR]


def lines_of(deliveries):
    return [line for one in deliveries for line in (one.jws, one.receipt)]


def withholdings(play, random):
    """Return, by the name of each way to withhold receipts, the deliveries that it withholds."""
    deliveries = held(play)
    times = Counter(one.act for one in deliveries)
    repeated = [one for one in deliveries if times[one.act] > 1 or one not in play.deliveries]
    office = random.choice(repeated).act.office
    acts = {one.act for one in random.choices(repeated, k=2)}
    single = random.choices(repeated, k=2)
    return {
        "an office": [one for one in deliveries if one.act.office == office],
        "events": [one for one in deliveries if one.act in acts],
        "single receipts": [one for one in deliveries if one in single],
    }
