"""The sandbox of the pytest fixture ``thidua_sandbox``: the real judges and the real site in one process."""
