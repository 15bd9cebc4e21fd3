"""The engines and the tables of test_engines.py."""
