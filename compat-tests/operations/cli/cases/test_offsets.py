"""Places by time and by file, groups that read, and records that are deleted."""
import json
import os
import signal
import subprocess
import time

from conformance.lib import wire
from conformance.lib.broker import Connection
from lib.command_line import lines, run, strom, told, within
from lib.strom import binary


def test_times_are_understood_as_people_type_them(broker):
    strom("produce", "timed", input=b"1\n2\n", broker=broker)
    utc = time.gmtime(time.time() + 86400)
    tomorrow = time.strftime("%Y-%m-%d", utc)
    for text in (tomorrow, f"{tomorrow}T10:00", f"{tomorrow} 10:00:00+05:30", f"{tomorrow}T10:00:00.000",
                 f"{tomorrow} 10:00 Europe/Berlin"):
        done = run("consume", "timed", "--from", text, broker=broker)
        assert done.returncode == 0 and done.stdout == b"" and f"--from is {tomorrow}".encode() in done.stderr, (text, done)
    for text in ("-1h", "-PT90M", f"@{int(time.time()) - 60}", f"@{int(time.time() * 1000) - 60000}", "2020-01-01", "yesterday", "1 hour ago", "1969-12-31"):
        assert lines(strom("consume", "timed", "--from", text, broker=broker)) == ["1", "2"], text
    for text in ("2026-02-30", "2026-04-31T00:00:00Z", "tomorrow"):
        strom("consume", "timed", "--from", text, broker=broker, code=64)
        strom("group", "reset", "g", "--topic", "timed", "--to-time", text, broker=broker, code=64)
    done = run("group", "reset", "--create", "g", "--topic", "timed", "--by-duration", "1h30m", broker=broker)
    assert done.returncode == 0 and b"--by-duration is 20" in done.stderr
    assert "no time zone CEST" in strom("consume", "timed", "--from", "2026-07-01 10:00 CEST", broker=broker, code=64)


def test_offsets_go_into_a_file_and_come_back(broker):
    strom("topic", "create", "saved", "-p", "2", broker=broker)
    for partition in ("0", "1"):
        strom("produce", "saved", "-p", partition, input=b"x\n" * 10, broker=broker)
    group = ("group", "reset", "--create", "saver")
    strom(*group, "--topic", "saved", "--to-offset", "7", "--execute", broker=broker)
    saved = strom(*group, "--all-topics", "--to-current", "--export", broker=broker)
    assert saved == "saved,0,7\nsaved,1,7\n"
    strom(*group, "--all-topics", "--to-earliest", "--execute", broker=broker)
    path = f"{broker.home}/offsets.csv"
    for text in (saved.encode(), ("topic;partition;offset\r\n" + saved.replace(",", ";")).encode("utf-16")):
        with open(path, "wb") as file:
            file.write(text)
        strom(*group, "--from-file", path, "--execute", broker=broker)
        assert [p["committed"] for p in told("group", "offsets", "saver", broker=broker)] == [7, 7]
    with open(path, "w", encoding="utf-8") as file:
        file.write("saved,0,7\nsaved,one,2\n")
    assert "line 2" in strom(*group, "--from-file", path, broker=broker, code=1)


def test_a_group_shares_what_is_consumed(broker):
    strom("topic", "create", "shared", "-p", "2", broker=broker)
    for partition in ("0", "1"):
        strom("produce", "shared", "-p", partition, input=b"1\n2\n", broker=broker)
    consume = ("consume", "shared", "--group", "sharers")
    assert sorted(lines(strom(*consume, broker=broker))) == ["1", "1", "2", "2"]
    assert strom(*consume, broker=broker) == "", "it continues at the committed offsets"
    command = [binary(), *consume, "--follow", "-b", broker.bootstrap]
    members = [subprocess.Popen(command, stdout=subprocess.PIPE) for _ in range(2)]
    partitions = lambda: sorted(  # noqa: E731
        [p for t in m["assignment"] for p in t["partitions"]]
        for m in told("group", "describe", "sharers", broker=broker)[0]["members"])
    within(40, lambda: partitions() == [[0], [1]])
    for partition in ("0", "1"):
        strom("produce", "shared", "-p", partition, input=b"3\n", broker=broker)
    assert [member.stdout.readline() for member in members] == [b"3\n", b"3\n"]
    for member in members:
        member.send_signal(signal.SIGINT)
        assert member.wait(20) == 128 + signal.SIGINT
    group, = told("group", "describe", "sharers", broker=broker)
    assert (group["state"], group["lag"]) == ("Empty", 0), group


def test_places_are_found_and_records_deleted(broker):
    strom("topic", "create", "dated", "-p", "2", broker=broker)
    strom("produce", "dated", "-p", "1", input=b"1\n2\n3\n", broker=broker)
    at = lambda *words: [(p["partition"], p["offset"]) for p in told("topic", "offsets", "dated", *words, broker=broker)]  # noqa: E731
    assert at() == [(0, 0), (1, 3)] and at("--at", "earliest") == [(0, 0), (1, 0)]
    assert at("--at", "-1h") == [(1, 0)] and at("--at", "2100-01-01") == []
    assert told("topic", "offsets", "dated", "--at", "max-timestamp", broker=broker)[0]["timestamp"] > 0
    strom("topic", "delete-records", "dated:1", "--before", "2", broker=broker)
    assert lines(strom("consume", "dated", broker=broker)) == ["3"]
    deleted = told("topic", "delete-records", "dated", "--before", "end", broker=broker)
    assert deleted == [{"topic": "dated", "partition": 0, "first": 0}, {"topic": "dated", "partition": 1, "first": 3}]
    assert "OUT_OF_RANGE" in strom("topic", "delete-records", "dated:1", "--before", "9", broker=broker, code=1)


def test_topics_are_named_by_a_pattern(broker):
    strom("topic", "create", "p-1", "p-2", "q-1", broker=broker)
    assert lines(strom("topic", "list", "p-.*", broker=broker)) == ["p-1", "p-2"]
    assert [t["topic"] for t in told("topic", "describe", "p-.*|q-1", broker=broker)] == ["p-1", "p-2", "q-1"]
    for name in ("p-1", "p-2"):
        strom("produce", name, input=name.encode(), broker=broker)
    assert lines(strom("consume", "--matching", "p-.*", broker=broker)) == ["p-1", "p-2"]
    strom("topic", "delete", "p-.*", broker=broker, code=64)
    assert "regular expression" in strom("topic", "list", "p-(", broker=broker, code=1)
    assert lines(strom("topic", "list", "p-1,q-.", broker=broker)) == ["p-1", "q-1"]
    assert "--matching 'p-.*'" in strom("consume", "p-.*", broker=broker, code=1)
    for command in (("consume",), ("topic", "delete")):
        assert "no topic matches" in strom(*command, "--matching", "z-.*", broker=broker, code=1)
    strom("topic", "delete", "--matching", "p-.*", broker=broker)
    assert lines(strom("topic", "list", "q-1", broker=broker)) == ["q-1"]


def test_topics_are_listed_with_what_they_hold(broker):
    strom("topic", "create", "held", "-p", "2", broker=broker)
    strom("produce", "held", "-p", "0", input=b"x" * 1000 + b"\ny\n", broker=broker)
    strom("group", "reset", "--create", "holder", "--topic", "held", "--to-latest", "--execute", broker=broker)
    topic = next(t for t in told("topic", "list", "--long", broker=broker) if t["topic"] == "held")
    assert (topic["partitions"], topic["records"], topic["groups"]) == (2, 2, ["holder"]) and topic["bytes"] > 1000
    row = next(line for line in lines(strom("topic", "list", "--long", broker=broker)) if line.startswith("held "))
    assert row.split()[1:3] == ["2", "2"] and row.split()[-2] == "holder", row


def test_the_cluster_shows_its_disks_versions_and_features(broker):
    strom("produce", "stored", input=b"x\n", broker=broker)
    directory, = told("cluster", "log-dirs", broker=broker)
    assert directory["broker"] == 1 and directory["error"] is None and directory["totalBytes"] > 0
    assert os.path.samefile(directory["directory"], broker.data)
    assert "SIZE" in strom("cluster", "log-dirs", broker=broker)
    apis = {api["api"]: api for api in told("cluster", "api-versions", broker=broker)}
    assert apis["Produce"]["key"] == 0 and apis["Fetch"]["max"] >= 16
    level = lambda name: next(f["level"] for f in told("cluster", "features", broker=broker) if f["feature"] == name)  # noqa: E731
    strom("cluster", "downgrade", "--feature", "transaction.version=0", broker=broker)
    assert level("transaction.version") == 0
    strom("cluster", "upgrade", "--release-version", "4.2", "--dry-run", broker=broker)
    assert level("transaction.version") == 0
    strom("cluster", "upgrade", "--release-version", "4.2", broker=broker)
    assert level("transaction.version") == 2
    assert "lower than" in strom("cluster", "downgrade", "--feature", "group.version=9", broker=broker, code=1)


def test_a_small_test_measures_writing_and_reading(broker):
    written = told("perf", "produce", "measured", "--count", "5000", "--size", "50", broker=broker)
    read = told("perf", "consume", "measured", broker=broker)
    assert written["records"] == read["records"] == 5000 and written["bytes"] == read["bytes"] == 250000
    assert written["recordsPerSecond"] > 0 and written["latencyUs"]["p50"] > 0
    assert "latency ms" in strom("perf", "produce", "measured", "--count", "10", "--rate", "1000", broker=broker)
    assert json.loads(strom("consume", "measured", "--json", "-c", "1", broker=broker))["value"].isalpha()


def test_a_record_without_a_time_has_no_lag_in_seconds(broker):
    for topic, timestamp in (("timeless", -1), ("ancient", 10**13 - 2**63)):
        strom("topic", "create", topic, "-p", "1", broker=broker)
        data = [{"Name": topic, "PartitionData": [{"Index": 0, "Records": wire.batch([b"x"], timestamp=timestamp)}]}]
        with Connection(broker.bootstrap) as connection:
            connection.call("Produce", 8, {"TransactionalId": None, "Acks": -1, "TimeoutMs": 30_000, "TopicData": data})
        strom("group", "reset", "--create", topic, "--topic", topic, "--to-earliest", "--execute", broker=broker)
        (group,) = told("group", "describe", topic, broker=broker)
        assert (group["lag"], group["lagSeconds"]) == (1, None), group
