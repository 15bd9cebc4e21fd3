"""Runs docs/tutorials/debezium-to-flink.md with PostgreSQL, Kafka Connect, Debezium and Flink, and then kills its servers under load.

A second test alters a source table at random, and a third fills merged tables. All need Java 17 or newer, PostgreSQL's server, curl and jq.
"""

import contextlib
import json
import re
import shutil
import sys
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path

import build
import pytest
from confluent_kafka.schema_registry import SchemaRegistryClient
from lib import jars
from lib.api import Api
from lib.cluster import free_ports, until
from lib.keyed import rows as table_rows
from lib.lake import catalog
from lib.lake_tables.judges import NEVER, http, status, strom
from lib.pages import Command, Page, Shell
from lib.programs import install
from lib.strom import ROOT, Broker

from .altered import SCALE, Things
from .changes import Changes
from .postgres import Postgres

STAND_INS: Path = Path(__file__).parent / "connect"
VARYING: list[tuple[str, str]] = [(r"cluster=\S+", "cluster=ID")]
REPEATED: str = r"^(curl|changes|python3|strom (consume|topic list|schema list))"
# The page defines these functions. A server that was killed is away until the rows of its time are written.
OUTAGES: dict[str, tuple[str, str]] = {
    "a restart of the worker": ("stop $worker", "start_worker"),
    "a restart of the broker": ("stop $broker", "start_broker > /dev/null"),
    "a crash of the worker": ("stop $worker KILL", "start_worker"),
    "a crash of the broker": ("stop $broker KILL", "start_broker > /dev/null"),
}


def furnish(shell: Shell) -> None:
    """Gives the shell's folder what the page tells its reader to put there, except for Flink."""
    kafka = shell.folder / "kafka"
    (kafka / "bin").mkdir(parents=True)
    (kafka / "libs").symlink_to(jars.INSTALLED / "kafka/libs")
    shutil.copy(STAND_INS / "connect-distributed.sh", kafka / "bin")
    jars.compile_java([STAND_INS / "SecurityHandler.java"], kafka / "classes")
    (shell.folder / "plugins").symlink_to(jars.INSTALLED / "plugins")
    for example in Path(ROOT, "examples/debezium").iterdir():
        (shell.folder / example.name).write_text(shell.localized(example.read_text()))


def add_flink(shell: Shell) -> None:
    flink = shell.folder / "flink/lib"
    build.build("flink", flink)
    for jar in build.flink(build.FLINK_VERSIONS[-1]):
        (flink / jar.name).symlink_to(jar)


def survives(changes: Changes, shell: Shell, stop: str, start: str) -> None:
    """Rows change before, during and after the outage."""
    with changes.being_made():
        changes.await_first_events()
        shell.run(Command(stop))
        changes.await_more(100)
        shell.run(Command(start))
        changes.await_more(100)
    changes.check()


@pytest.mark.long
@pytest.mark.timeout(3600)
def test_the_tutorial_on_debezium_holds_and_each_change_arrives_once(seed: int, subtests: pytest.Subtests) -> None:
    install("postgresql", "curl", "jq")
    jars.install()
    page = Page(Path(ROOT, "docs/tutorials/debezium-to-flink.md"), VARYING, REPEATED, patience=300)
    kafka, http, connect = map(str, free_ports(3))
    with tempfile.TemporaryDirectory(prefix="strom-debezium-") as folder, Postgres.started() as postgres:
        shell = Shell(Path(folder).resolve(), {"9092": kafka, "9644": http, "8083": connect, "5432": str(postgres.port)})
        try:
            furnish(shell)
            add_flink(shell)
            shell.run(Command(f"export PATH={Path(sys.executable).parent}:$PATH PYTHONPATH={ROOT}/packaging/python/src"))
            page.run(shell)
            changes = Changes(postgres, f"127.0.0.1:{kafka}", seed)
            for outage, commands in OUTAGES.items():
                with subtests.test(outage):
                    survives(changes, shell, *commands)
        finally:
            shell.print_logs()
            shell.close()


def follows(things: Things, broker: Broker, topic: str) -> None:
    """After each change the table equals PostgreSQL's, or its alert names each column that differs. A snapshot then mends it."""
    def rows() -> list[dict]:
        strom(broker, "lake", "flush", topic)
        found = catalog(broker).load_table(("strom", topic)).scan().to_arrow().to_pylist()
        return found if any(row["id"] == things.newest for row in found) else []

    alerts = differences = 0
    things.add_row()
    for _ in range(150):
        print(things.change(), flush=True)
        differing = things.differing(until(rows, "the event is a row", 120, pause=0.1))
        alert = status(broker, topic)["error"] or ""
        named = re.search("wrong values of (.*) until", alert)
        assert set(differing) <= set(named[1].split(", ") if named else []), (differing, alert)
        assert named or not alert, alert
        if alert:
            alerts, differences = alerts + 1, differences + bool(differing)
            things.snapshot()
            assert not things.differing(until(rows, "the snapshot is in the table", 120, pause=0.1))
            strom(broker, "lake", "settle", topic)
    print(f"{alerts} alerts, of which {differences} came with a difference")
    assert 0 < differences <= alerts < 100


@contextlib.contextmanager
def capturing() -> Iterator[tuple[Postgres, Broker, Callable[[str, str, dict[str, str]], None]]]:
    """The tutorial's database, a broker, and a function that starts a named connector like one of the examples."""
    install("postgresql", "curl")
    jars.install()
    with tempfile.TemporaryDirectory(prefix="strom-debezium-") as folder, Postgres.started() as postgres, Broker(http(), seconds=60) as broker:
        ports = {"9092": broker.port, "9644": broker.admin.rpartition(":")[2], "8083": next(free_ports(1)), "5432": postgres.port}
        shell = Shell(Path(folder).resolve(), {usual: str(port) for usual, port in ports.items()})

        def connect(name: str, example: str, settings: dict[str, str]) -> None:
            (shell.folder / f"{name}.json").write_text(json.dumps(json.loads((shell.folder / f"{example}.json").read_text()) | {"slot.name": name} | settings))
            shell.run(Command(f"until curl -sf -X PUT localhost:{ports['8083']}/connectors/{name}/config --json @{name}.json > /dev/null; do sleep 1; done"))
            until(lambda: postgres.run(f"SELECT 1 FROM pg_replication_slots WHERE active AND slot_name = '{name}'"), "Debezium streams", 120, pause=0.5)

        try:
            furnish(shell)
            postgres.run((shell.folder / "shop.sql").read_text(), "postgres")
            shell.run(Command("kafka/bin/connect-distributed.sh connect.properties >> connect.log 2>&1 &"))
            yield postgres, broker, connect
        finally:
            shell.print_logs()
            shell.close()


@pytest.mark.long
@pytest.mark.timeout(3600)
@pytest.mark.parametrize("example", ["shop", "lake"])
def test_a_table_equals_its_altered_source_or_names_the_difference(seed: int, example: str) -> None:
    with capturing() as (postgres, broker, connect):
        things = Things(postgres, seed, keeps_nulls=example == "shop")
        postgres.run("GRANT SELECT ON things TO debezium; ALTER PUBLICATION shop ADD TABLE things")
        SchemaRegistryClient({"url": f"http://{broker.admin}"}).set_compatibility(level="NONE")
        # A topic that is not compacted takes the truncations, which have no key.
        settings = {"cleanup.policy": "delete", "strom.lake.numeric.scale": str(SCALE), **dict([NEVER[1].split("=")])}
        connect("things", example, {"table.include.list": "public.things", "skipped.operations": "none"}
                | {f"topic.creation.default.{name}": value for name, value in settings.items()})
        follows(things, broker, f"{example}.public.things")


@pytest.mark.long
@pytest.mark.timeout(3600)
def test_merged_tables_merge_the_rows_of_debeziums_events() -> None:
    """The example `lake` writes Avro, and `shop` Connect's JSON. No tombstone follows a delete, whose event has only the key."""
    tables = {"summed": ("lake", "aggregate:sum(v)", [(1, 8, "note", 20000)]), "newest": ("lake", "versioned:v", [(1, 5, "note", 20000)]),
              "enveloped": ("shop", "versioned:v", [(1, 5, "note", 20000)])}
    with capturing() as (postgres, broker, connect):
        postgres.run("CREATE TABLE items (id int PRIMARY KEY, v int NOT NULL, note text, long text); ALTER TABLE items ALTER long SET STORAGE EXTERNAL;"
                     "GRANT SELECT ON items TO debezium; ALTER PUBLICATION shop ADD TABLE items")
        for name, (example, engine, _) in tables.items():
            strom(broker, "topic", "create", name, "--partitions", "2", "--config", f"strom.merge={engine}", "--config", "strom.lake.unwrap=debezium")
            route = {"type": "org.apache.kafka.connect.transforms.RegexRouter", "regex": ".*", "replacement": f"{name}__in"}
            connect(name, example, {"table.include.list": "public.items", "topic.prefix": name, "tombstones.on.delete": "false", "transforms": "route"}
                    | {f"transforms.route.{key}": value for key, value in route.items()})
        postgres.run("INSERT INTO items VALUES (1, 5, 'note', repeat('x', 20000)), (2, 1, 'gone', ''); UPDATE items SET v = 3, note = NULL WHERE id = 1;"
                     "DELETE FROM items WHERE id = 2")
        for name, (_, _, wanted) in tables.items():
            until(lambda: [(*row[:3], len(row[3])) for row in table_rows(Api(broker), name, "id", "v", "note", "long")[0]] == wanted, f"the rows of {name}", 120)  # noqa: B023
        assert "skipped" not in strom(broker, "cluster", "status")
