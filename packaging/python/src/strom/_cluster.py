"""Several brokers that form a cluster."""

from __future__ import annotations

from types import TracebackType
from typing import Any, Iterator, List, Mapping, Optional, Sequence, Type

from strom._broker import Broker
from strom._contents import Setting, Topics
from strom._events import Events


class Cluster(Events):
    """Brokers with the same settings that share their topics. Of three or more, any one can fail.

    It starts and ends like a `Broker`. `cluster[0]` is the first broker: `cluster[0].kill()`.
    """

    def __init__(self, brokers: int = 3, *, topics: Topics = (), users: Optional[Mapping[str, str]] = None,
                 acls: Optional[Sequence[str]] = None, **settings: Setting) -> None:
        if brokers < 1:
            raise ValueError("a cluster needs at least one broker")
        if "port" in settings and brokers > 1:
            raise TypeError("each broker needs a port of its own, so a cluster takes no port=")
        first = Broker(join=None, topics=topics, users=users, acls=acls, **settings)
        self.brokers: List[Broker] = [first, *(Broker(join=first, topics=topics, users=users, acls=acls, **settings) for _ in range(brokers - 1))]
        for broker in self.brokers:
            broker._creates_contents = False
        self._has_contents = False

    @property
    def bootstrap(self) -> str:
        """The addresses of all brokers, with commas between them."""
        return ",".join(broker.bootstrap for broker in self._targets())

    @property
    def url(self) -> str:
        """The URL of the schema registry and the HTTP API at a broker that runs; the cluster needs `http=True`."""
        return self._running.url

    def start(self) -> Cluster:
        """Starts the brokers that do not run, and waits until clients can use all of them."""
        for broker in self.brokers:
            broker.start()
        self._targets()
        return self

    def stop(self) -> None:
        """Stops all brokers in order."""
        for broker in reversed(self.brokers):
            broker.stop()

    def kill(self) -> None:
        """Ends all brokers at once, like a crash."""
        for broker in self.brokers:
            broker.kill()

    def delete(self) -> None:
        """Ends all brokers and deletes their data."""
        for broker in self.brokers:
            broker.delete()
        self._has_contents = False

    def read(self, topic: str, **options: Any) -> Any:
        """`strom.read` at a broker that runs."""
        return self._running.read(topic, **options)

    def write(self, topic: str, rows: Any = None, **options: Any) -> int:
        """`strom.write` at a broker that runs."""
        return self._running.write(topic, rows, **options)

    def sql(self, query: str, **options: Any) -> Any:
        """`strom.sql` at a broker that runs."""
        return self._running.sql(query, **options)

    def _targets(self) -> Sequence[Broker]:
        """The brokers. The first use starts those that have never run, and creates the topics and users."""
        if not self._has_contents:
            for broker in self.brokers:
                broker._use()
            next((broker for broker in self.brokers if broker._answers), self.brokers[0])._create_contents()
            self._has_contents = True
        return self.brokers

    @property
    def _running(self) -> Broker:
        return next((broker for broker in self._targets() if broker._answers), self.brokers[0])

    def __getitem__(self, index: int) -> Broker:
        return self.brokers[index]

    def __iter__(self) -> Iterator[Broker]:
        return iter(self.brokers)

    def __len__(self) -> int:
        return len(self.brokers)

    def __enter__(self) -> Cluster:
        try:
            return self.start()
        except BaseException:
            self.delete()
            raise

    def __exit__(
        self, kind: Optional[Type[BaseException]], error: Optional[BaseException], trace: Optional[TracebackType]
    ) -> None:
        self.delete()

    def __repr__(self) -> str:
        return f"<strom.Cluster of {len(self)} brokers>"
