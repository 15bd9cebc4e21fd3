"""Unclean elections swing a partition between two logs."""

import json
import pathlib
import subprocess
import tempfile

from lib.cluster import Cluster, until
from lib.lake import catalog
from lib.lake_tables.judges import CLUSTER, NEVER, status, strom
from lib.strom import binary
from strom import lake


class Swing:
    """Broker 1 commits, and brokers 2 and 3 lead partition 1 in turns without meeting."""

    def __init__(self, cluster):
        self.nodes, self.first = dict(enumerate(cluster.nodes, 1)), cluster.nodes[0]
        until(lambda: strom(self.first, "topic", "create", "t", "--replica-assignment", "1:2,2:3", *(
            word for line in (*NEVER, "strom.lake.value=string", "min.insync.replicas=1") for word in ("--config", line)
        )), "the topic")

    def produce(self, values):
        subprocess.run([binary(), "produce", "t", "--partition", "1", "-b", self.first.bootstrap], input="\n".join(values), text=True, check=True)

    def partition(self):
        return strom(self.first, "topic", "describe", "t")[0]["partitions"][1]

    def leave_behind(self):
        until(lambda: len(self.partition()["inSync"]) == 2, "both replicas have the records")
        self.nodes[3].end()
        until(lambda: self.partition()["inSync"] == [2], "one replica")

    def elect(self, number):
        self.nodes[5 - number].end()
        self.nodes[number].start()
        until(lambda: self.partition()["leader"] == number or strom(self.first, "topic", "elect", "t", "--unclean") is None,
              "an unclean election", 60, pause=0.2)


def test_records_of_an_unclean_leader_get_rows_from_the_tier():
    def has_left_the_disk():
        swing.produce("-")
        return int(min(pathlib.Path(swing.nodes[3].data, "t-1").glob("*.log")).stem) > 5

    tier = ["remote.log.manager.task.interval.ms=100", "log.retention.check.interval.ms=100", "log.initial.task.delay.ms=0"]
    with tempfile.TemporaryDirectory() as folder, Cluster.configured(3, [f"strom.tier=file://{folder}", *tier, *CLUSTER]) as cluster:
        swing = Swing(cluster)
        swing.produce("ab")
        swing.leave_behind()
        swing.produce("cde")
        until(lambda: strom(swing.first, "lake", "flush", "t"), "a commit", 60)
        # The tier does not wait for a table that is off, nor on a full disk.
        strom(swing.first, "config", "delete", "--topic", "t", "strom.lake")
        swing.elect(3)
        swing.produce("UVWX")
        strom(swing.first, "config", "set", "--topic", "t", "remote.storage.enable=true", "segment.ms=1", "local.retention.ms=1")
        until(has_left_the_disk, "the uploads", 60, pause=0.2)
        strom(swing.first, "config", "set", "--topic", "t", "strom.lake=iceberg")
        values = until(lambda: lake.read(f"http://{swing.first.admin}", "t")["value"].to_pylist(), "a commit", 60)
        assert "".join(sorted(values)).lstrip("-") == "UVWXabcde", values


def test_records_that_an_election_brings_back_get_one_row():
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
        swing, stored = Swing(cluster), {}
        first, url, produce, elect = swing.first, f"http://{swing.first.admin}", swing.produce, swing.elect
        produce("ab")
        gets("ab", 2)
        swing.leave_behind()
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
        assert told["error"].endswith("partition 1 from offset 2"), told
        strom(swing.nodes[3], "lake", "settle", "t")
        assert status(first, "t")["error"] is None
