"""An office that sees only what its pages show: it follows a visible link, fills in the form and signs."""

import json
import re
from http import HTTPStatus
from typing import NamedTuple
from urllib.parse import unquote, urljoin, urlsplit

from lxml import html

from services.portal.core.workspace.draft import Change, format_draft
from tests.portal.following import answers

VISIBLE = "not(ancestor::details[not(@open)] or ancestor-or-self::*[@hidden])"
_TO_DO = re.compile("Việc tiếp theo|Cần làm|Quy định chung cần ban hành")
_ONLY_LOOKS = re.compile(r"Năm [\w –]+: Cụm|Nhập lại năm")
_YEAR_END = re.compile(
    "(?i).*(báo cáo năm|tự chấm|chấm chéo|chấm điểm:|chốt chấm|điểm thống nhất|hội nghị)"
)
_ATTEMPTS = 4


class Link(NamedTuple):
    """A link on a page. A *task* promises something to sign, whereas a button may only lead to another screen."""

    text: str
    address: str
    is_task: bool


def words(node):
    return " ".join(" ".join(node.itertext()).split())


def links_to_follow(page):
    """Return the tasks and the main buttons that a reader sees without opening a fold."""
    tasks = []
    for listed in page.xpath(f"//main//ul[@class='tasks'][{VISIBLE}]"):
        [heading] = listed.xpath("preceding::*[self::h1 or self::h2 or self::h3][1]")
        if _TO_DO.match(words(heading)):
            tasks += listed.xpath("li/span/a")
    arrows = page.xpath(f"//main//p/a[contains(., '→')][{VISIBLE}]")
    buttons = [link for link in arrows if not _ONLY_LOOKS.match(words(link))]
    buttons += page.xpath(f"//main//a[contains(@class, 'main') or @class='due'][{VISIBLE}]")
    return [
        Link(words(link.getparent()), urljoin(page.base_url, link.get("href")), link in tasks)
        for link in tasks + buttons
    ]


class Clerk:
    """The person at one office's desk."""

    def __init__(self, office, cluster, years, chance, today):
        self.office = office
        self.cluster = cluster
        self.years = years
        self.chance = chance
        self.today = today
        self.was_idle = False

    async def open(self, address, form=None):
        client = self.office.client
        if form is None:
            response = await client.get(address, follow_redirects=True)
        else:
            response = await client.post(address, data=form)
        assert response.status_code in {HTTPStatus.OK, HTTPStatus.UNPROCESSABLE_ENTITY}, address
        return html.fromstring(response.text, base_url=str(response.url))

    async def desk(self):
        return await self.open(f"/ban-lam-viec/{self.office.code}")

    async def do_a_task(self):
        """Sign one task of the desk. Return its link and events, or ``None`` if the desk leads to none."""
        return await self._follow_one(await self.desk(), set())

    def links(self, page):
        """Return the page's links, except those about a year that the run does not play."""
        later = re.compile(rf"(K1/|nam=|số 1, năm (học )?){self.years[-1] + 1}")
        return [
            link
            for link in links_to_follow(page)
            if not later.search(f"{link.text} {link.address}")
        ]

    def _check_seasons(self, links):
        for link in links:
            if link.is_task and _YEAR_END.match(link.text):
                year = int(re.search(r"số 1, năm (?:học )?(\d{4})", link.text)[1])
                assert self.today() >= self.cluster.season(year), f"too early: {link}"

    async def _follow_one(self, page, seen):
        links = self.links(page)
        self._check_seasons(links)
        self.chance.shuffle(links)
        for link in links:
            if link.address in seen:
                continue
            seen.add(link.address)
            target = await self.open(link.address)
            if events := await self._fill_in(target, link):
                self.office.send(events)
                return link, events
            # The hall waits for other offices between two of its steps.
            is_hall = "/hoi-nghi/" in link.address
            assert is_hall or not link.is_task, f"{self.office.code} has nothing to sign at {link}"
            if is_hall and (events := await self._pass_over_pledge(target, link)):
                self.office.send(events)
                return link, events
            if done := await self._follow_one(target, seen):
                return done
        return None

    async def _pass_over_pledge(self, hall, link):
        """After waiting in vain for the hall's last item, go on to the next, as the presiding unit's screen offers."""
        onwards = hall.xpath("//a[contains(@href, 'muc=Closing')][not(ancestor::ol)]/@href")
        if not (onwards and self.was_idle):
            return None
        return await self._fill_in(await self.open(urljoin(hall.base_url, onwards[0])), link)

    async def _fill_in(self, page, link):
        """Return the events that the page's form gives to sign, if it has one."""
        if page.xpath("//*[@id='tables'][@data-address]"):
            return await self._fill_in_table(page, link)
        for form in page.xpath("//form[@id='step'][.//button[@id='first']]"):
            return await self._press_step(page, form)
        if page.xpath("//form[@id='form' or @id='hand-over']"):
            return await self._fill_in_form(page, link)
        return _reviewed_events(page)

    def _year_of(self, page):
        found = re.search(r"/K1/(\d{4})", page.base_url)
        if found is None:
            return self.years[-1]
        return int(found[1])

    async def _fill_in_table(self, page, link):
        [review] = page.xpath("//*[@id='tables']/@data-address")
        target = unquote(urlsplit(link.address).fragment)
        draft = {}
        # On some tabs, typing makes further cells appear.
        while typed := self._cells_to_type(page, target, draft):
            draft |= typed
            if not any(name.startswith(("quy-che/", "hoi-nghi/", "giao-uoc/")) for name in typed):
                break
            page = await self.open(page.base_url, _posted(draft))
        for _ in range(_ATTEMPTS):
            shown = await self.open(review, _posted(draft))
            asked = shown.xpath("//*[contains(@class, 'question')]/input | //*[@id='source-file']")
            for address in shown.xpath("//*[@id='wrong']//li/a[1]/@href"):
                tab = await self.open(address, _posted(draft))
                asked += tab.xpath("//*[@name=$key]", key=unquote(urlsplit(address).fragment))
            draft = {control.name: answers.demanded(control) for control in asked} | draft
            if not shown.xpath("//*[@id='blocked']"):
                answer = await self.office.client.post(f"{review}/ky", data=_posted(draft))
                return answer.json()["events"]
        raise AssertionError((self.office.code, link, draft, _errors(shown)))

    def _cells_to_type(self, page, target, draft):
        """Return texts for the cell that the link leads to and those beside it, or for a whole page."""
        year = self._year_of(page)
        controls = {control.name: control for control in page.xpath("//*[@data-recorded]")}
        is_short = bool(page.xpath("//body[contains(@class, 'one-task')]"))
        group = target.rpartition("/")[0]
        chosen = {}
        if "quy-che/can-cu" in page.xpath("//@data-slot") and group in {"", "quy-che"}:
            group = ""
            chosen = answers.rules(self.cluster, year)
            if "tieu-chi/1/ten" not in page.xpath("//@data-slot"):
                chosen |= answers.CRITERIA
            # The template decides which other cells there are.
            if "quy-che/mau" in controls.keys() - draft.keys():
                return {"quy-che/mau": chosen["quy-che/mau"]}
        typed = {}
        for name, control in controls.items():
            if name in draft or not name.startswith(group):
                continue
            if name.startswith("gia-han/") and name != target:
                continue
            if name.startswith("lanh-dao/") and "hãy để trống các ô này" in words(page):
                continue
            text = chosen.get(name)
            if text is None and not control.value and not control.get("data-file"):
                text = answers.answer(self.cluster, year, name)
                is_tick = is_short and control.get("type") == "checkbox"
                if text is None and (name == target or is_tick):
                    text = answers.demanded(control)
            if text is not None:
                typed[name] = text
        return typed

    def _values(self, page, form):
        values = {}
        for name, text in form.form_values():
            values.setdefault(name, []).append(text)
        for control in form.xpath(".//input | .//select | .//textarea"):
            name = _name_of(control)
            if control.get("type") in {"checkbox", "radio"}:
                continue
            text = answers.answer(self.cluster, self._year_of(page), name)
            if name.endswith("/lead"):
                text = values.get(name.replace("/lead", "/members"), [None])[0]
            if text is not None and values.get(name, [""]) in ([""], ["0"]):
                values[name] = [text]
        for slip in form.xpath(".//fieldset[@class='slip']"):
            names = sorted(set(slip.xpath(".//input/@name")))
            if self.cluster.is_divided:
                self.chance.shuffle(names)
            elif self.cluster.chair_resigns:
                names.sort(key=lambda name: answers.DEPUTY not in name)
            values |= {name: ["yes"] for name in names[: int(slip.get("data-most") or len(names))]}
        return values

    async def _fill_in_form(self, page, link):
        for _ in range(_ATTEMPTS):
            [form] = page.xpath("//form[@id='form' or @id='hand-over']")
            values = self._values(page, form)
            for fault in form.xpath(".//*[@class='fault']"):
                for control in fault.xpath(
                    "(..//input[not(@type='hidden')] | ..//select | ..//textarea)[1]"
                ):
                    values[_name_of(control)] = [answers.demanded(control)]
            page = await self.open(form.action or page.base_url, values)
            if page.xpath("//*[@id='review']"):
                return _reviewed_events(page)
        raise AssertionError((self.office.code, link, values, _errors(page)))

    async def _press_step(self, page, form):
        if float(form.get("data-wait")) > 0 or form.xpath(".//table[@class='hand-grid']"):
            return None
        if re.search(rf"Mở năm (học )?{self.years[-1] + 1}", words(form)):
            return None
        values = self._values(page, form)
        if self.cluster.is_divided and "Ký và mở biểu quyết" in words(form):
            for name in form.xpath(".//input[starts-with(@name, 'unit/')]/@name")[:2]:
                values[name] = ["yes"]
        for _ in range(_ATTEMPTS):
            answer = (await self.office.client.post(page.base_url, data=values)).json()
            if "events" in answer:
                return answer["events"]
            for control in form.xpath(
                ".//*[@name=$name][not(@type='hidden')]", name=answer.get("field", "")
            ):
                values[control.name] = [answers.demanded(control)]
        raise AssertionError((self.office.code, words(form), values, answer))


def _name_of(control):
    return control.get("name") or control.getparent().get("data-name") or ""


def _posted(draft):
    return {"nhap": format_draft({key: Change(text) for key, text in draft.items()})}


def _errors(page):
    return [
        words(node) for node in page.xpath("//*[@id='wrong' or @id='blocked' or @class='fault']")
    ]


def _reviewed_events(page):
    for event in page.xpath("//*[@id='review']/@data-event"):
        return [json.loads(event)]
    for events in page.xpath("//*[@id='review']/@data-events"):
        return json.loads(events)
    return None
