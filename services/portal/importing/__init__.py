"""Readers of the tables that offices already have in Excel, CSV and Word files."""
