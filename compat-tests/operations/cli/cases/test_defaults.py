"""With their default options, commands destroy nothing that was not named, copy records faithfully, and give whole answers."""

import json
import signal
import subprocess

import pytest
from confluent_kafka import Producer
from lib import transactions
from lib.cluster import until
from lib.commands import run, strom
from lib.records import create
from lib.strom import Broker, binary

KEYS = [f"customer-{number}" for number in range(60)]


def write_with_librdkafka(broker, topic):
    producer = Producer({"bootstrap.servers": broker.bootstrap})
    for key in KEYS:
        producer.produce(topic, "old", key)
    assert producer.flush(20) == 0


def places(broker, topic, *options):
    return sorted(strom(broker, "consume", topic, "--format", r"%k %p\n", *options).splitlines())


def test_a_pattern_spares_the_topics_of_the_brokers(api):
    strom(api.broker, "table", "load", "_sums", "-", "--primary-key", "id", "--config", "strom.merge=aggregate:sum(n)", text="id,n\n1,2\n")
    assert "deleted" in strom(api.broker, "topic", "delete", "--matching", "_.*")
    left = strom(api.broker, "topic", "list", "--internal").split()
    assert [name for name in left if not name.startswith("__")] == ["_schemas"]


def test_an_acl_that_would_have_no_effect_is_refused(broker_with):
    broker = broker_with(["authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:ANONYMOUS"])
    deny = "add", "--deny-principal", "User:shop", "--topic"
    for pattern in "literal", "prefixed":
        assert "--topic shop. --pattern prefixed" in strom(broker, "acl", *deny, "shop.*", "--pattern", pattern, code=1)
    assert "matches nobody" in strom(broker, "acl", *deny, "orders", "--deny-host", "shop.example.org", code=1)
    assert "no wildcards" in strom(broker, "acl", "add", "--deny-principal", "User:shop*", "--topic", "orders", code=1)
    assert json.loads(strom(broker, "acl", "list", "--json")) == []
    for name in "*", "shop/money.proto", ":.staging:orders-value":
        strom(broker, "acl", *deny, name)
    assert "matches no topic" in run(broker, "kafka-acls", "--add", *deny[1:], "shop.*", code=0).stderr


def test_no_old_password_survives_a_change(api):
    def mechanisms():
        return json.loads(strom(api.broker, "user", "list", "--json"))[0]["mechanisms"]

    strom(api.broker, "user", "add", "shop", "--password-file", "-", text="leaked\n")
    strom(api.broker, "user", "password", "shop", "--mechanism", "SCRAM-SHA-512", "--password-file", "-", text="fresh\n")
    assert mechanisms() == ["SCRAM-SHA-512"]
    api.put("/users/shop/password", {"password": "none", "mechanisms": []}, status=400)
    changed = api.put("/users/shop/password", {"password": "third", "mechanisms": ["SCRAM-SHA-256"]})
    assert changed["mechanisms"] == mechanisms() == ["SCRAM-SHA-256"]


def test_a_read_has_all_committed_records_and_no_others(api):
    broker, path = api.broker, create(api, "money")
    transactions.leave(broker.bootstrap, "money")
    assert strom(broker, "consume", "money").split() == ["a", "b", "c"]
    page = api.get(path)
    assert ([record["value"] for record in page["records"]], page["unavailable"]) == (["a", "b", "c"], [])
    as_kafka = strom(broker, "kafka-console-consumer", "--topic", "money", "--from-beginning", "--max-messages", "6")
    assert as_kafka.split() == ["a", "b", "n", "o", "c", "open"]

    strom(broker, "produce", "money", text="plain\n")
    assert "open transaction" in strom(broker, "consume", "money", "--timeout", "1s", code=1)
    for direction in "forward", "backward":
        assert "holds back" in api.get(path, direction=direction)["unavailable"][0]["message"]
    assert strom(broker, "consume", "money", "--isolation-level", "read_committed").split() == ["a", "b", "c"]
    assert api.get(path, isolation="read_committed")["unavailable"] == []

    strom(broker, "consume", "money", "--group", "ahead", "--isolation-level", "read_uncommitted")
    assert strom(broker, "consume", "money", "--group", "ahead") == ""
    with subprocess.Popen([binary(), "consume", "money", "-b", broker.bootstrap], stdout=subprocess.PIPE, text=True) as waiting:
        assert waiting.stdout.readline() == "a\n"
        strom(broker, "txn", "abort", "money")
        assert waiting.stdout.read().split() == ["b", "c", "plain"]
    assert waiting.returncode == 0


def test_a_dump_keeps_its_partitions_in_another_cluster(broker):
    with Broker(["num.partitions=6"]) as source:
        write_with_librdkafka(source, "orders")
        dump, before = strom(source, "consume", "orders", "--json"), places(source, "orders")
    for option in "--json", "--records":
        strom(broker, "topic", "create", f"copy{option}", "--partitions", "6")
        strom(broker, "produce", f"copy{option}", option, text=dump)
        assert places(broker, f"copy{option}") == before
    strom(broker, "topic", "create", "narrow", "--partitions", "4")
    assert "has only 4" in strom(broker, "produce", "narrow", "--json", text=dump, code=1)


@pytest.mark.parametrize("way", ["command", "http"])
def test_new_records_follow_the_hash_of_the_topics_keys(api, way):
    path = create(api, "orders", 6)
    write_with_librdkafka(api.broker, "orders")
    before = places(api.broker, "orders")
    if way == "http":
        api.post(path, {"records": [{"key": key, "value": "new"} for key in KEYS]})
    else:
        strom(api.broker, "produce", "orders", "-K", ":", text="".join(f"{key}:new\n" for key in KEYS))
    assert places(api.broker, "orders", "--where", "value = 'new'") == before


def test_input_that_would_be_mangled_is_refused(broker):
    assert "cuts the JSON" in strom(broker, "produce", "t", "-K", ":", text='{"id":1}:tea\n', code=1)
    assert "Parquet" in strom(broker, "produce", "t", text="PAR1\x15\x04\n", code=1)
    assert strom(broker, "consume", "t") == ""


def follow_past(broker, interruption):
    """Lets a follower read one record, stops it for the interruption, and gives the rest of its output and its errors."""
    strom(broker, "produce", "t", text="old\n")
    line = [binary(), "consume", "t", "--follow", "--count", "2", "--where", "value != 'filler'", "-b", broker.bootstrap]
    with subprocess.Popen(line, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as follower:
        assert follower.stdout.readline() == "old\n"
        follower.send_signal(signal.SIGSTOP)
        try:
            interruption()
        finally:
            follower.send_signal(signal.SIGCONT)
        result = follower.communicate(timeout=20)
    assert follower.returncode == 1, result
    return result


def test_a_follower_fails_if_its_topic_is_made_again(broker):
    def make_again():
        strom(broker, "topic", "delete", "t")
        strom(broker, "produce", "t", text="first\nsecond\n")

    output, errors = follow_past(broker, make_again)
    assert not output and "created again" in errors, errors


def test_a_follower_fails_in_the_end_if_it_has_missed_records(broker):
    def overtake():
        # The filler answers the fetch that is under way.
        for text in "filler\n", "missed\nnew\n":
            strom(broker, "produce", "t", text=text)
        strom(broker, "topic", "delete-records", "t", "--before", "3")

    output, errors = follow_past(broker, overtake)
    assert output == "new\n" and "missing in the output" in errors, errors


def test_an_answer_without_a_partition_is_no_success(cluster_of):
    # Otherwise the coordinators' partitions get a second replica within a second, and keep a leader.
    cluster = cluster_of(2, ["offsets.topic.replication.factor=1", "transaction.state.log.replication.factor=1"])
    broker, gone = cluster.nodes
    for topic in "t", "__consumer_offsets", "__transaction_state":
        strom(broker, "topic", "create", topic, "--replica-assignment", f"{broker.node},{gone.node}")
    gone.end()
    until(lambda: "none" in strom(broker, "topic", "describe", "t"), "a partition without a leader")
    done = run(broker, "topic", "offsets", "t", "--json", code=1)
    assert [row["partition"] for row in json.loads(done.stdout)] == [0] and "such as t:1" in done.stderr, done
    assert "without a leader" in strom(broker, "tier", "status", code=1)
    for noun in "group", "txn":
        assert "coordinator is offline" in strom(broker, noun, "list", code=1)
    assert strom(broker, "kafka-get-offsets", "--topic", "t") == "t:0:0\n"


def test_apostrophes_in_csv_are_counted_or_left_out(api):
    strom(api.broker, "table", "load", "phones", "-", text='{"number": "+49 30 1"}\n{"number": "030 2"}\n{"number": "=3"}\n')
    done = run(api.broker, "table", "read", "phones", code=0)
    assert done.stdout == "number\n'+49 30 1\n030 2\n'=3\n" and "2 cells" in done.stderr, done
    done = run(api.broker, "table", "read", "phones", "--exact", code=0)
    assert (done.stdout, done.stderr) == ("number\n+49 30 1\n030 2\n=3\n", "")


def test_a_page_names_a_record_that_its_filter_could_not_read(api):
    path = create(api, "unread")
    strom(api.broker, "produce", "unread", text='{"n": 1}\n\0\0\0\0\x07\x02\n')
    page = api.get(path, filter="n = 1")
    assert len(page["records"]) == 1 and [(gap["reason"], gap["offset"]) for gap in page["gaps"]] == [("undecodable", 1)]
    assert "gaps" not in api.get(path, filter="offset = 0")
