"""The fixture's records, waits, permissions and addresses."""

import asyncio
import json
import os
import socket
import subprocess
import sys
import urllib.error
import urllib.request
from concurrent.futures import ThreadPoolExecutor

import pytest
from confluent_kafka import KafkaError, KafkaException, Producer
from lib.cluster import until
from strom import BrokerError, Record

from .test_fixture import LOGIN

pytestmark = pytest.mark.timeout(120)


def error_of(broker, settings=(), **record):
    """How the delivery of one record ends."""
    producer, errors = Producer({"bootstrap.servers": broker.bootstrap, "retries": 0, "log_level": 0, **dict(settings)}), []
    producer.list_topics("orders", timeout=60)
    producer.produce("orders", "tea", on_delivery=lambda error, _: errors.append(error and error.code()), **record)
    assert producer.flush(60) == 0
    return errors[0]


def test_records_come_back_as_they_were(strom):
    broker = strom(topics={"orders": 2})
    broker.produce("orders", "a\nb\u2028c", b"\xff\0", "", None, {"n": [1, "é"]}, key=b"\xfe", headers=[("h", "1"), ("h", None)], partition=1, timestamp=17)
    records = broker.consume("orders")
    assert records[0] == Record(b"\xfe", "a\nb\u2028c".encode(), [("h", b"1"), ("h", None)], 1, 0, 17)
    assert [record.value for record in records[1:4]] == [b"\xff\0", b"", None]
    assert records[4].json == {"n": [1, "é"]}
    assert broker.wait_for_records("orders", 5) == records


def test_records_with_a_schema_are_decoded_on_request(strom):
    broker = strom(http=True)
    schema = {"type": "record", "name": "Order", "fields": [{"name": "count", "type": "int"}]}
    body, headers = json.dumps({"schema": json.dumps(schema)}).encode(), {"Content-Type": "application/json"}
    urllib.request.urlopen(urllib.request.Request(f"{broker.url}/subjects/orders-value/versions", body, headers), timeout=60).close()
    broker.produce("orders", b"\0\0\0\0\1\2", b"\0\0\0\0\1\4")
    assert [record.json for record in broker.consume("orders", decode=True)] == [{"count": 1}, {"count": 2}]
    assert broker.wait_for_records("orders", where="count = 2", decode=True)[0].offset == 1


def test_a_wait_that_blocks_the_loop_says_so_and_an_awaited_one_lets_it_run(strom):
    async def main():
        with strom.fault("Produce", "delay=1ms") as fault:
            with pytest.raises(AssertionError, match="blocked asyncio's loop.*await fault.aio.wait"):
                fault.wait(0.05)
            waits = asyncio.gather(fault.aio.wait(), strom.aio.wait_for_records("orders"))
            await asyncio.sleep(0)
            assert error_of(strom) is None
            assert (await waits)[1][0].text == "tea"
        with pytest.raises(AssertionError, match="it has 1 committed record; the last: tea"):
            await strom.aio.wait_for_records("orders", 2, timeout=1)

    asyncio.run(main())


def test_a_fault_counts_across_the_cluster_and_can_name_a_partition(strom):
    cluster = strom(brokers=3, topics={"orders": 3})
    leaders = [cluster.leader("orders", partition) for partition in range(3)]
    assert len(set(leaders)) == 3
    for options, failing in ({}, [0]), ({"skip": 2}, [2]), ({"every": 2, "times": 2}, [1, 3]), ({"partition": 1, "times": "all"}, [1, 4]):
        with cluster.fault("Produce", error="INVALID_RECORD", topic="orders", **options):
            errors = [error_of(cluster, partition=index % 3) for index in range(6)]
        assert errors == [KafkaError.INVALID_RECORD if index in failing else None for index in range(6)], options
    # The first broker does the counting, and the others go on where it was.
    others = [partition for partition, leader in enumerate(leaders) if leader is not cluster[0]]
    with cluster.fault("Produce", error="INVALID_RECORD", skip=1):
        assert error_of(cluster, partition=others[0]) is None
        cluster[0].kill()
        assert [error_of(cluster, partition=partition) for partition in others] == [KafkaError.INVALID_RECORD, None]


def test_a_permission_is_revoked_and_granted_on_all_brokers(strom):
    password = 'se"c\\ret;'
    cluster = strom(brokers=2, topics={"orders": 2}, users={"ann": password}, acls=["ann producer topic=orders"])
    login = LOGIN | {"sasl.mechanism": "PLAIN", "sasl.password": password}
    for step, error in (cluster.revoke, KafkaError.TOPIC_AUTHORIZATION_FAILED), (cluster.grant, None):
        step("ann write topic=orders")
        assert [error_of(cluster, login, partition=partition) for partition in range(2)] == [error] * 2
    with pytest.raises(BrokerError, match="no such permission"):
        cluster.revoke("ann write topic=other")
    with pytest.raises(BrokerError, match="strom acl delete"), cluster.fault("Produce", error="TOPIC_AUTHORIZATION_FAILED"):
        pass


def test_a_topic_is_compacted_and_deleted_and_transactions_are_aborted(strom):
    broker = strom(brokers=2, topics={"orders": 1, "prices": {"cleanup.policy": "compact"}}, auto_create_topics_enable=False)
    for round in range(2):
        broker.produce("prices", 3, 4, round, key="tea")
        broker.compact("prices")
        assert [record.json for record in broker.consume("prices")] == [round]
    with pytest.raises(BrokerError, match="compact"):
        broker.compact("orders")
    producers = [Producer({"bootstrap.servers": broker.bootstrap, "transactional.id": name, "log_level": 0}) for name in "ab"]
    for producer in producers:
        producer.init_transactions(60)
        producer.begin_transaction()
        producer.produce("orders", "tea")
        assert producer.flush(60) == 0
    broker.produce("orders", "jam")
    assert broker.consume("orders") == []
    assert sorted(broker.abort_transactions()) == ["a", "b"]
    with pytest.raises(KafkaException):
        producers[0].commit_transaction(60)
    assert [record.text for record in broker.wait_for_records("orders")] == ["jam"]
    broker.delete_topic("orders")
    for each in broker.brokers:
        found = Producer({"bootstrap.servers": each.bootstrap}).list_topics("orders", timeout=60)
        assert found.topics["orders"].error.code() == KafkaError.UNKNOWN_TOPIC_OR_PART


def test_compaction_keeps_its_short_timers_without_a_further_record(strom):
    broker = strom(topics={"prices": {"cleanup.policy": "compact", "max.compaction.lag.ms": 100}})
    broker.produce("prices", 3, 4, key="tea")
    until(lambda: [record.json for record in broker.consume("prices")] == [4], "the compaction", 25)


def test_the_registry_of_a_cluster_fails_hangs_and_answers_late(strom):
    cluster = strom(brokers=2, http=True)

    def subjects():
        with urllib.request.urlopen(f"{cluster.url}/subjects", timeout=60) as answer:
            return answer.read().strip()

    until(subjects, "the registry")
    with cluster.fault("Registry", error=503), pytest.raises(urllib.error.HTTPError, match="503"):
        subjects()
    with cluster.fault("Registry", "delay=50ms"):
        assert subjects() == b"[]"
    with ThreadPoolExecutor() as threads:
        with cluster.fault("Registry", "hold") as fault:
            held = threads.submit(subjects)
            fault.wait()
            assert subjects() == b"[]" and not held.done()
        assert held.result() == b"[]"


@pytest.mark.parametrize("users", [{}, {"ann": "secret"}])
def test_a_port_is_taken_or_refused(strom, users):
    with socket.socket() as reserved:
        # A socket that does not listen keeps others from the port, and lets the broker have it.
        reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reserved.bind(("127.0.0.1", 0))
        port = reserved.getsockname()[1]
        assert strom(port=port, users=users).bootstrap == f"127.0.0.1:{port}"
    with pytest.raises(BrokerError, match="in use"):
        strom(port=port, users=users)
    with pytest.raises(TypeError, match="port of its own"):
        strom(brokers=2, port=port)


def test_no_call_for_loopback_goes_to_a_proxy(strom):
    broker = strom(http=True, topics={"orders": {"strom.lake": "iceberg"}})
    broker.produce("orders", "tea")
    program = "import strom, sys; print(len(strom.read(sys.argv[1], 'orders')), len(strom.lake.read(sys.argv[1], 'orders')))"
    with socket.socket() as refusing:
        refusing.bind(("127.0.0.1", 0))
        proxy = f"http://127.0.0.1:{refusing.getsockname()[1]}"
        environment = {name: value for name, value in os.environ.items() if "proxy" not in name.lower()} | {"http_proxy": proxy}
        done = subprocess.run([sys.executable, "-c", program, broker.url], env=environment, capture_output=True, text=True)
    assert done.stdout == "1 1\n", done.stderr
