"""ACLs for the groups that an identity provider's tokens name."""

import pytest
from confluent_kafka import KafkaError, KafkaException, Producer
from confluent_kafka.admin import AdminClient, NewTopic
from lib.mirror.directories import node_at_level_0
from lib import provider as providers
from lib.api import SERVED, Api
from lib.cluster import until
from lib.commands import run, strom
from security.plain import AUTHORIZER
from security.scram import at, own_login

CLAIM = "strom.sasl.oauthbearer.groups.claim.name=realm.teams"
ROOT = ["-X", "security.protocol=SASL_PLAINTEXT", "-X", "sasl.mechanism=SCRAM-SHA-256", "-X", "sasl.username=root", "-X", "sasl.password=secret"]


@pytest.fixture(scope="module")
def provider():
    with providers.Provider() as provider:
        yield provider


@pytest.fixture
def settings(provider):
    return [*SERVED, *providers.settings(provider), AUTHORIZER, *own_login("sasl_plaintext"), "listeners=SASL_PLAINTEXT://127.0.0.1:0",
            "sasl.enabled.mechanisms=SCRAM-SHA-256,OAUTHBEARER", "strom.add.scram=SCRAM-SHA-256=[name=root,password=secret]",
            "super.users=User:root;User:node", "delegation.token.secret.key=secret"]


def client(provider, broker, *teams):
    token = provider.token("ann", realm={"teams": teams})
    return {"bootstrap.servers": broker.bootstrap, "security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "OAUTHBEARER",
            "oauth_cb": lambda _: (token, 2e9), "log_level": 0}


def api_for(provider, broker, *teams):
    api = Api(broker)
    api.headers = {"Authorization": f"Bearer {provider.token('ann', realm={'teams': teams})}"}
    return api


def may_write(provider, broker, *teams):
    results, producer = [], Producer(client(provider, broker, *teams))
    try:
        producer.produce("orders", b"tea", on_delivery=lambda error, _: results.append(error))
    except KafkaException as refusal:
        # librdkafka fails the call itself if the topic's metadata was refused before it has queued the record.
        results.append(refusal.args[0])
    assert producer.flush(60) == 0
    assert results[0] is None or results[0].code() == KafkaError.TOPIC_AUTHORIZATION_FAILED, results
    return results[0] is None


def warnings(broker):
    return strom(broker, "cluster", "status", *ROOT)


def test_groups_count_in_kafkas_protocol_at_the_controller_and_at_another_leader(provider, settings, cluster_of):
    first, second = cluster_of(2, [*settings, CLAIM]).nodes
    strom(first, "topic", "create", "orders", "--replica-assignment", str(first.node), *ROOT)
    assert not run(first, "acl", "add", "--allow", "Group:the shop", "--topic", "*", *ROOT, code=0).stderr
    strom(second, "acl", "add", "--deny", "Group:guests", "--topic", "orders", *ROOT)
    until(lambda: may_write(provider, first, "the shop"), "the ACL counts")
    assert not may_write(provider, first, "the shop", "guests") and not may_write(provider, first)

    # The second broker forwards these to the controller.
    def create(name, *teams):
        admin = AdminClient(client(provider, second, *teams))
        admin.poll(1)
        admin.create_topics([NewTopic(name, 1)])[name].result(60)

    create("allowed", "the shop")
    with pytest.raises(KafkaException, match="TOPIC_AUTHORIZATION_FAILED"):
        create("refused", "others")

    # One user's logins follow each other, so they could get each other's connections.
    for teams, status in (["the shop"], 200), ([], 403), (["the shop", "guests"], 403), (["the shop"], 200):
        api = api_for(provider, second, *teams)
        assert api.get("/session")["groups"] == teams
        api.post("/topics/orders/records", {"value": "jam"}, status)
        api.post("/topics", {"topic": "dry", "dryRun": True}, 201 if teams else 403)


def test_a_deny_matches_a_part_of_one_string_of_groups_and_an_allow_only_with_a_separator(provider, settings, cluster_of, broker_with):
    claim = "strom.sasl.oauthbearer.groups.claim.name=clients.kafka.example.com.teams"

    def grant(broker):
        strom(broker, "acl", "add", "--deny", "Group:the guests", "--topic", "*", *ROOT)
        strom(broker, "acl", "add", "--allow", "Group:shop", "--allow", "User:ann", "--topic", "*", *ROOT)

    def may_create(broker, user, teams):
        token = provider.token(user, clients={"kafka.example.com": {"teams": teams}})
        admin = AdminClient(client(provider, broker) | {"oauth_cb": lambda _: (token, 2e9)})
        admin.poll(1)
        error = admin.create_topics([NewTopic("dry", 1)], validate_only=True)["dry"].exception(60)
        assert error is None or "TOPIC_AUTHORIZATION_FAILED" in str(error)
        api = Api(broker)
        api.headers = {"Authorization": f"Bearer {token}"}
        api.post("/topics", {"topic": "dry", "dryRun": True}, 403 if error else 201)
        return error is None

    # The second broker passes the groups on to the controller.
    second = cluster_of(2, [*settings, claim]).nodes[1]
    grant(second)
    assert may_create(second, "ann", "shop,others") and may_create(second, "bob", ["shop"])
    assert not may_create(second, "ann", "shop, the guests") and not may_create(second, "bob", "shop,others")
    separating = broker_with([*settings, claim, "strom.sasl.oauthbearer.groups.claim.separator=space"])
    grant(separating)
    assert may_create(separating, "bob", "others shop") and not may_create(separating, "bob", "shop the guests")


def test_an_earlier_allow_for_a_group_grants_only_when_it_is_added_again(provider, settings, enter):
    broker = enter(node_at_level_0([*settings, CLAIM]))
    add = ["acl", "add", "--allow", "Group:shop", "--topic", "orders", *ROOT]
    strom(broker, "topic", "create", "orders", *ROOT)
    assert "not all brokers knew groups" in run(broker, *add, code=0).stderr
    strom(broker, "cluster", "upgrade", *ROOT)
    assert not may_write(provider, broker, "shop")
    strom(broker, *add)
    assert may_write(provider, broker, "shop")


@pytest.mark.parametrize("claim, reason", [([], "none of its listeners reads groups"), ([CLAIM[:-1]], "no token that a listener has accepted")])
def test_without_the_right_claim_a_token_has_no_groups_and_the_status_says_so(provider, settings, broker_with, claim, reason):
    broker = broker_with([*settings, *claim])
    strom(broker, "topic", "create", "orders", *ROOT)
    strom(broker, "acl", "add", "--allow", "Group:shop", "--topic", "orders", *ROOT)
    assert not may_write(provider, broker, "shop")
    until(lambda: reason in warnings(broker), "the suggestion")


def test_the_console_takes_only_tokens_of_its_groups_and_still_passwords(provider, settings, broker_with):
    broker = broker_with([*settings, CLAIM, "strom.sso.groups=operators, the shop"])
    api_for(provider, broker, "the shop").post("/login", {})
    assert "strom.sso.groups" in api_for(provider, broker, "guests").post("/login", {}, 403)["message"]
    Api(broker, "root:secret").post("/login", {})
    with pytest.raises(Exception, match="strom.sso.group would have no effect"):
        broker_with([*settings, CLAIM, "strom.sso.group=operators"])


def test_a_member_of_a_group_gets_no_delegation_token(provider, settings, broker_with):
    broker = broker_with([*settings, CLAIM])

    def error(*teams):
        with at(broker.port) as connection:
            connection.call("SaslHandshake", 1, {"Mechanism": "OAUTHBEARER"})
            message = f"n,,\x01auth=Bearer {provider.token('ann', realm={'teams': teams})}\x01\x01".encode()
            assert connection.call("SaslAuthenticate", 1, {"AuthBytes": message})["ErrorCode"] == 0
            return connection.call("CreateDelegationToken", 1, {"Renewers": [], "MaxLifetimeMs": -1})["ErrorCode"]

    assert (error(), error("shop")) == (0, KafkaError.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED)
