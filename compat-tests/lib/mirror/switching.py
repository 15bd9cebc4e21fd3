"""Runs `strom mirror switch` or `reuse`, and acts between two of its steps."""

import itertools
import json
import socket
import struct
import subprocess
from collections.abc import Callable, Iterator
from contextlib import ExitStack, suppress

from lib import commands
from lib.proxy import Proxy, hang_up, in_background
from lib.strom import binary

INCREMENTAL_ALTER_CONFIGS: int = 44
CONTROL_SWITCH: int = 10078
# The numbers of SwitchAction.swift.
ACTIONS: dict[str, int] = {"drain": 3, "close": 4, "replace": 5, "follow": 6, "standBy": 7, "decideToOpen": 9, "noteForks": 11}
STEPS: list[str] = ["drain", "close", "decideToOpen", "noteForks", "open", "follow", "standBy"]


def is_step(request: bytes, step: str) -> bool:
    """Whether a request takes the step, and does not only validate it; the step `open` opens the first topic."""
    key, _, _, length = struct.unpack_from(">hhih", request)
    if step == "open":
        return key == INCREMENTAL_ALTER_CONFIGS and b"strom.mirror.topic.id" in request
    if key != CONTROL_SWITCH:
        return False
    body: bytes = request[10 + max(length, 0) + 1:]
    # The action, an id, the peer with its length, another id, and ValidateOnly.
    return body[0] == ACTIONS[step] and not body[17 + body[17] + 16]


def frames(connection: socket.socket) -> Iterator[bytes]:
    with suppress(OSError), connection.makefile("rb") as stream:
        while len(size := stream.read(4)) == 4:
            yield size + stream.read(int.from_bytes(size))


class StepWatch(Proxy):
    """Stands for a node, and calls `act` when that has taken a step, before the command hears of it.

    `ports` has the port of each node's watch, which takes the place of the node's own in all answers.
    """

    def __init__(self, node, step: str, act: Callable[[], None], ports: dict[int, int]):
        self.step, self.act, self.ports = step, act, ports
        super().__init__(("127.0.0.1", 0), lambda: ("127.0.0.1", node.port))
        ports[node.port] = self.listener.getsockname()[1]

    def connect(self, client: socket.socket, server: socket.socket) -> None:
        taken: list[bool] = []

        def answer() -> None:
            with suppress(OSError):
                for frame in frames(server):
                    if taken and taken.pop():
                        self.act()
                    for host, (own, watched) in itertools.product((b"localhost", b"127.0.0.1"), self.ports.items()):
                        frame = frame.replace(host + own.to_bytes(4), host + watched.to_bytes(4))
                    client.sendall(frame)
            hang_up(client)

        back = in_background(answer)
        with suppress(OSError):
            for frame in frames(client):
                if is_step(frame[4:], self.step):
                    taken.append(True)
                server.sendall(frame)
        hang_up(server)
        back.join()


def watched(cluster, step: str, act: Callable[[], None], stack: ExitStack) -> str:
    """The addresses at which a cluster is watched."""
    ports: dict[int, int] = {}
    for node in getattr(cluster, "nodes", [cluster]):
        stack.enter_context(StepWatch(node, step, act, ports))
    return ",".join(f"127.0.0.1:{port}" for port in ports.values())


def interrupted(verb: str, source, target, step: str, act: Callable[[subprocess.Popen], None], *options: str) -> tuple[int, str]:
    """Runs the command, calls `act` with its process once after a step, and returns its exit code and what it has said."""
    pending: list[bool] = [True]

    def once() -> None:
        if pending and pending.pop():
            act(running)

    with ExitStack() as stack:
        line: list[str] = [binary(), "mirror", verb, "--from", watched(source, step, once, stack), "-b", watched(target, step, once, stack), *options]
        with subprocess.Popen(line, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as running:
            try:
                said: str = running.communicate(timeout=180)[0]
            finally:
                running.kill()
    assert not pending, f"the command has not come to the step {step}: {said}"
    return running.returncode, said


def killed_after(step: str, source, target, *options: str, verb: str = "switch") -> None:
    interrupted(verb, source, target, step, subprocess.Popen.kill, *options)


def switch(primary, standby, *options: str, code: int = 0):
    """The report of a switch, or its complaint if it must end with another `code` than 0."""
    told: str = commands.strom(standby, "mirror", "switch", "--from", primary.bootstrap, "--json", *options, code=code, seconds=180)
    return told if code else json.loads(told)


def has_members(cluster, group: str) -> bool:
    return bool(json.loads(commands.strom(cluster, "group", "describe", group, "--json"))[0]["members"])
