"""The guided set-up of an empty installation, and the links with which the operator invites the authority's staff."""
