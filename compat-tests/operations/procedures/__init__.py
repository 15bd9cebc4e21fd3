"""What operators do by the manual: its procedures, its runbooks, and upgrades from the releases."""
