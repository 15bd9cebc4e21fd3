"""Brokers that make a lost wake-up show: a follower's fetch waits for 30 s instead of half a second."""
