"""A broker that a test starts, and that goes with it."""

from __future__ import annotations

import atexit
import os
import re
import selectors
import shutil
import signal
import subprocess
import time
import traceback
import warnings
from pathlib import Path
from types import TracebackType
from typing import Any, Callable, List, Mapping, Optional, Sequence, Type, TypeVar

from strom._contents import Contents, Setting, Topics, as_text
from strom._processes import BINARY, new_folder
from strom._quorum import Quorum, knows_all_voters
from strom._rows import read
from strom._sql import sql
from strom._writing import write

Self = TypeVar("Self", bound="Broker")

READY = re.compile(r"strom ready kafka=(\S+):(\d+) ")
HTTP = re.compile(r" admin=(\S+):(\d+)$")
UNKNOWN = re.compile(r"(\S+ is not a setting and has no effect[^\n\"]*)")
SERVING = re.compile(r'kafka"?[=:]"?((?:[^\s",]+:\d+,?)+)')
# Seconds in which a broker must start. It takes milliseconds, but a busy machine can delay it.
PATIENCE = 60

# The brokers whose processes run. The report of a failed test shows their logs.
running: List[Broker] = []


class BrokerError(Exception):
    """The broker did not start. The message has the end of its log."""


class Broker:
    """A Kafka broker on a free port of this machine, with a fresh data directory.

    Keyword arguments are settings of the broker: `num_partitions=3` sets `num.partitions`. With `join`, it becomes part of
    the cluster of another broker. With `http=True`, it serves the schema registry, metrics and health at `url`.
    It begins with the `topics`, and with `users` clients must log in by SCRAM. A keyword that is no setting gives a warning.

    It starts with `with`, `start()` or the first use of `bootstrap`. It ends with the `with` block, or with this process,
    also if that is killed. Its data is then deleted.

    Writes are confirmed before they are on the disk, because that is faster. `strom_durability="sync"` changes that.
    """

    def __init__(self, *, join: Optional[Broker] = None, topics: Topics = (), users: Optional[Mapping[str, str]] = None,
                 **settings: Setting) -> None:
        self._has_http = bool(settings.pop("http", False))
        self._http_host, self._http_port = "", 0
        self._contents = Contents(topics, users or {})
        self._settings = self._contents.with_logins({name.replace("_", "."): as_text(value) for name, value in settings.items()})
        # The ports of all listeners, once the broker has run.
        self._ports: List[str] = []
        self._join = join
        # A cluster creates them itself, once all its brokers run.
        self._creates_contents = True
        self._home: Optional[Path] = None
        self._process: Optional[subprocess.Popen[bytes]] = None
        self._host, self._port = "", 0
        self._is_ready = False
        self._quorum: Quorum[Broker] = Quorum(self)

    @property
    def bootstrap(self) -> str:
        """The address for clients, such as 127.0.0.1:41235. It stays the same when the broker is started again."""
        if not self._port:
            self.start()
        return f"{self._host}:{self._port}"

    @property
    def url(self) -> str:
        """The URL of the schema registry, such as http://127.0.0.1:41236. It stays the same when the broker is started again."""
        if not self._has_http:
            raise BrokerError("The broker serves no HTTP: create it with http=True.")
        if not self._port:
            self.start()
        return f"http://{self._http_host}:{self._http_port}"

    @property
    def home(self) -> Path:
        """The folder with the data directory `data` and the file `log`."""
        if self._home is None:
            self._home = new_folder()
        return self._home

    @property
    def log(self) -> str:
        """What the broker has logged since its first start."""
        path = self.home / "log"
        return path.read_text(encoding="utf-8", errors="replace") if path.exists() else ""

    @property
    def pid(self) -> Optional[int]:
        """The id of the process while it runs."""
        return self._process.pid if self._process is not None and self._process.poll() is None else None

    def read(self, *arguments: str, **options: Any) -> Any:
        """`strom.read` at this broker: `broker.read("orders")`. It also takes a URL first, since the fixture hides the module."""
        return self._at_url(read, len(arguments) > 1, arguments, options)

    def write(self, *arguments: Any, **options: Any) -> int:
        """`strom.write` at this broker: `broker.write("orders", frame)`. Like `read`, it also takes a URL first."""
        # The name of a topic has no colon.
        has_url = len(arguments) > 2 or (bool(arguments) and ":" in arguments[0])
        return int(self._at_url(write, has_url, arguments, options))

    def sql(self, *arguments: str, **options: Any) -> Any:
        """`strom.sql` at this broker: `broker.sql("SELECT * FROM orders")`. Like `read`, it also takes a URL first."""
        return self._at_url(sql, len(arguments) > 1, arguments, options)

    def _at_url(self, function: Callable[..., Any], has_url: bool, arguments: Sequence[Any], options: Mapping[str, Any]) -> Any:
        if has_url or "url" in options:
            return function(*arguments, **options)
        login = {} if options.keys() & {"user", "profile", "headers"} else self._contents.login
        return function(self.url, *arguments, **{**login, **options})

    def start(self: Self) -> Self:
        """Starts the broker and waits until clients can connect. After `stop()` or `kill()` it has its old data and port.

        The third broker of a cluster waits until any one of them can fail. If most of a cluster is stopped, no broker
        can serve: `start()` returns at once, and the one that completes the majority waits for all that run.
        """
        if self.pid is not None:
            return self
        self._forget()
        command, is_new = self._command(), not self._port
        with open(self.home / "log", "ab") as log:
            self._process = subprocess.Popen(
                command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=log, cwd=self.home, env=_environment(),
                start_new_session=True,
            )
        running.append(self)
        if self._join is not None and self._quorum.voters == [self]:
            self._quorum = self._join._quorum
            self._quorum.members.append(self)
        if is_new or self._quorum.has_majority:
            self._await_ready()
            for member in self._quorum.members:
                member._await_ready()
            self._await_voters()
        if is_new:
            self._read_first_log()
            if self._creates_contents:
                self._create_contents()
        return self

    def stop(self) -> None:
        """Stops the broker in order, as a restart of a real one would."""
        self._end(signal.SIGTERM)

    def kill(self) -> None:
        """Ends the broker at once, like a crash."""
        self._end(signal.SIGKILL)

    def delete(self) -> None:
        """Ends the broker and deletes its data."""
        self.kill()
        if self._home is not None:
            shutil.rmtree(self._home, ignore_errors=True)
        self._home, self._port, self._http_port = None, 0, 0
        self._quorum.leave(self)
        self._quorum = Quorum(self)

    def __enter__(self: Self) -> Self:
        return self.start()

    def __exit__(
        self, kind: Optional[Type[BaseException]], error: Optional[BaseException], trace: Optional[TracebackType]
    ) -> None:
        self.delete()

    def __repr__(self) -> str:
        return f"<strom.Broker {self._host}:{self._port}>" if self._port else "<strom.Broker, not started>"

    @property
    def _is_running(self) -> bool:
        return self.pid is not None

    @property
    def _may_vote(self) -> bool:
        grows = self._settings.get("strom.quorum.growth.enable", "true").lower() != "false"
        return grows and "controller" in self._settings.get("process.roles", "controller")

    def _await_ready(self) -> None:
        if self._process is None or self._is_ready:
            return
        line = _first_line(self._process)
        ready, http = READY.match(line), HTTP.search(line)
        if ready is None:
            self.kill()
            raise BrokerError("The broker did not start:\n" + last_lines(self.log))
        self._host, self._port, self._is_ready = ready[1], int(ready[2]), True
        if http is not None:
            self._http_host, self._http_port = http[1], int(http[2])

    def _read_first_log(self) -> None:
        for sentence in dict.fromkeys(UNKNOWN.findall(self.log)):
            warnings.warn(f"The broker's keyword {sentence}", stacklevel=_depth_of_package())
        self._ports = [str(self._port)]
        # The ready line has only the first listener. The log has all a moment later, unless its level hides them.
        deadline = time.monotonic() + 2
        while "," in self._settings.get("listeners", "") and len(self._ports) == 1 and time.monotonic() < deadline:
            served = SERVING.search(self.log)
            if served:
                self._ports = [address.rpartition(":")[2] for address in served[1].split(",")]
                break
            time.sleep(0.002)

    def _create_contents(self) -> None:
        try:
            self._contents.create(BINARY, self.bootstrap, _environment(), BrokerError)
        except BrokerError:
            self.delete()
            raise

    def _await_voters(self) -> None:
        """Waits until three brokers vote, if so many run for the first time."""
        voters, deadline = self._quorum.next_voters, time.monotonic() + PATIENCE
        for voter in voters:
            while not knows_all_voters(BINARY, voter._metadata):
                if time.monotonic() > deadline:
                    raise BrokerError("The broker did not get a vote:\n" + last_lines(voter.log))
                time.sleep(0.02)
        if voters:
            self._quorum.voters = voters

    @property
    def _metadata(self) -> Path:
        """The data directory with the metadata log."""
        directories = self._settings.get("metadata.log.dir") or self._settings.get("log.dirs", "data")
        return self.home / directories.split(",")[0]

    def _command(self) -> List[str]:
        command = [BINARY, "serve", "--data-dir", str(self.home / "data"), "--default", "strom.durability=async"]
        if "listeners" not in self._settings:
            command += ["--port", str(self._port)]
        if self._has_http:
            command += ["--http", str(self._http_port)]
        if self._join is not None:
            command += ["--join", self._join.bootstrap]
        settings = dict(self._settings)
        if "listeners" in settings and self._port:
            settings["listeners"] = self._with_ports(settings["listeners"].split(","))
        if "strom.admin.listener" in settings and self._http_port:
            settings["strom.admin.listener"] = re.sub(r"^([^,]*):0(?=,|$)", rf"\1:{self._http_port}", settings["strom.admin.listener"])
        for name, value in settings.items():
            command += ["--override", f"{name}={value}"]
        return command

    def _with_ports(self, listeners: List[str]) -> str:
        """The listeners with the ports of the first start in the place of 0. The log names those for controllers last."""
        controllers = self._settings.get("controller.listener.names", "").upper().replace(" ", "").split(",")
        ports = dict(zip(sorted(listeners, key=lambda each: each.partition(":")[0].strip().upper() in controllers), self._ports))
        return ",".join(re.sub(r":0\s*$", f":{ports.get(each, 0)}", each) for each in listeners)

    def _end(self, how: signal.Signals) -> None:
        if self._process is not None:
            self._process.send_signal(how)
            self._process.wait()
        self._forget()

    def _forget(self) -> None:
        if self._process is not None and self._process.stdout is not None:
            self._process.stdout.close()
        self._process, self._is_ready = None, False
        if self in running:
            running.remove(self)


def _depth_of_package() -> int:
    """The level of the stack at which a warning names the user's line."""
    files = [frame.filename for frame in reversed(traceback.extract_stack()[:-1])]
    return 1 + next((depth for depth, file in enumerate(files) if os.path.dirname(file) != os.path.dirname(__file__)), 0)


def _environment() -> dict[str, str]:
    """This process's variables without those that a broker takes for settings."""
    return {name: value for name, value in os.environ.items() if not re.match("KAFKA_|STROM_|CLUSTER_ID$", name)}


def _first_line(process: subprocess.Popen[bytes]) -> str:
    """The first line of the output, or what there is of it when the process ends or takes too long."""
    assert process.stdout is not None
    line, deadline = b"", time.monotonic() + PATIENCE
    with selectors.DefaultSelector() as selector:
        selector.register(process.stdout, selectors.EVENT_READ)
        while not line.endswith(b"\n") and selector.select(deadline - time.monotonic()):
            piece = os.read(process.stdout.fileno(), 4096)
            if not piece:
                break
            line += piece
    return line.decode(errors="replace")


def last_lines(log: str) -> str:
    """The end of a log: what a person would read."""
    return "\n".join(log.splitlines()[-100:])


@atexit.register
def _kill_all() -> None:
    for broker in list(running):
        broker.kill()


os.register_at_fork(after_in_child=running.clear)
