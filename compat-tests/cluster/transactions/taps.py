"""Brokers behind proxies that know requests from answers, and can hold either back."""

import collections
import socket
import threading
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from conformance.lib import wire
from conformance.lib.broker import connect
from lib.clients import PATIENCE, Reader
from lib.cluster import Cluster, Node, free_ports, until
from lib.commands import strom
from lib.proxy import Address, Proxy, hang_up, in_background


@dataclass
class Exchange:
    """A request on its connection, and its answer once the broker has sent that. Both begin with their size."""

    client: socket.socket
    server: socket.socket
    request: bytes
    answer: bytes = b""

    @property
    def api(self) -> wire.Api:
        return wire.api(int.from_bytes(self.request[4:6]))

    def fields(self) -> dict[str, Any]:
        """The body of the request."""
        version: int = int.from_bytes(self.request[6:8])
        client_id_length: int = max(int.from_bytes(self.request[12:14], signed=True), 0)
        has_tags: bool = self.api.header_version(version) == 2
        return self.api.decode_request(version, self.request[14 + client_id_length + has_tags :])

    def pass_on(self) -> None:
        """Gives the answer to the client, or the request to the broker if there is no answer yet."""
        with suppress(OSError):
            (self.client if self.answer else self.server).sendall(self.answer or self.request)


class Tap(Proxy):
    """The proxy in front of one broker. What it holds back also holds up the later messages of its connection."""

    def __init__(self, port: int, broker: Address) -> None:
        self.broker: Address = broker
        self.is_open: bool = True
        #: How many connections were refused since the last `close`.
        self.refusals: int = 0
        self.lock: threading.Lock = threading.Lock()
        #: The API that is held back, and whether its answers are, instead of its requests.
        self.rule: tuple[str, bool] | None = None
        self.backlog: list[Exchange] = []
        super().__init__(("127.0.0.1", port), self.admit)

    def hold_requests(self, api: str) -> None:
        self.rule = (api, False)

    def hold_answers(self, api: str) -> None:
        self.rule = (api, True)

    def held(self) -> list[Exchange]:
        with self.lock:
            return [exchange for exchange in self.backlog if self.matches(exchange)]

    def release(self) -> None:
        """Passes on what was held back, and holds back no more."""
        with self.lock:
            for exchange in self.backlog:
                exchange.pass_on()
            self.rule, self.backlog = None, []

    def drop(self) -> None:
        """Ends the connections on which something is held back, and holds back no more."""
        with self.lock:
            for exchange in self.backlog:
                hang_up(exchange.client)
            self.rule, self.backlog = None, []

    def close(self) -> None:
        """Refuses new connections."""
        self.is_open, self.refusals = False, 0

    def open(self) -> None:
        self.is_open = True

    def admit(self) -> Address | None:
        if self.is_open:
            return self.broker
        self.refusals += 1
        return None

    def connect(self, client: socket.socket, server: socket.socket) -> None:
        unanswered: collections.deque[bytes] = collections.deque()

        def pass_answers() -> None:
            for answer in frames(server):
                self.take(Exchange(client, server, unanswered.popleft(), answer))
            hang_up(client)

        for end in client, server:
            end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        back: threading.Thread = in_background(pass_answers)
        for request in frames(client):
            unanswered.append(request)
            self.take(Exchange(client, server, request))
        hang_up(server)
        back.join()

    def matches(self, exchange: Exchange) -> bool:
        return self.rule == (exchange.api.name, bool(exchange.answer))

    def take(self, exchange: Exchange) -> None:
        with self.lock:
            ways = {(held.client, bool(held.answer)) for held in self.backlog}
            if self.matches(exchange) or (exchange.client, bool(exchange.answer)) in ways:
                self.backlog.append(exchange)
            else:
                exchange.pass_on()


def frames(source: socket.socket) -> Iterator[bytes]:
    """The whole messages that arrive, until the connection ends."""
    with suppress(OSError), source.makefile("rb") as stream:
        while len(head := stream.read(4)) == 4:
            size: int = int.from_bytes(head)
            if len(body := stream.read(size)) < size:
                return
            yield head + body


class TappedCluster(Cluster):
    """Three brokers, each with a second listener behind a tap. Broker 1 is the only voter and the only coordinator.

    The brokers reach each other through the taps if `taps_peers` is set. Clients do if they begin at `tapped_bootstrap`.
    """

    def __init__(self, taps_peers: bool = False) -> None:
        super().__init__([])
        self.taps: dict[int, Tap] = {}
        ports: list[int] = list(free_ports(9))
        self.tapped_bootstrap: str = f"127.0.0.1:{ports[6]}"
        shared: list[str] = [
            f"controller.quorum.voters=1@127.0.0.1:{ports[6 if taps_peers else 0]}",
            f"inter.broker.listener.name={'TAPPED' if taps_peers else 'DIRECT'}",
            "listener.security.protocol.map=DIRECT:PLAINTEXT,TAPPED:PLAINTEXT",
            "strom.loops=1",
            "strom.quorum.growth.enable=false",
            "auto.leader.rebalance.enable=false",
            "transaction.state.log.num.partitions=1",
            "transaction.state.log.replication.factor=1",
            "transaction.state.log.min.isr=1",
            "offsets.topic.num.partitions=1",
        ]
        for number, (direct, tapped, door) in enumerate(zip(ports, ports[3:], ports[6:]), 1):
            own: list[str] = [
                f"node.id={number}",
                f"listeners=DIRECT://127.0.0.1:{direct},TAPPED://127.0.0.1:{tapped}",
                f"advertised.listeners=DIRECT://127.0.0.1:{direct},TAPPED://127.0.0.1:{door}",
            ]
            self.taps[number] = Tap(door, ("127.0.0.1", tapped))
            self.nodes.append(Node([*shared, *own], port=direct).start())
            if number == 1:
                self.await_coordinator()

    def await_coordinator(self) -> None:
        with connect(to=self.bootstrap) as connection:
            asked: dict[str, Any] = {"Key": "any", "KeyType": 1}
            until(lambda: connection.call("FindCoordinator", 1, asked)["NodeId"] == 1, "a coordinator", PATIENCE)

    def create(self, topic: str, replicas: str) -> None:
        """Creates a topic with one partition, on brokers such as "2:3"."""
        strom(self, "topic", "create", topic, "--replica-assignment", replicas)

    def elect(self, topic: str, leader: int) -> None:
        strom(self, "topic", "elect", f"{topic}:0", "--leader", str(leader))

    def state(self, transactional_id: str) -> str:
        """The state of a transaction at its coordinator, such as "PrepareAbort"."""
        with connect(to=self.bootstrap) as connection:
            answer: dict[str, Any] = connection.call("DescribeTransactions", 0, {"TransactionalIds": [transactional_id]})
        return answer["TransactionStates"][0]["TransactionState"]

    def await_completion(self, transactional_id: str) -> None:
        until(lambda: self.state(transactional_id).startswith("Complete"), "all markers are written", PATIENCE)

    def committed(self, topic: str, leader: int, start: int = 0) -> list[str]:
        """What a read_committed consumer gets of a topic in which no transaction is open."""
        with connect(to=self.node(leader).bootstrap) as connection:
            end: int = until(lambda: max(connection.list_offset(topic, -1)["Offset"], 0), "the end", PATIENCE)
        reader: Reader = Reader(self.bootstrap, [(topic, 0)], start=start)
        try:
            assert reader.read_to({(topic, 0): end}, PATIENCE), f"the reader does not come to the offset {end}"
        finally:
            reader.close()
        return [value.decode() for _, value in reader.records[topic, 0]]

    def reopen(self) -> None:
        """Undoes what a failed test has left in the taps."""
        for tap in self.taps.values():
            tap.drop()
            tap.open()

    def __exit__(self, *reason: object) -> None:
        for tap in self.taps.values():
            tap.__exit__()
        super().__exit__(*reason)
