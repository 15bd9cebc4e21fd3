"""The schema formats beside other implementations, and the commands for schemas."""
