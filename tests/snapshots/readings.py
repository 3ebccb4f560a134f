"""What the product prints and answers while the years are played."""

import csv
import hashlib
import io
import json
import re
import zipfile
import zlib
from collections import defaultdict
from dataclasses import fields
from datetime import timedelta
from functools import cached_property
from urllib.parse import quote

import httpx
from fastapi.routing import iter_route_contexts

from services.portal.features.papers.catalogue import DOCUMENT_KINDS, build_document
from services.portal.features.papers.dossier import build_dossier
from services.portal.features.papers.files import file_extensions, render_file
from services.portal.papers.details import TICK, Details
from services.portal.papers.provenance import Provenance
from services.reporting.read_models.authority_work import count_pending_authority_tasks
from services.reporting.read_models.open_data import table_csv
from services.reporting.read_models.year.cycles import all_cycles
from tests.snapshots.masks import mask
from tests.snapshots.texts import (
    json_text,
    page_text,
    paper_text,
    table_row,
    word_text,
    workbook_text,
)

_FILE_TEXT = {"docx": word_text, "xlsx": workbook_text}


class Readings:
    """The texts of the papers by kind, and of the answers and pages by route."""

    def __init__(self, log):
        self.log = log
        self.documents = {}
        self._written = defaultdict(set)
        self.papers = defaultdict(str)
        self.answers = defaultdict(str)
        self.work = ""

    async def play(self, steps):
        """Publish the events among *steps*, and keep what the other steps give."""
        for time, cycle, heading, value, attributes in steps:
            if heading == "print":
                for name in value:
                    self.print(time, cycle, name)
            elif heading == "read":
                for address in value:
                    await self.read(time, cycle, address)
            elif heading == "count":
                self.count(time, value)
            else:
                self.log.publish(time, cycle, heading, value, **attributes)

    def print(self, time, cycle, name):
        """Print the paper ``KIND/SUBJECT``, which `` blank`` or `` KEY=TEXT`` may follow."""
        address, _, typed = name.partition(" ")
        code, about = address.split("/")
        kind = DOCUMENT_KINDS[code]
        details = Details()
        if typed != "blank":
            details = Details(_Typist(details.blanks, time, typed), details.blanks)
        with self.log.read() as read:
            paper = build_document(read, self.log.boxes, kind, cycle, about, details)
            provenance = Provenance(read.position, None, sandbox=True)
        assert paper, f"{time}: there is no paper {name}"
        self.documents[time, name] = paper
        self.papers[code] += self._section(f"{cycle} {name}", time, paper_text(paper))
        for ending in file_extensions(kind):
            # Files are slow to build, and their writers see only the blocks.
            features = set(_features(paper))
            if ending == "xlsx":
                features = {code}
            if features <= self._written[ending]:
                continue
            self._written[ending] |= features
            file = render_file(paper, kind, cycle, about, provenance, ending)
            self.papers[code] += self._section(file.name, time, _FILE_TEXT[ending](file.content))

    async def read(self, time, cycle, address):
        """Get an answer, a page or a download."""
        self.log.catch_up()
        address = address.replace("$api", f"/v1/cycles/{cycle}").replace("$year", f"/nam/{cycle}")
        url = re.sub(r"\$\w+ \w+", lambda found: quote(str(self.log.resolve(found[0]))), address)
        answer = await self._get(url)
        route = self._route_of(answer.url.path)
        media = answer.headers["content-type"]
        if "json" in media:
            # YAML quotes a text by its characters, so hashes are masked first.
            text = json_text(self._mask_data(answer.json(), route))
        elif "html" in media:
            text = page_text(answer.text)
        elif "wordprocessingml" in media:
            text = word_text(answer.content)
        else:
            text = mask(answer.text, self.log.names, route)
        self.answers[route] += self._section(address, time, text)

    def count(self, time, occasion):
        """Count what waits for the authority."""
        with self.log.read() as read:
            work = count_pending_authority_tasks(read, all_cycles(read))
        self.work += self._section(occasion, time, json.dumps(work, sort_keys=True))

    def dossier(self, cycle, unit):
        """Return a dossier's files, index and checksums, with a file's name for each right hash."""
        with self.log.read() as read:
            provenance = Provenance(read.position, None, sandbox=True)
            dossier = build_dossier(read, self.log.boxes, cycle, unit, provenance)
        names = dict(self.log.names)
        for file in dossier.files:
            names[hashlib.sha256(file.content).hexdigest()] = f"<file {file.name}>"
        with zipfile.ZipFile(io.BytesIO(dossier.to_zip(b"" for _ in dossier.attached))) as packed:
            lines = [dossier.name, *packed.namelist()]
            lines += word_text(packed.read("danh-muc.docx")).splitlines()
            lines += packed.read("SHA256SUMS").decode().splitlines()
        return mask("".join(f"{line.rstrip()}\n" for line in lines), names)

    async def sentences(self, after=0):
        """Return the timeline's sentences about the first event of each type *after* a position, and about refusals."""
        self.log.catch_up()
        entries = []
        url = "/v1/timeline?most=100"
        while url:
            page = (await self._get(url)).json()
            later = [entry for entry in page["data"] if entry["position"] > after]
            if not later:
                break
            entries += later
            url = page["next"]
        first = _first_of_each_type(reversed(entries))
        return mask(
            "".join(f"{x['position']} {x['vi']} | {x['en']}\n" for x in first), self.log.names
        )

    def rows(self, model):
        """Return the exported tables of a read model, without the empty ones, which an addition fills."""
        lines = []
        with self.log.read() as read:
            for table in model.tables:
                rows = read.rows(table)
                if not rows:
                    continue
                if table.name in ("timeline", "search_entries"):
                    rows = _first_of_each_type(rows)
                exported = table_csv(table, self._mask_data(rows)).decode("utf-8-sig")
                lines.append(f"=== {table.name}")
                lines += map(table_row, csv.reader(io.StringIO(exported)))
                lines.append("")
        return "\n".join(lines)

    @cached_property
    def routes(self):
        """The site's routes that answer a GET."""
        routes = iter_route_contexts(self.log.site.routes)
        return [route for route in routes if "GET" in (route.methods or ())]

    def _route_of(self, path):
        return next(route.path for route in self.routes if route.path_regex.match(path))

    def _section(self, title, time, text):
        lines = (f"=== {title} on {time:%Y-%m-%d %H:%M}", *text.splitlines(), "", "")
        return mask("\n".join(line.rstrip() for line in lines), self.log.names)

    def _mask_data(self, value, route=None):
        # The spaces keep the "n" of an escaped line break apart from a hash that follows it.
        text = json.dumps(value, ensure_ascii=False).replace("\\n", " ¶ ")
        return json.loads(mask(text, self.log.names, route))

    async def _get(self, url):
        transport = httpx.ASGITransport(self.log.site)
        async with httpx.AsyncClient(transport=transport, base_url="http://site") as client:
            return (await client.get(url)).raise_for_status()


def _features(paper):
    """Yield the fields that a paper and its blocks fill."""
    for part in (paper, *paper.blocks):
        for field in fields(part):
            if getattr(part, field.name):
                yield type(part), field.name


def _first_of_each_type(entries):
    first = {}
    for entry in entries:
        first.setdefault((entry["type"], entry.get("outcome")), entry)
    return list(first.values())


class _Typist:
    """The texts of a form in which each blank without a default shows its own key."""

    def __init__(self, blanks, time, typed):
        self._blanks = blanks
        self._time = time
        self._key, _, self._text = typed.partition("=")

    def get(self, key, default):
        if key.rpartition("/")[2] == self._key:
            return self._text
        blank = self._blanks[key]
        if blank.assumed or key.endswith("-ky-thay"):
            return default
        number = zlib.crc32(key.encode())
        if blank.kind == "day":
            return f"{self._time + timedelta(days=number % 9 + 1):%d/%m/%Y}"
        if blank.kind == "tick":
            return TICK
        if blank.kind == "amount":
            return f"{number % 900 + 100}000"
        if blank.is_shared:
            return f"[{key}]"
        return f"[{key.rpartition('/')[2]}]"
