"""What a test can make happen to a broker or a cluster."""

from __future__ import annotations

from abc import ABC, abstractmethod
from contextlib import ExitStack, contextmanager
from typing import TYPE_CHECKING, Any, Dict, Iterator, List, Literal, Optional, Sequence, Union

from strom._awaiting import Awaitables, failing_the_test
from strom._commands import BrokerError, Commands
from strom._contents import acl_options
from strom._faults import Fault
from strom._records import Content, Headers, Record, line_of, record_of

if TYPE_CHECKING:
    from strom._broker import Broker


class Events(ABC):
    """Records, waits, faults, and real events, each of which returns when it has taken effect."""

    @abstractmethod
    def _targets(self) -> Sequence[Broker]:
        """The brokers that a fault or a pause is for. The first use starts them."""

    @property
    def _fault_options(self) -> List[str]:
        return []

    @property
    def aio(self) -> Awaitables:
        """The same methods for asyncio: `await strom.aio.wait_for_records("shipments")`."""
        return Awaitables(self)

    def produce(self, topic: str, *values: Content, key: Content = None, headers: Headers = (), partition: Optional[int] = None,
                timestamp: Optional[int] = None) -> None:
        """Writes a record for each value. Texts and bytes stay as they are, None is a tombstone, and anything else becomes JSON."""
        if not values:
            raise TypeError('produce needs a value: produce("orders", "tea")')
        lines: str = "".join(line_of(value, key, headers, partition, timestamp) for value in values)
        self._reach().run(["produce", "--records"], topic, text=lines)

    def consume(self, topic: str, *, where: Optional[str] = None, decode: bool = False) -> List[Record]:
        """The records that a consumer with read_committed can get now, partition by partition.

        `where` is a filter such as "amount > 100". With `decode`, keys and values that have a schema become JSON.
        """
        words: List[str] = ["consume", "--isolation-level=read_committed", *_options(where=where), *["--decode"] * decode]
        return [record_of(line) for line in self._run(words, topic)]

    def wait_for_records(self, topic: str, count: int = 1, *, where: Optional[str] = None, decode: bool = False, timeout: float = 30) -> List[Record]:
        """Waits until a topic has so many committed records, or so many that match `where`, and returns them."""
        __tracebackhide__: bool = True
        lines: List[Any] = self._wait("wait_for_records", ["topic", "wait", *_options(count=count, where=where), *["--decode"] * decode], topic, timeout)
        return [record_of(line) for line in lines]

    def wait_for_members(self, group: str, count: Optional[int] = None, *, topic: Optional[str] = None, timeout: float = 30) -> None:
        """Waits until a group has a member, or exactly `count`, and they read their partitions. No record that is written afterwards is skipped."""
        __tracebackhide__: bool = True
        self._wait("wait_for_members", ["group", "wait", *_options(members=count, topic=topic)], group, timeout)

    def wait_for_commits(self, group: str, *, topic: Optional[str] = None, timeout: float = 30) -> None:
        """Waits until a group has committed all records of its topics, or of one."""
        __tracebackhide__: bool = True
        self._wait("wait_for_commits", ["group", "wait", "--committed", *_options(topic=topic)], group, timeout)

    def grant(self, acl: str) -> None:
        """Adds a permission, such as "ann write topic=orders". The broker needs `acls=`."""
        self._reach().run(["acl", "add", *acl_options(acl)])

    def revoke(self, acl: str) -> None:
        """Takes away a permission that was granted, or one operation of "producer" or "consumer"."""
        (deleted,) = self._reach().run(["acl", "delete", "--yes", *acl_options(acl)])
        if not deleted:
            raise BrokerError(f"`{acl}` cannot be revoked, because no such permission was granted.")

    def delete_topic(self, topic: str) -> None:
        """Deletes a topic. Clients create it again unless the broker has `auto_create_topics_enable=False`."""
        self._run(["topic", "delete"], topic)

    def compact(self, topic: str) -> None:
        """Compacts a topic now, so that only the newest record of each key is left."""
        self._run(["topic", "compact"], topic)

    def abort_transactions(self) -> List[str]:
        """Aborts all open transactions, as their timeouts would, and returns their transactional ids."""
        (result,) = self._reach().run(["txn", "abort", "--all", "--yes"])
        return list(result["aborted"])

    def evict(self, group: str, member: Optional[str] = None) -> List[str]:
        """Removes a member from its group, or all members, as if their sessions had timed out. It returns their ids."""
        (result,) = self._run(["group", "evict", "--yes", *([] if member is None else [f"--member={member}"])], group)
        return list(result["evicted"])

    def fence(self, transactional_id: str) -> None:
        """Fences a producer and aborts its open transaction, as the start of its successor would."""
        self._run(["txn", "abort", "--fence", "--yes"], transactional_id)

    def expire(self, topic: str, partition: Optional[int] = None, *, before: Optional[int] = None) -> None:
        """Deletes all records of a topic or a partition, or those before an offset, as retention would."""
        place: str = topic if partition is None else f"{topic}:{partition}"
        self._run(["topic", "delete-records", f"--before={'end' if before is None else before}"], place)

    def leader(self, topic: str, partition: int = 0) -> Broker:
        """The broker that leads a partition."""
        (described,) = self._run(["topic", "describe"], topic)
        leaders: Dict[int, Optional[int]] = {each["partition"]: each["leader"] for each in described[0]["partitions"]}
        return self._with_id(leaders.get(partition), f"{topic}:{partition}")

    def move_leader(self, topic: str, partition: int = 0, *, to: Optional[Broker] = None) -> Broker:
        """Makes another replica the leader of a partition, by default the next one that is in sync, and returns it."""
        (moved,) = self._run(["topic", "elect", f"--leader={'next' if to is None else to._node_id}"], f"{topic}:{partition}")
        return self._with_id(moved[0]["leader"], f"{topic}:{partition}")

    @contextmanager
    def paused(self) -> Iterator[None]:
        """Freezes the process for a `with` block. Connections stay open, and what clients send is handled afterwards."""
        self._reach()
        with ExitStack() as stack:
            for broker in self._answering:
                stack.enter_context(broker._frozen())
            yield

    def fault(
        self, api: str, kind: Optional[str] = None, *, error: Union[str, int, None] = None, applied: bool = False,
        topic: Optional[str] = None, partition: Optional[int] = None, group: Optional[str] = None, client: Optional[str] = None,
        skip: Optional[int] = None, times: Union[int, Literal["all"], None] = None, every: Optional[int] = None,
    ) -> Fault:
        """Within a `with` block, the next request of an API meets a fault: `with broker.fault("Produce", "lose-response"):`.

        `kind` is "lose-request", "lose-response", "hold" or "delay=500ms". In its place, `error` names a code such as "NOT_COORDINATOR".
        The API "Registry" is the schema registry, whose errors are statuses such as 503. The other arguments are the options of `strom fault add`. The block fails if the fault never fires.
        """
        if (kind is None) == (error is None):
            raise TypeError('a fault takes either a kind, such as "lose-response", or error=')
        options: List[str] = _options(topic=topic, partition=partition, group=group, client=client, skip=skip, times=times, every=every)
        return Fault(self, [api, kind or f"error={error}", *options, *["--applied"] * applied])

    @property
    def _answering(self) -> List[Broker]:
        return [broker for broker in self._targets() if broker._answers]

    def _reach(self) -> Commands:
        if not self._answering:
            raise BrokerError(f"{self!r} is stopped or paused.")
        return self._answering[0]._commands

    def _run(self, words: Sequence[str], argument: str) -> List[Any]:
        return self._reach().run(words, argument)

    def _wait(self, method: str, words: Sequence[str], argument: str, timeout: float) -> List[Any]:
        __tracebackhide__: bool = True
        with failing_the_test(f"strom.aio.{method}"):
            return self._run([*words, f"--timeout={round(timeout * 1000)}ms"], argument)

    def _with_id(self, node_id: Optional[int], partition: str) -> Broker:
        for broker in self._targets()[0]._quorum.members:
            if broker._node_id == node_id:
                return broker
        raise BrokerError(f"No broker of this test leads {partition}.")


def _options(**chosen: object) -> List[str]:
    return [f"--{name}={value}" for name, value in chosen.items() if value is not None]
