"""A round of faults: a new topic, its clients, and what is there when the faults have ended."""

import sys
import time
import traceback
from collections import Counter
from collections.abc import Callable

from confluent_kafka.admin import AdminClient, NewTopic
from lib import clients
from lib.cluster import Cluster, until

from . import checker
from .history import History
from .workload import Client, Tail, Transactor, Watch, Writer, view

PARTITIONS = 6
SETTLED_WITHIN = 90


class Round:
    def __init__(self, cluster: Cluster, topic: str, seed: int, copies: int, min_in_sync: int = 2):
        self.cluster, self.topic, self.history = cluster, topic, History()
        self.places = [(self.topic, partition) for partition in range(PARTITIONS)]
        self.complaints: list[checker.Anomaly] = []
        self.is_read = False
        self.admin = AdminClient({"bootstrap.servers": cluster.bootstrap, "log_level": 0})
        config = {"min.insync.replicas": str(min(min_in_sync, copies))}
        self.admin.create_topics([NewTopic(self.topic, PARTITIONS, copies, config=config)])[self.topic].result(30)
        self.make_clients(cluster.bootstrap, self.topic, PARTITIONS, seed)

    def make_clients(self, *place: object) -> None:
        """`place` is what each client is made with after its name."""
        self.writers = [Writer(f"writer-{number}", *place) for number in range(2)]
        self.transactors = [Transactor(f"transactor-{number}", *place) for number in range(2)]
        self.tails = [Tail(f"tail-{number}", *place, committed=number > 0) for number in range(2)]
        self.watch = Watch("watch", *place)

    @property
    def everyone(self) -> list[Client]:
        return [*self.writers, *self.transactors, *self.tails, self.watch]

    def run(self, disturb: Callable[[], object]) -> list[checker.Anomaly]:
        """Has the clients work until `disturb` returns. Returns what was wrong."""
        for client in self.everyone:
            client.start()
        try:
            disturb()
        except Exception as problem:  # pylint: disable=broad-except
            self.complaints.append(("failed-broker", repr(problem)))
        finally:
            self.settle()
        self.collect()
        self.admin.delete_topics([self.topic])[self.topic].result(30)
        return self.anomalies()

    def anomalies(self) -> list[checker.Anomaly]:
        """What was wrong, once all is collected."""
        # Without all records nobody can say what is missing.
        return self.complaints + (checker.check(self.history) if self.is_read else [])

    def settle(self) -> None:
        """Ends the clients, and reads everything that is there."""
        begun = time.monotonic()
        for client in self.everyone:
            client.over.set()
        for client in self.everyone:
            client.join(max(0, begun + SETTLED_WITHIN - time.monotonic()))
            if client.is_alive():
                where = "".join(traceback.format_stack(sys._current_frames().get(client.ident or 0), 3))
                self.complaints.append(("stuck-client", f"{client.name} has not ended after {SETTLED_WITHIN} s\n{where}"))
        self.settled = time.monotonic() - begun
        try:
            ends = until(lambda: clients.stable_ends(self.admin, self.places), "no transaction is open", clients.PATIENCE)
        except AssertionError as problem:
            self.complaints.append(("hanging-transaction", str(problem)))
            return
        for final in (self.history.everything, self.history.committed):
            reader = clients.Reader(self.cluster.bootstrap, self.places, final.committed)
            if not reader.read_to(ends, clients.PATIENCE):
                self.complaints.append(("stuck-consumer", f"{final.name} does not come to the ends {ends}"))
                return
            final.read = view(final.name, reader).read
            reader.close()
        self.is_read = True

    def collect(self) -> None:
        """Puts together what the clients remember."""
        for client in self.everyone:
            self.complaints += client.complaints
        self.history.sent = [sent for writer in (*self.writers, *self.transactors) for sent in writer.sent]
        self.history.fates = {key: fate for each in self.transactors for key, fate in each.fates.items()}
        self.history.views = [each for tail in self.tails for each in tail.views]
        self.history.ends = self.watch.ends

    @property
    def trace(self) -> list[tuple[float, str]]:
        """What the clients have heard, and when."""
        return [(at, f"{client.name}: {error}") for client in self.everyone for at, error in client.met]

    @property
    def summary(self) -> str:
        met = Counter(error for client in self.everyone for _, error in client.met)
        acknowledged = sum(sent.acknowledged >= 0 for sent in self.history.sent)
        return (f"{acknowledged} records acknowledged of {len(self.history.sent)}, {len(self.history.fates)} transactions, "
                f"{len(self.history.views)} readers, settled after {self.settled:.1f} s; "
                + ", ".join(f"{count} × {name}" for name, count in sorted(met.items())))
