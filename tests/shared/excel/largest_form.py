"""The largest accepted form, with every row filled in, for measuring its import in a separate process."""

import subprocess
import sys
from typing import Final

ROWS: Final = 4997
FORM: Final = """
import time
from pathlib import Path
from datetime import date, timedelta
from tests.shared.excel.workbooks import rules_2020
from thidua.excel.checking import check
from thidua.excel.marking import marked
from thidua.excel.scanning import MAX_ROWS
from thidua.excel.template import filled

rules = rules_2020("ket-qua")
names = [f"Sở VHTTDL Tỉnh {n}" for n in range(64)]
units = [rules.units[0].model_copy(update={"code": f"T{n}", "name": name, "full": ""}) for n, name in enumerate(names)]
rules = rules.model_copy(update={"units": tuple(units)})
note = "Số liệu của phòng Quản lý văn hóa, đã thẩm định. " * 10
days = [date(2020, 1, 1) + timedelta(n) for n in range(20)]
lines = [
    {"unit": unit.code, "target": target.code, "value": 82.5, "as_of": day, "note": note}
    for day in days for unit in units for target in rules.targets
][:MAX_ROWS - 3]

def peak():
    # Of this program alone; resource.getrusage also counts who started it.
    [told] = [line for line in Path("/proc/self/status").read_text().splitlines() if line.startswith("VmHWM")]
    return int(told.split()[1]) // 1024
"""


def measure_in_subprocess(program: str) -> list[float]:
    """Run *program* on the form in a separate process, where the readers' memory can be measured, and return its output."""
    done = subprocess.run(
        [sys.executable, "-c", FORM + program], capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stderr
    return [float(word) for word in done.stdout.split()]


def read_largest() -> tuple[float, float, float]:
    """Return the number of events in the form, and the CPU seconds and peak memory in MB needed to read it."""
    events, seconds, megabytes = measure_in_subprocess("""
raw = filled(rules, lines)
began = time.process_time()
report = check(raw)
print(len(report.drafts), time.process_time() - began, peak())
""")
    return events, seconds, megabytes
