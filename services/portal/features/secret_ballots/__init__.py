"""Secret ballots and their set-up."""
