"""Calls that wait, for tests whose application runs on asyncio's loop."""

from __future__ import annotations

import asyncio
import threading
from concurrent.futures import Future
from contextlib import contextmanager
from typing import Any, Awaitable, Callable, Iterator

from strom._commands import BrokerError, TimedOut


class Awaitables:
    """Has the methods of a broker, a cluster or a fault, and lets the loop run while they wait: `await strom.aio.wait_for_members("billing")`."""

    def __init__(self, target: object) -> None:
        self._target: object = target

    def __getattr__(self, name: str) -> Callable[..., Awaitable[Any]]:
        method: Callable[..., Any] = getattr(self._target, name)

        async def call(*arguments: Any, **options: Any) -> Any:
            result: Future[Any] = Future()

            def work() -> None:
                if result.set_running_or_notify_cancel():
                    try:
                        result.set_result(method(*arguments, **options))
                    except BaseException as error:
                        result.set_exception(error)

            # The loop's own executor would keep a cancelled test until the wait has timed out.
            threading.Thread(target=work, daemon=True).start()
            return await asyncio.wrap_future(result)

        return call


@contextmanager
def failing_the_test(awaitable: str, subject: str = "") -> Iterator[None]:
    """Makes the end of a wait a failure of the test, and says so if the wait has kept the application from running."""
    __tracebackhide__: bool = True
    try:
        yield
    except TimedOut as error:
        advice: str = error.advice
        if asyncio._get_running_loop() is not None:
            advice = f"This call has blocked asyncio's loop, so nothing on that loop could run. Write `await {awaitable}(...)`."
        raise AssertionError(f"{subject}{error.sentence}. {advice}") from None
    except BrokerError as error:
        if not subject:
            raise
        raise AssertionError(f"{subject}{error}") from None
