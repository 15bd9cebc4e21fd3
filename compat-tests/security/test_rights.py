"""Rights at their edges: requests that Kafka's clients seldom send, by a user who is no super user."""
import time
from concurrent.futures import ThreadPoolExecutor

from conformance.lib.broker import Closed, connect, eventually, expect
from lib.cluster import free_ports
from lib.strom import Broker
from security.plain import ALL, COMMON, CREATE_TOKENS, DENY, DESCRIBE, DESCRIBE_TOKENS, LOGIN_FAILED, NONE, NO_CLUSTER_RIGHT, NO_TOKEN_RIGHT, NO_TOPIC_RIGHT, PREFIXED, SETTINGS, TOKEN, TOPIC, UNKNOWN_TOPIC, USER, USERS, WRITE, login, rule


def create_token(connection, owner):
    return connection.call("CreateDelegationToken", 3, {"OwnerPrincipalType": "User", "OwnerPrincipalName": owner})


def test_a_token_for_another_user_requires_a_right():
    with Broker(SETTINGS) as broker, login(broker.bootstrap, "admin") as admin, login(broker.bootstrap, "alice") as alice:
        expect(create_token(alice, "alice")["ErrorCode"], NONE)
        rule(admin, USER, "User:bob", CREATE_TOKENS)
        eventually(lambda: expect(create_token(alice, "bob")["ErrorCode"], NONE))
        expect(create_token(alice, "admin")["ErrorCode"], NO_TOKEN_RIGHT)


def test_tokens_of_others_are_shown_with_a_right():
    with Broker(SETTINGS) as broker, login(broker.bootstrap, "admin") as admin, login(broker.bootstrap, "alice") as alice:
        def sees(connection, *owners):
            tokens = connection.call("DescribeDelegationToken", 3, {"Owners": None})["Tokens"]
            assert {token["PrincipalName"] for token in tokens} == set(owners), tokens

        ids = {owner: create_token(admin, owner)["TokenId"] for owner in ("bob", "carol", "dave")}
        create_token(alice, "alice")
        sees(alice, "alice")
        rule(admin, USER, "User:bob", DESCRIBE_TOKENS)
        rule(admin, TOKEN, ids["carol"], DESCRIBE)
        eventually(lambda: sees(alice, "alice", "bob", "carol"))
        sees(admin, "alice", *ids)


def test_the_metadata_log_is_only_for_nodes():
    """SE8."""
    port, = free_ports(1)
    settings = [*COMMON, f"listeners=SASL_PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:{port}", "node.id=1",
                "controller.listener.names=CONTROLLER", f"controller.quorum.voters=1@127.0.0.1:{port}",
                "listener.security.protocol.map=SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
                f"listener.name.controller.plain.sasl.jaas.config={USERS}"]
    with Broker(settings), login(f"127.0.0.1:{port}", "alice") as alice:
        for epoch in (1, 0, -1):
            answer = alice.fetch("__cluster_metadata", version=12, CurrentLeaderEpoch=epoch, LastFetchedEpoch=0)
            expect(answer["ErrorCode"], NO_CLUSTER_RIGHT, f"with {len(answer['batches'])} batches")


def test_another_spelling_of_a_name_has_no_other_rights():
    """Swift takes the Kelvin sign for the letter K, which has fewer bytes."""
    with Broker(SETTINGS) as broker, login(broker.bootstrap, "admin") as admin, login(broker.bootstrap, "alice") as alice:
        admin.produce(admin.create_topic(name="Keys.all"), [b"x"])
        admin.create_topic(name="open")
        rule(admin, TOPIC, "Keys.", ALL, DENY, PREFIXED)
        rule(admin, TOPIC, "*", ALL)
        eventually(lambda: expect(alice.fetch("open", max_wait_ms=0)["ErrorCode"], NONE))
        answer = alice.fetch("\N{KELVIN SIGN}eys.all")
        expect(answer["ErrorCode"], (NO_TOPIC_RIGHT, UNKNOWN_TOPIC), f"with {len(answer['batches'])} batches")
        expect(alice.fetch("Keys.all")["ErrorCode"], NO_TOPIC_RIGHT)


def test_a_refused_empty_name_does_not_stop_idempotent_producers():
    with Broker(SETTINGS) as broker, login(broker.bootstrap, "admin") as admin, login(broker.bootstrap, "alice") as alice:
        rule(admin, TOPIC, admin.create_topic(name="t"), WRITE)
        eventually(lambda: expect(alice.produce("t", [b"x"])["ErrorCode"], NONE))
        expect(alice.produce("", [b"x"])["ErrorCode"], NO_TOPIC_RIGHT)
        eventually(lambda: expect(alice.call("InitProducerId", 1, {"TransactionalId": None})["ErrorCode"], NONE))


def test_a_topic_is_protected_while_it_is_created():
    """The controller knows a new topic before the loops do."""
    with Broker(SETTINGS) as broker, login(broker.bootstrap, "admin") as admin, login(broker.bootstrap, "alice") as alice:
        rule(admin, TOPIC, "*", DESCRIBE)
        with ThreadPoolExecutor(1) as pool:
            for number in range(50):
                topic = {"Name": f"t{number}", "NumPartitions": 1, "ReplicationFactor": 1}
                creation = pool.submit(admin.call, "CreateTopics", 4, {"timeoutMs": 10000, "Topics": [topic]})
                while not creation.done():
                    answer = alice.call("DeleteTopics", 4, {"TopicNames": [topic["Name"]], "TimeoutMs": 10000})
                    expect(answer["Responses"][0]["ErrorCode"], (UNKNOWN_TOPIC, NO_TOPIC_RIGHT), topic["Name"])


def test_many_refusals_do_not_hide_later_ones():
    with Broker(SETTINGS) as broker, login(broker.bootstrap, "alice") as alice:
        alice.call("Metadata", 4, {"Topics": [{"Name": f"t{number}"} for number in range(2000)]})
        time.sleep(1.1)
        alice.call("DescribeLogDirs", 1)
        assert broker.says("request=DescribeLogDirs") and broker.says("refusals were not logged")


def test_a_failed_login_is_the_last_request():
    with Broker(SETTINGS) as broker, connect(to=broker.bootstrap) as connection:
        connection.call("SaslHandshake", 1, {"Mechanism": "PLAIN"})
        for password in (b"wrong-secret", b"alice-secret"):
            connection.send("SaslAuthenticate", 2, {"AuthBytes": b"\0alice\0" + password})
        expect(connection.receive()[1]["ErrorCode"], LOGIN_FAILED)
        try:
            raise AssertionError(connection.receive())
        except Closed:
            pass


def test_secrets_are_neither_described_nor_logged():
    """SE12, CVE-2023-24619."""
    with Broker(SETTINGS) as broker, login(broker.bootstrap, "admin") as admin:
        resource = {"ResourceType": 4, "ResourceName": str(broker.node)}
        answers = []
        for key, value in [("plain.sasl.jaas.config", USERS), ("plain.sasl.jaas.config", USERS[:-1] + " bad-secret"),
                           ("ssl.key.password", "store-secret")]:
            change = {"Name": f"listener.name.sasl_plaintext.{key}", "Value": value}
            answers.append(admin.call("IncrementalAlterConfigs", 1, {"Resources": [resource | {"Configs": [change]}]}))
        answers.append(admin.call("DescribeConfigs", 4, {"Resources": [resource | {"ConfigurationKeys": None}], "IncludeSynonyms": True}))
        broker.end()
        with open(f"{broker.home}/log", encoding="utf-8") as log:
            told = [line for line in [*log, *str(answers).split("{")] if "-secret" in line]
        assert not told, told
