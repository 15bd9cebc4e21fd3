"""Overviews answer the question, and records go in as people have them."""
import base64
import json
import subprocess
import time
from pathlib import Path

from confluent_kafka import Producer
from lib.cluster import until
from lib.command_line import lines, strom, told


def test_overviews_show_lag_last_write_and_totals(broker):
    now = int(time.time() * 1000)
    records = "".join(json.dumps({"value": "x" * 500, "timestamp": now - age * 1000}) + "\n" for age in (3700, 3600, 0))
    strom("produce", "large", "--records", "--codec", "gzip", input=records.encode(), broker=broker)
    strom("topic", "create", "empty", "-p", "2", broker=broker)
    reset = ("--topic", "large", "--execute", "--to-offset")
    assert "--create" in strom("group", "reset", "late", *reset, "1", broker=broker, code=1) and told("group", "list", broker=broker) == []
    for name, offset in ("late", "1"), ("done", "3"):
        strom("group", "reset", name, "--create", *reset, offset, broker=broker)
    late, done = told("group", "list", "--lag", broker=broker)
    # The leader measures unreadSeconds as it does for the metrics, and the group stands inside a batch.
    assert (late["group"], late["lag"], done["lag"]) == ("late", 2, 0) and 3600 <= late["unreadSeconds"] < 3690
    assert lines(strom("group", "list", "--lag", broker=broker))[1].split()[4] == "2"
    assert [each["lastWriteMs"] for each in told("topic", "list", "--long", broker=broker)] == [None, now]
    large, empty = told("cluster", "log-dirs", "--by-topic", "-t", "large,empty", broker=broker)
    assert large["topic"] == "large" and large["bytes"] > 0 and empty == {"topic": "empty", "replicas": 2, "bytes": 0}


def test_a_group_that_is_stuck_in_a_damaged_batch_keeps_its_lag(broker):
    now = int(time.time() * 1000)
    records = "".join(json.dumps({"value": "x" * 500, "timestamp": now - age * 1000}) + "\n" for age in (3600, 3600, 0))
    strom("produce", "t", "--records", "--codec", "gzip", input=records.encode(), broker=broker)
    with next(Path(broker.data, "t-0").glob("*.log")).open("r+b") as segment:
        segment.seek(75)
        segment.write(b"damage")
    strom("group", "reset", "stuck", "--create", "--topic", "t", "--execute", "--to-offset", "1", broker=broker)
    assert 3600 <= told("group", "list", "--lag", broker=broker)[0]["unreadSeconds"] < 3690
    assert "2 records" in strom("group", "describe", "stuck", broker=broker)


def test_a_tail_counts_records(broker):
    producer = Producer({"bootstrap.servers": broker.bootstrap, "transactional.id": "billing"})
    producer.init_transactions(30)
    for number in range(10):
        producer.begin_transaction()
        producer.produce("t", str(number))
        producer.flush()
        (producer.commit_transaction if number < 7 else producer.abort_transaction)(30)
    until(lambda: told("topic", "offsets", "t", broker=broker)[0]["offset"] == 20, "the last marker")
    for count in 1, 4, 7, 15:
        assert lines(strom("consume", "t", "--from", f"-{count}", broker=broker)) == list("0123456")[-count:]


def test_a_binary_file_and_the_lines_of_kcat_arrive_byte_for_byte(broker):
    binary = b"\xff\xfe" + bytes(range(256)) + b"\r\n"
    strom("produce", "a", "--whole", "--key", "logo", "-H", "é=1", input=binary, broker=broker)
    strom("produce", "a", "--records", input='{"key": "é", "value": null}\n{"value": "€"}\n'.encode(), broker=broker)
    dump = subprocess.run(["kcat", "-b", broker.bootstrap, "-CeJqt", "a"], capture_output=True, check=True, timeout=60).stdout
    strom("produce", "b", "--records", input=dump, broker=broker)
    a, b = ([json.loads(line) | {"topic": ""} for line in lines(strom("consume", topic, "--json", broker=broker))] for topic in "ab")
    assert a == b and len(a) == 3 and base64.b64decode(a[0]["value64"]) == binary
    own = '{"device": "d1", "offset": 12, "ts": 1700000000, "payload": "x"}\n'
    strom("produce", "c", "--json", input=own.encode(), broker=broker)
    assert strom("consume", "c", broker=broker) == own


def test_the_dead_letters_of_an_ordinary_consumer_go_to_the_partitions_of_their_keys(broker):
    strom("topic", "create", "orders", "-p", "4", broker=broker)
    producer = Producer({"bootstrap.servers": broker.bootstrap})
    for topic in "orders", "failed":
        for key in "abcdefgh":
            producer.produce(topic, topic, key)
    producer.flush()
    assert "--source" in strom("topic", "redrive", "failed", broker=broker, code=1)
    for _ in range(2):
        strom("topic", "redrive", "failed", "--source", "orders", broker=broker)
    records = [json.loads(line) for line in lines(strom("consume", "orders", "--json", broker=broker))]
    places = [sorted((each["key"], each["partition"]) for each in records if each["value"] == value) for value in ("orders", "failed")]
    assert places[0] == places[1] and len(records) == 16
