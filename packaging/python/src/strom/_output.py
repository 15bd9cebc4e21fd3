"""What a broker prints: its ready line and its log."""

from __future__ import annotations

import os
import re
import selectors
import subprocess
import time
from pathlib import Path

READY = re.compile(r"strom ready kafka=(\S+):(\d+) node=(\d+) ")
HTTP = re.compile(r" admin=(\S+):(\d+)$")
UNKNOWN = re.compile(r"(\S+ is not a setting and has no effect[^\n\"]*)")
SERVING = re.compile(r'kafka"?[=:]"?((?:[^\s",]+:\d+,?)+)')


def first_line(process: subprocess.Popen[bytes], seconds: float) -> str:
    """The first line of the output, or what there is of it when the process ends or takes too long."""
    assert process.stdout is not None
    line, deadline = b"", time.monotonic() + seconds
    with selectors.DefaultSelector() as selector:
        selector.register(process.stdout, selectors.EVENT_READ)
        while not line.endswith(b"\n") and selector.select(deadline - time.monotonic()):
            piece = os.read(process.stdout.fileno(), 4096)
            if not piece:
                break
            line += piece
    return line.decode(errors="replace")


def log_in(home: Path) -> str:
    path = home / "log"
    return path.read_text(encoding="utf-8", errors="replace") if path.exists() else ""


def last_lines(log: str) -> str:
    """The end of a log: what a person would read."""
    return "\n".join(log.splitlines()[-100:])
