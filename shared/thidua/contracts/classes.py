"""Events that define a year's performance classes (*xếp loại*) and assign units to them."""

from thidua.contracts.topics.classes import ClassesAdopted as ClassesAdopted
from thidua.contracts.topics.classes import UnitClass as UnitClass
from thidua.contracts.topics.classes import UnitClassed as UnitClassed

ClassesEvent = ClassesAdopted | UnitClassed
