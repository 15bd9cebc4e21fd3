"""A broker is killed while its journal is on, and its segments lose what the journal has, as in a power loss."""

import glob
import json
import os
import re
import shutil
import signal
import subprocess
from pathlib import Path

import pytest
from lib import clients, commands
from lib.cluster import until
from lib.power import (
    ENTRY,
    PARTITIONS,
    SETTINGS,
    TOPIC,
    check_records,
    entries,
    erase,
    files,
    format_of,
    journal_syncs,
    lose_power,
    write_rounds,
)
from lib.strom import Broker, binary


@pytest.fixture
def broker(broker_with):
    return broker_with(SETTINGS, seconds=60)


class TwoDisks(Broker):
    """A broker with the data directories `a` and `b`, or with those that `uses` names."""

    uses = "ab"

    @property
    def data(self) -> str:
        return ",".join(f"{self.home}/{name}" for name in self.uses)


def losses(broker: Broker, topic: str = TOPIC) -> set[int]:
    """The partitions that have counted a loss."""
    (described,) = json.loads(commands.strom(broker, "topic", "describe", topic, "--json"))
    return {partition["partition"] for partition in described["partitions"] if partition["losses"]}


def test_a_job_that_removes_empty_files_loses_nothing(broker) -> None:
    values = lose_power(broker)
    subprocess.run(["find", *glob.glob(f"{broker.data}/{TOPIC}-*"), "-type", "f", "-empty", "-delete"], check=True)
    broker.start()
    check_records(broker, values)


def test_a_start_replays_the_journal(broker) -> None:
    """A start restores the records, and an orderly stop leaves format 1."""
    values = lose_power(broker)
    assert format_of(broker) == 2
    segment = next(entry for path in files(broker) for entry in entries(path))[0]
    notice = commands.run("log", "dump", os.path.dirname(segment)).stderr
    assert re.search(rf"has a journal with offsets \d+ to \d+ of {Path(segment).parent.name},", notice), notice
    check_records(broker.start(), values)
    assert broker.end() == 0
    assert (format_of(broker), files(broker)) == (1, [])
    check_records(broker.start(), values)


def test_tails_in_memory(broker) -> None:
    """A kill takes the tails of the segments, and a start restores them."""
    values = []

    def loses_tails() -> bool:
        values.extend(write_rounds(broker, lambda count: count < 25 or journal_syncs(broker) < 20, 4000))
        broker.end(signal.SIGKILL)
        sizes = [len(path.read_bytes().rstrip(b"\0")) for path in Path(broker.data).glob(f"{TOPIC}-*/*.log")]
        broker.start()
        return min(sizes) < len(values) * 4000

    # A checkpoint may have written them just before.
    until(loses_tails, "a kill that takes tails", 120)
    check_records(broker, values)


def test_journal_turned_off(broker) -> None:
    """With strom.journal.bytes=0 a start still replays the journal, and adds nothing to it."""
    values = lose_power(broker)
    broker.settings.append("strom.journal.bytes=0")
    check_records(broker.start(), values)
    write_rounds(broker, lambda count: count < 5)
    assert journal_syncs(broker) == 0


def test_damaged_entry(broker) -> None:
    """A damaged entry takes its partition out of service, is reported, and costs the others nothing."""
    values = lose_power(broker)
    path = next(path for path in files(broker) if any(entries(path)))
    name = os.path.basename(os.path.dirname(next(entries(path))[0]))
    with open(path, "r+b") as file:
        file.seek(16 + ENTRY.size + len(name) + 16)
        file.write(b"no magic")
    ends = {(TOPIC, number): len(values) for number in range(PARTITIONS) if f"{TOPIC}-{number}" != name}
    reader = clients.Reader(broker.start().bootstrap, ends)
    assert reader.read_to(ends, clients.PATIENCE), "records of other partitions are missing"
    reader.close()
    until(lambda: {"damagedJournal", "offlineLogs"} <= alerts(broker).keys(), "the alerts")
    assert all(name in alerts(broker)[kind] for kind in ("damagedJournal", "offlineLogs")), alerts(broker)
    assert broker.end() == 0
    assert len(glob.glob(f"{path}.damaged-*")) == 1
    broker.start()
    until(lambda: {"damagedJournal", "offlineLogs"} <= alerts(broker).keys(), "the alerts after a restart")
    described = [binary(), "topic", "describe", TOPIC, "--json", "--timeout", "2", "-b", broker.bootstrap]
    assert len(json.loads(subprocess.check_output(described))[0]["partitions"]) == PARTITIONS
    broker.end(signal.SIGKILL)
    commands.strom("log", "truncate", ":".join(name.rsplit("-", 1)), "--data-dir", broker.data)
    commands.strom("log", "check", broker.data)


def test_overwritten_journal(broker) -> None:
    """A journal of which nothing can be read is reported."""
    lose_power(broker)
    for path in files(broker):
        size = os.path.getsize(path)
        with open(path, "wb") as file:
            file.write(b"?" * size)
    broker.start()
    until(lambda: "damagedJournal" in alerts(broker), "the alert")


def test_journal_cut_short(broker) -> None:
    """A journal whose end is missing is reported."""
    lose_power(broker)
    os.truncate(next(path for path in files(broker) if any(entries(path))), 4096)
    broker.start()
    until(lambda: "damagedJournal" in alerts(broker), "the alert", 10)


def test_moved_folders() -> None:
    """Folders that are moved after a crash get their records. Without their old directory they count a loss."""
    with TwoDisks(SETTINGS, seconds=60) as broker:
        values = []
        until(lambda: values.extend(write_rounds(broker, lambda count: count < 10)) or len(files(broker)) >= 2, "two journals")
        values += write_rounds(broker, lambda count: count < 3)
        broker.end(signal.SIGKILL)
        hit = {segment for path in files(broker) if "/b/" in path for segment in erase(path)}
        folders = sorted({os.path.basename(os.path.dirname(segment)) for segment in hit})
        assert folders, "the second journal has no entries"
        for folder in Path(broker.home, "b").glob(f"{TOPIC}-*"):
            shutil.move(folder, f"{broker.home}/a")
        assert "was moved here" in commands.run("log", "dump", f"{broker.home}/a/{folders[0]}").stderr
        assert json.loads(commands.strom("log", "check", *broker.data.split(","), "--json"))["incomplete"] == []

        dropped = TwoDisks(SETTINGS, seconds=60)
        dropped.uses = "a"
        shutil.copytree(f"{broker.home}/a", dropped.data)
        assert f"may lack its newest records: {folders[0]}\n" in commands.strom("log", "check", dropped.data)
        with dropped:
            assert {int(folder.rpartition("-")[2]) for folder in folders} <= losses(dropped)
            assert "its folder was moved after a crash" in Path(dropped.home, "log").read_text()
        check_records(broker.start(), values)
        assert not losses(broker)


def test_log_truncate(broker_with) -> None:
    """`log truncate` brings a damaged partition back, with the records before the damage and a counted loss."""
    broker = broker_with([], seconds=60)
    for value in "abc":
        commands.strom(broker, "produce", "t", text=value * 100)
    command = ["log", "truncate", "t:0", "--data-dir", broker.data]
    assert "in use by another broker" in commands.strom(*command, code=1)
    broker.end()
    assert "t-0 is not damaged" in commands.strom(*command, code=1)
    segment = Path(broker.data, "t-0", f"{0:020}.log")
    segment.write_bytes(segment.read_bytes().replace(b"b" * 100, b"?" * 100)[:-1])
    assert "strom log truncate" in commands.strom("log", "check", broker.data, code=1)
    before = {path: path.read_bytes() for path in Path(broker.data).rglob("*") if path.is_file()}
    assert "would lose its records from offset 1 on" in commands.strom(*command, "--dry-run")
    assert before == {path: path.read_bytes() for path in Path(broker.data).rglob("*") if path.is_file()}
    assert json.loads(commands.strom(*command, "--json"))["endOffset"] == 1
    assert b"c" * 100 in Path(f"{segment}.torn").read_bytes()
    broker.start()
    assert losses(broker, "t") == {0}
    commands.strom(broker, "produce", "t", text="d")
    assert commands.strom(broker, "consume", "t").split() == ["a" * 100, "d"]


def alerts(broker: Broker) -> dict[str, str]:
    command = [binary(), "cluster", "status", "--json", "--bootstrap-server", broker.bootstrap]
    problems = json.loads(subprocess.run(command, capture_output=True, text=True).stdout)["problems"]
    return {problem.get("kind"): json.dumps(problem) for problem in problems}


def test_idle_journal_is_erased(broker) -> None:
    """Records leave the journal when the writes end."""
    write_rounds(broker, lambda count: count < 10 or journal_syncs(broker) < 20)
    assert files(broker)
    until(lambda: not any(b"round-" in Path(path).read_bytes() for path in files(broker)), "an empty journal")


@pytest.mark.upgrade
def test_way_back() -> None:
    """The last release replays the journal of this build."""
    earlier = Broker(SETTINGS, seconds=60)
    earlier.program = os.environ["STROM_BEFORE"]
    with earlier:
        earlier.end()
        later = Broker([*SETTINGS, "strom.feature.upgrade.enable=false"], seconds=60, keep=earlier.home)
        with later:
            values = lose_power(later)
        check_records(earlier.start(), values)
