"""Drafts of official documents, built from the read models and shared by the pages, the API and the downloads."""
