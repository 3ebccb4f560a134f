"""The classes into which a cluster sorts its units."""

from decimal import Decimal
from typing import Final

from thidua.contracts import classes as c

EARLY: Final = "2020-03-21 09:00"
FIRST: Final = c.UnitClass(name_vi="Hoàn thành xuất sắc nhiệm vụ", least=Decimal(98))
SECOND: Final = c.UnitClass(name_vi="Hoàn thành tốt nhiệm vụ", least=Decimal("97.5"))
LAST: Final = c.UnitClass(name_vi="Không hoàn thành nhiệm vụ")
CLASSES: Final = c.ClassesAdopted(basis="Quy chế của Cụm", classes=(FIRST, SECOND, LAST))
