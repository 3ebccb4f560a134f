"""Awards (*khen thưởng*): quotas, the council's votes and the authority's decisions."""
