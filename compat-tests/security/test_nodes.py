"""What nodes use among themselves is closed to clients, also while a node starts."""
import shutil
import signal
import socket
import struct
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from functools import partial
from pathlib import Path

from conformance.lib.broker import Connection, expect
from lib.cluster import Cluster, Node, free_ports, until
from lib.commands import strom
from lib.strom import NotReady
from security.plain import AUTHORIZER, LOGIN_FAILED, NONE, UNKNOWN_TOPIC
from security.scram import SCRAM, add, at, attempt, is_closed_by, logged_in, own_login, properties, scram

CONTROLLER = ["controller.listener.names=CONTROLLER", "listener.security.protocol.map=CLIENT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT"]
OPEN = [AUTHORIZER, "allow.everyone.if.no.acl.found=true"]
FOR_CONTROLLER = ["Vote", "BeginQuorumEpoch", "EndQuorumEpoch", "FetchSnapshot", "Envelope", "AlterPartition", "BrokerRegistration",
                  "BrokerHeartbeat", "AllocateProducerIds", "ControllerRegistration", "AssignReplicasToDirs", "UpdateRaftVoter"]


def remove(connection: Connection, user: str) -> dict:
    return connection.call("AlterUserScramCredentials", 0, {"Deletions": [{"Name": user, "Mechanism": 1}]})["Results"][0]


def test_the_login_of_the_settings_counts_only_between_nodes() -> None:
    inside, = free_ports(1)
    settings = [*SCRAM, f"listeners=OUTSIDE://127.0.0.1:0,INSIDE://127.0.0.1:{inside}", "inter.broker.listener.name=INSIDE",
                "listener.security.protocol.map=OUTSIDE:SASL_PLAINTEXT,INSIDE:SASL_PLAINTEXT", *own_login("inside", "outside")]
    with Node(settings) as broker, logged_in(inside, "node") as admin:
        expect(attempt(broker, "node"), LOGIN_FAILED)
        with logged_in(broker.port, "alice") as alice:
            assert is_closed_by(lambda: alice.call("Vote", 0))
        add(broker, admin, "node")
        refusal = remove(admin, "node")
        assert refusal["ErrorCode"] and "listener.name.inside.scram-sha-256.sasl.jaas.config" in refusal["ErrorMessage"], refusal
        expect(remove(admin, "alice")["ErrorCode"], NONE)
        with at(inside) as stranger:
            assert is_closed_by(lambda: stranger.call("Metadata", 1))
        assert broker.says("a client sent a request without authentication", 60)


def test_a_listener_for_clients_does_not_serve_the_controller() -> None:
    port, = free_ports(1)
    shared = [*SCRAM, *CONTROLLER, *own_login("client", "controller")]
    first = Node([*shared, f"listeners=CLIENT://127.0.0.1:0,CONTROLLER://127.0.0.1:{port}"])
    with Cluster([first.start()]) as cluster:
        for name in FOR_CONTROLLER:
            with logged_in(first.port, "alice") as alice:
                assert is_closed_by(partial(alice.call, name, 2 if name == "AlterPartition" else 0)), name
        locate_nodes = struct.pack(">hhih", 10040, 0, 1, 0) + b"\0\1" + struct.pack(">i", 2) + b"\1\0\0\0"
        for listener in first.port, port:
            with logged_in(listener, "alice") as alice:
                alice.send_frame(locate_nodes)
                assert is_closed_by(alice.receive_frame) == (listener != port)

        def fetch(connection: Connection, epoch: int) -> dict:
            partition = {"Partition": 0, "CurrentLeaderEpoch": epoch, "LastFetchedEpoch": 0, "PartitionMaxBytes": 1 << 20}
            topics = [{"Topic": "__cluster_metadata", "Partitions": [partition]}]
            answer = connection.call("Fetch", 12, {"ClusterId": first.cluster, "MaxBytes": 1 << 20, "Topics": topics})
            return answer["Responses"][0]["Partitions"][0]

        with logged_in(port, "node") as node, logged_in(first.port, "alice") as alice:
            epoch = fetch(node, 0)["CurrentLeader"]["LeaderEpoch"]
            assert b"alice" in fetch(node, epoch)["Records"]
            expect(fetch(alice, epoch)["ErrorCode"], UNKNOWN_TOPIC)
            alice.call("ApiVersions", 3, {"ClientSoftwareName": "strom-peer", "ClientSoftwareVersion": "1"})
            assert not fetch(alice, epoch)["Records"]
        # This one is sent on to the controllers' listener, and logs in there although it has no such listener.
        cluster.nodes.append(Node([*shared, "process.roles=broker", "listeners=CLIENT://127.0.0.1:0"], ["--join", first.bootstrap]).start())


def test_a_starting_node_judges_no_client() -> None:
    ports = list(free_ports(6))
    voters = ",".join(f"{number}@127.0.0.1:{port}" for number, port in enumerate(ports[3:], 1))
    shared = [*SCRAM, *CONTROLLER, *OPEN, *own_login("client", "controller"), "super.users=User:node", f"controller.quorum.voters={voters}"]
    nodes = [Node([*shared, f"node.id={n + 1}", f"listeners=CLIENT://127.0.0.1:{ports[n]},CONTROLLER://127.0.0.1:{ports[n + 3]}"])
             for n in range(3)]
    late, clients, controller = nodes[2], ports[2], ports[5]
    with Cluster(nodes) as cluster, ThreadPoolExecutor() as pool, ExitStack() as connections:
        cluster.start()
        with logged_in(ports[0], "alice") as alice:
            add(late, alice, "bob")
            late.end()
            add(nodes[0], alice, "carol")
            expect(remove(alice, "bob")["ErrorCode"], NONE)
        for node in nodes[:2]:
            node.end(signal.SIGKILL)
        starts = [pool.submit(late.start)]
        until(lambda: socket.create_connection(("127.0.0.1", controller)).close() or True, "the node listens", 60)
        try:
            for port, user in (clients, "alice"), (clients, "bob"), (clients, "carol"), (controller, "carol"):
                with at(port) as connection:
                    assert is_closed_by(partial(scram, connection, user)), (port, user)
            with logged_in(controller, "alice") as alice, logged_in(controller, "node") as peer:
                assert is_closed_by(lambda: alice.call("BeginQuorumEpoch", 0))
                peer.call("BeginQuorumEpoch", 0)
            # Nodes may each have a user of their own, so the old metadata counts here until there is newer.
            alice, bob = (connections.enter_context(logged_in(controller, user)) for user in ("alice", "bob"))
        finally:
            for start in starts + [pool.submit(node.start) for node in nodes[:2]]:
                start.result()
        alice.call("DescribeCluster", 0)
        assert is_closed_by(lambda: bob.call("DescribeCluster", 0))
        expect(attempt(late, "carol"), NONE)
        expect(attempt(late, "bob"), LOGIN_FAILED)


def test_nodes_that_are_no_super_users_still_form_a_cluster() -> None:
    with Cluster.configured(2, OPEN) as cluster:
        assert "super.users lacks the principal of this node" in Path(cluster.nodes[0].home, "log").read_text(encoding="utf-8")


def test_a_first_broker_without_a_login_says_so() -> None:
    alone = [*SCRAM, "listeners=SASL_PLAINTEXT://127.0.0.1:0"]
    login, key = own_login("sasl_plaintext"), "listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config"
    first = Node(alone)
    with Cluster([first.start()]) as cluster:
        admin = properties(first.home, "SCRAM-SHA-256", "alice", "alice-secret")
        strom("user", "add", "node", "-b", first.bootstrap, "--command-config", admin, text="node-secret\n")
        second = Node([*alone, *login], ["--join", first.bootstrap])
        try:
            cluster.nodes.append(second.start())
            raise AssertionError("the second node has joined")
        except NotReady as refusal:
            shutil.rmtree(second.home)
            assert f"node 1 cannot log in to other nodes: {key}" in str(refusal), refusal
        first.settings = [*SCRAM, f"listeners=SASL_PLAINTEXT://{first.bootstrap}", *login]
        first.restart()
        cluster.join([*alone, *login])
        strom("topic", "create", "orders", "--partitions", "2", "-b", first.bootstrap, "--command-config", admin)
        for partition in "01":
            strom("produce", "orders", "--partition", partition, "-b", first.bootstrap, "--command-config", admin, text="one\n")
        # A cluster that has grown without the login:
        first.settings.pop()
        first.restart()
        until(lambda: key in strom("cluster", "status", "-b", first.bootstrap, "--command-config", admin), "the status names the setting")
