"""The clients of a trial: processes that take records on standard input, and print each one that was acknowledged or read."""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found"
import os
import re
import subprocess
import sys
import threading
import time
from typing import NamedTuple

from lib import jars

HERE: str = os.path.dirname(os.path.abspath(__file__))
PLACE: re.Pattern[str] = re.compile(r"partition (\d+) \(offset (\d+)\)")
# kcat reads its input in pieces of this size, and would hold a shorter line back.
LINE_BYTES: int = 1024
Place = tuple[int, int]


class Kind(NamedTuple):
    library: str
    setting: str = ""

    @property
    def name(self) -> str:
        return ", ".join(filter(None, self))

    @property
    def is_idempotent(self) -> bool:
        return self.library == "Java" or self.setting == IDEMPOTENT

    def command(self, mode: str, topic: str, bootstrap: str, authority: str | None) -> list[str]:
        """`mode` is -P or -C. With the file of an `authority`, the client uses TLS."""
        settings: list[str] = [f"bootstrap.servers={bootstrap}", *filter(None, [self.setting])]
        if authority:
            trust: list[str] = ["ssl.truststore.type=PEM", f"ssl.truststore.location={authority}"]
            settings += ["security.protocol=SSL", *(trust if self.library == "Java" else [f"ssl.ca.location={authority}"])]
        if self.library == "kcat":
            output: list[str] = ["-vv", "-K", "\t"] if mode == "-P" else ["-qu", "-f", "partition %p (offset %o)\n"]
            return ["kcat", mode, "-E", "-t", topic, *output, *(f"-X{each}" for each in settings)]
        java: list[str] = [*jars.JAVA, "-cp", jars.LIBRARIES, f"{HERE}/Pipe.java"]
        return [*(java if self.library == "Java" else [sys.executable, f"{HERE}/pipe.py"]), mode, topic, *settings]


IDEMPOTENT: str = "enable.idempotence=true"
CONSUMERS: list[Kind] = [Kind("librdkafka"), Kind("kcat"), Kind("Java")]
QUICK_PRODUCERS: list[Kind] = [
    Kind("librdkafka"), Kind("librdkafka", IDEMPOTENT), Kind("kcat", IDEMPOTENT), Kind("Java", "request.timeout.ms=3000")]
# No broker can shorten their waits for a lost one.
WAITING_PRODUCERS: list[Kind] = [Kind("kcat"), Kind("Java")]


class Process:
    """A program whose lines are kept, each with the time at which it came."""

    def __init__(self, command: list[str]) -> None:
        self.process: subprocess.Popen[str] = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, bufsize=1)
        #: The records that it has told of, and all other lines.
        self.places: list[tuple[Place, float]] = []
        self.lines: list[tuple[str, float]] = []
        self.reader: threading.Thread = threading.Thread(target=self.read)
        self.reader.start()

    def read(self) -> None:
        for line in self.process.stdout or ():
            if found := PLACE.search(line):
                self.places.append(((int(found[1]), int(found[2])), time.monotonic()))
            else:
                self.lines.append((line.strip(), time.monotonic()))

    def send(self, number: int) -> None:
        """Has a producer send a record whose key and value are this number."""
        print(f"{number}\t{number}".ljust(LINE_BYTES - 1), file=self.process.stdin)

    def finish(self, seconds: float) -> None:
        """Waits until a producer has had an answer for each record."""
        assert self.process.stdin
        self.process.stdin.close()
        self.process.wait(seconds)
        self.reader.join()

    def close(self) -> None:
        with self.process:
            self.process.kill()
            self.reader.join()
