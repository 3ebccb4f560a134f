"""The pledge (*giao ước thi đua*): its signing, its targets and the events that follow from them."""
