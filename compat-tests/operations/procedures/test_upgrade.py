"""Upgrades clusters of an earlier build node by node, while clients write and read.

While the builds are mixed, each leads the quorum, and nodes of both restart. When all have the new build and have used it, all go back.
`strom cluster upgrade` must wait for the last node. After it the cluster must survive what only the new level lets it.
"""

import json
import os
import subprocess

import pytest
from lib.operating.console import NotYet, run
from lib.operating.machines import Fleet, Machine
from lib.strom import binary

from . import procedures
from .procedures import Operator
from .trial import trial

AFTERWARDS = (procedures.dead_machine, procedures.backup_after_power_cut, procedures.new_disks, procedures.growth)
LEVELS = {"0.5.0": 4, "0.6.0": 5}


@pytest.mark.upgrade
@pytest.mark.timeout(1800)
@pytest.mark.parametrize("has_named_voters", [False, True], ids=["joined_voters", "named_voters"])
def test_upgrade_under_load(has_named_voters, seed) -> None:
    print(f"upgrade --seed {seed}")
    with trial(Fleet(has_named_voters, os.path.abspath(os.environ["STROM_BEFORE"])), seed) as this:
        for step in (upgrade_node, mixed_restarts, upgrade_node, mixed_restarts, take_node_back, upgrade_node,
                     upgrade_node, procedures.power_cut, new_features, *[take_node_back] * 3, mixed_restarts,
                     upgrade_node, upgrade_node, refused_upgrade, upgrade_node, procedures.power_cut, raise_levels, *AFTERWARDS):
            this.perform(step)


def level_before() -> int:
    return LEVELS[run([os.environ["STROM_BEFORE"], "--version"]).stdout.split()[-1]]


def restart_as(operator: Operator, machine: Machine, program: str | None) -> None:
    operator.console.await_safe_restart(machine)
    operator.stop(machine)
    operator.load.await_writes()
    operator.console.note(f"{machine} has {program or binary()}")
    machine.program = program
    operator.start(machine)
    expected = {node.number: run([node.program or binary(), "--version"]).stdout.split()[-1] for node in operator.fleet.nodes}

    def has_versions() -> None:
        status = json.loads(run_new(operator, "cluster status --json").stdout or "{}")
        if (shown := {node["node"]: node["version"] for node in status.get("nodes", [])}) != expected:
            raise NotYet(f"it has {shown}")

    operator.console.wait(f"the status has the versions {expected}", has_versions)


def run_new(operator: Operator, line: str) -> subprocess.CompletedProcess[str]:
    return run([binary(), *operator.console.words(line)[1:]])


def new_features(operator: Operator) -> None:
    """What would close the way back is refused, and what is allowed leaves it open."""
    if level_before() < 5:
        done = run_new(operator, "topic create modern --config strom.table.created=1,1")
        assert "strom cluster upgrade" in done.stderr, done
    for line in "config set --group workers share.auto.offset.reset=earliest", "cluster rebalance --execute --wait":
        done = run_new(operator, line)
        assert done.returncode == 0, done


def upgrade_node(operator: Operator) -> None:
    """A node restarts with the new build."""
    restart_as(operator, operator.random.choice([machine for machine in operator.fleet.nodes if machine.program]), None)


def take_node_back(operator: Operator) -> None:
    """A node returns to the earlier build."""
    upgraded = [machine for machine in operator.fleet.nodes if not machine.program]
    restart_as(operator, operator.random.choice(upgraded), operator.fleet.program)


def mixed_restarts(operator: Operator) -> None:
    """The controller restarts twice, so the build that two nodes have leads at least once."""
    for _ in range(2):
        controller = operator.console.controller()
        operator.stop_or_kill(controller)
        operator.start(controller)
        operator.console.await_health()
        operator.console.do("topic create passing --partitions 3")
        operator.console.do("topic delete passing")


def refused_upgrade(operator: Operator) -> None:
    """The levels stay while a node has the earlier build."""
    run_new(operator, "cluster upgrade")
    assert operator.console.cluster_version() == level_before(), "the level was raised beside a node that does not have it"


def raise_levels(operator: Operator) -> None:
    """`strom cluster upgrade` raises the levels."""
    operator.fleet.program = None
    assert operator.console.cluster_version() == level_before(), "the level has risen by itself"
    operator.console.raise_levels()
