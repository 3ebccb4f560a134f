"""Test helpers for publishers and contributors: given-when-then stories, strategies, contract suites and real servers."""
