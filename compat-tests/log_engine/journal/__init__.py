"""The journal, which makes the writes to many partitions durable with one sync."""
