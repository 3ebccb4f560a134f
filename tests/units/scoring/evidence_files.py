"""A file of evidence for a score sheet."""

from thidua.contracts.base import EvidenceV2

SHA = "ab" * 32
AT = "2020-11-02 10:00"


def file(criterion: str | None = None, sha256: str = SHA) -> EvidenceV2:
    return EvidenceV2(sha256=sha256, bytes=1024, name="minh-chung.pdf", criterion=criterion)


STORE = "/services/door"
