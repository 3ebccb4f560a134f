"""Read access: the policy table that every HTTP process shares, and the middleware that enforces it."""
