"""Calls the fuzzers of this folder."""

import pytest
from lib.programs import passes


def test_the_broker_survives_values_that_no_client_sends(seed):
    passes("compat-tests/gateway/fuzz/values", "--requests", 5000, "--seed", seed)


@pytest.mark.alone
@pytest.mark.parametrize("options", ["", "--secure --seconds 10 --connections 27"], ids=["plain", "secure"])
def test_a_good_client_is_served_among_hostile_connections(options, seed):
    passes("compat-tests/gateway/fuzz/run", *options.split(), "--seed", seed)


@pytest.mark.long
@pytest.mark.timeout(7200)
def test_the_parsers_survive_libfuzzer():
    passes("compat-tests/gateway/fuzz/parsers")
