"""Libraries that cannot be used, and what a crash leaves in the log."""
