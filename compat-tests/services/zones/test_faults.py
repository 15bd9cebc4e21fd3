"""Relays and leaders are killed and paused, and parcels lost, damaged and delayed, while clients write transactions."""

import functools
import signal
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from confluent_kafka import KafkaException, Producer
from lib.cluster import until
from lib.zones import clients
from lib.zones.brokers import in_namespaces
from lib.zones.clients import Java, options

pytestmark = [pytest.mark.root, pytest.mark.long, pytest.mark.timeout(1800)]


def with_librdkafka(settings, name, progress, over):
    producer = Producer(settings | {"transactional.id": name, "log_level": 0})
    producer.init_transactions(120)
    while not over.is_set():
        producer.begin_transaction()
        for partition in range(6):
            producer.produce("t", clients.record(name, progress[name] + partition), partition=partition)
        try:
            producer.commit_transaction()
            progress[name] += 6
        except KafkaException as problem:
            assert problem.args[0].txn_requires_abort(), problem
            producer.abort_transaction()


def with_java(settings, name, progress, over, java):
    with subprocess.Popen(java.line(settings, "transact", name), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        for line in process.stdout:
            progress[name] = int(line)
            if over.is_set() and not process.stdin.closed:
                print(file=process.stdin)
                process.stdin.close()
    assert process.returncode == 0


def test_nothing_is_lost_or_doubled_and_clients_go_on(tmp_path):
    java, over, progress = Java(tmp_path), threading.Event(), {"java-a": 0, "java-b": 0, "librdkafka-b": 0, "librdkafka-c": 0}
    with in_namespaces() as cluster, ThreadPoolExecutor(len(progress)) as pool:
        cluster.strom("topic create t -p 6 -c diskless.enable=true")
        jobs = {"java": functools.partial(with_java, java=java), "librdkafka": with_librdkafka}
        writers = [pool.submit(cluster.in_zone, name[-1], jobs[name[:-2]], options(cluster, name[-1]), name, progress, over) for name in progress]

        def seconds_until_all_go_on():
            """The second commit from now on cannot have been under way."""
            begun, goals = time.monotonic(), {name: count + 12 for name, count in progress.items()}
            until(lambda: [each.result() for each in writers if each.done()] or all(progress[name] >= goals[name] for name in goals),
                  "all clients go on", 120, 0.05, ignored=())
            return time.monotonic() - begun

        try:
            seconds_until_all_go_on()
            pauses = {}
            for node in cluster.nodes:
                node.end(signal.SIGKILL)
                cluster.await_fencing(node)
                pauses[f"kill of {node.node}"] = seconds_until_all_go_on()
                node.start()
                cluster.await_health()
                node.pause()
                cluster.await_fencing(node)
                node.resume()
                pauses[f"pause of {node.node}"] = seconds_until_all_go_on()
                cluster.await_health()
            for fault in "lose", "damage", "delay":
                before = cluster.store.counts(f"parcels={fault}")["spoiled"]
                until(lambda before=before: cluster.store.counts()["spoiled"] >= before + 3, f"parcels to {fault}", 120, 0.2)
                pauses[fault] = seconds_until_all_go_on()
                cluster.store.counts("parcels=")
                cluster.await_health()
        finally:
            over.set()
        for writer in writers:
            writer.result()
        print({what: round(seconds, 1) for what, seconds in pauses.items()})
        found = cluster.in_zone("a", clients.read, options(cluster, "a"), "g", sum(progress.values()))
        assert set(found) == {(name, number) for name, count in progress.items() for number in range(count)}
        assert max(pauses.values()) < 15
