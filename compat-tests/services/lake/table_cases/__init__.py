"""Real producers write through kills, and pyiceberg, DuckDB and deltalake agree with a read_committed consumer."""
