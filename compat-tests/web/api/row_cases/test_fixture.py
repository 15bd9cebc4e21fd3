"""The Python package's test broker reads rows. The wheel's own tests have no pyarrow."""

import os

import strom
from lib import commands
from lib.strom import binary


def test_a_test_broker_reads_its_topics_also_in_the_place_of_the_module(monkeypatch):
    monkeypatch.setattr("strom._broker.BINARY", os.path.abspath(binary()))
    with strom.Broker(http=True, topics=["orders"], users={"ann": "secret"}, sasl_enabled_mechanisms="SCRAM-SHA-256") as broker:
        login = ["security.protocol=SASL_PLAINTEXT", "sasl.mechanism=SCRAM-SHA-256", "sasl.username=ann", "sasl.password=secret"]
        commands.strom(broker, "produce", "orders", *(f"-X={line}" for line in login), text="tea\n")
        assert broker.read("orders").num_rows == broker.read(broker.url, "orders", user="ann", password="secret").num_rows == 1
