"""One model, and the same question to every reader."""

import itertools
import random

import pytest
from lib.api import Api
from lib.cluster import until

from tables.engines.shells import brokers

from .model import KEYS, SETTINGS, KeyedTopic

SHORT = [("compacted", "avro", 3), ("indexed", "json", 1), ("changes", "avro", 1), ("changes", "connect", 3), ("retained", "bytes", 3), ("unwrapped", "avro", 3)]


@pytest.mark.parametrize("settings, keys, partitions", SHORT)
def test_every_reader_gives_the_rows_of_the_model(api, seed, settings, keys, partitions):
    def restart():
        api.broker.end()
        api.broker.start()

    KeyedTopic(api, f"{settings}_{keys}_{partitions}", settings, keys, partitions, random.Random(seed)).live(restart)


@pytest.fixture(scope="module")
def cluster():
    with brokers(3) as cluster:
        yield cluster


@pytest.mark.long
@pytest.mark.parametrize("settings, keys, partitions", list(itertools.product(SETTINGS, KEYS, [1, 3])))
def test_they_also_do_under_all_settings_on_three_brokers_that_are_killed(cluster, seed, settings, keys, partitions):
    name = f"{settings}_{keys}_{partitions}"
    dice, api = random.Random(f"{seed} {name}"), Api(cluster.nodes[0])

    def restart():
        node = dice.choice(cluster.nodes)
        node.end()
        node.start()
        until(lambda: all(len(each["inSync"]) == 3 for each in api.get(f"/topics/{name}")["partitions"]), "all replicas", 120)

    KeyedTopic(api, name, settings, keys, partitions, dice).live(restart)
