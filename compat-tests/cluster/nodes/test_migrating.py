"""The commands `strom migrate check`, `status` and `finish`."""

import itertools
import json
import subprocess

from lib import commands
from lib.cluster import until

from .described_kafka import DescribedKafka
from .kafka_double import SETTINGS, beside_kafka, own_levels


def run(target, words: str, code: int = 0, answer: str = "") -> subprocess.CompletedProcess:
    return commands.run(target, *words.split(), text=answer, code=code, seconds=120)


def step(target, flags: str = "", code: int = 0) -> tuple:
    told = json.loads(run(target, f"migrate status --json {flags}", code).stdout)["next"]
    return told["action"], told["node"]


def test_migration_checked() -> None:
    """`migrate check` fails for a blocker, and finds the topics that its user may not see."""
    with DescribedKafka() as kafka:
        assert "0 blockers, 0 warnings" in run(kafka, "migrate check --strict").stdout
        assert "Kafka still runs on node 1, node 2, node 3" in run(kafka, "migrate finish --yes", 1).stderr
        kafka.settings = {"metric.reporters": "com.example.Reporter", "super.users": None}
        assert "com.example.Reporter (node 1, node 2, node 3)" in run(kafka, "migrate check").stdout
        run(kafka, "migrate check --strict", 1)
        kafka.hidden = ["salaries"]
        worst = json.loads(run(kafka, "migrate check --json", 1).stdout)["findings"][0]
        assert (worst["verdict"], worst["check"], worst["subjects"]) == ("blocker", "rights", ["salaries"])
        assert step(kafka, "--wait", 1) == ("blocked", None)
        assert "DeprecatedRequestsPerSec" not in run(kafka, "migrate check", 1).stdout
        for kafka.level, is_tried in (30, False), (33, True):  # Kafka 4.3 and 4.4
            assert ("with which the migration was tested" not in run(kafka, "migrate check", 1).stdout) == is_tried
        kafka.level = 21  # Kafka 3.9
        assert "DeprecatedRequestsPerSec" in run(kafka, "migrate check", 1).stdout


def test_migration_doubted() -> None:
    """`migrate status` does not believe what the cluster remembers of a node's last process."""
    with DescribedKafka() as kafka:
        assert (step(kafka), step(kafka, "--back")) == (("replace", 2), ("done", None))
        kafka.in_sync[3] = [1, 2]
        assert step(kafka) == ("wait", 3)
        assert "--timeout has passed" in run(kafka, "migrate status --wait --timeout 1", 1).stderr
        kafka.in_sync[3] = [1, 2, 3]
        # Kafka counts the waiting fetch of a dead process once more.
        once_more = {"LastFetchTimestamp": next(kafka.clock) + 2}
        for voter in (once_more, {"LogEndOffset": 49}, {"LastCaughtUpTimestamp": 1000}, once_more):
            kafka.voters[3] = voter
            assert step(kafka) == ("wait", 3), voter
        kafka.observers[3] = {}
        assert step(kafka) == ("vote", 3)


def test_ended_observer() -> None:
    """`add-voter` gives no vote to a process that has ended, which Kafka still lists and would accept."""
    with DescribedKafka() as kafka:
        kafka.clock = itertools.count(60_000)
        kafka.observers[4] = {"LastFetchTimestamp": 1000}
        assert "node 4 does not run" in run(kafka, "cluster add-voter 4", 1).stderr
        kafka.observers[4] = {}
        assert "the address of node 4 is not known" in run(kafka, "cluster add-voter 4", 1).stderr


def test_migration_finished() -> None:
    """Only `migrate finish` closes the way back, when Kafka is gone and the operator agrees."""
    with beside_kafka() as (cluster, first, kafka):
        kafka.stop()
        kafka.shutdown()
        kafka.server_close()
        assert "node 2 is down" in run(first, "migrate finish --yes", 1).stderr
        cluster.join([*SETTINGS, "node.id=2", "process.roles=broker"])
        # The log of an idle cluster then ends with records of the quorum itself.
        first.restart()
        assert step(first, "--wait") == ("finish", None)
        advice = run(first, "cluster status").stdout
        assert "strom migrate status" in advice and "cluster upgrade" not in advice
        assert "way back" in run(first, "cluster upgrade --feature share.version=1", 1).stderr
        for words in ("downgrade --feature strom.migration=0", "maintenance 2", "decommission 2"):
            assert "strom migrate finish" in run(first, f"cluster {words}", 1).stderr, words
        assert run(first, "migrate finish --dry-run").stdout == "can be done\n"
        for answer in ("", "no\n"):
            assert "closes the way back" in run(first, "migrate finish", 1, answer).stderr
        assert own_levels(first) == {"strom.migration"}

        assert json.loads(run(first, "migrate finish --json", 0, "yes\n").stdout)["executed"]
        until(lambda: all(own_levels(node) == {"strom.cluster.version"} for node in cluster.nodes), "the finish")
        assert "nothing to do" in run(first, "migrate finish").stdout
        assert (step(first), step(first, "--back")) == (("done", None), ("blocked", None))
        run(first, "cluster upgrade")
