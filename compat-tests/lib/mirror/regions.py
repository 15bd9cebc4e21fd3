"""A primary in another region: its link delays all bytes, and can be cut."""

import queue
import re
import socket
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress

from lib.api import Api
from lib.cluster import free_ports
from lib.proxy import Proxy, hang_up, in_background
from lib.records import request
from lib.strom import Broker


class Link(Proxy):
    """Passes bytes on after half a round trip. Once it is cut it drops them, and keeps its connections.

    The bytes also wait until `before_passing` has returned for them.
    """

    def __init__(self, port: int, round_trip_ms: float):
        self.delay: float = round_trip_ms / 2000
        self.is_cut: bool = False
        self.before_passing: Callable[[bytes], None] = lambda _: None
        super().__init__(("127.0.0.1", 0), lambda: ("127.0.0.1", port))
        self.bootstrap: str = f"127.0.0.1:{self.listener.getsockname()[1]}"

    def copy(self, source: socket.socket, sink: socket.socket) -> None:
        parts: queue.Queue[tuple[float, bytes]] = queue.Queue()
        sender = in_background(self.deliver, parts, sink)
        with suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(1 << 16):
                parts.put((time.monotonic() + self.delay, data))
        parts.put((0, b""))
        sender.join()

    def deliver(self, parts: queue.Queue[tuple[float, bytes]], sink: socket.socket) -> None:
        with suppress(OSError):
            while (part := parts.get())[1]:
                time.sleep(max(0, part[0] - time.monotonic()))
                self.before_passing(part[1])
                if not self.is_cut:
                    sink.sendall(part[1])
        hang_up(sink)


@contextmanager
def distant_primary(round_trip_ms: float, *settings: str) -> Iterator[tuple[Broker, Link]]:
    """A broker whose own clients reach it directly, and the link by which a mirror does."""
    near, far = free_ports(2)
    with Link(far, round_trip_ms) as link, Broker([
        f"listeners=PLAINTEXT://127.0.0.1:{near},FAR://127.0.0.1:{far}", "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,FAR:PLAINTEXT",
        f"advertised.listeners=PLAINTEXT://127.0.0.1:{near},FAR://{link.bootstrap}", *settings,
    ]) as broker:
        yield broker, link


def lags(api: Api) -> dict[str, float]:
    """The metric strom_mirror_lag_seconds of a standby's broker, by topic."""
    with request(api, "/metrics") as answer:
        found = re.findall(r'^strom_mirror_lag_seconds\{topic="(.*)"\} (\S+)', answer.read().decode(), re.MULTILINE)
    return {topic: float(seconds) for topic, seconds in found}
