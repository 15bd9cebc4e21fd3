"""A broker that is joined by a second one, and the feature level of a cluster."""

import subprocess

from lib.cluster import Cluster, Node, until
from lib.strom import binary

from .controllers import voters_are
from .replicas import OFFSETS, SETTINGS, copied, strom, transact
from .words import NAMES

TRANSACTIONS, FEATURE = "__transaction_state", "strom.cluster.version"


def test_second_broker_joins_and_stops() -> None:
    """A second broker joins and stops; transactions, offsets and new topics go on. A third one brings replicas."""
    for begins_alone in (True, False):
        with Cluster.joined(1, SETTINGS) as cluster:
            first, old, new = cluster.nodes[0], next(NAMES), next(NAMES)
            strom(first, "topic", "create", old)
            if begins_alone:
                transact(first, old)
            second = cluster.join(SETTINGS)
            transact(second, old)
            until(lambda: copied(first, OFFSETS, {1, 2}), f"two replicas of {OFFSETS}")  # noqa: B023
            assert copied(first, TRANSACTIONS, {1})
            second.end()
            strom(first, "topic", "create", new)
            transact(first, new)
            if not begins_alone:
                second.start()
                cluster.join(SETTINGS)
                until(lambda: copied(first, TRANSACTIONS, {1, 2, 3}), "three replicas")  # noqa: B023


def test_removed_voter_has_a_successor(cluster_of) -> None:
    """A voter is removed right after its stop, and a node that runs takes its place."""
    cluster = cluster_of(4)
    second = cluster.node(2)
    until(lambda: voters_are(second, [1, 2, 3]), "three voters")
    cluster.node(1).end()
    strom(second, "cluster", "remove-voter", "1")
    until(lambda: voters_are(second, [2, 3, 4]), "three voters again", 10)


def test_level_held_back() -> None:
    """A cluster begins at the lowest level if a setting says so. A command raises it, and none lowers it."""

    def level(node: Node) -> int:
        return next(each["level"] for each in strom(node, "cluster", "features") if each["feature"] == FEATURE)

    with Cluster.joined(2, ["strom.feature.upgrade.enable=false"]) as cluster:
        second = cluster.nodes[1]
        assert level(second) == 4
        assert strom(second, "cluster", "upgrade")["features"] == [{"feature": FEATURE, "from": 4, "to": 6}]
        until(lambda: level(second) == 6, "the second broker knows the new level")
        lower = [binary(), "cluster", "downgrade", "--feature", f"{FEATURE}=4", "--unsafe", "-b", second.bootstrap]
        told = subprocess.run(lower, capture_output=True, text=True, check=False)
        assert told.returncode == 1 and "could not read" in told.stderr, told
