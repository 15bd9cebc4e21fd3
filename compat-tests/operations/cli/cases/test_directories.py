"""Commands and starts that are given some of a node's data directories, or one that has lost its identity."""

import contextlib
import hashlib
import signal
import tempfile
from pathlib import Path

from lib.command_line import strom, told
from lib.mirror.directories import as_kafka, format_as_kafka
from lib.strom import Broker


@contextlib.contextmanager
def stopped_broker():
    """The directories `a` and `b` with two records each, and the broker's properties file."""
    with tempfile.TemporaryDirectory() as home:
        a, b, settings = (f"{home}/{name}" for name in ("a", "b", "server.properties"))
        Path(settings).write_text(f"log.dirs={a},{b}\n")
        with Broker([f"log.dirs={a},{b}"]) as broker:
            strom("topic", "create", "t", "--partitions", "4", broker=broker)
            for partition in "0123":
                strom("produce", "t", "--partition", partition, broker=broker, input=b"x\n")
        yield a, b, settings


def records(*words):
    return [topic["records"] for topic in told("log", "check", *words)["topics"]]


def contents(*directories):
    """What the directories have, without the unfinished files that a refused start leaves."""
    files = [path for directory in directories for path in Path(directory).rglob("*") if path.is_file()]
    return {path: hashlib.sha256(path.read_bytes()).digest() for path in files if path.suffix != ".tmp"}


def test_log_check_reads_all_directories_or_none():
    with stopped_broker() as (a, b, settings):
        before = contents(a, b)
        for words in ([a, "--config", settings], [b, "--config", settings], ["--config", settings], [b, a]):
            assert records(*words) == [4], words
        assert f"`strom serve --config {settings}`" in strom("log", "check", a, "--config", settings)
        assert f"`strom serve --data-dir {a},{b}`" in strom("log", "check", b, a)
        assert "missing: the node also has the partition t-" in strom("log", "check", a, code=1)
        assert "has no metadata log" in strom("log", "check", b, code=1)
        assert contents(a, b) == before


def test_log_check_counts_the_records_of_a_node_of_a_cluster():
    with Broker() as first, Broker([f"controller.quorum.bootstrap.servers={first.bootstrap}", "node.id=2"]) as second:
        strom("topic", "create", "t", "--replicas", "2", broker=second)
        strom("produce", "t", broker=second, input=b"x\n")
        second.end()
        assert records(second.data) == [1]


def test_commands_change_no_part_of_a_broker():
    with stopped_broker() as (a, b, settings):
        before = contents(a, b)
        for directory in (a, b):
            refusal = strom("user", "add", "alice", "--data-dir", directory, input=b"secret\n", code=1)
            assert "a data directory is missing" in refusal
        assert "has no metadata log" in strom("cluster", "recover", "--data-dir", b, "--yes", code=1)
        assert "already formatted" in strom("storage", "format", "--data-dir", f"{a}-new,{b}", code=1)
        assert contents(a, b) == before
        strom("user", "add", "alice", "--config", settings, input=b"secret\n")
        strom("cluster", "recover", "--config", settings, "--yes")
        assert records(a, b) == [4]


def test_half_a_broker_of_kafka_is_not_taken_over():
    retention = "log.retention.hours=-1"
    with stopped_broker() as (a, b, _):
        for directory in (a, b):
            as_kafka(directory)
        before = contents(a, b)
        for directory in (a, b):
            refusal = strom("serve", "--port", "0", "--data-dir", directory, "--override", retention, code=1)
            assert "a data directory is missing" in refusal
        assert contents(a, b) == before
        with Broker([f"log.dirs={a},{b}", retention]) as broker:
            assert strom("consume", "t", broker=broker) == "x\n" * 4


def test_directories_that_kafka_has_formatted_together_are_used():
    with tempfile.TemporaryDirectory() as home:
        for name in "ab":
            format_as_kafka(f"{home}/{name}")
        identity = Path(home, "b/meta.properties")
        identity.write_text(identity.read_text().replace("directory.id=A", "directory.id=B"))
        with Broker([f"log.dirs={home}/a,{home}/b"]) as broker:
            assert "alice" in strom("user", "list", broker=broker)


def test_topics_without_records_keep_their_cluster(broker):
    cluster, identity = broker.cluster, Path(broker.data, "meta.properties")
    strom("topic", "create", "empty", broker=broker)
    broker.end(signal.SIGKILL)
    identity.unlink()
    assert "meta.properties is missing" in strom(*broker.command()[1:], code=1)
    assert not identity.exists()
    strom("storage", "format", "--data-dir", broker.data, "--cluster-id", cluster)
    assert broker.start().cluster == cluster
    assert strom("topic", "list", broker=broker) == "empty\n"
