"""Brokers that run with --testing, and their faults."""

import json
from contextlib import contextmanager

from conformance.lib.broker import Connection
from lib.cluster import Cluster, Node
from lib.commands import strom


def for_tests(*settings, join=None):
    return Node(["strom.durability=async", *settings], ["--testing", *(["--join", join.bootstrap] if join else [])])


@contextmanager
def cluster_for_tests(count):
    with Cluster([for_tests().start()]) as cluster:
        for _ in range(count - 1):
            cluster.nodes.append(for_tests(join=cluster.nodes[0]).start())
        yield cluster


def link(broker):
    return Connection(broker.bootstrap, 60)


def add(broker, words):
    return str(json.loads(strom(broker, "fault", "add", *words.split(), "--json"))["id"])


def faults(broker, verb="list", *words):
    """The hits of each fault, and how many responses it holds."""
    rows = map(json.loads, strom(broker, "fault", verb, *words, "--json").splitlines())
    return [(row["hits"], row["held"]) for row in rows]
