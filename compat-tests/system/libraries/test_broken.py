"""A library that cannot be used is a message or an alert, and never a crash. Files in LD_LIBRARY_PATH hide the system's."""

import os
import re
import shutil
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import cache, partial
from pathlib import Path
from unittest import mock

import pytest
from lib.commands import run
from lib.strom import Broker, NotReady, binary

pytestmark = pytest.mark.timeout(180)
HTTP = ["strom.admin.listener=HTTP://127.0.0.1:0"]


@cache
def installed() -> dict[str, str]:
    return dict(re.findall(r"(\S+) \(.*\) => (.+)", subprocess.check_output(["/sbin/ldconfig", "-p"], text=True)))


def compiled(source: str, *libraries: str) -> Callable[[Path], object]:
    command = ["cc", "-w", "-shared", "-fPIC", "-Wl,--no-as-needed", "-xc", "-", "-xnone", *libraries, "-o"]
    return lambda file: subprocess.run([*command, file], input=source, text=True, check=True)


def cut_short(file: Path) -> None:
    file.write_bytes(Path(installed()["libmicrohttpd.so.12"]).read_bytes()[:20_000])


#: What each fault is called, and what makes a file with it.
FAULTS = {
    "file too short": Path.touch,
    "(Bus error)": cut_short,
    "(Aborted)": compiled("void abort(void); __attribute__((constructor)) void start(void) { abort(); }"),
    "undefined symbol: MHD_start_daemon": compiled("int other;"),
    "undefined symbol: absent": compiled("void absent(void); void call(void) { absent(); }"),
    "an allocator of its own": compiled("void *malloc(unsigned long size) { return 0; }"),
}


@contextmanager
def in_front() -> Iterator[Path]:
    with tempfile.TemporaryDirectory() as home, mock.patch.dict(os.environ, LD_LIBRARY_PATH=home):
        yield Path(home)


def strom(broker: Broker, *words: str, text: str = "") -> str:
    done = run(broker, *words, text=text, seconds=None)
    return " ".join((done.stdout + done.stderr).split())


@pytest.mark.parametrize("reason", FAULTS)
def test_http_is_refused(reason: str) -> None:
    with in_front() as folder:
        FAULTS[reason](folder / "libmicrohttpd.so.12")
        broker = Broker(HTTP, keep=str(folder))
        try:
            with broker:
                raise AssertionError("the broker has started")
        except NotReady as refusal:
            message = " ".join(str(refusal).split())
    expected = ["HTTP cannot be served", "registry", reason, "package libmicrohttpd12, RHEL in libmicrohttpd"]
    assert all(words in message for words in expected) and "has crashed" not in message, message


def test_rocksdb_that_crashes_at_work_is_an_alert_until_it_is_replaced() -> None:
    """As a build for a newer processor does, it loads well and fails at its first write."""
    names = [name for name in installed() if name.startswith("librocksdb.so.")]
    with in_front() as folder:
        real = folder / "real.so"
        # The system's library, under a name that nothing else has.
        real.write_bytes(Path(installed()[names[0]]).read_bytes().replace(b"librocksdb.so.", b"librocksdx.so."))
        real = real.rename(folder / names[0].replace("rocksdb", "rocksdx"))
        for name in names:
            compiled("void rocksdb_put(void) { __builtin_trap(); }", str(real))(folder / name)
        with Broker() as broker:
            strom(broker, "topic", "create", "orders", "--config", "strom.index=key")
            strom(broker, "produce", "orders", "-K", ":", text="a:tea\n")
            assert broker.says("ends the process that uses it"), broker.last_words()
            broker.restart()
            while "RocksDB" not in (status := strom(broker, "cluster", "status")):
                time.sleep(0.2)
            assert "ends the process" in status and "librocksdb-dev" in status, status
            assert strom(broker, "consume", "orders") == "tea"
            for name in names:
                (folder / name).unlink()
            while strom(broker, "get", "orders", "a") != "tea":
                time.sleep(0.2)


def test_the_private_copy_comes_first_unless_it_is_broken() -> None:
    with tempfile.TemporaryDirectory() as home:
        program, private = Path(home, "prefix/bin/strom"), Path(home, "prefix/lib/strom/libstrom-microhttpd.so")
        program.parent.mkdir(parents=True)
        private.parent.mkdir(parents=True)
        shutil.copy(binary(), program)
        Path(home, "link").symlink_to(program)
        for make, is_used in (partial(shutil.copy, installed()["libmicrohttpd.so.12"]), True), (cut_short, False):
            make(private)
            with mock.patch.dict(os.environ, STROM=f"{home}/link"), Broker(HTTP) as broker:
                maps = Path(f"/proc/{broker.pid}/maps").read_text()
            assert (private.name in maps, "libmicrohttpd.so" in maps) == (is_used, not is_used)
