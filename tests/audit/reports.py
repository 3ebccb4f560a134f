"""Writing an audit's report, and reading its parts."""

from lxml import html

import thidua
from thidua.tlog.key_fingerprint import key_fingerprint


def parts(report):
    """Return the text of each part of the report, by its numeral."""
    found = {}
    for element in html.parse(report.path).getroot().body[1:]:
        text = " ".join(element.text_content().split())
        if element.tag == "h2":
            numeral = text.partition(".")[0]
        found[numeral] = f"{found.get(numeral, '')} {text}"
    return found


def audit(archive, into, **options):
    return thidua.audit_log(archive.folder, key_fingerprint(archive.policy), into, **options)
