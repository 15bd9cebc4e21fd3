"""Java's producer as a client of a round."""

import subprocess
import threading
import time
from pathlib import Path

from lib import jars

from .history import Record, Sent
from .workload import Client

PAUSE_SECONDS: float = 0.04


class JavaWriter(Client):
    """Feeds `Relay.java`, which runs in a process of its own."""

    def __init__(self, name: str, bootstrap: str, topic: str, partitions: int, seed: int) -> None:
        super().__init__(name, bootstrap, topic, partitions, seed)
        jars.install()
        self.sent: list[Sent] = []
        command: list[str] = [*jars.JAVA, "-cp", jars.LIBRARIES, str(Path(__file__).with_name("Relay.java")), bootstrap, topic]
        self.relay: subprocess.Popen[str] = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.listener: threading.Thread = threading.Thread(target=self.listen, daemon=True)
        self.listener.start()

    def step(self) -> None:
        sent: Sent = Sent(Record(self.name, len(self.sent) + 1, 0), self.random.randrange(self.partitions))
        self.sent.append(sent)
        print(len(self.sent) - 1, sent.partition, sent.record.value.decode(), file=self.relay.stdin, flush=True)
        self.over.wait(PAUSE_SECONDS)

    def listen(self) -> None:
        for line in self.relay.stdout or []:
            index, _, outcome = line.strip().partition(" ")
            # A batch that the broker had already may come without its offset, as -1.
            if index.isdigit() and outcome.removeprefix("-").isdigit():
                self.sent[int(index)] = self.sent[int(index)]._replace(acknowledged=time.monotonic(), offset=int(outcome))
            else:
                self.complaints.append(("failed-send", f"{self.name}: {line.strip()}"))

    def finish(self) -> None:
        """The producer sends what it has when its input ends."""
        if self.relay.stdin:
            self.relay.stdin.close()
        self.listener.join()
        if self.relay.wait() or any(sent.acknowledged < 0 for sent in self.sent):
            self.complaints.append(("stuck-producer", f"{self.name} has ended without all acknowledgements"))
