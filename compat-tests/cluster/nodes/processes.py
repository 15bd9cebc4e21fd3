"""Nodes that may never become ready, and ports at which nobody listens."""

import os
import shutil
import subprocess
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path

from lib.cluster import Node
from lib.commands import said as strom
from lib.strom import binary, hold_port

METADATA = "__cluster_metadata-0"


def reserved_port(stack: ExitStack, port: int = 0) -> int:
    """A port that refuses connections, and that the kernel gives nobody else. A node can still listen on it."""
    return stack.enter_context(hold_port(port)).getsockname()[1]


def folder(stack: ExitStack) -> str:
    path = tempfile.mkdtemp(prefix="strom-test-")
    stack.callback(shutil.rmtree, path, ignore_errors=True)
    return path


class Process:
    """`strom serve`, which is not waited for. It is killed when the stack ends."""

    def __init__(self, stack: ExitStack, settings: Sequence[str], data: str = "", variables: dict | None = None):
        home = folder(stack)
        self.log_path = f"{home}/log"
        command = [binary(), "serve", "--data-dir", data or f"{home}/data"]
        command += [word for line in settings for word in ("--override", line)]
        with open(self.log_path, "wb") as log:
            self.process = subprocess.Popen(
                command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=os.environ | (variables or {})
            )
        stack.callback(self.process.wait)
        stack.callback(self.process.kill)

    @property
    def log(self) -> str:
        with open(self.log_path, encoding="utf-8", errors="replace") as log:
            return log.read()

    def says(self, *parts: str) -> bool:
        """Whether one line of the log has all parts."""
        return any(all(part in line for part in parts) for line in self.log.splitlines())


@contextmanager
def launched(node: Node) -> Iterator[subprocess.Popen]:
    """Runs a node that is not expected to serve."""
    with open(f"{node.home}/log", "wb") as log, subprocess.Popen(node.command(), stdout=log, stderr=log) as process:
        try:
            yield process
        finally:
            process.kill()


def logs(node: Node, words: str) -> bool:
    with open(f"{node.home}/log", encoding="utf-8") as log:
        return words in log.read()


class NodeWithDisks(Node):
    """A node with the data directories `a` and `b`, or with those that `uses` names."""

    uses = "ab"

    @property
    def data(self) -> str:
        return ",".join(str(self.disk(name)) for name in self.uses)

    def disk(self, name: str) -> Path:
        return Path(self.home, name)

    def files(self) -> dict[Path, bytes]:
        return {path: path.read_bytes() for path in Path(self.home).glob("[ab]/**/*") if path.is_file()}

    def refusal(self, uses: str = "ab") -> str:
        """Why it does not start with these directories, which stay as they are."""
        before, self.uses = self.files(), uses
        told = strom(*self.command()[1:], succeeds=False)
        assert self.files() == before, "the start has changed files"
        self.uses = "ab"
        return told
