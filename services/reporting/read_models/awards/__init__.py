"""The read models of proposals and awards."""
