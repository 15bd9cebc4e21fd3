"""Automatic balancing with real processes."""
