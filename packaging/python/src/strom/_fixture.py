"""What the fixture `strom` gives to a test."""

from __future__ import annotations

from contextlib import contextmanager
from typing import Iterator, List, Mapping, Optional, Sequence, Union, overload

from strom._broker import Broker
from strom._cluster import Cluster
from strom._commands import BrokerError
from strom._contents import Setting, Topics
from strom._faults import unused


ADVICE: str = "A call of the fixture starts another broker. Keep its result, as in `broker = strom(topics=...)`, and use that in the place of `strom`."


class Fixture(Broker):
    """The broker of a test. A call starts another one, or a cluster: `strom(num_partitions=3)`, `strom(brokers=3)`."""

    def __init__(self) -> None:
        super().__init__()
        unused.clear()
        self._others: List[Union[Broker, Cluster]] = []
        # For each call that asks for more than the fixture's own broker is, the brokers that it has started.
        self._configured: List[List[Broker]] = []

    @overload
    def __call__(self, *, brokers: int, topics: Topics = (), users: Optional[Mapping[str, str]] = None,  # type: ignore[overload-overlap]
                 acls: Optional[Sequence[str]] = None, **settings: Setting) -> Cluster: ...

    @overload
    def __call__(self, *, join: Optional[Broker] = None, topics: Topics = (), users: Optional[Mapping[str, str]] = None,
                 acls: Optional[Sequence[str]] = None, **settings: Setting) -> Broker: ...

    def __call__(  # type: ignore[misc]
        self, *, brokers: Optional[int] = None, join: Optional[Broker] = None, topics: Topics = (), users: Optional[Mapping[str, str]] = None,
        acls: Optional[Sequence[str]] = None, **settings: Setting
    ) -> Union[Broker, Cluster]:
        if brokers is not None and join is not None:
            raise TypeError("brokers= makes a new cluster, and cannot be used with join=")
        other = (Broker(join=join, topics=topics, users=users, acls=acls, **settings) if brokers is None
                 else Cluster(brokers, topics=topics, users=users, acls=acls, **settings))
        self._others.append(other)
        other.start()
        if join is None and (brokers is not None or topics or users or settings):
            self._configured.append(other.brokers if isinstance(other, Cluster) else [other])
            for broker in self._configured[-1]:
                broker._is_used = False
        return other

    def stop(self) -> None:
        self._refuse_if_mistaken("stop")
        super().stop()

    def kill(self) -> None:
        self._refuse_if_mistaken("kill")
        super().kill()

    @contextmanager
    def paused(self) -> Iterator[None]:
        self._refuse_if_mistaken("paused")
        with super().paused():
            yield

    def delete(self) -> None:
        for other in self._others:
            other.delete()
        super().delete()

    def _refuse_if_mistaken(self, method: str) -> None:
        if self._configured and not self._port:
            raise BrokerError(f"strom.{method}() is for the fixture's own broker, which this test has not started. {ADVICE}")

    def _finish(self) -> None:
        """Deletes all brokers, and fails a test that has configured one broker and run against the fixture's own, or has left a fault unused."""
        is_mistaken: bool = bool(self._port) and not all(any(broker._is_used for broker in brokers) for brokers in self._configured)
        self.delete()
        if is_mistaken:
            raise BrokerError(f"The test has used the fixture's own broker, which has no settings, topics or users, and never the one from strom(...). {ADVICE}")
        if unused:
            raise AssertionError(f"The fault `{unused.pop()}` was never added. It lasts for a block: write `with strom.fault(...):`.")
