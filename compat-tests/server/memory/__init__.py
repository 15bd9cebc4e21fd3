"""The memory of a broker stays within its limits."""
