"""Ballots from opening to outcome, by roll call, on paper or by consensus."""
