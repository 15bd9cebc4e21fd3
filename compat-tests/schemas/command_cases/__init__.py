"""The cases of compat-tests/schemas/commands."""
