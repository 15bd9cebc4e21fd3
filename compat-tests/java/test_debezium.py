"""Runs docs/tutorials/debezium-to-flink.md with PostgreSQL, Kafka Connect, Debezium and Flink, and then kills its servers under load.

It needs Java 17 or newer, PostgreSQL's server, curl and jq.
"""

import shutil
import tempfile
from pathlib import Path

import build
import pytest
from lib.cluster import free_ports
from lib.pages import Command, Page, Shell
from lib.programs import install
from lib.strom import ROOT

from . import jars
from .changes import Changes
from .postgres import Postgres

STAND_INS: Path = Path(__file__).parent / "connect"
VARYING: list[tuple[str, str]] = [(r"cluster=\S+", "cluster=ID")]
REPEATED: str = r"^(curl|changes|strom (consume|topic list|schema list))"
# The page defines these functions. A server that was killed is away until the rows of its time are written.
OUTAGES: dict[str, tuple[str, str]] = {
    "a restart of the worker": ("stop $worker", "start_worker"),
    "a restart of the broker": ("stop $broker", "start_broker > /dev/null"),
    "a crash of the worker": ("stop $worker KILL", "start_worker"),
    "a crash of the broker": ("stop $broker KILL", "start_broker > /dev/null"),
}


def furnish(shell: Shell) -> None:
    """Gives the shell's folder what the page tells its reader to put there."""
    kafka = shell.folder / "kafka"
    (kafka / "bin").mkdir(parents=True)
    (kafka / "libs").symlink_to(jars.INSTALLED / "kafka/libs")
    shutil.copy(STAND_INS / "connect-distributed.sh", kafka / "bin")
    jars.compile_java([STAND_INS / "SecurityHandler.java"], kafka / "classes")
    (shell.folder / "plugins").symlink_to(jars.INSTALLED / "plugins")
    flink = shell.folder / "flink/lib"
    build.build("flink", flink)
    for jar in build.flink(build.FLINK_VERSIONS[-1]):
        (flink / jar.name).symlink_to(jar)
    for example in Path(ROOT, "examples/debezium").iterdir():
        (shell.folder / example.name).write_text(shell.localized(example.read_text()))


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
            page.run(shell)
            changes = Changes(postgres, f"127.0.0.1:{kafka}", seed)
            for outage, commands in OUTAGES.items():
                with subtests.test(outage):
                    survives(changes, shell, *commands)
        finally:
            shell.print_logs()
            shell.close()
