"""The connection to a server, which a test can make slow, cut, refuse, or keep answers from."""

import asyncio
import socket
from concurrent.futures import Future

from lib.proxy import in_background

SLOW_DOWN = b"HTTP/1.1 503 Slow Down\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"


class Link:
    """A proxy on this machine. The faults hold for each new connection."""

    def __init__(self, port: int):
        self.there = port
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.port = self.listener.getsockname()[1]
        #: Bytes per second in each direction; 0 for no limit.
        self.rate = 0
        #: How many bytes of a request come through before a connection breaks; -1 for all.
        self.cut_after = -1
        #: How many of the next answers are lost, with their connections.
        self.lost = 0
        #: Whether requests get 503 Slow Down instead of reaching the server.
        self.refuses = False
        #: Seconds for which a request waits, by a word in its first line.
        self.delays: dict[bytes, float] = {}
        #: The first line of each request that came through.
        self.requests: list[bytes] = []
        self.connections = 0
        self.ended: Future[None] = Future()

    def __enter__(self) -> "Link":
        self.thread = in_background(asyncio.run, self._listen())
        return self

    def __exit__(self, *_: object) -> None:
        self.ended.set_result(None)
        self.thread.join()

    async def _listen(self) -> None:
        server = await asyncio.start_server(self._connect, sock=self.listener)
        await asyncio.wrap_future(self.ended)
        server.close()

    async def _connect(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.connections += 1
        try:
            there, back = await asyncio.open_connection("127.0.0.1", self.there)
        except OSError:
            return writer.close()
        cut, self.cut_after = self.cut_after, -1
        await asyncio.gather(self._pass(reader, back, writer, cut), self._answer(there, writer, back))

    async def _pass(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter, other: asyncio.StreamWriter,
                    left: int) -> None:
        try:
            while data := await reader.read(1 << 16):
                if self.refuses:
                    other.write(SLOW_DOWN)
                    break
                if 0 <= left < len(data):
                    other.transport.abort()
                    break
                if (line := data.partition(b"\r\n")[0]).endswith(b" HTTP/1.1"):
                    self.requests.append(line)
                    await asyncio.sleep(sum(seconds for word, seconds in self.delays.items() if word in line))
                left -= len(data) if left >= 0 else 0
                writer.write(data)
                await writer.drain()
                await self._rest(len(data))
        except OSError:
            pass
        writer.close()

    async def _answer(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter,
                      other: asyncio.StreamWriter) -> None:
        try:
            while data := await reader.read(1 << 16):
                if self.lost:
                    self.lost -= 1
                    writer.transport.abort()
                    break
                writer.write(data)
                await writer.drain()
                await self._rest(len(data))
        except OSError:
            pass
        writer.close()
        other.close()

    async def _rest(self, count: int) -> None:
        if self.rate:
            await asyncio.sleep(count / self.rate)
