"""`strom top` and `strom clients` find the client behind a load, and `strom group describe` a member's quota."""

import json
import os
import pty
import select
import shlex
import socket
import subprocess
import threading
from contextlib import contextmanager

import pytest
from confluent_kafka import Consumer, Producer
from lib.api import SERVED, Api
from lib.cluster import Cluster, until
from lib.commands import run, strom
from lib.strom import binary


@pytest.fixture(scope="module")
def cluster():
    with Cluster.joined(2, SERVED) as nodes:
        strom(nodes, "topic", "create", "orders", "--partitions", "4")
        yield nodes


@contextmanager
def repeating(step):
    over = threading.Event()

    def repeat():
        while not over.wait(0.02):
            step()

    thread = threading.Thread(target=repeat)
    thread.start()
    try:
        yield
    finally:
        over.set()
        thread.join()


def told(cluster, *words):
    return json.loads(strom(cluster, *words, "--sample", "500ms", "--json"))


def test_two_commands_find_one_heavy_producer_among_twenty(cluster):
    producers = [Producer({"bootstrap.servers": cluster.bootstrap}) for _ in range(20)]
    heavy = 13
    for producer in producers:
        producer.produce("orders", b"x", partition=2)
        assert producer.flush(30) == 0

    def write():
        for number, producer in enumerate(producers):
            producer.produce("orders", b"x" * 100, partition=number % 4)
        producers[heavy].produce("orders", b"x" * 20_000, partition=2)

    with repeating(write):
        top = strom(cluster, "top", "--sample", "1").splitlines()
        assert top[1].split()[0] == "orders:2", top
        first, *others = json.loads(strom(*shlex.split(top[-1].partition(": strom ")[2]), "--sample", "1", "--json"))["clients"]
        assert first["clientId"] == "rdkafka" and first["software"].startswith("confluent-kafka-python") and "Produce" in first["protocol"]
        assert len(others) == 5 and all(each["bytesIn"] * 20 < first["bytesIn"] for each in others), others
        assert 0.9 < first["bytesIn"] / first["recordsIn"] / 20_000 < 1.1, first
        api = Api(cluster.node(1))
        assert api.get("/top", sampleMs=500)["clients"][0]["address"] == first["address"]
        (all_of_them,) = api.get("/clients", by="client", client="rdkafka", sampleMs=100)["clients"]
        assert all_of_them["connections"] >= 20 and all_of_them["address"] == "127.0.0.1" and all_of_them["broker"] is None
    # The address is that of the heavy producer: it goes away with it.
    producers.pop(heavy).close()
    until(lambda: first["address"] not in strom(cluster, "clients", "--sample", "100ms"), "the connection ends")
    assert others[0]["address"] in strom(cluster, "clients", "--sample", "100ms")


def test_a_client_that_is_too_old_is_listed_and_its_name_stays_text(cluster):
    name = b"\x1b[2Jold\nclient"
    request = b"\0\0\0\2\0\0\0\1\0" + bytes([len(name)]) + name

    def knock():
        with socket.create_connection(("127.0.0.1", cluster.node(2).port), 30) as connection:
            connection.sendall(len(request).to_bytes(4) + request)
            assert connection.recv(1) == b""

    with repeating(knock):
        (line,) = [line for line in strom(cluster, "clients", "--sample", "500ms").splitlines() if "old" in line]
    assert r"\x1b[2Jold\x0aclient" in line and "Produce 2 (unsupported)" in line and "closed" in line, line


def test_top_goes_on_in_a_terminal(cluster):
    screen, terminal = pty.openpty()
    with subprocess.Popen([binary(), "top", "--sample", "100ms", "-b", cluster.bootstrap], stdout=terminal) as top:
        shown = b""
        try:
            while shown.count(b"\x1b[H") < 3:
                assert select.select([screen], [], [], 30)[0], shown
                shown += os.read(screen, 4096)
        finally:
            top.terminate()
    os.close(screen)
    os.close(terminal)


def test_a_group_names_the_member_that_a_quota_holds_back(cluster):
    strom(cluster, "topic", "create", "large", "--partitions", "2")
    strom(cluster, "quota", "set", "--client", "slow", "consumer_byte_rate=1000")
    for partition in "01":
        strom(cluster, "produce", "large", "--partition", partition, text=f"{'x' * 50_000}\n" * 4)
    settings = {"bootstrap.servers": cluster.bootstrap, "group.id": "billing", "auto.offset.reset": "earliest", "group.protocol": "consumer"}
    # Without commits, the slow member gets records even if the quick one has read both partitions before.
    members = [Consumer(settings | {"client.id": name, "enable.auto.commit": False}) for name in ("slow", "quick")]
    for member in members:
        member.subscribe(["large"])

    def held_back():
        (group,) = json.loads(strom(cluster, "group", "describe", "billing", "--json"))
        return {member["client"]: bool(member["throttled"]) for member in group["members"]}

    with repeating(lambda: [member.poll(0) for member in members]):
        until(lambda: held_back() == {"slow": True, "quick": False}, "a pause", pause=0.2)
        assert "(user ANONYMOUS, client slow) at broker" in strom(cluster, "group", "describe", "billing")
        (paused, *_) = told(cluster, "clients", "--throttled")["clients"]
        assert paused["clientId"] == "slow" and paused["throttledMs"] > 0
        strom(cluster, "quota", "delete", "--client", "slow")


def test_a_list_that_lacks_a_broker_fails(cluster):
    assert "no partition 4" in strom(cluster, "clients", "--topic", "orders", "--partition", "4", code=1)
    cluster.node(2).pause()
    try:
        done = run(cluster.node(1), "clients", "--sample", "100ms", "--json", code=1)
    finally:
        cluster.node(2).resume()
    answer = json.loads(done.stdout)
    assert [each["broker"] for each in answer["missing"]] == [2] and answer["clients"] and "broker 2" in done.stderr
