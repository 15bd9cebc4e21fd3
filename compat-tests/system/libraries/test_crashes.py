"""A crash leaves a backtrace in the log. $SYMBOLS is the file of symbols for a program that is stripped."""

import ctypes
import json
import os
import re
import resource
import signal
import socket
import subprocess
import tempfile
import time
from datetime import datetime
from pathlib import Path
from unittest import mock

import pytest
from lib.strom import Broker, binary

#: Makes the thread that first accepts a connection run out of stack.
OVERFLOW = """
int accept4(int socket, void *address, void *size, int flags) {
    volatile char room[1000] = {0};
    return accept4(socket, address, size, flags) + room[0];
}
"""


@pytest.fixture(autouse=True)
def without_dumps(monkeypatch):
    monkeypatch.setenv("SWIFT_BACKTRACE", "enable=no")
    limits = resource.getrlimit(resource.RLIMIT_CORE)
    resource.setrlimit(resource.RLIMIT_CORE, (0, limits[1]))
    yield
    resource.setrlimit(resource.RLIMIT_CORE, limits)


def output(*command: str) -> str:
    return subprocess.check_output(command, text=True)


def signal_main_thread(broker: Broker, number: int) -> None:
    """Waits until it sleeps. A thread that is just starting, or in code without unwind tables, has no whole backtrace."""
    while Path(f"/proc/{broker.pid}/stat").read_text().rpartition(")")[2].split()[0] != "S":
        time.sleep(0.01)
    assert ctypes.CDLL(None).tgkill(broker.pid, broker.pid, number) == 0


def report(broker: Broker, number: int) -> str:
    assert broker.process.wait(60) == -number
    (line,) = [line for line in Path(broker.home, "log").read_text().splitlines() if "has crashed" in line]
    return line


def test_each_fatal_signal_is_reported_and_ends_the_process() -> None:
    version = output(binary(), "--version").split()[1]
    for number in signal.SIGSEGV, signal.SIGBUS, signal.SIGILL, signal.SIGTRAP, signal.SIGFPE, signal.SIGABRT:
        with Broker() as broker:
            signal_main_thread(broker, number)
            fields = rf"signal={number.name} thread=\S+ version={version} build=\w+ backtrace=\S*strom\+0x\S+"
            line = report(broker, number)
            assert re.fullmatch(rf"\S+Z ERROR crash: the program has crashed {fields}", line), line


def test_a_log_in_json_gets_frames_that_the_symbols_explain() -> None:
    symbols = os.environ.get("SYMBOLS") or binary()
    with Broker(["strom.log.format=json"]) as broker:
        signal_main_thread(broker, signal.SIGSEGV)
        crash = json.loads(report(broker, signal.SIGSEGV))
    assert abs(datetime.fromisoformat(crash["time"]).timestamp() - time.time()) < 600, crash
    assert f"Build ID: {crash['build']}\n" in output("readelf", "--notes", symbols), crash
    # addr2line takes many seconds to read the line numbers, so the test looks in the table of functions.
    frames = [int(offset, 16) for offset in re.findall(r"strom\+(\w+)", crash["backtrace"])]
    functions = re.findall(r"(?m)^(\w+) (\w+) [tT] (.*5ServeV3run.*)", output("nm", "--print-size", "--no-sort", symbols))
    assert any(0 <= frame - int(start, 16) < int(size, 16) for frame in frames for start, size, _ in functions), crash


def test_an_overflow_of_the_stack_is_reported() -> None:
    with tempfile.TemporaryDirectory() as home:
        subprocess.run(["cc", "-shared", "-fPIC", "-xc", "-o", f"{home}/overflow.so", "-"], input=OVERFLOW, text=True, check=True)
        with mock.patch.dict(os.environ, LD_PRELOAD=f"{home}/overflow.so"), Broker() as broker:
            socket.create_connection(("127.0.0.1", broker.port)).close()
            line = report(broker, signal.SIGSEGV)
            assert re.search(r"address=0x\w+ thread=loop-\d+ .* backtrace=(overflow\.so\+0x\w+,){10}", line), line
