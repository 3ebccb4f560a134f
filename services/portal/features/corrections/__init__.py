"""Corrections and withdrawals."""
