"""A cluster with logins and ACLs."""

import contextlib

from lib.api import SERVED, Api
from lib.cluster import Cluster, Node, free_ports, until

from .tools import column

CLIENT = {"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "PLAIN", "sasl.username": "admin",
          "sasl.password": "secret"}
SETTINGS = [
    *SERVED, "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512", "sasl.mechanism.inter.broker.protocol=PLAIN",
    "security.inter.broker.protocol=SASL_PLAINTEXT", "super.users=User:admin", "auto.leader.rebalance.enable=false",
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "offsets.topic.num.partitions=3",
    # The controller would give this topic its third replica back while a case empties a broker.
    "offsets.topic.replication.factor=2",
    "listener.name.sasl_plaintext.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule "
    'required username="admin" password="secret" user_admin="secret" user_bob="bob" user_carol="carol";',
]


@contextlib.contextmanager
def three_brokers(*more: str):
    ports = dict(enumerate(free_ports(3), 1))
    voters = "controller.quorum.voters=" + ",".join(f"{n}@127.0.0.1:{port}" for n, port in ports.items())
    nodes = [Node([*SETTINGS, *more, voters, f"node.id={n}", f"listeners=SASL_PLAINTEXT://127.0.0.1:{port}"])
             for n, port in ports.items()]
    with Cluster(nodes) as cluster:
        cluster.start()
        until(lambda: column(admin(cluster).get("/cluster")["nodes"], "state") == ["up"] * 3, "three nodes")
        yield cluster


def admin(cluster):
    return Api(cluster.node(1), "admin:secret")


def allow(api, user, *rights):
    acls = [dict(zip(("operation", "resource_type", "name"), right.split()), principal=user) for right in rights]
    return api.post("/acls", {"acls": acls}, status=201)
