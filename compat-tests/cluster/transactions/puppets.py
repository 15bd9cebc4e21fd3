"""Transactional producers in processes of their own, so that one test can lead those of several libraries."""

import queue
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

from lib import conda, jars
from lib.clients import PATIENCE
from lib.proxy import in_background

HERE: Path = Path(__file__).parent
#: The command of the producer with the confluent-kafka that all tests use.
LIBRDKAFKA: list[str] = [sys.executable, str(HERE / "puppet.py")]


class Puppet:
    """A producer that writes to partition 0 of a topic, whose name is also its transactional id.

    Its program reads the orders `begin`, `send VALUE...`, `flush`, `commit` and `abort`, one on a line. It answers each
    with `done`, or with `abortable` or `failed` and the error.
    """

    def __init__(self, command: Sequence[str], bootstrap: str, topic: str) -> None:
        self.process: subprocess.Popen[str] = subprocess.Popen(
            [*command, bootstrap, topic], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.answers: queue.Queue[str] = queue.Queue()
        in_background(self.listen)

    def listen(self) -> None:
        with self.process.stdout as lines:
            for line in lines:
                self.answers.put(line.strip())
        self.answers.put("failed, and has ended")

    def tell(self, order: str) -> None:
        """Does not wait for the answer."""
        print(order, file=self.process.stdin, flush=True)

    def answer(self) -> str:
        return self.answers.get(timeout=PATIENCE)

    def do(self, *orders: str) -> None:
        for order in orders:
            self.tell(order)
            assert (answer := self.answer()) == "done", f"{order}: {answer}"

    def __enter__(self) -> "Puppet":
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()
        self.process.stdin.close()


def install_librdkafka(folder: Path, python: str, version: str) -> list[str]:
    """Installs another wheel of confluent-kafka with a Python that fits it, and returns the command of its producer."""
    conda.create(folder, f"python={python}", "pip")
    program: str = str(folder / "bin/python")
    wheel: list[str] = ["--only-binary", ":all:", f"confluent-kafka=={version}"]
    subprocess.run([program, "-m", "pip", "install", "--quiet", *wheel], check=True)
    return [program, str(HERE / "puppet.py")]


def install_java(classes: Path) -> list[str]:
    """Returns the command of Java's producer."""
    jars.install()
    jars.compile_java([HERE / "Puppet.java"], classes)
    return [*jars.JAVA, "-cp", f"{classes}:{jars.LIBRARIES}", "Puppet"]
