"""Many records through kcat."""
