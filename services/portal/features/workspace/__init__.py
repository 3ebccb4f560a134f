"""The tabs of a year for readers and editors, and the review of a draft."""
