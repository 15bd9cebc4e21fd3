"""Kafka's semantics, checked over the network against any broker: see README.md."""
