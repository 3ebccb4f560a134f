"""Conferences, their minutes and the forms that record them."""
