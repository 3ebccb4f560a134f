"""``thidua vault``: the operator's commands on the vault of personal data."""
