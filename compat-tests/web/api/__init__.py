"""The HTTP listener and its API: who gets in, administration, records, look-ups by key, and rows."""
