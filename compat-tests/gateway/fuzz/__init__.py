"""Random and malformed input."""
