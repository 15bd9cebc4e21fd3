"""`strom consume --share`, and `strom group` with share groups and streams groups."""
import contextlib
import json
import os
import signal
import socket
import subprocess
import time

from lib import transactions
from lib.cluster import Cluster, until
from lib.command_line import lines, run, strom, told
from lib.members import share_member, streams_member
from lib.strom import binary


def fill(broker, topic, values, *more):
    strom("produce", topic, *more, input="".join(f"{value}\n" for value in values).encode(), broker=broker)


def take(broker, name, *more):
    """Reads a topic by the share group of the same name."""
    return lines(strom("consume", name, "--share", name, *more, broker=broker))


def deliveries(broker, name, *more):
    return [(record["offset"], record["deliveryCount"]) for record in map(json.loads, take(broker, name, "--json", *more))]


def described(broker, group):
    return told("group", "describe", group, broker=broker)[0]


@contextlib.contextmanager
def reading(broker, name, *more):
    command = [binary(), "consume", name, "--share", name, "-b", broker.bootstrap, *more]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        try:
            yield process
        finally:
            process.kill()


def test_a_queue_gives_each_record_once_and_a_count_uses_up_no_attempts(broker):
    fill(broker, "q-once", range(1200), "-z", "zstd")
    assert [deliveries(broker, "q-once", "-c", "1") for _ in range(6)] == [[(n, 1)] for n in range(6)]
    assert take(broker, "q-once", "-c", "1", "--format", "%o=%s\\n") == ["6=6"]
    assert take(broker, "q-once", "-c", "1", "--property", "print.delivery=true") == ["Delivery:1\t7"]
    assert take(broker, "q-once", "-c", "1", "--fields", "offset") == ['{"offset":8}']
    fill(broker, "q-again", take(broker, "q-once", "-c", "1", "--json"), "--json")
    assert strom("consume", "q-again", broker=broker) == "9\n"
    assert take(broker, "q-once") == [str(n) for n in range(10, 1200)]
    assert take(broker, "q-once") == take(broker, "q-once", "-f", "--idle-timeout", "1") == []
    assert [described(broker, "q-once")[key] for key in ("type", "state", "lag")] == ["share", "Empty", 0]


def test_only_a_new_queue_begins_at_from_or_else_at_its_setting(broker):
    for name in "q-from", "q-latest":
        fill(broker, name, "abcd")
        strom("config", "set", "--group", name, "share.auto.offset.reset=latest", broker=broker)
        until(lambda: told("config", "describe", "--group", name, "--changed", broker=broker), "the setting")
    assert take(broker, "q-latest") == []
    assert take(broker, "q-from", "--from", "-2", "-c", "1") == ["c"]
    done = run("consume", "q-from", "--share", "q-from", "--from", "beginning", broker=broker)
    assert done.stdout == b"d\n" and b"strom group reset" in done.stderr, done


def test_a_queue_passes_markers_and_aborted_records(broker):
    strom("config", "set", "--group", "q-money", "share.isolation.level=read_committed", broker=broker)
    transactions.leave(broker.bootstrap, "q-money")
    done = run("consume", "q-money", "--share", "q-money", broker=broker)
    assert done.stdout == b"a\nb\nc\n" and b"left, for other members or for later" in done.stderr, done
    strom("txn", "abort", "q-money", broker=broker)
    fill(broker, "q-money", "z")
    assert take(broker, "q-money") == ["z"] and described(broker, "q-money")["lag"] == 0


def test_records_that_cannot_be_written_return_to_the_queue(broker):
    fill(broker, "q-closed", "ab")
    gone, pipe = os.pipe()
    os.close(gone)
    for target, code in (pipe, 0), ("/dev/full", 1):
        with open(target, "wb") as output:
            assert run("consume", "q-closed", "--share", "q-closed", broker=broker, stdout=output).returncode == code
    assert deliveries(broker, "q-closed") == [(0, 3), (1, 3)]


def test_a_reader_that_ends_early_leaves_the_other_records_in_the_queue(broker):
    fill(broker, "q-head", range(100))
    with reading(broker, "q-head") as reader:
        assert os.read(reader.stdout.fileno(), 65536) == b"0\n"
        reader.stdout.close()
        assert reader.wait(60) == 0
    assert take(broker, "q-head") == [str(n) for n in range(1, 100)]


def test_a_registry_that_is_down_uses_up_no_attempts(broker):
    fill(broker, "q-decode", ["\0\0\0\0\1a"])
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        decode = "--decode", "--registry", f"http://127.0.0.1:{closed.getsockname()[1]}"
        assert "cannot reach" in strom("consume", "q-decode", "--share", "q-decode", *decode, broker=broker, code=1)
    assert deliveries(broker, "q-decode") == [(0, 1)]


WIDE = [f"{n:03000}" for n in range(100)]  # more than a pipe holds


def test_a_signal_releases_what_waits_for_a_full_pipe(broker):
    fill(broker, "q-signal", WIDE)
    with reading(broker, "q-signal") as reader:
        first = reader.stdout.readline()
        reader.send_signal(signal.SIGINT)
        assert reader.wait(60) == 130
        printed = lines(first + reader.stdout.read())
    assert described(broker, "q-signal")["members"] == []
    assert len(printed) < len(WIDE) and printed + take(broker, "q-signal") == WIDE


def test_a_slow_reader_keeps_its_locks(broker_with):
    broker = broker_with(["group.share.min.record.lock.duration.ms=6000", "group.share.record.lock.duration.ms=6000"])
    fill(broker, "q-slow", WIDE)
    with reading(broker, "q-slow", "--json") as reader:
        first = reader.stdout.readline()
        time.sleep(8)  # a lower limit: locks that are not renewed have expired
        records = [json.loads(line) for line in (first, *reader.stdout)]
    assert [(record["value"], record["deliveryCount"]) for record in records] == [(value, 1) for value in WIDE]


def test_a_slow_reader_does_not_renew_where_the_group_forbids_it(broker_with):
    broker = broker_with(["group.share.min.record.lock.duration.ms=9000", "group.share.record.lock.duration.ms=9000"])
    strom("config", "set", "--group", "q-strict", "share.renew.acknowledge.enable=false", broker=broker)
    fill(broker, "q-strict", WIDE)
    with reading(broker, "q-strict") as reader:
        first = reader.stdout.readline()
        time.sleep(4)  # a lower limit: a renewal is due
        assert lines(first + reader.stdout.read()) == WIDE
    assert described(broker, "q-strict")["lag"] == 0
    # The setting is in force: the locks of a reader that stays blocked expire, and another reader gets its records.
    fill(broker, "q-strict", WIDE)
    with reading(broker, "q-strict") as reader:
        reader.stdout.readline()
        until(lambda: 2 in dict(deliveries(broker, "q-strict")).values(), "a second delivery", 60, pause=1)
        assert reader.poll() is None


def test_a_queue_is_read_through_the_death_of_its_coordinator_and_a_leader():
    topics = "offsets.topic", "share.coordinator.state.topic"
    with Cluster.configured(3, [f"{topic}.{key}=3" for topic in topics for key in ("num.partitions", "replication.factor")]) as cluster:
        strom("topic", "create", "q", "-p", "3", "-r", "3", broker=cluster)
        until(lambda: all("q" in lines(strom("topic", "list", broker=node)) for node in cluster.nodes), "all know the topic")
        with reading(cluster, "q", "-f", "-c", "6", "--timeout", "120") as reader:
            for values in "abc", "def":
                for partition, value in enumerate(values):
                    fill(cluster, "q", value, "-p", str(partition))
                assert sorted(reader.stdout.readline().strip() for _ in values) == list(values)
                until(lambda: described(cluster, "q")["lag"] == 0, "the acknowledgements", pause=0.2)
                if values == "abc":
                    cluster.node(described(cluster, "q")["coordinator"]).end(signal.SIGKILL)
            assert reader.wait(60) == 0


def test_a_queue_refuses_options_that_choose_records_and_groups_of_other_types(broker):
    for option in ("-g", "g"), ("-p", "0"), ("--to", "3"), ("--where", "a = 1"):
        assert "the group chooses" in strom("consume", "t", "--share", "s", *option, broker=broker, code=64)
    assert "share.isolation.level" in strom("consume", "t", "--share", "s", "--isolation-level", "read_committed", broker=broker, code=64)
    fill(broker, "q-other", "a")
    reset = ("group", "reset", "--create", "q-other", "-t", "q-other", "--to-earliest", "--execute")
    strom(*reset, broker=broker)
    for words in ("consume", "q-other", "--share", "q-other"), (*reset, "--share"):
        assert "not a share group" in strom(*words, broker=broker, code=1)


def test_a_share_group_in_the_place_of_a_consumer_group_is_named(broker):
    fill(broker, "q-mistaken", "a")
    take(broker, "q-mistaken")
    told = strom("consume", "q-mistaken", "--group", "q-mistaken", broker=broker, code=1)
    assert "is a share group" in told and "--share q-mistaken" in told, told


def test_a_queue_is_read_to_its_end_under_a_quota(broker_with):
    broker = broker_with(["quota.window.num=2"])
    for value in "ab":
        fill(broker, "q-quota", [value * 11000])
    strom("quota", "set", "--default-client", "consumer_byte_rate=1000", broker=broker)
    assert deliveries(broker, "q-quota") == [(0, 1), (1, 1)]


def test_a_share_group_is_shown_reset_and_deleted(broker):
    name = "q-shown"
    strom("topic", "create", name, "-p", "2", broker=broker)
    fill(broker, name, range(6), "-p", "0")
    reset = ("group", "reset", name, "-t", name, "--execute", "--to-offset")
    strom(*reset, "1", "--share", broker=broker)
    with share_member(broker, name, name, "-ax") as member:
        first = described(broker, name)["partitions"][0]
        assert (first["committed"], first["end"], first["lag"], first["members"]) == (1, 6, 3, [member]), first
        text = strom("group", "describe", name, broker=broker)
        assert "START" in text and f"{name}:0,1" in text, text
        assert "has members" in strom(*reset, "0", broker=broker, code=1)
    assert name in strom("group", "list", "--type", "share", broker=broker)
    assert name not in strom("kafka-consumer-groups", "--describe", "--all-groups", broker=broker)
    assert deliveries(broker, name) == [(1, 2), (4, 1), (5, 1)]
    strom(*reset, "3", broker=broker)
    assert take(broker, name) == ["3", "4", "5"]
    assert "whole topics" in strom("group", "offsets", name, "-t", f"{name}:0", "--delete", broker=broker, code=1)
    strom("group", "offsets", name, "-t", name, "--delete", broker=broker)
    assert told("group", "offsets", name, broker=broker) == []
    strom("group", "delete", name, broker=broker)
    assert "does not exist" in strom("group", "describe", name, broker=broker, code=1)


def test_a_streams_group_is_shown_reset_and_deleted(broker):
    name = "q-words"
    strom("topic", "create", name, "-p", "2", broker=broker)
    fill(broker, name, "abc", "-p", "0")
    reset = ("group", "reset", name, "-t", name, "--execute", "--to-offset", "1")
    with streams_member(broker, name, name) as member:
        assert [row["member"] for row in described(broker, name)["partitions"]] == [member, member]
        assert [member, "first", "0_0,0_1", "-", "-"] in map(str.split, lines(strom("group", "describe", name, broker=broker)))
        assert "has members" in strom(*reset, broker=broker, code=1)
        assert "is a streams group" in strom("consume", name, "--group", name, broker=broker, code=1)
    strom(*reset, broker=broker)
    assert [described(broker, name)[key] for key in ("type", "lag")] == ["streams", 2]
    strom("group", "offsets", name, "-t", f"{name}:0", "--delete", broker=broker)
    assert described(broker, name)["lag"] == 0
    strom("group", "delete", name, broker=broker)
