"""The rules of a year: the authority's regulation and the cluster's rulebook."""
