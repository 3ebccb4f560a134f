"""A ranked cluster of five units before its conference, and its screen as used over HTTP."""

import html
import re
from datetime import timedelta

import lxml.html
import time_machine

from tests.portal.features.workspace.office import CYCLE, RANKED, new_cluster, scores, text_of
from tests.portal.support.html import Page
from tests.portal.support.open_desk import AUTHORITY
from tests.support.clock import LAST_YEAR, real_now
from thidua.client.access import ACCESS_HEADER

UNITS = ("AA", "BB", "CC", "DD", "EE")
ONE_FLAG = {"danh-hieu/co-bo/so-luong": "1"}
ALWAYS_TYPED = {"place": "Hội trường", "returned": str(len(UNITS))}
"""What a step never suggests."""
PLEDGE = {
    "giao-uoc/noi-dung": "Các đơn vị đoàn kết, hoàn thành tốt nhiệm vụ được giao.",
    "chi-tieu/+000/name_vi": "Hồ sơ giải quyết đúng hạn",
    "chi-tieu/+000/sense": "at-least",
    "chi-tieu/+000/value": "95",
    "chi-tieu/+000/measure": "%",
}


async def ranked_cluster(folder, year=LAST_YEAR, cells=(), **options):
    """Return the authority. AA is the chair, BB the deputy, and CC ranks first."""
    authority = new_cluster(folder, UNITS, **options)
    draft = (
        RANKED | scores(EE=(45, 30)) | PLEDGE | {"khong-bo-phieu/bang-khen-bo": "yes"} | dict(cells)
    )
    dated = {key: text.replace(f"/{LAST_YEAR}", f"/{year}") for key, text in draft.items()}
    await authority.sign(dated, f"{AUTHORITY}/K1/{year}")
    return authority


def _path(office, item):
    return f"/ban-lam-viec/{office.code}/hoi-nghi/{CYCLE}?muc={item}"


async def _step_markup(office, item, language=""):
    page = (await office.client.get(language + _path(office, item))).text
    assert Page.read(page).faults == []
    return page.partition('id="next-step"')[2].partition('id="programme"')[0]


async def part(office, name, query=""):
    """Return the text of the screen's element with an id, or nothing if there is none."""
    response = await office.client.get(f"/ban-lam-viec/{office.code}/hoi-nghi/{CYCLE}{query}")
    found = lxml.html.fromstring(response.text).get_element_by_id(name, None)
    return "" if found is None else " ".join(" ".join(found.itertext()).split())


async def shown(office, item=""):
    """Return the text of the step and of the notices below it."""
    return text_of(await _step_markup(office, item))


async def form(office, item="", language=""):
    """Return what a browser would post for the untouched step."""
    markup = await _step_markup(office, item, language)
    patterns = (
        r'<input type="(?:text|hidden)"[^>]*? name="([^"]+)"[^>]*? value="([^"]*)"',
        r'name="([^"]+)"[^>]*? value="(\w+)"\s+checked',
        r'<select[^>]*? name="([^"]+)"(?:(?!</select>).)*?value="([^"]+)" selected',
        r'<textarea[^>]*? name="([^"]+)"[^>]*>([^<]*)',
    )
    found = (pair for pattern in patterns for pair in re.findall(pattern, markup, re.DOTALL))
    return {name: html.unescape(text) for name, text in found}


async def plan(office, changes=None, item="", language=""):
    posted = await form(office, item, language)
    posted |= {name: text for name, text in ALWAYS_TYPED.items() if name in posted}
    posted |= changes or {}
    return (await office.client.post(language + _path(office, item), data=posted)).json()


async def take(office, changes=None, item=""):
    """Sign the step, and return its events' data by short name."""
    answer = await plan(office, changes, item)
    assert "error" not in answer, answer
    office.send(answer["events"])
    return {event["type"].split(".")[2]: event["data"] for event in answer["events"]}


def hands(nominee, units=UNITS):
    return {f"hand/{unit}/{nominee}": "yes" for unit in units}


def half_a_minute_later():
    return time_machine.travel((real_now() + timedelta(seconds=31)).timestamp())


async def open_first_vote(chair, attendance=None):
    await take(chair, attendance)
    await take(chair)
    return (await take(chair))["ballot-opened"]["ballot"]


def signed_in(office):
    office.client.headers[ACCESS_HEADER] = office.signer.session()
    return office
