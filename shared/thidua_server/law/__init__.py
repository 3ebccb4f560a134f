"""Legal reference data, such as holidays and the base salary, each with its legal basis, validity period and reliability."""
