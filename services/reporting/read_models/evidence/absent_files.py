"""The files that events cite, but that the log does not list as stored."""

from collections import defaultdict

from services.reporting.read_models.scoring.scores import evidence
from services.reporting.read_models.takedowns import cited_files, files_taken_down
from thidua.contracts.subject import parse_subject
from thidua_server.rules.file_access import citation_reaches
lazy from services.reporting.engine.snapshot import ReadSnapshot


def list_absent_files(read: ReadSnapshot, office: str, subjects: set[str]) -> set[tuple[str, str]]:
    """Return the (subject, hash) of each file that an office has cited in *subjects*, unless it is stored or taken down."""
    cited = read.values(cited_files, "subject", "sha256", unit=office, subject=subjects)
    stored_for = _cycles_of_shared_uploads(read, {sha256 for _, sha256 in cited})
    taken_down = set(read.values(files_taken_down, "authority", "sha256"))
    return {
        (subject, sha256)
        for subject, sha256 in cited
        if not any(citation_reaches(subject, cycle) for cycle in stored_for[sha256])
        and (parse_subject(subject).authority, sha256) not in taken_down
    }


def _cycles_of_shared_uploads(read: ReadSnapshot, hashes: set[str]) -> defaultdict[str, set[str]]:
    """Return, by hash, the cycles for which a file is stored. An upload is private, and left out, until its uploader cites it."""
    citations = read.values(cited_files, "subject", "unit", "sha256", sha256=hashes)
    cited_in = defaultdict[tuple[str, str], set[str]](set)
    for subject, office, sha256 in citations:
        cited_in[office, sha256].add(subject)
    cycles = defaultdict[str, set[str]](set)
    for cycle, office, sha256 in read.values(evidence, "cycle", "unit", "sha256", sha256=hashes):
        if any(citation_reaches(subject, cycle) for subject in cited_in[office, sha256]):
            cycles[sha256].add(cycle)
    return cycles
