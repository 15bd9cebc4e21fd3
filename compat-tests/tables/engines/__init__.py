"""Flink and Spark read and write topics through Strom's connectors, on three brokers."""
