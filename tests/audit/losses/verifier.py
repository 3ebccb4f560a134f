"""
The verifier of this or another checkout.

Another checkout's Python runs this file as a script, so it imports nothing from the tests.
"""

import json
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple

from services.tools.demo.sandbox import JUDGES
from thidua.audit.review import PublisherEvidence
from thidua.audit.verifying import Task, verify
from thidua.client.receipt_files import KeptReceipts
from thidua.tlog.policy import read_policy


class Audit(NamedTuple):
    code: int
    findings: list[str]

    @property
    def finds_nothing(self):
        """Whether the replay found no difference, or there was none. Releases up to 0.12.0 then passed the log."""
        kinds = {finding.partition(":")[0] for finding in self.findings}
        return self.code == 0 or (self.code == 9 and "repair-no-difference" in kinds)


def audit(folder, policy, receipts):
    """Verify the archive in *folder* with the text of a *policy* and the lines of *receipts*."""
    kept = KeptReceipts()
    for line in receipts:
        kept.add(line.encode())
    task = Task(Path(folder), read_policy(policy), JUDGES, evidence=PublisherEvidence(kept))
    report = verify(task).document()
    findings = [f"{one['kind']}: {one['en']}" for one in report["caveats"]]
    # These archives publish no read models.
    verdicts = {one["verdict"] for one in report["checks"] if one["check"] != "V15"}
    if "fails" in verdicts:
        return Audit(4, findings)
    if "not-checked" in verdicts:
        return Audit(9, findings)
    return Audit(0, findings)


@contextmanager
def verifier_of(checkout):
    """Yield a function like :func:`audit` that uses the code and the ``.venv`` of *checkout*, and writes nothing there."""
    command = [checkout / ".venv" / "bin" / "python", "-I", "-B", __file__]
    pipe = subprocess.PIPE
    with subprocess.Popen(command, stdin=pipe, stdout=pipe, encoding="utf-8") as process:

        def audit_there(*arguments):
            print(json.dumps(arguments), file=process.stdin, flush=True)
            return Audit(*json.loads(process.stdout.readline()))

        yield audit_there


if __name__ == "__main__":
    for request in sys.stdin:
        print(json.dumps(audit(*json.loads(request))), flush=True)
