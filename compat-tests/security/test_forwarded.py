"""An OffsetFetch that a broker forwards to the coordinator."""

from conformance.lib.broker import Connection
from lib.cluster import Cluster, Node, free_ports, until
from security.plain import AUTHORIZER
from security.scram import at, own_login, scram

TOPIC, GROUP, CLUSTER = 2, 3, 4
DESCRIBE, CLUSTER_ACTION = 8, 9
TOPIC_REFUSED, GROUP_REFUSED = 29, 30
USERS = ",".join(f"SCRAM-SHA-256=[name={name},password={name}-secret]" for name in ("admin", "alice"))
SETTINGS = ["sasl.enabled.mechanisms=SCRAM-SHA-256", f"strom.add.scram={USERS}", AUTHORIZER, *own_login("inside"),
            "inter.broker.listener.name=INSIDE", "controller.listener.names=CONTROLLER",
            "listener.security.protocol.map=INSIDE:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
            "super.users=User:admin;User:ANONYMOUS", "offsets.topic.replication.factor=1"]


def logged_in(node: Node, user: str, software: str = "librdkafka") -> Connection:
    connection = at(node.port)
    connection.call("ApiVersions", 3, {"ClientSoftwareName": software, "ClientSoftwareVersion": "2.0"})
    assert scram(connection, user) == 0
    return connection


def allow(admin: Connection, user: str, operation: int, kind: int, name: str) -> None:
    acl = {"ResourceType": kind, "ResourceName": name, "ResourcePatternType": 3, "Principal": f"User:{user}", "Host": "*",
           "Operation": operation, "PermissionType": 3}
    assert admin.call("CreateAcls", 1, {"Creations": [acl]})["Results"][0]["ErrorCode"] == 0


def fetch(connection: Connection, topics: list[str] | None = None) -> dict:
    named = topics and [{"Name": name, "PartitionIndexes": [0]} for name in topics]
    return connection.call("OffsetFetch", 9, {"Groups": [{"GroupId": "g", "Topics": named}]})["Groups"][0]


def commit(cluster: Cluster, topics: list[str]) -> Node | None:
    """Returns the coordinator, if it has taken the offsets."""
    rows = [{"Name": name, "Partitions": [{"PartitionIndex": 0, "CommittedOffset": 7}]} for name in topics]
    with logged_in(cluster.nodes[0], "admin") as admin:
        owner = cluster.node(admin.call("FindCoordinator", 2, {"Key": "g"})["NodeId"])
    with logged_in(owner, "admin") as admin:
        answer = admin.call("OffsetCommit", 5, {"GroupId": "g", "Topics": rows})
    return None if any(topic["Partitions"][0]["ErrorCode"] for topic in answer["Topics"]) else owner


def test_forwarded_offsets_obey_the_rights_of_the_client() -> None:
    """The brokers' own user has nothing but CLUSTER_ACTION."""
    ports = list(free_ports(2))
    with Cluster([]) as cluster:
        for number, port in enumerate(ports, 1):
            own = [f"node.id={number}", f"listeners=INSIDE://127.0.0.1:0,CONTROLLER://127.0.0.1:{port}"]
            cluster.nodes.append(Node([*SETTINGS, *own, f"controller.quorum.voters=1@127.0.0.1:{ports[0]}"]).start())
        with logged_in(cluster.nodes[0], "admin") as admin:
            allow(admin, "node", CLUSTER_ACTION, CLUSTER, "kafka-cluster")
            wishes = [{"Name": name, "NumPartitions": 1, "ReplicationFactor": 1} for name in ("open", "secret")]
            admin.call("CreateTopics", 4, {"timeoutMs": 10000, "Topics": wishes})
            owner = until(lambda: commit(cluster, ["open", "secret"]), "a commit")
            with logged_in(cluster.others(owner.node)[0], "alice") as alice:
                assert fetch(alice)["ErrorCode"] == GROUP_REFUSED
                allow(admin, "alice", DESCRIBE, TOPIC, "open")
                allow(admin, "alice", DESCRIBE, GROUP, "g")
                until(lambda: fetch(alice)["ErrorCode"] == 0, "the right counts")
                assert [topic["Name"] for topic in fetch(alice)["Topics"]] == ["open"]
                rows = [topic["Partitions"][0] for topic in fetch(alice, ["open", "secret"])["Topics"]]
                assert [(row["CommittedOffset"], row["ErrorCode"]) for row in rows] == [(7, 0), (-1, TOPIC_REFUSED)]
        with logged_in(owner, "alice", "strom-peer") as named_like_a_node:
            until(lambda: fetch(named_like_a_node)["ErrorCode"] == 0, "the right counts at the coordinator")
            assert [topic["Name"] for topic in fetch(named_like_a_node)["Topics"]] == ["open"]
