"""A broker that is cut off from the controller, while the other replicas are not."""

import contextlib
import signal
import socket
import tempfile

from conformance.lib.broker import connect
from conformance.lib.cluster import configure
from conformance.separate import allow_everything, node, values_of
from lib.cluster import free_ports, until
from lib.commands import strom
from lib.diskless import small_disk
from lib.proxy import Proxy, hang_up

from .partitions import await_state, copied, put
from .test_separate import INTERNAL, OFTEN

SESSION = ["broker.session.timeout.ms=2000", "broker.heartbeat.interval.ms=200"]
FIRST = b"strom-1"
EXPIRING = {"retention.bytes": "1", "segment.ms": "1"}
COMPACTED = {"cleanup.policy": "compact", "segment.ms": "1", "min.cleanable.dirty.ratio": "0"}


class Link(Proxy):
    """The way to the controller. The first request of a connection names the node that has made it."""

    def __init__(self, port):
        self.is_cut, self.of_first = False, []
        super().__init__(("127.0.0.1", 0), lambda: ("localhost", port))
        self.port = self.listener.getsockname()[1]

    def serve(self, client):
        if FIRST in client.recv(100, socket.MSG_PEEK):
            self.of_first.append(client)
            if self.is_cut:
                return hang_up(client)
        super().serve(client)

    def cut_first_broker(self):
        self.is_cut = True
        for client in self.of_first:
            hang_up(client)


def broker_of(number, controller_port, home):
    listeners = f"PLAINTEXT://localhost:{next(free_ports(1))},NODES://localhost:{next(free_ports(1))}"
    own = {"process.roles": "broker", "inter.broker.listener.name": "NODES", "listeners": listeners}
    return node(number, values_of([*INTERNAL, *OFTEN, *SESSION]) | own, controller_port, home)


def first_offset(connection, topic):
    start = connection.list_offset(topic, -2)["Offset"]
    return next((record.offset for batch in connection.fetch(topic, start)["batches"] if not batch.control for record in batch.records), start)


def is_cleaned(connection, topic, beyond=0):
    put(connection, topic, b"key", b"value")
    return first_offset(connection, topic) > beyond


def test_only_a_broker_whose_fellow_replicas_have_no_controller_either_goes_by_old_settings():
    port = next(free_ports(1))
    with contextlib.ExitStack() as stack:
        home = stack.enter_context(tempfile.TemporaryDirectory())
        stack.enter_context(small_disk(home, 256))
        with open(f"{home}/other", "wb") as other:
            other.write(bytes(130 << 20))
        link = stack.enter_context(Link(port))
        own = values_of(SESSION) | {"process.roles": "controller", "listeners": f"CONTROLLER://localhost:{port}",
                                    "advertised.listeners": f"CONTROLLER://localhost:{link.port}"}
        controller = stack.enter_context(node(100, own, link.port))
        brokers = cut, second, third = [stack.enter_context(broker_of(number, link.port, home)) for number in (1, 2, 3)]
        allow_everything(controller, brokers)
        to_cut, to_second = (stack.enter_context(connect(to=each.bootstrap)) for each in (cut, second))
        kept = {"expiring": EXPIRING, "compacted": COMPACTED}
        for name, settings in kept.items():
            copied(to_cut, [2, 1, 3], name, settings)
        copied(to_cut, [1], "own", EXPIRING)
        for each in to_cut, to_second:
            for name in "expiring", "compacted", "own":
                each.await_leaders(name)

        link.cut_first_broker()
        configure(to_second, "retention.bytes", -1, 2, "expiring")
        configure(to_second, "cleanup.policy", "delete", 2, "compacted")
        for name in kept:
            await_state(second, name, second, [second, third])
        # The cut broker alone has "own", so that shows when it has gone by old settings.
        for _ in range(3):
            for name in kept:
                put(to_second, name, b"key", b"value")
            end = to_cut.list_offset("own", -1)["Offset"]
            until(lambda: is_cleaned(to_cut, "own", end), "retention without a controller", pause=0.1)

        link.is_cut = False
        for name in kept:
            await_state(second, name, second, brokers)
            strom(second, "topic", "elect", f"{name}:0", "--leader", "1")
        assert {name: first_offset(to_cut, name) for name in kept} == {"expiring": 0, "compacted": 0}

        for name, settings in kept.items():
            copied(to_cut, [1, 2, 3], f"{name}-too", settings)
            for each in brokers:
                await_state(each, f"{name}-too", cut, brokers)
        controller.end(signal.SIGKILL)
        for name in kept:
            until(lambda: is_cleaned(to_cut, f"{name}-too"), f"{name} without a quorum", pause=0.1)
