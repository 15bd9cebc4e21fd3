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
    #: FLUSHES or COMMITS, for a producer that waits for each batch of records before it sends the next one.
    habit: str = ""
    #: Of a producer's topic.
    replicas: int = 3

    @property
    def name(self) -> str:
        return ", ".join(filter(None, [self.library, self.setting, self.habit, "" if self.replicas == 3 else f"replicas={self.replicas}"]))

    @property
    def is_idempotent(self) -> bool:
        return self.library == "Java" or self.setting == IDEMPOTENT or self.habit == COMMITS

    def command(self, mode: str, topic: str, bootstrap: str, authority: str | None) -> list[str]:
        """`mode` is -P or -C. With the file of an `authority`, the client uses TLS."""
        settings: list[str] = [f"bootstrap.servers={bootstrap}", *filter(None, [self.setting])]
        if self.habit == COMMITS:
            settings += [f"transactional.id={TRANSACTIONAL_ID}", "transaction.timeout.ms=300000"]
        if authority:
            trust: list[str] = ["ssl.truststore.type=PEM", f"ssl.truststore.location={authority}"]
            settings += ["security.protocol=SSL", *(trust if self.library == "Java" else [f"ssl.ca.location={authority}"])]
        if self.library == "kcat":
            output: list[str] = ["-vv", "-K", "\t"] if mode == "-P" else ["-qu", "-f", "partition %p (offset %o)\n"]
            return ["kcat", mode, "-E", "-t", topic, *output, *(f"-X{each}" for each in settings)]
        java: list[str] = [*jars.JAVA, "-cp", jars.LIBRARIES, f"{HERE}/Pipe.java"]
        return [*(java if self.library == "Java" else [sys.executable, f"{HERE}/pipe.py"]), "-B" if self.habit else mode, topic, *settings]


IDEMPOTENT: str = "enable.idempotence=true"
FLUSHES, COMMITS = "flushes", "commits"
TRANSACTIONAL_ID: str = "pauses"
CONSUMERS: list[Kind] = [Kind("librdkafka"), Kind("kcat"), Kind("Java")]
QUICK_PRODUCERS: list[Kind] = [Kind("librdkafka"), Kind("librdkafka", IDEMPOTENT), Kind("Java", "request.timeout.ms=3000")]
# The producers of a trial, by its parameter. The first one never waits for its answers, and has three replicas.
PRODUCERS: dict[str, list[Kind]] = {
    "quick": QUICK_PRODUCERS,
    # No broker can shorten the waits of these three for a lost one.
    "all": [*QUICK_PRODUCERS, Kind("kcat"), Kind("kcat", IDEMPOTENT), Kind("Java")],
    "batches": [Kind("librdkafka"), Kind("librdkafka", habit=FLUSHES), Kind("librdkafka", IDEMPOTENT, FLUSHES), Kind("librdkafka", habit=COMMITS)],
    "replicas": [Kind("librdkafka", setting, replicas=count) for count in (3, 2, 1) for setting in ("", IDEMPOTENT)],
}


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
