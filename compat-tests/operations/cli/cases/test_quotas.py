"""Quotas as people write them."""

from lib.command_line import run, strom, told
from lib.strom import Broker


def test_quotas_take_units(broker: Broker) -> None:
    values = ["producer_byte_rate=1.5MiB/s", "consumer_byte_rate=5 MB", "request_percentage=50%"]
    strom("quota", "set", "--client", "units", *values, broker=broker)
    strom("quota", "set", "--client", "units", "producer_byte_rate=10Mbps", broker=broker, code=64)
    (entry,) = told("quota", "list", "--client", "units", broker=broker)
    strom("quota", "delete", "--client", "units", broker=broker)
    assert entry["quotas"] == {"producer_byte_rate": 1572864, "consumer_byte_rate": 5000000, "request_percentage": 50}


def test_a_quota_for_a_name_that_matches_nobody_is_set_with_a_warning(broker: Broker) -> None:
    for option, name, words in ("--user", "User:alice", "without User:"), ("--client", "app-*", "--default-client"):
        for command in ["set", option, name, "request_percentage=9"], ["list"]:
            done = run("quota", *command, broker=broker)
            assert done.returncode == 0 and words in done.stderr.decode(), done
        assert broker.says(words)
        assert not run("quota", "delete", option, name, broker=broker).stderr
    assert not run("quota", "set", "--user", "CN=alice, O=shop", "request_percentage=9", broker=broker).stderr
    strom("quota", "delete", "--user", "CN=alice, O=shop", broker=broker)
