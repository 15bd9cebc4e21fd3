"""ACLs, quotas and TLS. The listener without a login may do everything, and alice what a case allows."""

import pytest
from conformance.lib.broker import connect, eventually, expect
from conformance.lib.cluster import allow
from conformance.lib.shares import ACCEPT, RELEASE, Queue, Worker, acquired, counted, parts, text_of
from lib.cluster import free_ports
from lib.crew import SETTINGS, Crew, stumble
from lib.secured import Secured
from lib.strom import Broker, binary

TOPIC, GROUP = 2, 3
READ, DELETE, DESCRIBE = 3, 6, 8
TOPIC_DENIED, GROUP_DENIED, CLUSTER_DENIED = 29, 30, 31


@pytest.fixture(scope="module")
def broker():
    secured, address = Secured(binary()), f"127.0.0.1:{next(free_ports(1))}"
    settings = [f"listeners=PLAINTEXT://127.0.0.1:{next(free_ports(1))},SASL_SSL://{address}", *secured.settings[1:],
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users=User:ANONYMOUS", "quota.window.num=2"]
    with secured.directory, Broker([*SETTINGS, *settings]) as broker:
        broker.secured, broker.secure_address = secured, address
        yield broker


def alice(broker):
    c = connect(to=broker.secure_address)
    c.socket = broker.secured.enter(c.socket)
    return c


def test_consuming_needs_read_on_the_group_and_the_topic(broker):
    queue = Queue(to=broker.bootstrap).put(2)
    worker = Worker(queue, c=alice(broker))
    for call in worker.join, worker.fetch, worker.send_acknowledgements:
        call(code=GROUP_DENIED)
    allow(queue.c, GROUP, queue.group, READ)
    eventually(lambda: worker.join(TOPIC_DENIED))
    allow(queue.c, TOPIC, queue.topic, DESCRIBE)
    eventually(worker.join)
    worker.comes_to({queue.id: [0]})
    part = parts(worker.fetch())[0]
    assert part["ErrorCode"] == TOPIC_DENIED and not part["Records"], part
    allow(queue.c, TOPIC, queue.topic, READ)
    worker.gets(counted([0, 1]))


def test_an_open_session_loses_a_right_that_is_taken_away(broker):
    queue = Queue(to=broker.bootstrap).put(1)
    allow(queue.c, GROUP, queue.group, READ)
    allow(queue.c, TOPIC, queue.topic, READ)
    worker = queue.worker()
    worker.c = alice(broker)
    worker.gets({0: 1})
    queue.c.call("DeleteAcls", 1, {"Filters": [{
        "ResourceTypeFilter": TOPIC, "ResourceNameFilter": queue.topic, "PatternTypeFilter": 3, "PrincipalFilter": None,
        "HostFilter": None, "Operation": READ, "PermissionType": 3}]})
    eventually(lambda: expect(parts(worker.fetch()).get(0, {}).get("ErrorCode"), TOPIC_DENIED))
    queue.put(1)
    part = parts(worker.fetch((0, 0, ACCEPT)))[0]
    assert part["AcknowledgeErrorCode"] == TOPIC_DENIED and not part["Records"], part
    worker.acknowledge((0, 0, ACCEPT), code=TOPIC_DENIED).leave()
    queue.worker().gets({0: 2, 1: 1})


def test_administration_needs_rights_on_the_group_and_its_topics(broker):
    queue = Queue(to=broker.bootstrap).put(1)
    worker = queue.worker().gets({0: 1}).acknowledge((0, 0, RELEASE))
    admin, queue.c = queue.c, alice(broker)
    deletion = "DeleteShareGroupOffsets", 0, {"GroupId": queue.group, "Topics": [{"TopicName": queue.topic}]}
    offsets = queue.c.call("DescribeShareGroupOffsets", 1, {"Groups": [{"GroupId": queue.group, "Topics": None}]})
    for answer in queue.describe(), offsets["Groups"][0], queue.reset({0: 1}):
        expect(answer["ErrorCode"], GROUP_DENIED)
    allow(admin, GROUP, queue.group, READ)
    eventually(lambda: expect(queue.describe()["ErrorCode"], TOPIC_DENIED))
    assert queue.describe()["Members"] == [] and queue.offsets() == {}
    expect(queue.offsets({queue.topic: [0]})[queue.topic, 0]["ErrorCode"], TOPIC_DENIED)
    worker.leave()
    expect(parts(queue.reset({0: 1}))[0]["ErrorCode"], TOPIC_DENIED)
    expect(queue.c.call(*deletion)["ErrorCode"], GROUP_DENIED)
    allow(admin, GROUP, queue.group, DELETE)
    eventually(lambda: expect(queue.c.call(*deletion)["ErrorCode"], 0))
    expect(queue.c.call(*deletion)["Responses"][0]["ErrorCode"], TOPIC_DENIED)
    queue.worker().gets({0: 2})


def test_only_brokers_reach_the_share_coordinator(broker):
    queue, c = Queue(to=broker.bootstrap), alice(broker)
    allow(queue.c, GROUP, queue.group, READ)
    allow(queue.c, TOPIC, queue.topic, READ)
    found = c.call("FindCoordinator", 6, {"KeyType": 2, "CoordinatorKeys": [f"{queue.group}:{text_of(queue.id)}:0"]})
    expect(found["Coordinators"][0]["ErrorCode"], CLUSTER_DENIED)
    request = {"GroupId": queue.group, "Topics": [{"TopicId": queue.id, "Partitions": [{"Partition": 0}]}]}
    for api in [f"{verb}ShareGroupState" for verb in ("Initialize", "Read", "Write", "Delete")] + ["ReadShareGroupStateSummary"]:
        expect(c.call(api, 0, request)["Results"][0]["Partitions"][0]["ErrorCode"], CLUSTER_DENIED, api)


def test_a_client_reads_a_queue_over_tls(broker):
    queue = Queue(to=broker.bootstrap).put(10, 10, 10, size=5000)
    allow(queue.c, GROUP, queue.group, READ)
    allow(queue.c, TOPIC, queue.topic, READ)
    login = {"bootstrap.servers": broker.secure_address, "security.protocol": "SASL_SSL", "sasl.mechanism": "PLAIN",
             "sasl.username": "alice", "sasl.password": "alice-secret", "ssl.ca.location": broker.secured.authority}
    with Crew(queue, 2, stumble, login) as crew:
        crew.await_accepted(30)
    assert [message.value() for message in crew.messages] == [bytes(5000)] * 35


def test_a_fetch_quota_slows_a_consumer_and_costs_no_delivery(broker):
    queue = Queue(to=broker.bootstrap).put(*[1] * 30, size=10000)
    allow(queue.c, GROUP, queue.group, READ)
    allow(queue.c, TOPIC, queue.topic, READ)
    entity = [{"EntityType": "user", "EntityName": "alice"}]
    quota = {"Entity": entity, "Ops": [{"Key": "consumer_byte_rate", "Value": 100000}]}
    expect(queue.c.call("AlterClientQuotas", 1, {"Entries": [quota]})["Entries"][0]["ErrorCode"], 0)
    worker, taken, pauses = queue.worker(), {}, []
    worker.c = alice(broker)
    while 29 not in taken and len(pauses) < 300:
        answer = worker.fetch(MaxRecords=5)
        pauses.append(answer["ThrottleTimeMs"])
        for part in parts(answer).values():
            taken |= acquired(part)
    assert any(pauses) and taken == counted(range(30)), (pauses, taken)
