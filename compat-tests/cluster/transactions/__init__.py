"""Transactions while brokers and clients are killed."""
