"""A fault that lasts for a `with` block."""

from __future__ import annotations

from types import TracebackType
from typing import TYPE_CHECKING, List, Optional, Sequence, Set, Type

from strom._awaiting import Awaitables, failing_the_test
from strom._commands import BrokerError, Commands

if TYPE_CHECKING:
    from strom._broker import Broker
    from strom._events import Events

# The faults whose block has not begun. A test that leaves one has forgotten `with`.
unused: Set[Fault] = set()


class Fault:
    """What `with broker.fault(...) as fault` gives. The end of the block removes the fault, and releases the responses that it holds.

    A fault that has never fired raises an `AssertionError` there, because the test has not tested what it claims.
    """

    def __init__(self, target: Events, words: Sequence[str]) -> None:
        self._target: Events = target
        self._words: Sequence[str] = words
        self._id: int = -1
        self._brokers: List[Broker] = []
        self._has_fired: bool = False
        unused.add(self)

    def wait(self, timeout: float = 30) -> None:
        """Returns when the fault has fired. For "hold", the request has then taken effect, and its response is held."""
        __tracebackhide__: bool = True
        commands: Optional[Commands] = self._commands
        if commands is None:
            raise BrokerError(f"No broker that answers has the fault `{self}`. It lasts for its `with` block, or until its broker ends.")
        with failing_the_test("fault.aio.wait", f"The fault `{self}` has not fired: "):
            commands.run(["fault", "wait", f"--timeout={round(timeout * 1000)}ms"], str(self._id))
        self._has_fired = True

    @property
    def aio(self) -> Awaitables:
        """For asyncio: `await fault.aio.wait()`."""
        return Awaitables(self)

    def __enter__(self) -> Fault:
        unused.discard(self)
        (added,) = self._target._reach().run(["fault", "add", *self._words[2:], *self._target._fault_options], *self._words[:2])
        self._id, self._has_fired, self._brokers = added["id"], False, self._target._answering
        for broker in self._brokers:
            broker._faults.add(self)
        return self

    def __exit__(self, kind: Optional[Type[BaseException]], error: Optional[BaseException], trace: Optional[TracebackType]) -> None:
        __tracebackhide__: bool = True
        try:
            self._note_hits("clear", str(self._id))
        finally:
            for broker in self._brokers:
                broker._faults.discard(self)
        if kind is None and not self._has_fired:
            raise AssertionError(f"The fault `{self}` never fired: no such request came within its block. Check its names, "
                                 "and end the block only after the client has sent the request, for example after flush() or fault.wait().")

    def __str__(self) -> str:
        return " ".join(self._words)

    @property
    def _commands(self) -> Optional[Commands]:
        """Those of a broker that still has the fault. After a restart, its id could be that of another one."""
        holders: List[Broker] = [broker for broker in self._brokers if self in broker._faults and broker._answers]
        return holders[0]._commands if holders else None

    def _note_hits(self, command: str, *arguments: str) -> None:
        """Reads the hits from the output of `list` or `clear`. A broker forgets them when it ends."""
        commands: Optional[Commands] = self._commands
        if commands is not None:
            self._has_fired |= any(each["id"] == self._id and each["hits"] for each in commands.run(["fault", command], *arguments))
