"""ACLs as Kafka's clients and the command line see them: made by a super user, and in force for a user who is none.

The client has no login, so it is User:ANONYMOUS. The second start takes its super powers away and leaves it the ACLs.
"""
import json
import time

import pytest
from confluent_kafka import Consumer, KafkaError, KafkaException, Producer
from confluent_kafka.admin import (AclBinding, AclBindingFilter, AclOperation, AclPermissionType, AdminClient,
                                   ConfigResource, NewTopic, ResourcePatternType, ResourceType)
from lib.commands import run as command
from lib.strom import Broker, NotReady
from security.plain import AUTHORIZER

pytestmark = pytest.mark.smoke
ME = "User:ANONYMOUS"


def acl(kind, name, operation, permission=AclPermissionType.ALLOW, pattern=ResourcePatternType.LITERAL, principal=ME):
    return AclBinding(kind, name, pattern, principal, "*", operation, permission)


def matching(kind=ResourceType.ANY, principal=None):
    return AclBindingFilter(kind, None, ResourcePatternType.ANY, principal, None, AclOperation.ANY,
                            AclPermissionType.ANY)


def done(futures):
    return [future.result(10) for future in futures.values()]


def code(action):
    """The error code with which an action fails; None if it does not."""
    try:
        action()
        return None
    except KafkaException as problem:
        return problem.args[0].code()


def administer(broker):
    admin = AdminClient({"bootstrap.servers": broker.bootstrap})
    done(admin.create_topics([NewTopic("open", 1, 1), NewTopic("closed", 1, 1)]))
    mine = [acl(ResourceType.TOPIC, "op", AclOperation.WRITE, pattern=ResourcePatternType.PREFIXED),
            acl(ResourceType.TOPIC, "open", AclOperation.READ), acl(ResourceType.GROUP, "g", AclOperation.READ)]
    extra = acl(ResourceType.TOPIC, "*", AclOperation.ALL, AclPermissionType.DENY, principal="User:bob")
    done(admin.create_acls(mine + [extra]))
    assert set(admin.describe_acls(matching()).result(10)) == set(mine + [extra])
    assert done(admin.delete_acls([matching(ResourceType.TOPIC, "User:bob")])) == [[extra]]
    assert set(admin.describe_acls(matching()).result(10)) == set(mine)


def use_command_line(broker):
    added = command(broker, "acl", "add", "--allow", "carol", "--consumer", "--topic", "open", "--group", "c", "--json")
    assert added.returncode == 0, added.stderr
    assert {row["operation"] for row in json.loads(added.stdout)} == {"READ", "DESCRIBE"}
    listed = command(broker, "kafka-acls.sh", "--list", "--principal", "User:carol", "--json")
    assert len(json.loads(listed.stdout)) == 3, listed
    assert command(broker, "acl", "delete", "--principal", "carol").returncode == 0
    assert json.loads(command(broker, "acl", "list", "--principal", "carol", "--json").stdout) == []


def produce(broker, topic):
    reports = []
    producer = Producer({"bootstrap.servers": broker.bootstrap, "message.timeout.ms": 10000})
    producer.produce(topic, b"x", on_delivery=lambda error, _: reports.append(error and error.code()))
    producer.flush(15)
    return reports


def consume(broker, topic, group):
    consumer = Consumer({"bootstrap.servers": broker.bootstrap, "group.id": group, "auto.offset.reset": "earliest"})
    consumer.subscribe([topic])
    deadline = time.time() + 20
    try:
        while time.time() < deadline:
            message = consumer.poll(0.5)
            if message is not None:
                return message.error().code() if message.error() else message.value()
        return "nothing came"
    finally:
        consumer.close()


def obey(broker):
    assert produce(broker, "open") == [None]
    assert produce(broker, "closed") == [KafkaError.TOPIC_AUTHORIZATION_FAILED]
    assert consume(broker, "open", "g") == b"x"
    assert consume(broker, "open", "h") == KafkaError.GROUP_AUTHORIZATION_FAILED
    assert consume(broker, "closed", "g") == KafkaError.TOPIC_AUTHORIZATION_FAILED
    admin = AdminClient({"bootstrap.servers": broker.bootstrap})
    assert set(admin.list_topics(timeout=10).topics) == {"open"}
    refused = KafkaError.CLUSTER_AUTHORIZATION_FAILED
    assert code(lambda: done(admin.create_acls([acl(ResourceType.TOPIC, "closed", AclOperation.READ)]))) == refused
    assert code(lambda: done(admin.create_topics([NewTopic("mine", 1, 1)]))) == KafkaError.TOPIC_AUTHORIZATION_FAILED
    described = admin.describe_configs([ConfigResource(ConfigResource.Type.TOPIC, "open")])
    assert code(lambda: done(described)) == KafkaError.TOPIC_AUTHORIZATION_FAILED
    answer = command(broker, "acl", "list")
    assert answer.returncode == 1 and "CLUSTER_AUTHORIZATION_FAILED" in answer.stderr, answer
    log = broker.last_words()
    assert "access denied" in log and ME in log, log


def test_refuse_to_start():
    """SE9."""
    for line in ("authorizer.class.name=org.example.Other", "super.users=alice"):
        try:
            with Broker([AUTHORIZER, line]):
                raise AssertionError(f"it starts with {line}")
        except NotReady as problem:
            assert line.split("=")[0] in str(problem), problem


def test_clients_and_commands_obey():
    broker = Broker([AUTHORIZER, f"super.users={ME}"])
    with broker:
        for part in (administer, use_command_line):
            part(broker)
        broker.settings[1] = "super.users=User:admin"
        broker.restart()
        obey(broker)
