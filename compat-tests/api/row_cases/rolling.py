"""Prepared transactions in a cluster that is upgraded from the release which STROM_BEFORE names."""

import contextlib
import os

from lib.api import SERVED, Api
from lib.cluster import Cluster, until
from lib.commands import strom
from lib.strom import level_before

from .prepared import committed, prepare

world = contextlib.nullcontext


def test_one_build_commits_what_the_other_has_prepared(_):
    if level_before() < 2:
        return print("This release cannot prepare transactions.")
    before = os.environ["STROM_BEFORE"]
    with Cluster.configured(3, [*SERVED, "transaction.state.log.num.partitions=3", "default.replication.factor=3"], before) as cluster:
        first, second, _ = cluster.nodes
        # The calls go through either build, and the three ids have three coordinators.
        for step, (program, preparing, committing) in enumerate([(None, second, first), (before, first, second)]):
            bodies = {name: prepare(Api(preparing), name)[1] for name in (f"{step}-{letter}" for letter in "abc")}
            assert len({Api(second).get(f"/transactions/{name}")["coordinator"] for name in bodies}) == 3
            first.program = program
            first.restart()
            until(lambda: strom(cluster, "cluster", "status", "--check"), "a healthy cluster", 120, 0.2)
            until(lambda: strom(cluster, "topic", "elect"), "the preferred leaders", 120, 0.2)
            for name, body in bodies.items():
                for node in committing, preparing:
                    Api(node).post(f"/transactions/{name}/commit", body)
                assert committed(Api(committing), name) == [name.encode()]
