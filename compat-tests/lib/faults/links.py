"""The connections between brokers: a proxy in front of each broker, through which only the others connect.

Each direction between two brokers can be cut. A cut link keeps its connections and holds their bytes back, as a
network does that loses packets. So can the calls of one broker to another, as by a firewall: the connections that the
other one makes still work.
"""

import asyncio
import os
import re
import threading
from collections.abc import Coroutine
from pathlib import Path
from typing import Any

from lib.cluster import Node

Link = tuple[int, int]
# A link, or a link and the word "calls".
Gate = Link | tuple[int, int, str]


class Links:
    def __init__(self) -> None:
        self.loop = asyncio.new_event_loop()
        self.nodes: dict[int, Node] = {}
        self.gates: dict[Gate, asyncio.Event] = {}
        self.doors: dict[int, tuple[int, int]] = {}
        self.servers: dict[int, asyncio.Server] = {}
        self.thread = threading.Thread(target=self.loop.run_forever, daemon=True)
        self.thread.start()

    def close(self) -> None:
        """Ends the proxies and their thread. The brokers must have ended."""
        self.restore(*self.gates)
        self.run(self._drain())
        self.loop.call_soon_threadsafe(self.loop.stop)
        self.thread.join()
        self.loop.close()

    def add(self, number: int, node: Node, door: int, port: int) -> None:
        """Puts a proxy at the port `door` in front of a broker that listens at `port`."""
        self.nodes[number], self.doors[number] = node, (door, port)
        self.accept(number)

    def accept(self, number: int) -> None:
        self.run(self._accept(number))

    def refuse(self, number: int) -> None:
        """Has connections refused, as they are where no process listens."""
        self.loop.call_soon_threadsafe(self.servers[number].close)

    def cut(self, *links: Gate) -> None:
        for link in links:
            self.loop.call_soon_threadsafe(self.gate(link).clear)

    def restore(self, *links: Gate) -> None:
        for link in links:
            self.loop.call_soon_threadsafe(self.gate(link).set)

    def block_calls(self, *links: Link) -> None:
        self.cut(*((*link, "calls") for link in links))

    def allow_calls(self, *links: Link) -> None:
        self.restore(*((*link, "calls") for link in links))

    def gate(self, link: Gate) -> asyncio.Event:
        if link not in self.gates:
            self.gates.setdefault(link, asyncio.Event()).set()
        return self.gates[link]

    def run(self, work: Coroutine[Any, Any, None]) -> None:
        asyncio.run_coroutine_threadsafe(work, self.loop).result(10)

    async def _drain(self) -> None:
        for server in self.servers.values():
            server.close()
        await asyncio.gather(*asyncio.all_tasks() - {asyncio.current_task()})

    async def _accept(self, number: int) -> None:
        door, port = self.doors[number]

        async def connect(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            # The search can take a second on a busy machine, and must not hold up the other links.
            source = await asyncio.to_thread(self.owner, writer.get_extra_info("peername")[1], door)
            try:
                there, back = await asyncio.open_connection("127.0.0.1", port)
            except OSError:
                return writer.close()
            await asyncio.gather(
                self.pass_on(reader, back, (source, number), (source, number, "calls")),
                self.pass_on(there, writer, (number, source)))

        self.servers[number] = await asyncio.start_server(connect, "127.0.0.1", door)

    async def pass_on(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter, *gates: Gate) -> None:
        try:
            while True:
                data = await reader.read(1 << 18)
                for gate in gates:
                    await self.gate(gate).wait()
                if not data:
                    break
                writer.write(data)
                await writer.drain()
        except OSError:
            pass
        writer.close()

    def owner(self, port: int, door: int) -> int:
        """The broker whose connection goes from this port to a door; 0 if it has ended meanwhile."""
        # Connections to other addresses share the port, and the table skips rows while other processes close sockets.
        row = re.compile(rf"^ *\d+: 0100007F:{port:04X} 0100007F:{door:04X} (?:\S+ +){{6}}(\d+) ", re.MULTILINE)
        found = next(filter(None, (row.search(Path("/proc/net/tcp").read_text("ascii")) for _ in range(5))), None)
        return next((number for number, node in self.nodes.items() if found and has(node, f"socket:[{found[1]}]")), 0)


def has(node: Node, socket: str) -> bool:
    """Whether a broker's process has a socket open."""
    try:
        descriptors = [entry.path for entry in os.scandir(f"/proc/{node.pid}/fd")]
    except OSError:
        return False
    return any(target(descriptor) == socket for descriptor in descriptors)


def target(link: str) -> str:
    try:
        return os.readlink(link)
    except OSError:
        return ""
