"""Secret ballots (*phiếu kín*): their drafts, keys, encrypted votes and count."""
