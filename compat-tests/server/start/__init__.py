"""The start of a broker."""
