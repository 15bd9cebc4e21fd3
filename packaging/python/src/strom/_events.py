"""What a test can make happen to a broker or a cluster."""

from __future__ import annotations

from abc import ABC, abstractmethod
from contextlib import ExitStack, contextmanager
from typing import TYPE_CHECKING, Any, Dict, Iterator, List, Literal, Optional, Sequence, Union

from strom._commands import BrokerError, Commands
from strom._faults import Fault

if TYPE_CHECKING:
    from strom._broker import Broker


class Events(ABC):
    """Real events, each of which returns when it has taken effect, and faults."""

    @abstractmethod
    def _targets(self) -> Sequence[Broker]:
        """The brokers that a fault or a pause is for. The first use starts them."""

    @property
    def _fault_options(self) -> List[str]:
        return []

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
        self, api: str, kind: Optional[str] = None, *, error: Optional[str] = None, applied: bool = False,
        topic: Optional[str] = None, group: Optional[str] = None, client: Optional[str] = None,
        skip: Optional[int] = None, times: Union[int, Literal["all"], None] = None, every: Optional[int] = None,
    ) -> Fault:
        """Within a `with` block, the next request of an API meets a fault: `with broker.fault("Produce", "lose-response"):`.

        `kind` is "lose-request", "lose-response", "hold" or "delay=500ms". In its place, `error` names a code such as "NOT_COORDINATOR".
        The other arguments are the options of `strom fault add`. The block fails if the fault never fires.
        """
        if (kind is None) == (error is None):
            raise TypeError('a fault takes either a kind, such as "lose-response", or error=')
        chosen: Dict[str, object] = {"topic": topic, "group": group, "client": client, "skip": skip, "times": times, "every": every}
        options: List[str] = [f"--{name}={value}" for name, value in chosen.items() if value is not None] + ["--applied"] * applied
        return Fault(self, [api, kind or f"error={error}", *options])

    @property
    def _answering(self) -> List[Broker]:
        return [broker for broker in self._targets() if broker._answers]

    def _reach(self) -> Commands:
        if not self._answering:
            raise BrokerError(f"{self!r} is stopped or paused.")
        return self._answering[0]._commands

    def _run(self, words: Sequence[str], argument: str) -> List[Any]:
        return self._reach().run(words, argument)

    def _with_id(self, node_id: Optional[int], partition: str) -> Broker:
        for broker in self._targets()[0]._quorum.members:
            if broker._node_id == node_id:
                return broker
        raise BrokerError(f"No broker of this test leads {partition}.")
