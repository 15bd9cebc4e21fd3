"""The features of each client. The program `run` compares them with results.json."""

import pytest
from lib.programs import passes

MOST_USED = [pytest.param(client, marks=pytest.mark.smoke) for client in ("kcat", "confluent-kafka")]


@pytest.mark.parametrize("client", [*MOST_USED, "librdkafka", "kafka-python", "aiokafka"])
def test_a_client_has_its_features(client):
    passes("compat-tests/gateway/run", "--client", client)


def test_an_unknown_client_is_an_error():
    with pytest.raises(AssertionError, match="there is no client"):
        passes("compat-tests/gateway/run", "--client", "nothing")
