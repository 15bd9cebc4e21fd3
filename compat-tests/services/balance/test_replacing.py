"""What limits plans, and what becomes of a broker that the balancer replaces."""

import shutil
import signal
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from pathlib import Path
from tempfile import TemporaryDirectory

from lib.cluster import Node, until

from lib.balanced import MIB, QUICK, Balanced

REPLACING = "strom.balance=on strom.balance.replace.after.ms=0"


class SmallNode(Node):
    """A broker that may be told that its disk is small."""

    environment: tuple[str, ...] = ()

    def command(self) -> list[str]:
        return ["env", *self.environment, *super().command()]

    def used(self) -> int:
        """The bytes that its files take, with the room that they have reserved."""
        total = 0
        for path in Path(self.data).rglob("*"):
            with suppress(FileNotFoundError):
                total += path.stat().st_blocks * 512
        return total


@contextmanager
def joined(racks: str, disks: Mapping[int, int] | None = None) -> Iterator[Balanced]:
    """Nodes from 1 on in these racks, of which the first three vote. `disks` has the sizes of those with small ones."""
    with TemporaryDirectory(prefix="strom-balance-") as scratch, Balanced([]) as cluster:
        library = f"{scratch}/small-disk.so"
        for number, rack in enumerate(racks, 1):
            join = ["--join", cluster.nodes[0].bootstrap] if cluster.nodes else []
            node = SmallNode([*QUICK, f"broker.rack={rack}", f"node.id={number}"], join)
            if disks and number in disks:
                source = Path(__file__).with_name("small-disk.c")
                subprocess.run(["cc", "-shared", "-fPIC", "-o", library, source], check=True)
                node.environment = (f"LD_PRELOAD={library}", f"SMALL_DISK_BYTES={disks[number]}")
            cluster.nodes.append(node.start())
            if number == 3:
                until(lambda: voters(cluster) == [1, 2, 3], "three voters", pause=0.1)
        yield cluster


def voters(cluster: Balanced) -> list[int]:
    return [node["node"] for node in cluster.ask("cluster status")["nodes"] if node["voter"]]


def suggestions(cluster: Balanced) -> str:
    return "\n".join(each["problem"] for each in cluster.ask("cluster status")["suggestions"])


def refusal(cluster: Balanced, command: str) -> str:
    done = cluster.attempt(command)
    assert done.returncode == 1, f"{command}: {done.stdout}{done.stderr}"
    return str(done.stderr)


def folders(node: Node, pattern: str) -> list[Path]:
    return [path for path in Path(node.data).glob(pattern) if ".cut-" not in path.name]


def test_no_disk_is_overfilled() -> None:
    """No command and no replacement fills a disk beyond the limit, and each says that there is no room."""
    with joined("aaaa", disks={3: 40 * MIB}) as cluster:
        small, limit = cluster.node(3), 20 * MIB
        cluster.create([[1, 2, 4]] * 24)
        cluster.fill([1.25 * MIB] * 24)
        cluster.set("strom.balance.max.disk.percent=50")
        cluster.await_setting("--broker {node}", "strom.balance.max.disk.percent")
        for command in ("cluster drain 4", "cluster decommission 4", "topic reassign t --replicas 4"):
            assert "node 3 has no room" in refusal(cluster, command)
        assert "warning: node 3 has no room" in cluster.attempt("topic reassign t --to 1,2,3 --dry-run").stderr
        assert "warning" not in cluster.attempt("topic reassign t:0 --to 1,2,3 --dry-run").stderr
        assert cluster.counts()[3] == 0
        cluster.node(4).end(signal.SIGKILL)
        cluster.set(REPLACING)
        peak = 0

        def has_given_up() -> bool:
            nonlocal peak
            peak = max(peak, small.used())
            # It may also pause earlier, until the node's next report shows that the first copies took less than planned.
            return peak > limit / 2 and "paused: node 4 is unavailable, and node 3 has no room" in cluster.do("cluster status")

        until(has_given_up, "the balancer uses the room, and says that there is no more", 60, pause=0.05)
        assert max(peak, small.used()) <= limit and 0 < cluster.counts()[3] < 24, (peak, cluster.counts())


def test_vote_stays_in_its_rack() -> None:
    """A dead voter's vote goes to an observer in its rack, and `status` names what shares a rack."""
    with joined("abcac") as cluster:
        cluster.create([[1, 2, 3], [1, 2, 4]])
        assert "1 partition with replicas that share a rack: t:1" in suggestions(cluster)
        until(lambda: cluster.attempt("cluster status --check").returncode == 0, "no problem", pause=0.1)
        # A node can vote once it has registered as a controller, which takes up to a second after it has joined.
        known = Path(cluster.node(1).data, "cluster-nodes")
        until(lambda: cluster.node(5).bootstrap in known.read_text().split(), "node 5 can vote", pause=0.1)
        cluster.node(3).end(signal.SIGKILL)
        cluster.set(REPLACING)
        until(lambda: voters(cluster) == [1, 2, 5], "node 5 votes in the place of node 3", pause=0.1)
        cluster.node(3).start()
        until(lambda: cluster.attempt("cluster status --check").returncode == 0, "node 3 observes", pause=0.1)
        assert voters(cluster) == [1, 2, 5]
        cluster.do("cluster add-voter 4")
        assert "the voters 1,4 share rack a" not in suggestions(cluster)
        cluster.do("cluster remove-voter 5")
        until(lambda: "the voters 1,4 share rack a" in suggestions(cluster), "a better place for a vote", pause=0.1)


def test_replaced_broker_returns() -> None:
    """A broker that returns deletes the logs that others have; `status` names the only copy of records."""
    with joined("aaaa") as cluster:
        lost = cluster.node(4)
        for topic in ("t", "deleted", "empty"):
            cluster.create([[4, 1, 2], [1, 2, 4]], topic)
        cluster.create([[4]], "only")
        for topic in ("t", "deleted", "only"):
            cluster.fill([MIB / 8], topic)
        lost.end(signal.SIGKILL)
        cluster.do("topic delete deleted empty")
        cluster.do("topic reassign only --to 1")
        # Until node 4 is fenced, the next command succeeds without an election.
        until(lambda: cluster.partitions("only")[0]["LeaderId"] == -1, "a partition without a leader")
        until(lambda: cluster.attempt("topic elect only --unclean").returncode == 0, "an unclean election", pause=0.1)
        cluster.set(REPLACING)
        until(lambda: 4 not in cluster.counts(), "node 4 is replaced", 60, pause=0.1)
        until(lambda: cluster.places("only") == [[1]], "the move ends", pause=0.1)
        cluster.set("strom.balance=off")
        lost.start()
        until(lambda: not any(folders(lost, f"{topic}-*") for topic in ("t", "deleted", "empty")), "the old logs go")
        (kept,) = folders(lost, "*-stray")
        assert kept.name.startswith("only-0.") and sum(log.stat().st_size for log in kept.glob("*.log")) > MIB / 8
        assert f"node 4 keeps 1 stray folder: {kept}" in suggestions(cluster)
        until(lambda: cluster.attempt("cluster status --check").returncode == 0, "no problem", pause=0.1)
        shutil.rmtree(kept)
        until(lambda: "stray" not in suggestions(cluster), "the folder is forgotten", pause=0.2)


def test_pinned_topic() -> None:
    """Only a reassignment that names a pinned topic moves it."""
    with joined("aaaa") as cluster:
        places = [[1, 4]] * 4
        cluster.create(places, "fixed")
        cluster.create(places)
        cluster.do("config set --topic fixed strom.pinned=true")
        cluster.await_setting("--topic fixed", "strom.pinned")
        assert {step["topic"] for step in cluster.ask("cluster rebalance")} == {"t"}
        for command in ("cluster drain 4", "cluster decommission 4"):
            assert "topic fixed is pinned" in refusal(cluster, command)
        cluster.set("strom.balance=on")
        until(lambda: cluster.counts()[2] + cluster.counts()[3] >= 6, "the other topic makes way", 60, pause=0.1)
        cluster.await_state("balanced")
        cluster.node(4).end(signal.SIGKILL)
        cluster.set(REPLACING)
        cluster.await_state("paused: node 4 is unavailable, and has replicas of a topic with strom.pinned")
        assert cluster.places("fixed") == places
        cluster.do("topic reassign fixed --to 1,2 --wait")
        cluster.await_state("balanced")
        assert cluster.places("fixed") == [[1, 2]] * 4
