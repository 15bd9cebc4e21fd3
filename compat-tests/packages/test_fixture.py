"""The fixture's events, faults and reports, with the package of the working tree. test_broker.py tests the wheel."""

import re
from pathlib import Path

import pytest
from confluent_kafka import Consumer, KafkaException, Producer
from lib import commands
from lib.package import run_tests
from lib.strom import ROOT
from strom import BrokerError, Cluster

pytestmark = pytest.mark.timeout(120)
LOGIN = {"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "SCRAM-SHA-256", "sasl.username": "ann", "sasl.password": "secret"}
APPLICATION = """
from confluent_kafka import Producer

def place_order(bootstrap):
    producer = Producer({"bootstrap.servers": bootstrap, "enable.idempotence": True})
    producer.produce("orders", "tea")
    assert producer.flush(60) == 0
"""
REPORTED = """
from strom import Broker

def test_killed(strom):
    strom.start().kill()
    assert False

def test_deleted():
    with Broker():
        assert False

def test_without_a_broker():
    assert False

def test_mistaken(strom):
    strom(topics=["orders"])
    assert not strom.bootstrap

def test_both(strom):
    broker = strom(topics=["orders"])
    assert strom.bootstrap != broker.bootstrap

def test_never_fired(strom):
    with strom.fault("Produce", "lose-response", topic="orders"):
        pass

def test_without_a_block(strom):
    strom.fault("Produce", "hold")
"""


def sent(broker, settings=()):
    producer = Producer({"bootstrap.servers": broker.bootstrap, **dict(settings)})
    producer.produce("orders", "tea")
    return producer


def test_the_manuals_example_passes_and_reports_tell_what_went_wrong(tmp_path):
    (example,) = re.findall(r"(?ms)^```python\n(.*?)^```", Path(ROOT, "docs/how-to/testing.md").read_text())
    output = run_tests(tmp_path, APPLICATION + example + REPORTED)
    assert re.findall(r"(?m)^PASSED \S+::test_(\w+)", output) == ["an_order_is_placed_once", "both", "without_a_block"], output
    _, *pieces = re.split(r"(?m)^_+ (?:ERROR at (teardown) of )?test_(\w+) _+$", output)
    reports = {(phase or "call", name): text for phase, name, text in zip(pieces[::3], pieces[1::3], pieces[2::3], strict=True)}
    for name, logs in {"killed": 1, "deleted": 1, "without_a_broker": 0, "mistaken": 2}.items():
        assert reports["call", name].count("Log of the broker 127.0.0.1:") == logs, output
    assert all("runs with --testing" in reports["call", name] for name in ("killed", "deleted"))
    assert "never the one from strom(...)" in reports["teardown", "mistaken"]
    assert re.search("The fault `Produce lose-response --topic=orders.*` never fired", reports["call", "never_fired"])
    assert re.search("The fault `Produce hold` was never added", reports["teardown", "without_a_block"])


def test_a_crash_of_the_broker_that_the_test_does_not_use_is_refused(strom):
    broker = strom(topics=["orders"])
    for step in strom.kill, strom.stop, strom.paused().__enter__:
        with pytest.raises(BrokerError, match="Keep its result"):
            step()
    assert broker.pid and not strom.pid


def test_a_cluster_that_starts_one_by_one_has_its_topics(strom):
    cluster = Cluster(2, topics=["orders"])
    try:
        cluster[0].start()
        assert commands.strom(cluster, "topic", "list").split() == ["orders"]
    finally:
        cluster.delete()


def test_a_block_keeps_its_hits_when_the_broker_ends_and_hides_no_failure(strom):
    with strom.fault("Produce", "lose-request"):
        assert sent(strom).flush(60) == 0
        strom.kill()
        strom.start()
    with pytest.raises(AssertionError, match="never fired"), strom.fault("Produce", "hold"):
        strom.kill()
    strom.start()
    with pytest.raises(KeyError), strom.fault("Produce", "hold") as fault:
        with pytest.raises(AssertionError, match="has not fired"):
            fault.wait(0.05)
        raise KeyError
    assert sent(strom).flush(60) == 0
    with pytest.raises(BrokerError, match="evict"), strom.fault("OffsetCommit", error="UNKNOWN_MEMBER_ID"):
        pass


def test_a_cluster_with_users_has_faults_and_events(strom):
    cluster = strom(brokers=3, topics=["orders"], users={"ann": "secret"})
    first = cluster.leader("orders")
    second = cluster.move_leader("orders")
    assert cluster.leader("orders") is second is not first
    assert cluster.move_leader("orders", 0, to=first) is first
    with pytest.raises(AssertionError, match="never fired"), second.fault("Produce", "lose-request"):
        assert sent(cluster, LOGIN).flush(60) == 0
    with cluster.fault("Produce", "hold", topic="orders") as fault:
        producer = sent(cluster, LOGIN)
        fault.wait()
        second.kill()
        assert producer.flush(0) == 1
    assert producer.flush(60) == 0


def test_a_paused_broker_is_frozen_and_can_stop(strom):
    with strom.paused():
        states = {path.read_text().rpartition(") ")[2][0] for path in Path(f"/proc/{strom.pid}/task").glob("*/stat")}
        assert states == {"T"}
        producer = sent(strom)
    assert producer.flush(60) == 0
    with strom.paused():
        strom.stop()
    assert "stopped" in strom.log


def test_a_member_is_evicted_and_a_producer_fenced_by_name(strom):
    producer = Producer({"bootstrap.servers": strom.bootstrap, "transactional.id": "-billing"})
    assert sent(strom).flush(60) == 0
    consumer = Consumer({"bootstrap.servers": strom.bootstrap, "group.id": "billing", "group.protocol": "consumer", "auto.offset.reset": "earliest"})
    consumer.subscribe(["orders"])
    producer.init_transactions(60)
    assert consumer.poll(60).value() == b"tea"
    with pytest.raises(BrokerError, match="^group billing has no member nobody. `strom"):
        strom.evict("billing", "nobody")
    member = consumer.memberid()
    assert strom.evict("billing", member) == [member]
    consumer.close()
    strom.fence("-billing")
    with pytest.raises(KafkaException, match="FENCED"):
        producer.begin_transaction()
        producer.produce("orders", "jam")
        producer.commit_transaction(60)


def test_a_given_directory_opens_however_it_was_made(strom, tmp_path):
    for name, is_testing in ("production", False), ("tests", True):
        maker = strom(log_dirs=str(tmp_path / name), testing=is_testing)
        commands.strom(maker, "produce", "orders", text="tea\n")
        maker.stop()
        broker = strom(log_dirs=str(tmp_path / name))
        for other in strom(join=broker), strom(strom_join=broker.bootstrap, strom_quorum_growth_enable=False):
            assert commands.strom(other, "consume", "orders") == "tea\n"
        assert ("--testing" in Path(f"/proc/{broker.pid}/cmdline").read_text()) == is_testing
