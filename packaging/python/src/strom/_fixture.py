"""What the fixture `strom` gives to a test."""

from __future__ import annotations

from typing import List, Mapping, Optional, Union, overload

from strom._broker import Broker
from strom._cluster import Cluster
from strom._contents import Setting, Topics


class Fixture(Broker):
    """The broker of a test. A call starts another one, or a cluster: `strom(num_partitions=3)`, `strom(brokers=3)`."""

    def __init__(self) -> None:
        super().__init__()
        self._others: List[Union[Broker, Cluster]] = []

    @overload
    def __call__(self, *, brokers: int, topics: Topics = (), users: Optional[Mapping[str, str]] = None, **settings: Setting) -> Cluster: ...  # type: ignore[overload-overlap]

    @overload
    def __call__(self, *, join: Optional[Broker] = None, topics: Topics = (), users: Optional[Mapping[str, str]] = None, **settings: Setting) -> Broker: ...

    def __call__(  # type: ignore[misc]
        self, *, brokers: Optional[int] = None, join: Optional[Broker] = None, topics: Topics = (), users: Optional[Mapping[str, str]] = None, **settings: Setting
    ) -> Union[Broker, Cluster]:
        if brokers is not None and join is not None:
            raise TypeError("brokers= makes a new cluster, and cannot be used with join=")
        other = Broker(join=join, topics=topics, users=users, **settings) if brokers is None else Cluster(brokers, topics=topics, users=users, **settings)
        self._others.append(other)
        return other.start()

    def delete(self) -> None:
        for other in self._others:
            other.delete()
        super().delete()
