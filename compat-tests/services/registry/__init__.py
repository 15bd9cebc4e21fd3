"""The schema registry in the broker, and the validation of records by their schemas."""
