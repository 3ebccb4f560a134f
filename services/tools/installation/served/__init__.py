"""The data folder of ``thidua serve``, with its settings and processes."""
