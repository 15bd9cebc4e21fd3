"""Kafka's Java clients, Confluent's Java serializers, and Debezium. They need a JDK 17 or newer."""
