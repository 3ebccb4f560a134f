"""A department with its rules, its clerk and an auditor."""

import pytest

from tests.portal.features.workspace.office import cluster_events, new_cluster
from tests.portal.staff_honours.example import SALARY, Clerk, publish, rules
from thidua.audit.findings import Findings
from thidua.audit.honours import check_workbooks, read_workbook


@pytest.fixture
def authority(tmp_path):
    office = new_cluster(tmp_path, ("AA",))
    # The department belongs to no cluster.
    office.send(cluster_events(("SVH",))[1:2])
    publish(office, SALARY)
    return office


@pytest.fixture
def clerk(authority):
    office = authority.unit("SVH")
    publish(office, rules("SVH"))
    return Clerk(office)


@pytest.fixture
def audit(tmp_path, authority):
    """Return a function that gives the verdict of V19 on a workbook, and its findings."""

    def run(content):
        (tmp_path / "so.xlsx").write_bytes(content)
        findings, size = Findings(), authority.desk._projected_count
        check_workbooks(
            read_workbook(tmp_path / "so.xlsx"), tmp_path / "archive" / "archive", size, findings
        )
        verdict = next(result.verdict for result in findings.results() if result.check == "V19")
        return verdict.name, [caveat.en for caveat in findings.caveats]

    return run
