"""Writes and opens the archives in Tests/Golden/state, which have what version 0.6.0 has hidden among its settings."""

import json
import re
import shutil
import signal
import sys
import tarfile
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from conformance.lib import wire
from lib.api import SERVED, Api
from lib.commands import strom
from lib.strom import ROOT, Broker

ARCHIVES = Path(ROOT, "Tests/Golden/state")
RELEASE = "2010156b"
# Nothing may expire, however old the archives become.
SETTINGS = [*SERVED, "log.retention.ms=-1", "offsets.retention.minutes=2000000000",
            "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1",
            "transaction.abort.timed.out.transaction.cleanup.interval.ms=2000000000"]
METADATA_LOG = "__cluster_metadata-0/00000000000000000000.log"
CONFIG_RECORD, MIRROR_ENTRY = 4, 77


def archive(name: str) -> Path:
    return ARCHIVES / f"{RELEASE}-{name}.tar.xz"


def pack(name: str, notes: dict | None = None, **parts: Broker | Path) -> None:
    """Stores folders, and the data directories of brokers, which it kills. `notes` is what the tests need to know."""
    def without_logs(entry: tarfile.TarInfo) -> tarfile.TarInfo | None:
        # RocksDB's log of its own work is no data.
        return None if re.search(r"/LOG(\.old\.\d+)?$", entry.name) else entry

    ARCHIVES.mkdir(exist_ok=True)
    with tarfile.open(archive(name), "w:xz", pax_headers={"comment": json.dumps(notes or {})}) as file:
        for part, source in parts.items():
            if isinstance(source, Broker):
                source.end(signal.SIGKILL)
                source = Path(source.data)
            file.add(source, part, filter=without_logs)


def notes_of(name: str) -> dict:
    with tarfile.open(archive(name)) as file:
        return json.loads(file.pax_headers["comment"])


def unpack(name: str, part: str, target: str | Path) -> None:
    with tarfile.open(archive(name)) as file, tempfile.TemporaryDirectory() as scratch:
        file.extractall(scratch)
        shutil.move(Path(scratch, part), target)


@contextmanager
def opened(name: str, part: str = "data", settings: list[str] = SETTINGS, options: tuple[str, ...] = ()) -> Iterator[Api]:
    """A broker that has opened a data directory, raised its feature levels, and survived a kill.

    So the tests see what this build has stored of the state. `options` are those that a command needs to log in.
    """
    broker = Broker(settings, seconds=60)
    unpack(name, part, broker.data)
    with broker:
        strom(broker, "cluster", "upgrade", *options)
        yield Api(broker.restart(signal.SIGKILL))


def changes(batch: wire.Batch) -> Iterator[tuple[tuple[str, str], bool]]:
    """The owner and the name of each setting in a batch of the metadata log, and whether it gets a value."""
    for record in [] if batch.control else batch.records:
        reader = wire.Reader(record.value)
        _, kind, _, owner_kind = reader.take(4)
        if kind == CONFIG_RECORD:
            owner, name = (reader.take(reader.uvarint() - 1).decode() for _ in range(2))
            yield (owner, owner if owner_kind == MIRROR_ENTRY else name), reader.uvarint() > 0


def batches(log: bytes) -> Iterator[wire.Batch]:
    """The batches before the zeros with which the broker has filled the file ahead."""
    start = 0
    while length := int.from_bytes(log[start + 8:start + 12]):
        yield wire.Batch(log[start:start + 12 + length])
        start += 12 + length


def missing_kinds(name: str, kinds: list[str]) -> list[str]:
    """The patterns that no setting or mirror's entry of an archive matches at the end of its metadata log."""
    names = set()
    with tarfile.open(archive(name)) as file:
        for entry in file:
            if entry.name.endswith(METADATA_LOG):
                last = dict(change for batch in batches(file.extractfile(entry).read()) for change in changes(batch))
                names |= {setting for (_, setting), has_value in last.items() if has_value}
    return [kind for kind in kinds if not any(Path(each).match(kind) for each in names)]


@contextmanager
def killed_at(setting: str, broker: Broker, keeps_logs: bool = False) -> Iterator[None]:
    """Leaves the directory as if the broker had been killed when the block had just stored a setting.

    Such a state lasts for milliseconds, which no signal hits. So the metadata log is cut behind that batch, and all other
    files are put back to where they were before the block, unless `keeps_logs`.
    """
    log, before = Path(broker.data, METADATA_LOG), Path(broker.home, "before")
    shutil.copytree(broker.data, before)
    old_count = len(list(batches(log.read_bytes())))
    yield
    broker.end(signal.SIGKILL)
    found = list(batches(log.read_bytes()))
    last = next(index for index in range(old_count, len(found))
                if any(name == setting and has_value for (_, name), has_value in changes(found[index])))
    if not keeps_logs:
        shutil.rmtree(broker.data)
        before.rename(broker.data)
    log.write_bytes(b"".join(batch.raw for batch in found[:last + 1]))


def write_archives(kinds: dict[str, list[str]], *writers: Callable[[], None]) -> None:
    """Runs the writers that the command line names without their `write_`, or all."""
    for writer in writers:
        if writer.__name__.removeprefix("write_") in sys.argv[1:] or not sys.argv[1:]:
            writer()
    missing = {name: found for name in kinds if archive(name).exists() and (found := missing_kinds(name, kinds[name]))}
    assert not missing, missing
