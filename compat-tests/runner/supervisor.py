"""Runs one command in the repository's root, and then ends every process that it has left behind.

    python3 -m runner.supervisor SECONDS foreground|background COMMAND

It ends them also at the time-out, at SIGTERM, and when its own parent dies.
"""

import contextlib
import ctypes
import os
import signal
import sys
import time
from pathlib import Path

from lib import leftovers

#: The exit status after a time-out, as that of timeout(1).
TIMED_OUT = 124
PR_SET_PDEATHSIG = 1


def finish(status: int) -> None:
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM, signal.SIGALRM])
    leftovers.kill()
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
    os.chdir(Path(__file__).resolve().parents[2])
    leftovers.adopt()
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGTERM, 0, 0, 0)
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
