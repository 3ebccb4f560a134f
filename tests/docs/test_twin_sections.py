"""The Vietnamese operator pages have the commands of the English sections that their ``twin`` comments name."""

import re
from typing import get_args

import pytest

from services.caretaker.health.problems import Kind
from tests.docs.markdown_pages import ROOT, SPAN, text

DOCS = ROOT / "docs"
PAGES = [page.relative_to(DOCS).as_posix() for page in sorted(DOCS.glob("vi/van-hanh/*.md"))]
SHELL_BLOCK = re.compile(r"^ *```sh\n(.*?)^ *```", re.MULTILINE | re.DOTALL)
TWIN = re.compile(r"<!-- twin: (.+) -->")
COMMAND = re.compile(r"(deploy/admin|thidua admin|make|docker|sudo) ")


def sections(page):
    parts = re.split(r"^##+ (.+)\n", text(DOCS / page), flags=re.MULTILINE)
    return {"": parts[0], **dict(zip(parts[1::2], parts[2::2], strict=True))}


def block_lines(section):
    script = "".join(SHELL_BLOCK.findall(section))
    script = script.replace("THIDUA_LANGUAGE=vi", "THIDUA_LANGUAGE=en")
    return [line.partition(" # ")[0].strip() for line in script.splitlines()]


def english_twin(section):
    names = [name.split(", ", 1) for found in TWIN.findall(section) for name in found.split("; ")]
    return "".join(sections(page)[heading] for page, heading in names)


@pytest.mark.parametrize("page", PAGES)
def test_every_block_has_the_commands_of_its_twin_in_the_same_order(page):
    for heading, section in sections(page).items():
        assert block_lines(section) == block_lines(english_twin(section)), heading


@pytest.mark.parametrize("page", PAGES)
def test_no_command_in_the_english_prose_is_left_out(page):
    missing = [
        (heading, span)
        for heading, section in sections(page).items()
        for span in SPAN.findall(english_twin(section))
        if COMMAND.match(span) and span not in section
    ]
    assert missing == []


def test_the_checklist_names_the_root_key_to_remove():
    checklist = text(DOCS / "vi/van-hanh/dung-chinh-thuc.md")
    assert re.search(r"Xóa khóa gốc khỏi máy[^`]+`\S+/root\.pem`", checklist)


def test_every_alert_has_a_row_in_vietnamese():
    rules = re.findall(r"- alert: (\w+)", text(ROOT / "deploy" / "prometheus" / "rules.yml"))
    table = sections("vi/van-hanh/theo-doi.md")["Xử lý cảnh báo"]
    codes = " ".join(re.findall(r"^\|[^|]+\|([^|]+)\|", table, re.MULTILINE))
    assert sorted(SPAN.findall(codes)) == sorted([*rules, *get_args(Kind)])
