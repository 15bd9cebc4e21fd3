"""A job of a table that traps twice in a row is paused, and everything else is served.

A broker with --testing traps in a job while its data directory has a file such as `trap.merging.sums`.
"""

import ctypes
import json
import os
import re
import resource
import signal
import subprocess
import threading
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import pytest
from lib.api import SERVED, Api
from lib.cluster import Cluster, Node, until
from lib.commands import run, strom
from lib.records import write
from lib.strom import NotReady

SUMS = ["--config", "strom.merge=aggregate:sum(n)"]


@pytest.fixture(autouse=True)
def without_dumps(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    monkeypatch.setenv("SWIFT_BACKTRACE", "enable=no")
    limits = resource.getrlimit(resource.RLIMIT_CORE)
    resource.setrlimit(resource.RLIMIT_CORE, (0, limits[1]))
    yield
    resource.setrlimit(resource.RLIMIT_CORE, limits)


@contextmanager
def brokers(count: int, *settings: str) -> Iterator[Cluster]:
    with Cluster([]) as cluster:
        for _ in range(count):
            join = ["--join", cluster.nodes[0].bootstrap] if cluster.nodes else []
            cluster.nodes.append(Node([*SERVED, *settings], ["--testing", *join]).start())
        until(lambda: strom(cluster, "cluster", "status", "--check"), "a healthy cluster", 60, 0.2)
        yield cluster


@contextmanager
def supervised(cluster: Cluster) -> Iterator[None]:
    """Starts each broker again as soon as it has crashed, as systemd would."""

    def supervise(node: Node) -> None:
        while not ended.wait(0.05):
            if node.process.poll() is not None:
                # The signal 0 only reaps the process, and holds its port.
                node.end(0)
                with suppress(NotReady):
                    node.start()

    ended = threading.Event()
    threads = [threading.Thread(target=supervise, args=[node]) for node in cluster.nodes]
    for thread in threads:
        thread.start()
    try:
        yield
    finally:
        ended.set()
        for thread in threads:
            thread.join()


def plant(cluster: Cluster, job: str, topic: str) -> list[Path]:
    traps = [Path(node.data, f"trap.{job}.{topic}") for node in cluster.nodes]
    for trap in traps:
        trap.touch()
    return traps


def crashes(node: Node) -> list[str]:
    """The job and the topic that each report of a crash names."""
    reports = [line for line in Path(node.home, "log").read_text(errors="replace").splitlines() if "ERROR crash:" in line]
    return [" ".join(re.findall(r" (?:job|topic)=(\S+)", line)) for line in reports]


def pauses(cluster: Cluster | Node) -> list[str]:
    problems = json.loads(strom(cluster, "cluster", "status", "--json"))["problems"]
    return [json.dumps(problem) for problem in problems if problem.get("kind") == "pausedJob"]


def has_alert(node: Node) -> bool:
    with urllib.request.urlopen(f"http://{node.admin}/metrics") as page:
        return 'strom_alerts{kind="pausedJob"} 1' in page.read().decode()


def crash_until_paused(cluster: Cluster, job: str, topic: str, provoke: Callable[[], object] = lambda: None) -> list[Path]:
    def is_paused() -> bool:
        with suppress(AssertionError, OSError, subprocess.TimeoutExpired):
            provoke()
        return all(has_alert(node) for node in cluster.nodes)

    traps = plant(cluster, job, topic)
    with supervised(cluster):
        until(is_paused, "the pause", 120, 0.2)
    return traps


def resume(cluster: Cluster | Node, job: str, topic: str, traps: list[Path]) -> None:
    for trap in traps:
        trap.unlink()
    assert strom(cluster, "topic", "resume", topic) == f"{topic}: {job} job resumed\n"
    until(lambda: not pauses(cluster), "the end of the alert", pause=0.2)


def add(cluster: Cluster | Node, number: int, topic: str = "sums") -> None:
    strom(cluster, "produce", topic, "-K", "|", "--timeout", "20", text=f'a|{{"n":{number}}}\n')


def await_sum(cluster: Cluster | Node, number: int, topic: str = "sums") -> None:
    until(lambda: strom(cluster, "get", topic, "a") == f'{{"n":{number}}}\n', f"the sum {number}", 60, 0.2)


@pytest.mark.smoke
@pytest.mark.parametrize("level", [5, 6])
def test_a_merging_that_traps_twice_is_paused_until_a_command_resumes_it(level: int) -> None:
    with brokers(1, "strom.feature.upgrade.enable=false") as cluster:
        (node,) = cluster.nodes
        strom(node, "cluster", "upgrade", "--feature", f"strom.cluster.version={level}")
        for topic in "sums", "other":
            strom(node, "topic", "create", topic, *SUMS)
            add(node, 1, topic)
            await_sum(node, 1, topic)
        node.end()
        traps = crash_until_paused(cluster, "merging", "sums")
        assert crashes(node) == ["merging sums"] * 2
        assert Path(node.data, "traps").exists() == (level == 5)
        node.restart()
        for topic in "sums", "other":
            add(node, 2, topic)
        await_sum(node, 3, "other")
        assert "`strom topic resume sums" in strom(node, "get", "sums", "a", code=1)
        assert "`strom topic resume sums`" in Api(node).get("/topics/sums/partitions/0/rows", status=503)["message"]
        until(lambda: pauses(node), "the alert", pause=0.2)
        checked = run(node, "cluster", "status", "--check", code=1)
        assert "the merging job of topic sums" in checked.stdout + checked.stderr
        assert "pausedJob" in json.dumps(Api(node).get("/cluster"))
        assert json.loads(strom(node, "topic", "resume", "sums", "--dry-run", "--json"))["jobs"] == ["merging"]
        resume(node, "merging", "sums", traps)
        await_sum(node, 3)
        assert len(crashes(node)) == 2 and not Path(node.data, "traps").exists()


def test_a_paused_index_fails_lookups_and_goes_with_its_topic() -> None:
    with brokers(1) as cluster:
        (node,) = cluster.nodes
        strom(node, "topic", "create", "sums", "--config", "strom.index=key")
        add(node, 1)
        await_sum(node, 1)
        traps = crash_until_paused(cluster, "index", "sums", lambda: run(node, "get", "sums", "a", "--timeout", "1"))
        assert crashes(node) == ["index sums"] * 2
        add(node, 2)
        assert strom(node, "consume", "sums") == '{"n":1}\n{"n":2}\n'
        assert "`strom topic resume sums" in strom(node, "get", "sums", "a", code=1)
        strom(node, "topic", "delete", "sums")
        until(lambda: not has_alert(node), "the end of the alert", pause=0.2)
        traps[0].unlink()
        strom(node, "topic", "create", "sums", "--config", "strom.index=key")
        add(node, 3)
        await_sum(node, 3)


def test_a_paused_lake_fails_flushes_and_reads_of_live_tables() -> None:
    with brokers(1) as cluster:
        (node,) = cluster.nodes
        strom(node, "topic", "create", "sums", "--config", "strom.lake=iceberg", "--config", "strom.lake.commit.interval.ms=1000")
        add(node, 1)
        strom(node, "lake", "flush", "sums")
        traps = crash_until_paused(cluster, "lake", "sums")
        assert crashes(node) == ["lake sums"] * 2
        add(node, 2)
        assert "`strom topic resume sums" in strom(node, "lake", "flush", "sums", code=1)
        assert "is paused" in run(node, "lake", "status", "sums").stdout
        with pytest.raises(urllib.error.HTTPError) as refusal:
            urllib.request.urlopen(f"http://{node.admin}/iceberg/v1/namespaces/live/tables/sums")
        assert "`strom topic resume sums`" in refusal.value.read().decode()
        resume(node, "lake", "sums", traps)
        strom(node, "lake", "flush", "sums")
        strom(node, "lake", "verify", "sums")


def test_the_lake_table_of_a_deleted_topic_is_paused_and_resumed_by_its_name() -> None:
    def has_files() -> bool:
        return any(Path(node.data).rglob("*.parquet"))

    with brokers(1) as cluster:
        (node,) = cluster.nodes
        strom(node, "topic", "create", "sums", "--config", "strom.lake=iceberg")
        add(node, 1)
        strom(node, "topic", "delete", "sums")
        node.end()
        traps = crash_until_paused(cluster, "lake", "sums")
        strom(node, "lake", "drop", "sums")
        assert has_files() and crashes(node) == ["lake sums"] * 2
        resume(node, "lake", "sums", traps)
        until(lambda: not has_files(), "the deletion of its files", pause=0.2)


def test_a_paused_audit_goes_on_after_the_command() -> None:
    def diverge() -> None:
        write(Api(node), "sums", [{"key": "a", "value": "1", "partition": each} for each in (0, 1)], message_timeout_ms=1000)

    with brokers(1) as cluster:
        (node,) = cluster.nodes
        strom(node, "topic", "create", "sums", "--partitions", "2", "--config", "cleanup.policy=compact", "--config", "strom.index=key")
        traps = crash_until_paused(cluster, "audit", "sums", diverge)
        assert crashes(node) == ["audit sums"] * 2
        diverge()
        resume(node, "audit", "sums", traps)
        until(lambda: "more than one" in strom(node, "cluster", "status"), "the result of the audit", 60, 0.2)


def test_a_paused_rescaling_takes_writes_and_ends_after_the_command() -> None:
    with brokers(1) as cluster:
        (node,) = cluster.nodes
        strom(node, "topic", "create", "sums", "--partitions", "1", "--config", "cleanup.policy=compact", "--config", "strom.keys.partitioner=murmur2")
        add(node, 1)
        # The command would wait until the rescaling has ended.
        traps = crash_until_paused(cluster, "rescaling", "sums", lambda: run(node, "topic", "rescale", "sums", "--partitions", "2", seconds=2))
        assert crashes(node) == ["rescaling sums"] * 2
        add(node, 2)
        resume(node, "rescaling", "sums", traps)
        until(lambda: len(Api(node).get("/topics/sums")["partitions"]) == 2, "the new partition", 60, 0.2)


def test_a_signal_from_outside_counts_for_nothing_even_in_a_job() -> None:
    def signal_job() -> bool:
        """A thread that opens a named pipe waits, so the signal finds it in the job."""
        for task in Path(f"/proc/{node.pid}/task").iterdir():
            if task.joinpath("comm").read_text() == "strom-lake\n" and task.joinpath("wchan").read_text() in ("wait_for_partner", "fifo_open"):
                return ctypes.CDLL(None).tgkill(node.pid, int(task.name), signal.SIGSEGV) == 0
        return False

    with brokers(1) as cluster:
        (node,) = cluster.nodes
        strom(node, "topic", "create", "sums", "--config", "strom.lake=iceberg", "--config", "strom.lake.commit.interval.ms=1000")
        add(node, 1)
        strom(node, "lake", "flush", "sums")
        add(node, 2)
        node.end(signal.SIGKILL)
        for metadata in Path(node.data).rglob("*.metadata.json"):
            metadata.unlink()
            os.mkfifo(metadata)
        node.start()
        until(signal_job, "a thread that waits in the job")
        assert node.end(0) == -signal.SIGSEGV
        assert crashes(node) == ["lake sums"] and not Path(node.data, "traps").exists()


@pytest.mark.parametrize("job", ["merging", "index"])
def test_three_brokers_pause_a_job_together(job: str) -> None:
    """The merging traps on one leader after the other, and the index on all replicas at once."""
    with brokers(3) as cluster:
        for topic in "sums", "other":
            strom(cluster, "topic", "create", topic, "--partitions", "1", "--replicas", "3", *SUMS)
            add(cluster, 1, topic)
            await_sum(cluster, 1, topic)
        traps = crash_until_paused(cluster, job, "sums", lambda: run(cluster, "produce", "sums", "-K", "|", "--timeout", "2", text='b|{"n":1}\n'))
        before = [crashes(node) for node in cluster.nodes]
        assert all(found in ([], [f"{job} sums"], [f"{job} sums"] * 2) for found in before), before
        until(lambda: len(pauses(cluster)) == 1, "one line in the status", pause=0.2)
        for topic in "sums", "other":
            add(cluster, 2, topic)
        await_sum(cluster, 3, "other")
        for node in cluster.nodes:
            assert "`strom topic resume sums`" in Api(node).get("/topics/sums/partitions/0/rows", status=503)["message"]
        until(lambda: not any(Path(node.data, "traps").exists() for node in cluster.nodes), "the count of all traps")
        leader = json.loads(strom(cluster, "cluster", "status", "--json"))["leader"]
        resume(cluster.others(leader)[0], job, "sums", traps)
        await_sum(cluster, 3)
        assert [crashes(node) for node in cluster.nodes] == before
