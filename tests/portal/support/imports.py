"""The readers of each kind of table, run on a file's content as the import page runs them."""

from datetime import date
from decimal import Decimal

from services.portal.features.importing import awards, criteria, targets, units
from services.portal.features.importing.outline import CriteriaOutline
from services.portal.features.importing.score_layouts import ScoreLayouts
from services.portal.features.importing.scores import Scores
from services.portal.importing.account import Account
from services.portal.importing.grids import parse_grids
from services.portal.importing.review import review_upload
from services.portal.importing.titles import check_titles
from thidua.contracts.rulebook import ScoringTableV5
from thidua.deciding.registry import Name, Registry, Unit
from thidua.excel.rules import Named

MEMBERS = {"TC": "Sở Tài chính", "XD": "Sở Xây dựng", "KH": "Sở Khoa học và Công nghệ"}


def registry_with(**names):
    day = date(2020, 1, 1)
    known = {c: Unit(c, "other", c, day, (Name(n, n, None, day),)) for c, n in names.items()}
    return Registry("TINH", units=known)


def account_of(files, answers=None):
    """Return the account of one file's content, or of several files by name."""
    named = files if isinstance(files, dict) else {"": files}
    grids = [grid._replace(file=name) for name, raw in named.items() for grid in parse_grids(raw)]
    return Account(grids, answers or {})


def reviewed(read, files, answers=None):
    """Return the review page's reading of files, in which the guesses are filled in."""
    grids = account_of(files).grids

    def read_with(given):
        result = read(account := Account(grids, given))
        account.close()
        return account, result

    return review_upload(answers or {}, read_with)


def questions(account):
    account.close()
    return [" ".join([one.problem.describe(False), *one.unread]) for one in account.doubts]


def unread_texts(account):
    """Return the texts that the user must confirm as changing nothing. There must be no other question."""
    asked = questions(account)
    assert all(one.unread for one in account.doubts), asked
    return [text for one in account.doubts for text in one.unread]


def choices(review):
    """Return the controls that the user must set, because nothing is preselected."""
    return [doubt for doubt in review.doubts.values() if not doubt.guess]


def read_criteria(account):
    tables = criteria.find_scoring_tables(account, {*MEMBERS.values()}.__contains__)
    return criteria.read_criteria(CriteriaOutline.of_tables(tables)) if tables else None


def read_units(account, registry=None):
    registry = registry or Registry("TINH")
    return units.read_units(account, registry, {"TINH", *registry.units})


def targets_of(account):
    named = [Named(code=code, name=name) for code, name in MEMBERS.items()]
    return targets.read_targets(account, targets.find_target_tables(account, named), named)


def read_targets(account):
    found = targets_of(account)
    return [
        f"{t.sense} {t.value.normalize():f} {t.measure}" + "".join(f" @{u}" for u in t.of)
        for t in found
    ]


def read_awards(account):
    return [award[:3] for award in awards.read_awards(account, registry_with(XA="Xã A", XB="Xã B"))]


def table_of(reading):
    return ScoringTableV5(step=Decimal("0.01"), **reading._asdict())


def read_scores(account, table=None, members=MEMBERS, signer=None):
    """Return the values by draft key, for 2025. Without *table*, the file's own is used."""
    named = [Named(code=code, name=name) for code, name in members.items()]
    layouts = ScoreLayouts(account, named, signer)
    check_titles(layouts.tables, 2025, "Cụm số 1")
    sheets = list(layouts.sheets())
    scores = Scores(
        account, table or table_of(criteria.read_criteria(sheets[0].source)), lambda *_: None
    )
    for sheet in sheets:
        scores.read(sheet)
    scores.check_figures(dict)
    return {key: entry.value for key, entry in scores.entries.items()}
