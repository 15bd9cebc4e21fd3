"""A broker that comes back from a backup, and what an operator sees of the loss."""

import json
import shutil
import urllib.request

from confluent_kafka import KafkaException, Producer
from lib.command_line import strom, told
from lib.strom import Broker


def losses(broker: Broker) -> list[int]:
    return [each["losses"] for each in told("topic", "describe", "t", broker=broker)[0]["partitions"]]


def register(broker: Broker, kind: str) -> int:
    """The id of a new schema."""
    request = urllib.request.Request(
        f"http://{broker.admin}/subjects/{kind}/versions",
        json.dumps({"schema": f'"{kind}"'}).encode(),
        {"Content-Type": "application/json"},
    )
    with urllib.request.urlopen(request, timeout=30) as answer:
        return int(json.load(answer)["id"])


def test_a_declared_restore_gives_no_id_again_and_aborts_what_was_open(broker_with) -> None:
    broker = broker_with(["strom.admin.listener=HTTP://127.0.0.1:0", "strom.admin.services=registry"])
    strom("topic", "create", "t", "--partitions", "2", broker=broker)
    producer = Producer({"bootstrap.servers": broker.bootstrap, "transactional.id": "x", "log_level": 0})
    producer.init_transactions(30)
    producer.begin_transaction()
    producer.produce("t", b"open", partition=0)
    assert producer.flush(30) == 0
    assert "in use" in strom("storage", "restored", "--data-dir", broker.data, code=1)
    broker.end()
    backup = shutil.copytree(broker.data, f"{broker.home}/backup")
    broker.start()
    lost = register(broker, "int")
    assert losses(broker) == [0, 0] and "losses" not in strom("topic", "describe", "t", broker=broker)
    broker.end()
    shutil.rmtree(broker.data)
    shutil.move(backup, broker.data)
    strom("storage", "restored", "--data-dir", broker.data)
    broker.start()
    assert losses(broker) == [1, 1] and broker.says("partitions may have lost committed records")
    assert "losses      1 in partition 0, 1 in partition 1" in strom("topic", "describe", "t", broker=broker)
    assert register(broker, "long") > lost
    try:
        producer.commit_transaction(30)
    except KafkaException as error:
        assert not error.args[0].retriable(), error
    else:
        raise AssertionError("the transaction of the backup was committed")
    strom("produce", "t", "--partition", "0", broker=broker, input=b"after\n")
    assert strom("consume", "t", "--isolation-level", "read_committed", broker=broker) == "after\n"
    broker.restart()
    assert losses(broker) == [1, 1]
