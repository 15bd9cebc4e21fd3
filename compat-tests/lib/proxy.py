"""Passes TCP connections on from one address to another."""

import socket
import threading
from collections.abc import Callable
from contextlib import suppress

Address = tuple[str, int]


class Proxy:
    """Leads each connection to the address that `target` returns then, or ends it if that is None.

    It listens from the start. If it is used in a `with`, it ends with that, and so do its connections.
    """

    def __init__(self, address: Address, target: Callable[[], Address | None]):
        self.listener, self.target = socket.create_server(address), target
        self.clients: list[socket.socket] = []
        self.acceptor = in_background(self.accept)

    def accept(self) -> None:
        with self.listener, suppress(OSError):
            while True:
                self.clients.append(client := self.listener.accept()[0])
                in_background(self.serve, client)

    def serve(self, client: socket.socket) -> None:
        with client, suppress(OSError):
            if found := self.target():
                with socket.create_connection(found) as server:
                    self.connect(client, server)

    def connect(self, client: socket.socket, server: socket.socket) -> None:
        """Passes the bytes of one connection on, until it ends."""
        back = in_background(self.copy, server, client)
        self.copy(client, server)
        back.join()

    def copy(self, source: socket.socket, sink: socket.socket) -> None:
        copy(source, sink)

    def __enter__(self) -> "Proxy":
        return self

    def __exit__(self, *_: object) -> None:
        hang_up(self.listener)
        self.acceptor.join()
        for client in self.clients:
            hang_up(client)


def in_background(function: Callable[..., object], *arguments: object) -> threading.Thread:
    thread = threading.Thread(target=function, args=arguments, daemon=True)
    thread.start()
    return thread


def copy(source: socket.socket, sink: socket.socket) -> None:
    with suppress(OSError):
        while data := source.recv(1 << 16):
            sink.sendall(data)
    hang_up(sink)


def hang_up(connection: socket.socket) -> None:
    with suppress(OSError):
        connection.shutdown(socket.SHUT_RDWR)
