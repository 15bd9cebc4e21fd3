"""The keyed topics of the last release, with their indexes, tables and readers, go on through a rolling upgrade."""

import json
import os
import random
import subprocess
import sys
import tempfile

import pytest
from lib.api import SERVED, Api
from lib.cluster import Cluster, until
from lib.commands import strom
from lib.lookups import index_of, indexed, metric, put
from lib.records import register
from lib.rows import EAGER
from lib.strom import ROOT

from .model import KeyedTopic

READ = """
import json, sys, strom
print(json.dumps([list(row.values()) for row in strom.read(*sys.argv[1:], columns=["k", "n"]).to_pylist()]))
"""


def released_rows(package, node, topic):
    """What the Python package of the release reads."""
    found = subprocess.check_output([sys.executable, "-c", READ, f"http://{node.admin}", topic.name], env=os.environ | {"PYTHONPATH": package})
    return sorted(map(tuple, json.loads(found)), key=repr)


@pytest.mark.upgrade
@pytest.mark.timeout(1800)
def test_readers_indexes_and_tables_go_on_through_a_rolling_upgrade(seed, tmp_path):
    """The first node also returns to the release once, which must read what the new build has written."""
    before, dice = os.environ["STROM_BEFORE"], random.Random(seed)
    subprocess.run(["tar", "-x", "-C", tmp_path], input=subprocess.check_output(["git", "archive", "d503ab91:packaging/python/src"], cwd=ROOT), check=True)
    with tempfile.TemporaryDirectory() as lake, Cluster.configured(3, [*SERVED, *EAGER, "default.replication.factor=3", f"strom.lake.store=file://{lake}"], before) as cluster:
        first, second, third = cluster.nodes
        topics = [KeyedTopic(Api(first), settings, settings, keys, 3, dice) for settings, keys in (("indexed", "avro"), ("changes", "json"), ("retained", "avro"))]
        for node, program in [(first, before), (first, None), (second, None), (first, before), (third, None), (first, None)]:
            node.program = program
            node.restart()
            until(lambda: strom(cluster, "cluster", "status", "--check"), "a healthy cluster", 120, 0.2)
            until(lambda: strom(cluster, "topic", "elect"), "the preferred leaders", 120, 0.2)
            for topic in topics:
                topic.api = Api(node)
                topic.write_at_random(40, 0)
                assert released_rows(tmp_path, node, topic) == topic.rows
                topic.check_look_ups()
                topic.check_lake()
        until(lambda: "strom.cluster.version" in strom(first, "cluster", "upgrade"), "the upgrade", 120, 0.1)
        for topic in topics:
            topic.live(first.restart)


@pytest.mark.upgrade
def test_an_index_of_the_release_opens_and_the_release_builds_a_newer_one_again():
    def check(number):
        """Each key is asked for in another encoding than its record has."""
        assert index_of(api, "json").get(f'{{"id": {number}}}')["value"] == "found"
        assert index_of(api, "avro").get(new + bytes([2 * number]))["value"] == "found"

    def write(number):
        put(api, "json", {f'{{"id":{number}}}': "found"})
        put(api, "avro", {old + bytes([2 * number]): "found"})
        assert index_of(api, "json").get(f'{{"id":{number}}}') and index_of(api, "avro").get(old + bytes([2 * number]))

    def restart(program):
        node.program = program
        node.restart()
        return Api(node)

    before = os.environ["STROM_BEFORE"]
    with Cluster.configured(1, [*SERVED, "strom.feature.upgrade.enable=false"], before) as cluster:
        node = cluster.nodes[0]
        api = Api(node)
        strom(node, "cluster", "upgrade", "--feature", "strom.cluster.version=4")
        for topic in "json", "avro":
            indexed(api, topic)
        old, new = (register(api, "avro-key", f'"{kind}"')[1] for kind in ("int", "long"))
        write(1)
        api = restart(None)
        check(1)
        assert (metric(api, "rebuilds_total"), metric(api, "records_total")) == (0, 0)
        write(2)
        api = restart(before)
        check(2)
        assert metric(api, "rebuilds_total") == 1
