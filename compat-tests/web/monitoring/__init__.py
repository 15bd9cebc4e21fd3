"""The rules and the dashboard of examples/monitoring."""
