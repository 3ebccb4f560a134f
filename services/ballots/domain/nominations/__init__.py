"""Nominations (*đề cử*) and the units' eligibility for titles."""
