"""test_broker.py needs an installed wheel, so only the script `python` runs it."""

collect_ignore = ["test_broker.py"]
