"""Legal reference data for a cluster's year; each value has its legal basis, validity period and reliability."""
