"""The move from Apache Kafka: a data directory is taken over, or `strom mirror` copies a cluster."""
