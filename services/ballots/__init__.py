"""The ballots service, which handles conferences, votes, elections, award dossiers and award decisions."""
