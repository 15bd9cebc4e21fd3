"""The schema registry in the broker: real serializers, failover, other writers, rights and the restore."""

import json
import signal
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from confluent_kafka import Consumer, Producer
from confluent_kafka.admin import AdminClient
from lib.cluster import until
from lib.commands import strom
from lib.strom import Broker

from .content_types import negotiates
from .rest import SERVED, ask, done, name_of, partition, refusal, register, schema
from .serializers import round_trips


def test_one_broker(broker_with):
    """Only a write creates the topic; serializers work; a kill loses nothing."""
    broker = broker_with(SERVED)
    negotiates(broker)
    assert done(broker, "GET", "/subjects") == []
    assert ask(broker, "DELETE", "/subjects/none")[0] == 404
    assert partition(broker) is None
    round_trips(broker, broker, "orders")
    subjects, last = done(broker, "GET", "/subjects"), register(broker, "last")
    broker.restart(signal.SIGKILL)
    assert name_of(broker, last) == "last" and register(broker, "next") == last + 1
    assert set(done(broker, "GET", "/subjects")) == {*subjects, "last", "next"}


def test_failover(cluster_of):
    """The topic gains replicas as brokers join; its leader is killed while clients register through the others."""
    cluster = cluster_of(1, SERVED)
    ids = {"first": register(cluster.nodes[0], "first")}
    cluster.join(SERVED)
    cluster.join(SERVED)
    until(lambda: len(partition(cluster).isrs) == 3, "three replicas")
    until(lambda: strom("cluster", "quorum", "--json", "-b", cluster.bootstrap).count('"voter"') == 3, "voters")
    leader = partition(cluster).leader
    victim, others = next(node for node in cluster.nodes if node.node == leader), cluster.others(leader)
    round_trips(*others, "before")

    def write(client):
        for number in range(30):
            if (client, number) == (0, 10):
                victim.end(signal.SIGKILL)
            name = f"n{client}_{number}"
            ids[name] = until(lambda name=name: register(others[client % 2], name), "a registration")
            assert done(others[client % 2], "GET", f"/subjects/{name}/versions") == [1]

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(write, range(4)))
    assert len(set(ids.values())) == len(ids) and max(ids.values()) < 1000, ids
    round_trips(*others, "after")
    victim.start()
    for node in cluster.nodes:
        assert {name_of(node, number): number for number in ids.values()} == ids


def test_without_replica(cluster_of):
    """A broker without a replica answers, through a leader without a listener for HTTP."""
    cluster = cluster_of(1)
    strom("topic", "create", "_schemas", "--partitions", "1", "--config", "cleanup.policy=compact", "-b", cluster.bootstrap)
    second = cluster.join(SERVED)
    number = register(second, "far")
    assert name_of(second, number) == "far" and partition(cluster).replicas == [cluster.nodes[0].node]
    done(second, "DELETE", "/subjects/far")
    done(second, "DELETE", "/subjects/far?permanent=true")
    assert ask(second, "GET", f"/schemas/ids/{number}")[0] == 404


def test_compaction(broker_with):
    """The id of a schema that is deleted for good is not given again, after compaction and a restart."""
    broker = broker_with([*SERVED, "log.cleaner.backoff.ms=100"])
    kept, gone = register(broker, "kept"), register(broker, "forgotten")
    done(broker, "DELETE", "/subjects/forgotten")
    done(broker, "DELETE", "/subjects/forgotten?permanent=true")
    eager = ["segment.ms=1", "delete.retention.ms=1", "min.cleanable.dirty.ratio=0"]
    strom("config", "set", "--topic", "_schemas", *eager, "-b", broker.bootstrap)
    levels = ["NONE", "FULL"]

    def is_compacted():
        levels.reverse()
        done(broker, "PUT", "/config/kept", {"compatibility": levels[0]})
        return not any(b'"forgotten","version":1,' in log.read_bytes() for log in Path(broker.data).glob("_schemas-0/*.log"))

    until(is_compacted, "the end of the version and its tombstone", 120)
    broker.restart()
    assert name_of(broker, kept) == "kept" and ask(broker, "GET", f"/schemas/ids/{gone}")[0] == 404
    assert register(broker, "new") == gone + 1


def test_other_writer(broker_with):
    """Records of Kafka's clients count, bad ones are skipped, and another registry's group stops changes."""
    broker = broker_with([*SERVED, "group.initial.rebalance.delay.ms=0"])
    register(broker, "own")
    producer = Producer({"bootstrap.servers": broker.bootstrap, "compression.type": "gzip"})
    key = {"keytype": "SCHEMA", "subject": "foreign", "version": 1, "magic": 1}
    value = {"subject": "foreign", "version": 1, "id": 500, **schema("foreign"), "deleted": False}
    producer.produce("_schemas", key="{", value="nonsense")
    producer.produce("_schemas", key=json.dumps(key), value=json.dumps(value))
    assert producer.flush(20) == 0
    assert name_of(broker, 500) == "foreign" and register(broker, "later") == 501
    assert broker.says("skipping a record of _schemas")
    member = Consumer({"bootstrap.servers": broker.bootstrap, "group.id": "schema-registry"})
    member.subscribe(["_schemas"])
    until(lambda: (member.poll(0.1), member.assignment())[1], "a member")
    assert "schema-registry" in refusal(broker, "refused") and register(broker, "later") == 501
    member.close()
    assert until(lambda: register(broker, "refused"), "a change") == 502


def test_other_topic(broker_with):
    """A deleted topic takes the schemas along but not their ids, and an unfit one is refused."""
    broker = broker_with(SERVED)
    number, at = register(broker, "old"), ["-b", broker.bootstrap]
    admin = AdminClient({"bootstrap.servers": broker.bootstrap})
    for options, reason in [(["2", "--config", "cleanup.policy=compact"], "2 partitions"), (["1"], "cleanup.policy")]:
        admin.delete_topics(["_schemas"])["_schemas"].result(20)
        assert ask(broker, "GET", f"/schemas/ids/{number}")[0] == 404
        strom("topic", "create", "_schemas", "--partitions", *options, *at)
        assert reason in refusal(broker, "new")
    strom("config", "set", "--topic", "_schemas", "cleanup.policy=compact", *at)
    assert name_of(broker, register(broker, "new")) == "new" and done(broker, "GET", "/subjects") == ["new"]
    assert register(broker, "new") > number


def test_rights(broker_with):
    """The ACLs of a topic hold for its subjects."""
    users = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="secret" user_ada="secret";'
    protected = [
        "listeners=SASL_PLAINTEXT://127.0.0.1:0", "sasl.enabled.mechanisms=PLAIN", "super.users=User:admin",
        f"listener.name.sasl_plaintext.plain.sasl.jaas.config={users}",
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    ]
    broker = broker_with([*SERVED, *protected])
    login = Path(broker.home, "admin.properties")
    login.write_text("security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.username=admin\nsasl.password=secret\n")
    strom("acl", "add", "--allow", "ada", "--operation", "write", "--topic", "orders", "-b", broker.bootstrap,
          "--command-config", str(login))
    hidden = register(broker, "hidden", "admin")
    own = done(broker, "POST", "/subjects/orders-value/versions", schema("Order"), "ada")["id"]
    assert done(broker, "GET", "/subjects", user="ada") == ["orders-value"]
    done(broker, "GET", f"/schemas/ids/{own}", user="ada")
    assert ask(broker, "GET", "/subjects")[0] == 401
    assert ask(broker, "GET", f"/schemas/ids/{hidden}", user="ada")[0] in (403, 404)
    referring = {"schema": '["null","hidden"]', "references": [{"name": "hidden", "subject": "hidden", "version": 1}]}
    for method, path, body in [
        ("POST", "/subjects/hidden/versions", schema("hidden")), ("POST", "/subjects/orders-key/versions", referring),
        ("DELETE", "/subjects/orders-value", None), ("PUT", "/config", {"compatibility": "NONE"}),
    ]:
        assert ask(broker, method, path, body, "ada")[1].get("error_code") == 40301, (method, path)


def test_restore():
    """`strom cluster restore` brings back schemas and settings, and no id of a schema that it lacks is given again."""
    with tempfile.TemporaryDirectory(prefix="strom-test-") as folder:
        settings = [*SERVED, f"strom.tier=file://{folder}", "strom.tier.catalog.interval.ms=1000"]
        command = ["cluster", "restore", "--from", f"file://{folder}"]
        with Broker(settings) as old:
            kept, gone = register(old, "kept"), register(old, "gone")
            done(old, "DELETE", "/subjects/gone")
            done(old, "DELETE", "/subjects/gone?permanent=true")
            done(old, "PUT", "/config/kept", {"compatibility": "FULL_TRANSITIVE"})
            long = {"schema": json.dumps({"type": "record", "name": "Long", "doc": "long " * 1000, "fields": []})}
            large = done(old, "POST", "/subjects/kept-large/versions", long)["id"]
            strom("config", "set", "--topic", "_schemas", "max.message.bytes=2345", "-b", old.bootstrap)
            for name, text in [("schemas", b"kept-large"), ("metadata", b"max.message.bytes")]:
                pages = f"*/*/{name}/[0-9]*"
                until(lambda pages=pages, text=text: any(text in page.read_bytes() for page in Path(folder).glob(pages)), "the page")
            new = Broker(settings)
            strom(*command, "--data-dir", new.data)
            lost = register(old, "lost")
        with new:
            assert name_of(new, kept) == "kept" and name_of(new, large) == "Long"
            assert done(new, "GET", "/subjects") == ["kept", "kept-large"]
            assert done(new, "GET", "/config/kept")["compatibilityLevel"] == "FULL_TRANSITIVE"
            assert register(new, "new") > lost > gone
