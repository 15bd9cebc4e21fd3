"""What an operator has to work with: the `strom` command, the probes, and a journal of what was done."""

import json
import subprocess
import time
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import UTC, datetime
from typing import Any, TypeVar

from conformance.lib.broker import Closed, NoAnswer
from lib import commands
from lib.strom import Broker, binary

from .machines import ADMIN_PORT, Fleet, Machine

Result = TypeVar("Result")
# No wait is a measurement: this is long enough for a busy machine, and ends the test of a cluster that is stuck.
PATIENCE = 90.0
PAUSE = 0.1


class NotYet(Exception):
    """What is waited for has not come; the message says what was seen instead."""


class Console:
    def __init__(self, fleet: Fleet):
        self.fleet = fleet
        self.journal: list[str] = []
        self.avoided: Machine | None = None
        # Each raises an AssertionError when further waiting is in vain.
        self.alarms: list[Callable[[], None]] = [fleet.check_processes]

    def note(self, text: str) -> None:
        """Adds a line to the journal, with the time as the brokers' logs write it."""
        self.journal.append(f"{datetime.now(UTC):%H:%M:%S.%f}"[:-3] + f" {text}")

    def wait(self, what: str, look: Callable[[], Result]) -> Result:
        """Calls `look` until it returns."""
        self.note(f"wait until {what}")
        begun = time.monotonic()
        while True:
            for alarm in self.alarms:
                alarm()
            try:
                return look()
            except (NotYet, Closed, NoAnswer, OSError) as seen:
                if time.monotonic() > begun + PATIENCE:
                    raise AssertionError(f"waited {PATIENCE:.0f} s until {what}: {str(seen) or repr(seen)}") from None
            time.sleep(PAUSE + (time.monotonic() - begun) / 10)

    # Commands

    def words(self, line: str) -> list[str]:
        """The words of a command that reaches the running nodes; `line` has neither `strom` nor addresses."""
        nodes = ",".join(machine.bootstrap for machine in self.fleet.running if machine is not self.avoided)
        return [self.fleet.program or binary(), *line.split(), "--bootstrap", nodes]

    @contextmanager
    def avoiding(self, machine: Machine) -> Iterator[None]:
        """Meanwhile commands connect to other nodes first."""
        self.avoided = machine
        yield
        self.avoided = None

    def ask(self, line: str) -> Any:
        """What a command that changes nothing tells in JSON."""
        done = run(self.words(f"{line} --json"))
        if done.returncode != 0:
            raise NotYet(f"`strom {line}`: {done.stderr}")
        return json.loads(done.stdout)

    def do(self, line: str) -> None:
        """Runs a command that must succeed."""
        self.note(f"$ strom {line}")
        succeed(self.words(line))

    def do_at(self, machine: Machine, line: str) -> None:
        """Runs a command that works on the files of a stopped node."""
        self.note(f"{machine}$ strom {line}")
        succeed([machine.program or binary(), *line.split()])

    # The waits of the manual

    def await_health(self) -> None:
        """Waits until `strom cluster status --check` succeeds."""

        def look() -> None:
            done = run(self.words("cluster status --check"))
            if done.returncode != 0:
                raise NotYet(f"\n{done.stdout}{done.stderr}")

        self.wait("`strom cluster status --check` succeeds", look)

    def await_problem(self, what: str, fits: Callable[[dict[str, Any]], bool]) -> dict[str, Any]:
        """Waits until `strom cluster status` names a problem, and returns it."""

        def look() -> dict[str, Any]:
            problems = self.ask("cluster status")["problems"]
            for problem in filter(fits, problems):
                return problem
            raise NotYet(f"its problems are {problems}")

        return self.wait(f"the status tells that {what}", look)

    def await_safe_restart(self, machine: Machine) -> None:
        """Waits until the column RESTART says "safe" and nothing else."""

        def look() -> None:
            table = run(self.words("cluster status")).stdout
            rows = [line.split() for line in table.splitlines()]
            if not any(row[:1] == [str(machine.number)] and row[-1] == "safe" for row in rows):
                raise NotYet(f"\n{table}")

        self.wait(f"the restart of {machine} is safe", look)

    def await_probe(self, machine: Machine) -> None:
        """Waits as Kubernetes does before it restarts the next pod."""
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        address = f"http://{machine.host}:{ADMIN_PORT}/insyncz"
        self.wait(f"/insyncz of {machine} succeeds", lambda: direct.open(address, timeout=10).close())

    # What the status tells

    def voters(self) -> set[int]:
        return {node["node"] for node in self.led_status()["nodes"] if node["voter"]}

    def controller(self) -> Machine:
        return self.fleet.numbered(self.led_status()["leader"])

    def led_status(self) -> dict[str, Any]:
        def look() -> dict[str, Any]:
            status = self.ask("cluster status")
            if status["leader"] is None:
                raise NotYet("no node leads")
            return status

        return self.wait("the status names a leader", look)

    def await_three_voters(self, follows_advice: bool = False) -> None:
        """The status advises to add a third voter; the quorum may be faster, so that command may fail."""

        def look() -> None:
            status = self.ask("cluster status")
            if len(voters := [node["node"] for node in status["nodes"] if node["voter"]]) == 3:
                return
            for line in [line for problem in status["problems"] for line in problem["commands"]]:
                if follows_advice and line.startswith("strom cluster add-voter"):
                    self.note(f"$ {line}")
                    run(self.words(" ".join(line.split()[1:4])))
            raise NotYet(f"the voters are {voters}")

        self.wait("three nodes vote", look)

    # Levels

    def cluster_version(self) -> int:
        """The level of strom.cluster.version; an earlier build does not list it."""
        features = self.wait("the features are listed", lambda: self.ask("cluster features"))
        return next((each["level"] for each in features if each["feature"] == "strom.cluster.version"), 0)

    def raise_levels(self) -> None:
        before = self.cluster_version()
        self.do("cluster upgrade")

        def look() -> None:
            if self.cluster_version() == before:
                raise NotYet(f"strom.cluster.version is {before}")

        self.wait("the level is raised", look)


def run(words: list[str]) -> subprocess.CompletedProcess[str]:
    return subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=2 * PATIENCE, check=False)


def succeed(words: list[str]) -> None:
    done = run(words)
    assert done.returncode == 0, f"`strom {' '.join(words[1:])}` has failed:\n{done.stdout}{done.stderr}"


def strom(broker: Broker, line: str, text: str = "") -> str:
    environment = {"STROM_REGISTRY": f"http://{broker.admin}", "STROM_BOOTSTRAP": broker.bootstrap}
    return commands.strom(*line.split(), text=text, environment=environment, seconds=120)
