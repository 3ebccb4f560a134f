"""The check that plain sums over the exported tables equal the site's totals."""

from tests.audit.exported import compare_sums
from tests.rules.troubled.statements import Sum


def exported_sums(outlets, _record):
    for place, exported, shown in compare_sums(outlets.export(), outlets.api):
        yield Sum.EXPORT, place, exported, shown
