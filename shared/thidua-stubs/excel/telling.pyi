from thidua.excel.confirmation import *
