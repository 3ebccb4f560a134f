"""
The library for sending signed events to, and auditing, the tamper-evident log of an emulation cluster.

An emulation cluster (*cụm thi đua*) is a group of Vietnamese organisations that are scored and ranked each
year.
"""

import sys

from thidua.former_names import FormerNames

sys.meta_path.append(FormerNames)
