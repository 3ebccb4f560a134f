"""What a hurried user would sign, who opens each form of a year, keeps its defaults and types only what it demands."""

import json
from typing import NamedTuple

from lxml import html
from pydantic import TypeAdapter

from services.portal.core.desk.tasks import task_of_offer
from services.portal.core.forms.field_specs import field_specs
from services.portal.core.forms.form_parsing import to_form_input
from tests.portal.following.clerk import words
from tests.rules.troubled.record import YEAR
from tests.snapshots.log import AUTHORITY
from thidua.contracts import CONTRACTS

_ATTEMPTS = 3
_BULK_TYPES = ("award-decided", "officer-recognised")
_OWN_CLAIMS = ("score-sheet-submitted", "bonus-claimed")
"""The events from which a protest may take its points."""


class Signed(NamedTuple):
    """The events of a review, the fields that the user *typed*, and the text of its open *questions*."""

    events: list
    typed: set
    questions: str


class HurriedUser:
    """Collects the ``faults``: whatever would be recorded although it is not owed, typed or confirmed."""

    def __init__(self, year):
        self.faults = []
        self.signed_types = set()
        self.bulk_types = set()
        self._year = year
        self._opened = set()

    def open_new_forms(self):
        """Open the form of each kind of offer that is new, and the bulk forms."""
        offers = self._year.offers
        unseen = [word for word in offers.optional_types() if (word, False) not in self._opened]
        for action in (*offers.required, *(one for word in unseen for one in offers.of_type(word))):
            kind = (action.word, action.offer.is_required)
            if kind not in self._opened:
                self._opened.add(kind)
                self._try_form(action)
        for word in _BULK_TYPES:
            if len(offers.of_type(word)) > 1:
                self._try_bulk_forms(word)

    def _try_form(self, action):
        name = task_of_offer("", action.offer).name
        if signed := self._sign(f"/en/ban-lam-viec/{action.party}/{name}", action):
            self.signed_types.add(action.word)
            self._check_values(action, signed)

    def _try_bulk_forms(self, word):
        actions = self._year.offers.of_type(word)
        state = (word, *(one.name for one in actions))
        if state in self._opened:
            return
        self._opened.add(state)
        owed = [one.fields for one in actions if one.offer.is_required]
        for number in (YEAR, YEAR + 1):
            address = f"/en/ban-lam-viec/{AUTHORITY}/cung-luc/{word}.{number}"
            if not (signed := self._sign(address, actions[0])):
                continue
            self.bulk_types.add(word)
            self._check_values(actions[0], signed)
            fixed = actions[0].fields.keys() - actions[0].offer.asked
            for data in _data_of(signed, word):
                if not any(all(data.get(name) == one.get(name) for name in fixed) for one in owed):
                    self.faults.append(f"the bulk form ticks what is not owed: {data}")

    def _sign(self, address, action):
        """Return what the form at *address* gives to sign. What it demands is typed from the judge's sample."""
        page = self._open(address)
        sample = to_form_input(field_specs(type(action.offer.data)), action.fields)
        typed = set()
        for _ in range(_ATTEMPTS):
            forms = page.xpath("//form[@id='form']")
            if not forms:
                break
            values = {}
            for name, text in forms[0].form_values():
                values.setdefault(name, []).append(text)
            demanded = {_field_of(fault) for fault in forms[0].find_class("fault")}
            typed |= demanded
            values |= {name: texts for name, texts in sample.items() if _top(name) in demanded}
            page = self._open(address, values)
        said = page.xpath("//*[@id='review']/@data-event | //*[@id='review']/@data-events")
        if not said:
            return None
        events = json.loads(said[0])
        ticks = page.xpath("//div[label/input[@data-question][not(@checked)]]")
        return Signed(
            events if isinstance(events, list) else [events], typed, " ".join(map(words, ticks))
        )

    def _open(self, address, values=None):
        return html.fromstring(self._year.outlets.request(address, values).text)

    def _check_values(self, action, signed):
        for data in _data_of(signed, action.word):
            for spec in field_specs(type(action.offer.data)):
                is_open = spec.name in action.offer.asked - signed.typed and not spec.words.made
                is_asked_about = spec.name == "claimed" and "the points now" in signed.questions
                if not is_open or is_asked_about or spec.words.en in signed.questions:
                    continue
                if not self._is_known(action, spec.name, data.get(spec.name)):
                    self.faults.append(f"{action.word} signs {spec.name} = {data[spec.name]}")

    def _is_known(self, action, name, value):
        """Return whether a value is empty, is what leaving the field out means, or was signed before."""
        kind = type(action.offer.data)
        left_out = kind.model_fields[name].get_default(call_default_factory=True)
        if not value or value == left_out:
            return True
        played = self._year.history.played
        if name == "claimed":
            own = [
                one for word in _OWN_CLAIMS for one in played[word] if one["unit"] == action.party
            ]
            return float(value) == 0 or f'"points": "{value}"' in json.dumps(own)
        earlier = played[action.word.replace("vote-corrected", "vote-cast")]
        parse = TypeAdapter(kind.model_fields[name].annotation).validate_json
        return any(
            parse(json.dumps(one[name])) == parse(json.dumps(value))
            for one in earlier
            if name in one
        )


def _data_of(signed, word):
    return [one["data"] for one in signed.events if CONTRACTS[one["type"]].data.word() == word]


def _top(name):
    return name.partition("/")[0]


def _field_of(fault):
    """Return the field beside an error message."""
    names = fault.xpath(
        "ancestor::*[.//*[@name or @data-name]][1]//@*[name()='name' or name()='data-name']"
    )
    return _top(names[0])
