"""
Submit a unit's half-year report and print its receipt.

    python examples/submit_report.py FOLDER BVHTTDL/BGPB/2021

FOLDER holds the unit's `thidua.toml`; `make demo` creates one and prints this command. See docs/integrate/first-event.md.
On a real site the report is permanent.
"""

import argparse
import json
import sys
from pathlib import Path

import thidua

parser = argparse.ArgumentParser(description="Submit a half-year report and print its receipt.")
parser.add_argument("folder", type=Path, help="the folder with the unit's thidua.toml")
parser.add_argument("cycle", help="the cluster's year, such as BVHTTDL/BGPB/2021")
arguments = parser.parse_args()

try:
    with thidua.connect(arguments.folder) as client:
        report = thidua.events.ReportSubmitted(
            unit=client.unit, kind="half-year", summary="Báo cáo sơ kết sáu tháng đầu năm"
        )
        # An ID is recorded only once, so a second run prints the same receipt. A new report needs a new ID.
        event_id = f"half-year-report:{arguments.cycle}"
        result = client.publish(report, arguments.cycle, event_id=event_id)
except thidua.ThiduaError as error:
    sys.exit(f"{error}\n{error.diagnostics()}")

print(result.state)
if isinstance(result, thidua.Waiting):
    sys.exit(f"{result.reason}\nThe report is in the outbox; run this again.")
if not isinstance(result, thidua.Recorded):
    sys.exit(result.reason)
print(json.dumps(result.receipt, ensure_ascii=False, indent=1))
