"""Runs `strom mirror switch` or `reuse`, and acts between two of its steps."""

import json
import socket
import struct
import subprocess
from collections.abc import Callable
from contextlib import suppress

from lib import commands
from lib.proxy import Address, Proxy, hang_up, in_background
from lib.strom import binary

CONTROL_SWITCH: int = 10078
# The numbers of SwitchAction.swift.
ACTIONS: dict[str, int] = {"drain": 3, "close": 4, "replace": 5, "follow": 6, "standBy": 7, "decideToOpen": 9, "noteForks": 11}
STEPS: list[str] = ["drain", "close", "decideToOpen", "noteForks", "follow", "standBy"]


def is_step(request: bytes, step: str) -> bool:
    """Whether a request takes the step, and does not only validate it."""
    key, _, _, length = struct.unpack_from(">hhih", request)
    if key != CONTROL_SWITCH:
        return False
    body: bytes = request[10 + max(length, 0) + 1:]
    # The action, an id, the peer with its length, another id, and ValidateOnly.
    return body[0] == ACTIONS[step] and not body[17 + body[17] + 16]


class StepWatch(Proxy):
    """Stands for a cluster's address, and calls `act` when the cluster has taken a step, before the command hears of that."""

    def __init__(self, cluster, step: str, act: Callable[[], None]):
        self.cluster, self.step, self.act = cluster, step, act
        super().__init__(("127.0.0.1", 0), self.running_node)
        self.bootstrap: str = f"127.0.0.1:{self.listener.getsockname()[1]}"

    def running_node(self) -> Address:
        nodes: list = getattr(self.cluster, "nodes", [self.cluster])
        return "127.0.0.1", next(node for node in nodes if node.process.poll() is None).port

    def connect(self, client: socket.socket, server: socket.socket) -> None:
        taken: list[bool] = []

        def answer() -> None:
            with suppress(OSError):
                while data := server.recv(1 << 16):
                    if taken and taken.pop():
                        self.act()
                    client.sendall(data)
            hang_up(client)

        back = in_background(answer)
        with suppress(OSError), client.makefile("rb") as requests:
            while len(size := requests.read(4)) == 4:
                request: bytes = requests.read(int.from_bytes(size))
                if is_step(request, self.step):
                    taken.append(True)
                server.sendall(size + request)
        hang_up(server)
        back.join()


def interrupted(verb: str, source, target, step: str, act: Callable[[subprocess.Popen], None], *options: str) -> tuple[int, str]:
    """Runs the command, calls `act` with its process once after a step, and returns its exit code and what it has said."""
    pending: list[bool] = [True]

    def once() -> None:
        if pending and pending.pop():
            act(running)

    with StepWatch(source, step, once) as first, StepWatch(target, step, once) as second:
        line: list[str] = [binary(), "mirror", verb, "--from", first.bootstrap, "-b", second.bootstrap, *options]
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
