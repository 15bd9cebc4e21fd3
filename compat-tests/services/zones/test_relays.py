"""What clients and operators see of relays, with three brokers on loopback."""

import contextlib
import subprocess
import tempfile

import pytest
from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient
from conformance.lib.broker import Connection
from lib import commands
from lib.cluster import free_range, relay_settings, until
from lib.collector import ADMIN, scrape
from lib.diskless import Nodes, refuses
from lib.stores import SlowStore
from lib.zones import clients
from lib.zones.brokers import carried, on_loopback, total
from lib.zones.clients import options

KIB = 1024


@pytest.fixture(scope="module")
def cluster():
    with on_loopback() as nodes:
        yield nodes


@pytest.fixture
def slow_store():
    with SlowStore() as store:
        yield store


def create(cluster, topic, more=""):
    cluster.strom(f"topic create {topic} -p 6 -c diskless.enable=true {more}")


def leaders(settings, topic):
    return {each.leader for each in AdminClient(settings).list_topics(topic, 30).topics[topic].partitions.values()}


def await_suggestion(cluster, *words):
    until(lambda: any(all(word in str(each) for word in words) for each in cluster.json("cluster status")["suggestions"]), str(words), pause=0.3)


def test_only_diskless_partitions_in_other_zones_have_stand_ins(cluster):
    create(cluster, "stand-ins")
    cluster.strom("topic create classic -p 6")
    until(lambda: leaders(options(cluster, "b"), "stand-ins") == {1_002_001, 2, 1_002_003}, "the stand-ins")
    until(lambda: leaders(options(cluster, "b"), "classic") == leaders(options(cluster, None), "stand-ins") == {1, 2, 3}, "the real ids")


def test_transactions_and_groups_go_through_the_store(cluster):
    create(cluster, "transactions")
    before = {way: carried(cluster.nodes, way) for way in ("store", "plain", "direct")}
    producer = Producer(options(cluster, "a", {"transactional.id": "relayed"}))
    producer.init_transactions(30)
    for writer, end in ("kept", producer.commit_transaction), ("dropped", producer.abort_transaction), ("last", producer.commit_transaction):
        producer.begin_transaction()
        for number in range(60):
            producer.produce("transactions", clients.record(writer, number), partition=number % 6)
        assert producer.flush(30) == 0
        end(30)
    assert {writer for writer, _ in clients.read(options(cluster, "b"), "relayed", 120, "transactions")} == {"kept", "last"}
    assert carried(cluster.nodes, "store") - before.pop("store") > 240 * KIB
    assert {way: carried(cluster.nodes, way) for way in before} == before
    admin = AdminClient(options(cluster, "c"))
    assert [each.group_id for each in admin.list_consumer_groups().result(30).valid].count("relayed") == 1


def test_a_share_consumer_has_a_direct_and_a_relayed_session_at_one_broker(cluster):
    create(cluster, "queue")
    cluster.strom("topic create classic-queue -p 6")
    cluster.strom("config set --group both share.auto.offset.reset=earliest")
    for topic in "queue", "classic-queue":
        clients.write(options(cluster, "a"), topic, 720, topic=topic)
    assert clients.share(options(cluster, "b"), "both", 1440, ["queue", "classic-queue"]).total() == 1440


def test_a_producer_without_acknowledgements_may_close_at_once(cluster):
    create(cluster, "unacknowledged", "-c strom.diskless.rack=b")
    lines = b"".join(clients.record("kcat", number) + b"\n" for number in range(100))
    kcat = ["kcat", "-P", "-b", cluster.bootstrap, "-t", "unacknowledged", "-X", "acks=0", "-X", "client.id=kcat diskless_az=a"]
    subprocess.run(kcat, input=lines, check=True, timeout=60)
    clients.read(options(cluster, None), "unacknowledged", 100, "unacknowledged")


def test_the_commands_move_records_through_relays_and_report_the_real_brokers(cluster):
    create(cluster, "commands", "-c strom.diskless.rack=b")
    with tempfile.NamedTemporaryFile("w") as file:
        print("client.id=cli|diskless_az=a", file=file, flush=True)
        before = carried(cluster.nodes, "store")
        cluster.strom(f"produce commands --command-config {file.name}", text="x" * KIB + "\n")
        assert cluster.strom(f"consume commands --command-config {file.name}") == "x" * KIB + "\n"
        assert carried(cluster.nodes, "store") - before > 2 * KIB
        assert {each["leader"] for each in cluster.json(f"topic describe commands --command-config {file.name}")[0]["partitions"]} == {2}
        cluster.strom(f"cluster status --check --command-config {file.name}")


def test_the_status_and_the_metrics_name_the_clients_whose_records_cross(cluster):
    create(cluster, "crossing", "-c strom.diskless.rack=a")
    for name in "forgetful", "misspelled,diskless_az=A":
        clients.write(options(cluster, None, {"client.id": name}), "a", 600, topic="crossing")
    await_suggestion(cluster, 'KiB of the client "forgetful"', "names no zone", "diskless_az=ZONE")
    await_suggestion(cluster, '"misspelled"', 'no broker relays for its zone "A"', "a, b, c")
    assert scrape(cluster.nodes[0])['strom_zone_client_bytes_total{client_id="misspelled",zone="A",way="direct"}'] > 600 * KIB
    assert any(node.says("names a zone that is no broker's broker.rack", 0) for node in cluster.nodes)
    cluster.strom("cluster status --check")


def test_lanes_give_librdkafka_more_ids_for_each_leader(cluster):
    cluster.strom("topic create lanes -p 12 -c diskless.enable=true")
    settings = options(cluster, None, {"client.id": "app,diskless_lanes=2,diskless_az=a", "enable.idempotence": True})
    until(lambda: leaders(settings, "lanes") == {1, 2_001_001, 1_001_002, 2_001_002, 1_001_003, 2_001_003}, "two lanes for each leader")
    clients.write(settings, "a", 1440, topic="lanes", partitions=12)
    clients.read(settings | {"enable.idempotence": False}, "lanes", 1440, "lanes")


@pytest.mark.parametrize(("name", "form", "broker"), [("one", "{},diskless_az=a", 1_001_002), ("two", "diskless_az=a, {}", 1_001_002),
                                                      ("three", "{},diskless_az=", 2)])
def test_a_quota_for_an_id_holds_with_a_zone(cluster, name, form, broker):
    create(cluster, "quota", "-c strom.diskless.rack=b --if-not-exists")
    cluster.strom(f"quota set --client {name} producer_byte_rate=10000")
    try:
        pauses = []
        producer = Producer(options(cluster, None, {"client.id": form.format(name), "throttle_cb": pauses.append, "log_level": 0}))

        def is_throttled():
            producer.produce("quota", b"x" * 60_000)
            producer.flush(30)
            return pauses

        assert until(is_throttled, "a pause")[0].broker_id == broker
        (paused,) = [each for each in cluster.json("clients --throttled --sample 100ms")["clients"] if each["clientId"] == form.format(name)]
        assert (paused["broker"], paused["relay"]) == (2, None if broker == 2 else 1)
    finally:
        cluster.strom(f"quota delete --client {name}")


def test_clients_go_on_when_leaders_and_relays_come_and_go():
    with on_loopback(racks="abb") as cluster:
        create(cluster, "t")
        settings = options(cluster, "b", {"enable.idempotence": True, "log_level": 0})
        producer, errors = Producer(settings), []
        stages = [lambda: None, cluster.nodes[1].end, cluster.nodes[2].end, cluster.nodes[1].start]
        for number, stage in enumerate(stages):
            stage()
            for partition in range(6):
                producer.produce("t", clients.record(str(number), partition), partition=partition, on_delivery=lambda error, _: errors.append(error))
            assert producer.flush(60) == 0 and not any(errors)
        clients.read(options(cluster, None), "g", 24)


def test_librdkafka_is_still_told_of_a_relay_that_another_has_displaced():
    """It would otherwise send the requests again that are under way there."""
    with on_loopback(racks="abb") as cluster:
        create(cluster, "t")
        admin = AdminClient(options(cluster, "b"))
        # A broker has no stand-ins before it knows the topic.
        until(lambda: set(admin.list_topics(timeout=30).brokers) == {1, 2, 3, 1_002_001, 1_003_001}, "both stand-ins")


def test_a_relay_that_stops_deletes_its_parcels():
    with on_loopback(racks="ab") as cluster:
        create(cluster, "t", "-c strom.diskless.rack=a")
        clients.write(options(cluster, "b"), "a", 360)
        assert list(cluster.bucket.glob("*/parcels/*/*"))
        cluster.nodes[1].end()
        assert not list(cluster.bucket.glob("*/parcels/*/*"))


@pytest.mark.parametrize("has_store", [True, False])
def test_consumers_that_do_not_read_neither_stop_a_relay_nor_pass_its_memory(has_store, tmp_path):
    with Nodes(ADMIN, "strom.memory.bytes=33554432") as cluster, contextlib.ExitStack() as stack:
        ports = free_range(3)
        cluster.add("broker.rack=a")
        relay = cluster.add(*relay_settings("b", ports), *[f"strom.tier=file://{tmp_path}"] * (not has_store))
        cluster.start()
        create(cluster, "t", "-c strom.diskless.rack=a -c max.message.bytes=8000000")
        clients.write(options(cluster, None), "a", 360)
        clients.read(options(cluster, "b"), "before", 360)
        create(cluster, "large", "-c strom.diskless.rack=a -c max.message.bytes=8000000")
        producer = Producer(options(cluster, None, {"message.max.bytes": 8_000_000}))
        producer.produce("large", b"x" * 7_000_000, partition=0)
        assert producer.flush(30) == 0
        before = relay.memory()[0]
        fetch = {"MaxBytes": 1 << 24, "ReplicaId": -1, "Topics": [{"Topic": "large", "Partitions": [{"PartitionMaxBytes": 1 << 24}]}]}
        stuck = [stack.enter_context(Connection(f"127.0.0.1:{ports[1]}")) for _ in range(20)]
        for connection in stuck:
            connection.send("Fetch", 4, fetch)
        until(lambda: scrape(relay)['strom_memory_bytes{account="replies"}'] > 7_000_000, "a reply that nobody reads")
        clients.read(options(cluster, "b"), "during", 360)
        assert relay.memory()[1] - before < 80


def test_a_range_that_is_too_small_is_named_and_records_still_flow():
    with Nodes() as cluster:
        for zone, count in ("a", 3), ("b", 4), ("c", 4):
            cluster.add(*relay_settings(zone, free_range(count)))
        cluster.start()
        create(cluster, "t")
        cluster.await_problem("strom.relay.ports has no port for broker 3")
        until(lambda: leaders(options(cluster, "a"), "t") == {1, 1_001_002, 3}, "one stand-in")
        clients.write(options(cluster, "a"), "a", 360)
        clients.read(options(cluster, "a"), "g", 360)


def test_a_relay_without_the_store_says_so_and_passes_plain_bytes(tmp_path):
    link = tmp_path / "bucket"
    with Nodes(ADMIN) as cluster:
        link.symlink_to(cluster.bucket)
        cluster.add(*relay_settings("a"))
        relay = cluster.add(*relay_settings("b"), f"strom.tier=file://{link}")
        cluster.start()
        create(cluster, "t", "-c strom.diskless.rack=a")
        clients.write(options(cluster, "b"), "before", 360)
        link.unlink()
        link.touch()
        clients.write(options(cluster, "b"), "during", 360)
        clients.read(options(cluster, "b"), "g", 720)
        cluster.await_problem("relayed records cross zones, because the object store fails")
        assert [total([node], "strom_relay_plain_bytes_total") > 360 * KIB for node in cluster.nodes] == [True, True]
        link.unlink()
        link.symlink_to(cluster.bucket)
        assert relay.says("the object store works again")
        cluster.await_health()
        before = carried(cluster.nodes, "plain")
        clients.write(options(cluster, "b"), "after", 360)
        assert carried(cluster.nodes, "plain") == before


def test_a_busy_client_stays_connected_while_its_relay_logs_in_again(slow_store):
    """With this store, a request is always under way."""
    login = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="node" password="secret" user_node="secret";'
    with Nodes("listener.security.protocol.map=PLAINTEXT:PLAINTEXT,NODES:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT", "inter.broker.listener.name=NODES",
               "controller.listener.names=CONTROLLER", "sasl.mechanism.inter.broker.protocol=PLAIN", "sasl.enabled.mechanisms=PLAIN",
               f"listener.name.nodes.plain.sasl.jaas.config={login}", "connections.max.reauth.ms=12000", *slow_store.settings()) as cluster:
        listeners = "listeners=PLAINTEXT://127.0.0.1:0,NODES://127.0.0.1:0"
        cluster.add("broker.rack=a", f"{listeners},CONTROLLER://127.0.0.1:{cluster.voter_port}")
        cluster.add(*relay_settings("b"), listeners, "process.roles=broker")
        cluster.start()
        create(cluster, "t", "-c strom.diskless.rack=a")
        # Without retries, a closed connection fails the records that are under way.
        clients.write(options(cluster, "b", {"linger.ms": 0, "retries": 0}), "a", 280, rate=20)


def test_the_doctor_tries_the_ports_of_relays(cluster, tmp_path):
    create(cluster, "doctor")
    (tmp_path / "client").write_text("client.id=app,diskless_az=a\n")
    relayed = until(lambda: AdminClient(options(cluster, "a")).list_topics(timeout=30).brokers.get(1_001_002), "the stand-in")
    assert f":{relayed.port} accepts connections" in cluster.strom(f"doctor --command-config {tmp_path}/client")


def test_settings_that_cannot_work_stop_the_start():
    with Nodes() as cluster:
        node, ports = cluster.add(), free_range(4)
        refuses(node, "needs broker.rack", "strom.relay.ports=9100-9103")
        refuses(node, "such as 9100-9131", "broker.rack=a", "strom.relay.ports=9100")
        refuses(node, "names SSL, which is not in listeners", "broker.rack=a", "strom.relay.ports=SSL:9100-9103")
        refuses(node, "Choose a range of free ports", *relay_settings("a", range(ports[0] - 1, ports[-1])))


class TestSecurity:
    """Broker 1 leads, and broker 2 relays. Clients come from 127.0.0.1, and so do the brokers."""

    @pytest.fixture(scope="class")
    def secured(self, tmp_path_factory):
        home = tmp_path_factory.mktemp("certificates")
        commands.strom("cert", "create", "127.0.0.1", "--dir", str(home))
        with Nodes("authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:ANONYMOUS",
                   "inter.broker.listener.name=PLAINTEXT", f"ssl.keystore.location={home}/broker.pem", ADMIN,
                   "listener.name.sasl_ssl.connections.max.reauth.ms=1500", "strom.admin.metrics.open=true") as cluster:
            ports = free_range(2)
            for zone, own, port in zip("ab", (cluster.voter_port, 0), ports):
                cluster.add(*relay_settings(zone), f"listeners=PLAINTEXT://127.0.0.1:{own},SASL_SSL://127.0.0.1:{port}")
            cluster.start()
            for user in "ann", "bob", "eve":
                cluster.strom(f"user add {user} --password-file -", text="secret\n")
            create(cluster, "t", "-c strom.diskless.rack=a")
            cluster.strom("acl add --allow ann --allow-host 127.0.0.1 --producer --consumer --topic t --group g")
            cluster.strom("acl add --allow bob --allow-host 192.0.2.1 --producer --topic t")
            cluster.strom("acl add --allow bob --allow eve --operation describe --topic t")
            cluster.login = {"bootstrap.servers": f"127.0.0.1:{ports[0]}", "security.protocol": "SASL_SSL", "sasl.mechanism": "SCRAM-SHA-512",
                             "sasl.password": "secret", "ssl.ca.location": f"{home}/ca.pem", "log_level": 0}
            yield cluster

    @pytest.mark.parametrize("zone", ["a", "b"])
    def test_rights_are_the_same_by_both_ways(self, secured, zone):
        def login(user):
            return options(secured, zone, secured.login | {"sasl.username": user})

        until(lambda: leaders(login("eve"), "t") == {1 if zone == "a" else 1_002_001}, "the leader")
        # The logins end and are renewed meanwhile.
        clients.write(login("ann"), zone, 360, rate=120)
        parcels = total(secured.nodes, "strom_relay_parcels_total")
        for user in "bob", "eve":
            with pytest.raises(AssertionError, match="TOPIC_AUTHORIZATION_FAILED"):
                clients.write(login(user), zone, 1)
        assert total(secured.nodes, "strom_relay_parcels_total") == parcels
        for user, error in ("ann", "None"), ("eve", "TOPIC_AUTHORIZATION_FAILED"):
            with contextlib.closing(Consumer(login(user) | {"group.id": "g", "enable.auto.commit": False})) as consumer:
                consumer.assign([TopicPartition("t", 0, 0)])
                until(lambda consumer=consumer, error=error: error in str(consumer.poll(1).error()), f"{error} for {user}")
        assert carried(secured.nodes, "plain") == 0

    def test_a_relay_port_demands_the_protocol_of_its_listener(self, secured):
        brokers = AdminClient(options(secured, "b", secured.login | {"sasl.username": "ann"})).list_topics("t", 30).brokers
        address = {"bootstrap.servers": f"127.0.0.1:{brokers[1_002_001].port}", "log_level": 0}
        for wrong, complaint in (({}, "Disconnected|TRANSPORT"), ({"security.protocol": "SSL", "ssl.ca.location": secured.login["ssl.ca.location"]}, "TRANSPORT"),
                                 (secured.login | {"sasl.username": "ann", "sasl.password": "wrong"}, "TRANSPORT|AUTHENTICATION")):
            with pytest.raises(KafkaException, match=complaint):
                AdminClient(wrong | address).list_topics("t", 1)
        assert list(AdminClient(secured.login | {"sasl.username": "ann"} | address).list_topics(timeout=30).topics) == ["t"]
