"""`strom log dump`, and a reader of logs that shares no code with it."""
