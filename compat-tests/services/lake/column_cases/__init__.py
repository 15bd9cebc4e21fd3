"""The checks of test_columns.py."""
