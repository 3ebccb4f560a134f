"""The office guide: the Markdown files in ``guide/``, rendered as HTML and divided into searchable sections."""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from functools import cache
from pathlib import Path
from typing import Final, NamedTuple

from markdown_it import MarkdownIt
from markupsafe import Markup
lazy from markdown_it.token import Token

from services.portal.core.rendering.navigation import HELP, heading_anchor
from services.reporting.engine.search_tokens import SearchQuery, contains_phrase, tokenise
lazy from services.reporting.engine.full_text import SearchPhrase

FOLDER: Final = Path(__file__).with_name("guide")
PICTURES: Final = FOLDER / "pictures"
_TOUR: Final = "tour"
"""The only page in English."""
_READING_ORDER: Final = (
    "don-vi", "bat-dau", "nam-thi-dua", "sua-sai-sot", "nhap-du-lieu", "van-ban",
    "khen-thuong-ca-nhan", "nam-hoc", "bo-phieu-kin", "tai-khoan", _TOUR,
)  # fmt: skip
_GUIDE_LINK: Final = re.compile(r"([\w-]+)\.md(#.*)?")
_MARKDOWN: Final = MarkdownIt("commonmark", {"html": False, "xhtmlOut": False}).enable("table")
# A wide table scrolls by itself, and the keyboard must be able to scroll it.
_TABLE: Final = Markup(
    '<div class="table" tabindex="0"><table><caption class="visually-hidden">{}</caption>'
)
_MARKDOWN.add_render_rule(
    "table_open", lambda _, tokens, index, *__: str(_TABLE.format(tokens[index].meta["section"]))
)
_MARKDOWN.add_render_rule("table_close", lambda *_: "</table></div>")


class Section(NamedTuple):
    """A heading and the plain text up to the next heading."""

    level: int
    anchor: str
    title: str
    text: str
    words: SearchPhrase


class GuidePage(NamedTuple):
    """One file of the guide. *body* lacks the title, and *summary* is the text of the first paragraph."""

    name: str
    language: str
    summary: str
    body: Markup
    sections: Sequence[Section]

    @property
    def title(self) -> str:
        return self.sections[0].title

    @property
    def path(self) -> str:
        return f"{HELP}/{self.name}"


@cache
def guide_pages(language: str) -> dict[str, GuidePage]:
    """Return the pages by name, for the site in *language*; those written in that language come first."""
    files = sorted(FOLDER.glob("*.md"), key=lambda file: _READING_ORDER.index(file.stem))
    pages = [render_guide_page(file.stem, file.read_text("utf-8"), language) for file in files]
    return {page.name: page for page in sorted(pages, key=lambda page: page.language != language)}


def find_sections(query: SearchQuery, language: str) -> list[tuple[GuidePage, Section]]:
    """Return the sections that contain every phrase of *query*, with exact matches and matching headings first."""

    def rank(section: Section) -> tuple[bool, int]:
        title = tokenise(section.title)
        in_title = sum(contains_phrase(title, phrase) for phrase in query.phrases)
        return contains_phrase(section.words, query.whole), in_title

    found = [
        (page, section)
        for page in guide_pages(language).values()
        for section in page.sections
        if all(contains_phrase(section.words, phrase) for phrase in query.phrases)
    ]
    return sorted(found, key=lambda match: rank(match[1]), reverse=True)


def render_guide_page(name: str, source: str, language: str) -> GuidePage:
    """Render Markdown that starts with its title. Links lead to the site in *language*, and raw HTML stays text."""
    tokens = _MARKDOWN.parse(source)
    sections = list(_anchored_sections(tokens))
    for token in tokens:
        if token.type in {"th_open", "td_open"}:
            # This drops the inline style of an aligned column, which the content security policy forbids.
            token.attrs = {"scope": "col"} if token.tag == "th" else {}
        for child in token.children or ():
            _resolve_address(child, "/en" if language == "en" else "")
    body = tokens[3:]  # a heading is three tokens
    summary = next((_plain_text(token) for token in body if token.type == "inline"), "")
    html = _MARKDOWN.renderer.render(body, _MARKDOWN.options, {})
    return GuidePage(name, "en" if name == _TOUR else "vi", summary, Markup(html), sections)  # noqa: S704 - the renderer escapes


def render_description(docstring: str) -> Markup:
    """Render a docstring, whose inline markup is also valid Markdown."""
    return Markup(_MARKDOWN.renderInline(docstring))  # noqa: S704 - the renderer escapes


def _anchored_sections(tokens: Sequence[Token]) -> Iterator[Section]:
    """Give each heading its ``id``, and yield its section."""
    starts = [index for index, token in enumerate(tokens) if token.type == "heading_open"]
    seen: Counter[str] = Counter()
    for start, end in zip(starts, [*starts[1:], len(tokens)], strict=True):
        title, *texts = (_plain_text(one) for one in tokens[start:end] if one.type == "inline")
        slug, text = heading_anchor(title), " ".join(texts)
        anchor = f"{slug}-{seen[slug]}" if seen[slug] else slug
        seen[slug] += 1
        tokens[start].attrSet("id", anchor)
        for token in tokens[start:end]:
            token.meta["section"] = title
        yield Section(int(tokens[start].tag[1]), anchor, title, text, tokenise(f"{title} {text}"))


def _plain_text(inline: Token) -> str:
    children = (child for child in inline.children or () if child.type != "image")
    return "".join(" " if child.type.endswith("break") else child.content for child in children)


def _resolve_address(token: Token, root: str) -> None:
    """Replace an address that is relative to the Markdown file with its address on the site."""
    if token.type == "image":
        token.attrSet("src", f"{HELP}/{token.attrs['src']}")
    elif token.type == "link_open":
        target = str(token.attrs["href"])
        if link := _GUIDE_LINK.fullmatch(target):
            token.attrSet("href", f"{root}{HELP}/{link[1]}{link[2] or ''}")
        elif target.startswith("/") and not target.startswith(("/en/", "/v1/")):
            token.attrSet("href", root + target)
