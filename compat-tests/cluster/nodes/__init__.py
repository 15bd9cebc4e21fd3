"""Several brokers of one cluster as real processes on loopback: how they find each other, and what they survive."""
