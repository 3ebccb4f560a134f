"""Pure readers of the tables that offices already have: unit lists, scoring tables, targets, awards and scores."""
