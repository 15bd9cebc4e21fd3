"""Unclean elections swing a partition between two logs."""

import json
import subprocess
import tempfile

from lib.cluster import Cluster, until
from lib.lake import catalog
from lib.strom import binary
from strom import lake

from .judges import CLUSTER, status, strom
from .package import NEVER


def records_that_an_election_brings_back_get_one_row(_):
    """Broker 1 commits, and brokers 2 and 3 lead partition 1 in turns without meeting."""
    def produce(values):
        subprocess.run([binary(), "produce", "t", "--partition", "1", "-b", first.bootstrap], input="\n".join(values), text=True, check=True)

    def partition():
        return strom(first, "topic", "describe", "t")[0]["partitions"][1]

    def elect(number):
        nodes[5 - number].end()
        nodes[number].start()
        until(lambda: partition()["leader"] == number or strom(first, "topic", "elect", "t", "--unclean") is None, "an unclean election", 60)

    def gets(values, offset):
        """`live` commits them, and a follower finds them behind its stored position."""
        batches = until(lambda: [list(lake.follow(url, "t", start=lake.Position.from_properties(stored), wait=False))], "a commit", 60)[0]
        found = "".join(value for batch in batches for value in batch.rows["value"].to_pylist())
        assert found == values, (found, values)
        for batch in batches:
            stored.update(batch.position.to_properties())
        summary = catalog(first).load_table("strom.t").current_snapshot().summary
        assert json.loads(summary["strom.offsets"])["1"] == offset, summary

    with tempfile.TemporaryDirectory() as folder, Cluster.configured(3, [f"strom.lake.store=file://{folder}", *CLUSTER]) as cluster:
        nodes, stored = dict(enumerate(cluster.nodes, 1)), {}
        first, url = nodes[1], f"http://{nodes[1].admin}"
        until(lambda: strom(first, "topic", "create", "t", "--replica-assignment", "1:2,2:3", *(
            word for line in (*NEVER, "strom.lake.value=string", "min.insync.replicas=1") for word in ("--config", line)
        )), "the topic")
        produce("ab")
        gets("ab", 2)
        until(lambda: len(partition()["inSync"]) == 2, "both replicas have the records")
        nodes[3].end()
        until(lambda: partition()["inSync"] == [2], "one replica")
        # Nothing commits these three before the election.
        strom(first, "config", "delete", "--topic", "t", "strom.lake")
        produce("cde")
        elect(3)
        strom(first, "config", "set", "--topic", "t", "strom.lake=iceberg")
        produce("UVWXYZ")
        gets("UVWXYZ", 8)
        elect(2)
        gets("cde", 5)
        (verified,) = strom(first, "lake", "verify", "t", code=1)
        assert verified["problems"] == ["3 rows have no committed record, as after an unclean election"], verified
        produce("f")
        gets("f", 6)
        elect(3)
        gets("", 8)
        produce("g")
        gets("g", 9)
        assert sorted(lake.read(url, "t")["value"].to_pylist()) == list("UVWXYZabcdefg")
        told = status(first, "t")
        assert (told["lag"], told["lostOffsets"]) == (0, 0), told
