"""
Copy a site's log, verify the copy and write a report to print, as an auditor does.

    python examples/audit_log.py http://127.0.0.1:8080 FINGERPRINT FOLDER

`make demo` prints this command with its own key fingerprint. See docs/audit/first-audit.md.
"""

import argparse
import sys

import thidua

parser = argparse.ArgumentParser(description="Copy a log, verify it and write a report.")
parser.add_argument("site", help="the site's address")
parser.add_argument("fingerprint", help="the key fingerprint, from the paper record")
parser.add_argument("folder", help="where to keep the report, archive/ and policy.txt")
parser.add_argument("evidence", nargs="*", help="papers and receipts, or folders of them")
arguments = parser.parse_args()

try:
    # The fingerprint is the only thing that is trusted: the site's keys must match it.
    report = thidua.audit_log(
        arguments.site,
        arguments.fingerprint,
        arguments.folder,
        evidence=arguments.evidence,
        language="en",
    )
except thidua.ThiduaError as error:
    sys.exit(f"{error}\n{error.diagnostics()}")
print(report.conclusion)
print("The report to print:", report.path)
sys.exit(report.exit_code)
