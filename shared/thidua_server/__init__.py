"""The services' framework. It ships with them, and is no part of the integrators' library."""
