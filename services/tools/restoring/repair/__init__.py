"""The check of the stored files before every start, and ``thidua repair``."""
