"""librdkafka aborts a transaction of which the coordinator knows nothing, because its AddPartitionsToTxn was lost.

The coordinator still has the transaction before, so the request looks like the abort of a committed one (T-10).
"""

import signal

import pytest
from confluent_kafka import KafkaError, KafkaException, Producer
from lib import commands
from lib.clients import PATIENCE
from lib.cluster import Node, until


def begun(broker, value, settings=None):
    """A new producer with a record in its first transaction."""
    producer = Producer({"bootstrap.servers": broker.bootstrap, "transactional.id": "unbegun", "log_level": 0} | (settings or {}))
    producer.init_transactions(PATIENCE)
    producer.begin_transaction()
    producer.produce("t", value)
    return producer


def test_the_abort_is_fatal_as_with_kafka_and_a_new_producer_goes_on():
    with Node([]) as broker:
        commands.strom(broker, "topic", "create", "t")
        producer = begun(broker, b"before", {"message.timeout.ms": 5000})
        producer.commit_transaction(PATIENCE)
        broker.pause()
        try:
            producer.begin_transaction()
            producer.produce("t", b"timed out")
            with pytest.raises(KafkaException, check=lambda problem: problem.args[0].txn_requires_abort()):
                producer.commit_transaction(PATIENCE)
        finally:
            broker.restart(signal.SIGKILL)
        with pytest.raises(KafkaException) as refusal:
            producer.abort_transaction(PATIENCE)
        assert refusal.value.args[0].code() == KafkaError.INVALID_TXN_STATE
        assert refusal.value.args[0].fatal()
        begun(broker, b"after").commit_transaction(PATIENCE)
        until(lambda: commands.strom(broker, "consume", "t").split() == ["before", "after"], "the committed records")
