"""Runs one command, and then ends every process that it has left behind.

    supervisor.py SECONDS foreground|background COMMAND

Brokers and compilers leave their process group, so a signal to the group would miss them. As a subreaper this process
becomes the parent of all of them. It ends them also at the time-out, at SIGTERM, and when its own parent dies.
"""

import contextlib
import ctypes
import os
import signal
import sys
import time
from pathlib import Path

#: The exit status after a time-out, as that of timeout(1).
TIMED_OUT = 124
PR_SET_PDEATHSIG, PR_SET_CHILD_SUBREAPER = 1, 36


def children() -> list[int]:
    found = []
    for stat in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError, IndexError):
            if int(stat.read_bytes().rpartition(b")")[2].split()[1]) == os.getpid():
                found.append(int(stat.parent.name))
    return found


def finish(status: int) -> None:
    """Kills the children, and then those that it inherits from them."""
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM, signal.SIGALRM])
    deadline = time.monotonic() + 30
    while (left := children()) and time.monotonic() < deadline:
        for pid in left:
            with contextlib.suppress(OSError):
                os.kill(pid, signal.SIGKILL)
                os.waitpid(pid, os.WNOHANG)
        time.sleep(0.01)
    os._exit(status)


def lower_priority() -> None:
    os.nice(19)
    # Where Linux shares the processors between sessions (autogroups), only the session's value counts.
    # Other users than root may set one such value in 100 ms.
    for _ in range(20):
        with contextlib.suppress(BlockingIOError):
            with contextlib.suppress(FileNotFoundError, PermissionError):
                Path("/proc/self/autogroup").write_text("19")
            return
        time.sleep(0.1)


def main(seconds: str, priority: str, command: str) -> None:
    os.setsid()
    signal.signal(signal.SIGTERM, lambda *_: finish(128 + signal.SIGTERM))
    signal.signal(signal.SIGALRM, lambda *_: finish(TIMED_OUT))
    prctl = ctypes.CDLL(None).prctl
    prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    prctl(PR_SET_PDEATHSIG, signal.SIGTERM, 0, 0, 0)
    if priority == "background":
        lower_priority()
    signal.setitimer(signal.ITIMER_REAL, float(seconds))
    # A shell's background jobs ignore SIGINT and SIGQUIT, Python ignores the other two, and children inherit that.
    restored = [signal.SIGINT, signal.SIGQUIT, signal.SIGPIPE, signal.SIGXFSZ]
    first = os.posix_spawnp("bash", ["bash", "-c", command], os.environ, setsigdef=restored)
    while (ended := os.wait())[0] != first:
        pass
    if status := os.waitstatus_to_exitcode(ended[1]):
        print(f"`{command}` ended with {'signal' if status < 0 else 'status'} {abs(status)}", flush=True)
    finish(1 if status else 0)


if __name__ == "__main__":
    main(*sys.argv[1:])
