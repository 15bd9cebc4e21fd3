"""Object stores, with real S3 servers on this machine that are slow, broken or away at times."""
