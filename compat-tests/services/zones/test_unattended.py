"""A relay is frozen, cut off, held back by a quota, or has a bad store. The simulation `zones` has these faults too."""

import re
import time

import pytest
from confluent_kafka import Consumer, Producer, TopicPartition
from lib.cluster import relay_settings, until
from lib.collector import ADMIN
from lib.diskless import Nodes
from lib.stores import SlowStore
from lib.zones import clients
from lib.zones.brokers import carried, in_namespaces, on_loopback, total
from lib.zones.clients import options
from lib.zones.network import ZONES, host, ip

from .test_relays import leaders

REMOTE = "-p 1 -c diskless.enable=true -c strom.diskless.rack="


def acknowledged(producer, value):
    """Writes a record, and returns how many seconds that has taken."""
    errors, begun = [], time.monotonic()
    producer.produce("t", value, on_delivery=lambda error, _: errors.append(error))
    assert producer.flush(120) == 0 and errors == [None]
    return time.monotonic() - begun


def test_a_frozen_relay_delivers_no_old_write_when_it_wakes():
    with on_loopback(racks="abb") as cluster:
        cluster.strom(f"topic create t {REMOTE}a")
        (virtual,) = leaders(options(cluster, "b"), "t")
        relay = cluster.node(virtual // 1000 % 1000)
        producer = Producer(options(cluster, "b", {"socket.timeout.ms": 3000, "request.timeout.ms": 2000, "log_level": 0}))
        acknowledged(producer, "first")
        relay.pause()
        try:
            print(f"{acknowledged(producer, 'second'):.1f} s without a way")
            acknowledged(producer, "third")
        finally:
            relay.resume()
        until(lambda: leaders(options(cluster, "b"), "t") == {virtual}, "the relay's return")
        acknowledged(Producer(options(cluster, "b")), "fourth")
        assert cluster.strom("consume t").split() == ["first", "second", "third", "fourth"]


@pytest.mark.long
def test_a_leader_that_pauses_for_less_than_its_session_loses_nothing_of_its_relay():
    with on_loopback("broker.session.timeout.ms=9000", racks="ba") as cluster:
        cluster.strom(f"topic create t {REMOTE}a")
        producer = Producer(options(cluster, "b", {"acks": 0, "log_level": 0}))
        acknowledged(producer, "0")
        until(lambda: cluster.strom("consume t") == "0\n", "the first record")
        cluster.nodes[1].pause()
        try:
            end = time.monotonic() + 7.5
            sent = ["0"]
            while time.monotonic() < end:
                sent.append(str(len(sent)))
                producer.produce("t", sent[-1])
                producer.poll(0.1)
        finally:
            cluster.nodes[1].resume()
        until(lambda: cluster.strom("consume t").split() == sent, "all records")


@pytest.mark.root
@pytest.mark.long
@pytest.mark.parametrize("kind", ["blackhole", "unreachable"])
def test_a_cut_link_is_reported_and_no_longer_named(kind):
    with in_namespaces() as cluster:
        controller = int(re.search(r"leader +(\d+)", cluster.strom("cluster status"))[1])
        near, far = (zone for number, zone in enumerate(ZONES, 1) if number != controller)
        cluster.strom(f"topic create t {REMOTE}{far}")
        producer = cluster.in_zone(near, Producer, options(cluster, near, {"log_level": 0}))
        acknowledged(producer, "before")
        cluster.in_zone(near, ip, f"rule add to {host(far)} dport 9092 {kind}")
        begun, relay = time.monotonic(), cluster.nodes[ZONES.index(near)]
        until(lambda: relay.metric('strom_alerts{kind="brokenLink"}'), "the alert", 60, 0.1)
        until(lambda: cluster.in_zone(near, leaders, options(cluster, near) | {"bootstrap.servers": relay.bootstrap}, "t") == {ZONES.index(far) + 1}, "the direct way")
        print(f"{time.monotonic() - begun:.1f} s until the brokers name another way")
        cluster.in_zone(near, ip, f"rule del to {host(far)} dport 9092 {kind}")
        acknowledged(producer, "after")
        cluster.await_health()


@pytest.mark.parametrize("fault", ["lose", "damage"])
def test_records_without_acknowledgement_outlast_a_bad_store(fault):
    with SlowStore() as store, Nodes(ADMIN, *store.settings()) as cluster:
        for zone in "ab":
            cluster.add(*relay_settings(zone))
        cluster.start()
        cluster.strom(f"topic create t {REMOTE}a")
        store.counts(f"parcels={fault}")
        producer = Producer(options(cluster, "b", {"acks": 0, "batch.num.messages": 1, "log_level": 0}))
        sent = []
        while not store.counts()["spoiled"]:
            sent += [str(len(sent) + number) for number in range(20)]
            for value in sent[-20:]:
                producer.produce("t", value)
            producer.flush(60)
            until(lambda: cluster.strom("consume t").split() == sent, "all records")


def test_a_lagging_consumer_with_small_fetches_is_read_ahead_of():
    with on_loopback(racks="ab") as cluster:
        cluster.strom(f"topic create t {REMOTE}a")
        clients.write(options(cluster, "a", {"batch.size": 16384}), "old", 3000, partitions=1)
        consumer = Consumer(options(cluster, "b", {"group.id": "g", "max.partition.fetch.bytes": 32768, "log_level": 0}))
        consumer.assign([TopicPartition("t", 0, 0)])
        clients.take(lambda: consumer.consume(3000, 0.2), 3000)
        consumer.close()
        assert 0 < total(cluster.nodes, "strom_relay_parcels_total") <= 6 and not carried(cluster.nodes, "plain")


def test_a_suffix_of_the_id_leaves_the_zone():
    with on_loopback(racks="ab") as cluster:
        cluster.strom(f"topic create t {REMOTE}a")
        assert leaders(options(cluster, "b-StreamThread-1-consumer"), "t") == leaders(options(cluster, "b"), "t") != leaders(options(cluster, "c"), "t")
