from thidua.deciding.batch import *
from thidua.deciding.batch import UnloggedResponse
Answer = UnloggedResponse
