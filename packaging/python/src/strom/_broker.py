"""A broker that a test starts, and that goes with it."""

from __future__ import annotations

import atexit
import os
import re
import shutil
import signal
import subprocess
import time
import traceback
import warnings
from collections import deque
from contextlib import contextmanager, suppress
from pathlib import Path
from types import TracebackType
from typing import Any, Callable, Deque, Iterator, List, Mapping, Optional, Sequence, Set, Tuple, Type, TypeVar

from strom._commands import BrokerError, Commands, environment
from strom._contents import Contents, Setting, Topics, as_text
from strom._events import Events
from strom._faults import Fault
from strom._output import HTTP, READY, SERVING, UNKNOWN, first_line, last_lines, log_in
from strom._processes import BINARY, new_folder
from strom._quorum import Quorum, knows_all_voters
from strom._rows import read
from strom._sql import sql
from strom._writing import write

Self = TypeVar("Self", bound="Broker")

# The settings that name other nodes.
JOINING: Tuple[str, ...] = ("strom.join", "controller.quorum.voters", "controller.quorum.bootstrap.servers")
# Seconds in which a broker must start. It takes milliseconds, but a busy machine can delay it.
PATIENCE = 60

# The brokers that have started and are not deleted, also those that are stopped.
started: List[Broker] = []
# The reports of the brokers that were deleted last. A failed test shows the logs of both kinds.
deleted: Deque[Tuple[str, str]] = deque(maxlen=100)


class Broker(Events):
    """A Kafka broker on a free port of this machine, with a fresh data directory.

    Keyword arguments are settings of the broker: `num_partitions=3` sets `num.partitions`. With `join`, it becomes part of
    the cluster of another broker. With `http=True`, it serves the schema registry, metrics and health at `url`.
    It begins with the `topics`, and with `users` clients must log in by SCRAM or PLAIN. With `acls`, the users may do only
    what these allow. `port` chooses its port. A keyword that is no setting gives a warning.

    It starts with `with`, `start()` or the first use of `bootstrap`. It ends with the `with` block, or with this process,
    also if that is killed. Its data is then deleted.

    Writes are confirmed before they are on the disk, because that is faster. `strom_durability="sync"` changes that.
    It runs as `strom serve --testing`, with short timers and faults. `testing=False` gives it the timers of production.
    """

    def __init__(self, *, join: Optional[Broker] = None, topics: Topics = (), users: Optional[Mapping[str, str]] = None,
                 acls: Optional[Sequence[str]] = None, **settings: Setting) -> None:
        self._first_port: int = int(as_text(settings.pop("port", 0)))
        if self._first_port and "listeners" in settings:
            raise TypeError("listeners= has the port, so it cannot be used with port=")
        self._has_http = bool(settings.pop("http", False))
        self._wants_testing: Optional[bool] = bool(settings.pop("testing")) if "testing" in settings else None
        self._http_host, self._http_port = "", 0
        self._contents = Contents(topics, users or {}, acls)
        self._settings = self._contents.with_logins({name.replace("_", "."): as_text(value) for name, value in settings.items()}, self._first_port)
        # The ports of all listeners, once the broker has run.
        self._ports: List[str] = []
        self._join = join
        # A cluster creates them itself, once all its brokers run.
        self._creates_contents = True
        self._home: Optional[Path] = None
        self._process: Optional[subprocess.Popen[bytes]] = None
        self._host, self._port = "", 0
        self._node_id: int = -1
        self._is_ready = False
        self._is_paused: bool = False
        # The faults that its process has.
        self._faults: Set[Fault] = set()
        # Whether anybody has asked for its address, its files or its process.
        self._is_used: bool = False
        self._quorum: Quorum[Broker] = Quorum(self)

    @property
    def bootstrap(self) -> str:
        """The address for clients, such as 127.0.0.1:41235. It stays the same when the broker is started again."""
        self._use()
        return self._address

    @property
    def url(self) -> str:
        """The URL of the schema registry, such as http://127.0.0.1:41236. It stays the same when the broker is started again."""
        if not self._has_http:
            raise BrokerError("The broker serves no HTTP: create it with http=True.")
        self._use()
        return f"http://{self._http_host}:{self._http_port}"

    @property
    def home(self) -> Path:
        """The folder with the data directory `data` and the file `log`."""
        self._is_used = True
        if self._home is None:
            self._home = new_folder()
        return self._home

    @property
    def log(self) -> str:
        """What the broker has logged since its first start."""
        return log_in(self.home)

    @property
    def pid(self) -> Optional[int]:
        """The id of the process while it runs."""
        self._is_used = True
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
                command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=log, cwd=self.home, env=environment(),
                start_new_session=True,
            )
        if self not in started:
            started.append(self)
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
        self._end(signal.SIGKILL)
        if self in started:
            started.remove(self)
            deleted.append(self._report)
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
        return f"<strom.Broker {self._address}>" if self._port else "<strom.Broker, not started>"

    def _use(self) -> None:
        self._is_used = True
        if not self._port:
            self.start()

    def _targets(self) -> Sequence[Broker]:
        self._use()
        return [self]

    @property
    def _fault_options(self) -> List[str]:
        return [f"--broker={self._node_id}"]

    @property
    def _commands(self) -> Commands:
        return Commands(BINARY, self.bootstrap, self._contents.node_login)

    @contextmanager
    def _frozen(self) -> Iterator[None]:
        process = self._process
        assert process is not None
        self._keep_hits()
        process.send_signal(signal.SIGSTOP)
        self._is_paused = True
        try:
            # A thread can still answer a request after the signal is sent. This returns when all threads have stopped.
            os.waitid(os.P_PID, process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)
            yield
        finally:
            process.send_signal(signal.SIGCONT)
            self._is_paused = False

    def _keep_hits(self) -> None:
        """Tells the open blocks of their hits, while this broker can still be asked."""
        for fault in self._faults:
            if not fault._has_fired:
                fault._note_hits("list")

    @property
    def _address(self) -> str:
        return f"{self._host}:{self._port}"

    @property
    def _report(self) -> Tuple[str, str]:
        """The section for the report of a failed test: a title, and the end of the log."""
        return f"Log of the broker {self._address}", last_lines(log_in(self._home)) if self._home else ""

    @property
    def _answers(self) -> bool:
        return self._is_running and self._is_ready and not self._is_paused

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
        line = first_line(self._process, PATIENCE)
        ready, http = READY.match(line), HTTP.search(line)
        if ready is None:
            self._end(signal.SIGKILL)
            if not self._port:
                started.remove(self)
            raise BrokerError("The broker did not start:\n" + last_lines(self.log))
        self._host, self._port, self._node_id, self._is_ready = ready[1], int(ready[2]), int(ready[3]), True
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
            self._contents.create(self._commands)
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

    @property
    def _is_testing(self) -> bool:
        """Whether it gets `--testing`. A broker refuses a data directory or a cluster that was made in the other mode."""
        if self._wants_testing is not None:
            return self._wants_testing
        for directory in [self._metadata, *(self.home / each.strip() for each in self._settings.get("log.dirs", "data").split(","))]:
            with suppress(OSError):
                return b"strom.testing=true" in (directory / "meta.properties").read_bytes().splitlines()
        if self._join is not None:
            return self._join._is_testing
        ports: List[str] = [port for name in JOINING for port in re.findall(r":(\d+)\s*(?:,|$)", self._settings.get(name, ""))]
        return not ports or any(other._is_testing for other in started if other is not self and set(other._ports) & set(ports))

    def _command(self) -> List[str]:
        command = [BINARY, "serve", "--data-dir", str(self.home / "data"), "--default", "strom.durability=async"]
        if self._is_testing:
            command.append("--testing")
        if "listeners" not in self._settings:
            command += ["--port", str(self._port or self._first_port)]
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
        if self._is_running:
            assert self._process is not None
            self._keep_hits()
            self._process.send_signal(how)
            # A paused broker must go on, to stop in order.
            self._process.send_signal(signal.SIGCONT)
            self._process.wait()
        self._forget()

    def _forget(self) -> None:
        if self._process is not None and self._process.stdout is not None:
            self._process.stdout.close()
        self._process, self._is_ready, self._is_paused = None, False, False
        self._faults.clear()


def _depth_of_package() -> int:
    """The level of the stack at which a warning names the user's line."""
    files = [frame.filename for frame in reversed(traceback.extract_stack()[:-1])]
    return 1 + next((depth for depth, file in enumerate(files) if os.path.dirname(file) != os.path.dirname(__file__)), 0)


@atexit.register
def _kill_all() -> None:
    for broker in started:
        broker._end(signal.SIGKILL)


os.register_at_fork(after_in_child=started.clear)
