from thidua.deciding.derived_events import *
