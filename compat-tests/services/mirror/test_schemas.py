"""No record is readable in the new cluster before its schema."""

import json
import subprocess
import urllib.request

import pytest
from confluent_kafka import Consumer, Producer, TopicPartition
from lib.cluster import until
from lib.commands import strom
from lib.mirror.rights import PROTECTED, admin, login
from lib.mirror.steps import edges, mirroring
from lib.strom import binary

REGISTRY = ["strom.admin.listener=HTTP://127.0.0.1:0", "strom.admin.services=registry"]


def ask(broker, path, body=None):
    request = urllib.request.Request(f"http://{broker.admin}{path}", body and json.dumps(body).encode(), {"Content-Type": "application/json"})
    with urllib.request.urlopen(request, timeout=30) as answer:
        return json.load(answer)


@pytest.mark.smoke
def test_a_consumer_finds_the_schema_of_each_record_from_the_first_one_on(broker_with):
    """The first schema makes the topic `_schemas`, which the command notices only seconds later."""
    source, target = broker_with(REGISTRY), broker_with(REGISTRY)
    strom(source, "topic", "create", "t")
    producer = Producer({"bootstrap.servers": source.bootstrap})
    with mirroring(source.bootstrap, target.bootstrap), Consumer({"bootstrap.servers": target.bootstrap, "group.id": "g"}) as consumer:
        until(lambda: edges(target.bootstrap) == (0, 0), "the copy")
        consumer.assign([TopicPartition("t", 0, 0)])
        for size in range(1, 4):
            schema = json.dumps({"type": "fixed", "name": "f", "size": size})
            number = ask(source, f"/subjects/s{size}/versions", {"schema": schema})["id"]
            producer.produce("t", number.to_bytes(5) + bytes(size))
            assert producer.flush(30) == 0
            found = int.from_bytes(consumer.poll(30).value()[:5])
            assert json.loads(ask(target, f"/schemas/ids/{found}")["schema"])["size"] == size


@pytest.mark.release
def test_records_with_schemas_wait_while_those_cannot_be_copied_and_others_go_on(broker_with, target):
    source = broker_with(PROTECTED)
    admin(source, "acl", "add", "--allow", "mover", "--operation", "all", "--topic", "*", "--group", "*", "--cluster")
    denial = ["--deny", "mover", "--operation", "read", "--topic", "_schemas"]
    admin(source, "acl", "add", *denial)
    admin(source, "produce", "_schemas", text="schema\n")
    admin(source, "produce", "plain", text='{"a": 1}\n')
    admin(source, "produce", "framed", text="\0\0\0\0\1\2\n")
    admin(source, "produce", "headed", "--header", "__value_schema_id=guid", text="2\n")
    origin = ["--from", source.bootstrap, "--from-config", login(source, "mover"), "--accept-gaps"]
    with subprocess.Popen([binary(), "mirror", "-b", target.bootstrap, *origin], stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as running:
        try:
            waiting = (line for line in running.stderr if "wait for their schemas" in line)
            told = next(waiting) + next(waiting)
            assert "of framed" in told and "of headed" in told
            until(lambda: edges(target.bootstrap, "plain") == (0, 1), "the records without a schema")
            assert edges(target.bootstrap, "framed") == edges(target.bootstrap, "headed") == (0, 0)
            admin(source, "acl", "delete", *denial)
            until(lambda: edges(target.bootstrap, "framed") == edges(target.bootstrap, "headed") == (0, 1), "the other records")
        finally:
            running.kill()


def test_records_do_not_wait_for_schemas_that_are_not_to_be_copied(broker_with):
    source, target = broker_with(REGISTRY), broker_with(REGISTRY)
    for broker in source, target:
        ask(broker, "/subjects/s/versions", {"schema": '"long"'})
    strom(source, "produce", "t", text="\0\0\0\0\1\2\n")
    line = ["mirror", "--from", source.bootstrap, "--until-caught-up"]
    assert "not all topics are copied: _schemas" in strom(target, *line, code=1)
    strom(source, "produce", "t", text="\0\0\0\0\1\2\n")
    strom(target, *line, "t")
    assert edges(target.bootstrap) == (0, 2)
