"""The units service: the registry of units and keys, yearly rules, reports, scores and the ranking."""
