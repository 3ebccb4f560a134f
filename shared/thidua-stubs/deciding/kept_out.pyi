from thidua.deciding.log_control import *
