"""No command destroys or opens something unasked, and none accepts a value that has no effect."""

import contextlib
import json
import os
import pty
import signal
import subprocess
import time
from pathlib import Path

import pytest
from confluent_kafka import Consumer, Producer
from lib import commands
from lib.cluster import Cluster, until
from lib.commands import said, strom
from lib.declared import own
from lib.mirror import rights
from lib.records import served
from lib.strom import binary

DAY_MS = 86_400_000


def fill(broker, topic, ages_in_days, *settings):
    strom(broker, "topic", "create", topic, *(f"--config={setting}" for setting in settings))
    producer = Producer({"bootstrap.servers": broker.bootstrap})
    for number, age in enumerate(ages_in_days):
        producer.produce(topic, "x", str(number), timestamp=int(time.time() * 1000) - age * DAY_MS)
    assert producer.flush(60) == 0


def answering(answer, broker, *words):
    """Runs a command whose input is a terminal."""
    keyboard, terminal = pty.openpty()
    try:
        os.write(keyboard, f"{answer}\n".encode())
        return commands.run(broker, *words, text=None, stdin=terminal)
    finally:
        os.close(keyboard)
        os.close(terminal)


@contextlib.contextmanager
def question(broker, *words):
    """Lets a command wait at its question, and then answers yes."""
    keyboard, terminal = pty.openpty()
    with open(keyboard, "wb", buffering=0) as keys, open(terminal, "rb") as typed:
        with subprocess.Popen([binary(), *words, "-b", broker.bootstrap], stdin=typed, stderr=subprocess.PIPE, text=True) as command:
            try:
                assert any("type yes" in notice for notice in command.stderr)
                yield command
            finally:
                keys.write(b"yes\n")
            command.said = command.stderr.read()


def test_a_script_needs_yes_for_a_retention_that_deletes_most_records(broker):
    fill(broker, "orders", [5, 3, 3, 0])
    assert "(up to 1 of 4 records)" in said(broker, "config", "set", "--topic", "orders", "retention.ms=4d", "--dry-run")
    for words in (["config", "set", "--topic", "orders"], ["topic", "alter", "orders", "--set"]):
        refusal = strom(broker, *words, "retention.ms=1d", code=1)
        assert "(up to 3 of 4 records)" in refusal and "--yes" in refusal
    assert "records of orders" in strom(broker, "config", "set", "--broker", "all", "log.retention.ms=1d", code=1)
    assert "last of their key" in strom(broker, "config", "set", "--topic", "orders", "cleanup.policy=compact", code=1)
    assert own(broker, "orders") == {}
    strom(broker, "config", "set", "--topic", "orders", "retention.ms=4d")
    strom(broker, "config", "set", "--topic", "orders", "retention.ms=1d", "--yes")
    strom("kafka-configs", "--bootstrap-server", broker.bootstrap, "--alter", "--topic", "orders", "--add-config", "retention.ms=5")
    assert own(broker, "orders") == {"retention.ms": "5"}


def test_a_reset_counts_by_the_default_that_the_setting_hides(broker_with):
    broker = broker_with(["log.retention.hours=48"])
    fill(broker, "old", [5, 3, 0], "retention.ms=-1")
    fill(broker, "young", [1, 1, 0], "retention.ms=-1")
    assert "older than 172800000 ms (up to 2 of 3" in strom(broker, "config", "delete", "--topic", "old", "retention.ms", code=1)
    strom(broker, "config", "delete", "--topic", "young", "retention.ms")


def test_a_user_who_may_not_see_the_defaults_is_asked_in_doubt(broker_with):
    broker = broker_with(rights.PROTECTED)
    rights.admin(broker, "topic", "create", "t", "-c", "retention.ms=-1")
    rights.admin(broker, "produce", "t", text="tea\n")
    rights.admin(broker, "acl", "add", "--allow", "mover", "--operation", "all", "--topic", "t")
    done = rights.run(broker, "config", "delete", "--topic", "t", "retention.ms", user="mover", text="")
    assert done.returncode == 1 and "can delete records of t that retention.ms has kept" in done.stderr, done
    assert rights.run(broker, "config", "set", "--topic", "t", "retention.ms=1d", user="mover", text="").returncode == 0


def test_only_a_compacted_topic_with_records_needs_yes_for_more_partitions(broker):
    fill(broker, "prices", [0], "cleanup.policy=compact")
    fill(broker, "unused", [], "cleanup.policy=compact")
    fill(broker, "clicks", [0])
    assert "strom topic rescale" in strom(broker, "topic", "alter", "prices", "-p", "2", code=1)
    assert "strom topic rescale" in said(broker, "apply", "-", text="topics: [{name: prices, partitions: 2}]", succeeds=False)
    for words in (["unused"], ["clicks"], ["prices", "--yes"]):
        strom(broker, "topic", "alter", *words, "-p", "2")


def test_a_terminal_is_asked_before_a_deletion_and_a_script_is_not(broker):
    fill(broker, "orders", [0, 0])
    strom(broker, "group", "reset", "billing", "--create", "--topic", "orders", "--to-earliest", "--execute")
    for words, loss in [
        (["group", "delete", "billing"], "offsets of group billing (up to 1 offset)"),
        (["topic", "delete-records", "orders", "--before", "1"], "oldest records of orders (up to 1 of 2 records)"),
        (["topic", "delete", "orders"], "orders with all its records (up to 1 record)"),
    ]:
        refused = answering("no", broker, *words)
        assert refused.returncode == 1 and loss in refused.stderr, refused
        assert answering("yes", broker, *words).returncode == 0
    fill(broker, "orders", [0])
    strom(broker, "topic", "delete", "orders")
    assert "--internal" in strom(broker, "topic", "delete", "__consumer_offsets", "--yes", code=1)
    strom(broker, "topic", "delete", "__consumer_offsets", "--internal", "--dry-run")
    assert "--yes" in strom(broker, "config", "set", "--topic", "__consumer_offsets", "cleanup.policy=delete", code=1)


def asks(broker, line, loss):
    """The dry run and the question name the loss, and only the answer yes lets the command go on."""
    words = line.split()
    assert loss in said(broker, *(word for word in words if word != "--execute"), "--dry-run")
    for answer, code in ("no", 1), ("yes", 0):
        done = answering(answer, broker, *words)
        assert done.returncode == code and loss in done.stderr, done


def test_a_terminal_is_asked_before_offsets_or_a_transaction_go(broker):
    fill(broker, "orders", [0, 0, 0])
    assert answering("no", broker, *"group reset billing --create --topic orders --to-earliest --execute".split()).returncode == 0
    asks(broker, "group reset billing --topic orders --to-offset 2 --execute", "(up to 1 offset), so that it skips 2 records and reads 0 again")
    asks(broker, "group offsets billing --all-topics --delete", "offsets of group billing (up to 1 offset)")
    strom(broker, "group", "reset", "jobs", "--share", "--topic", "orders", "--to-earliest", "--execute")
    asks(broker, "group delete jobs", "offsets of group jobs (up to 1 offset)")
    producer = Producer({"bootstrap.servers": broker.bootstrap, "transactional.id": "paying"})
    producer.init_transactions(60)
    producer.begin_transaction()
    producer.produce("orders", "x")
    assert producer.flush(60) == 0
    assert "transaction in orders:0 (up to 1 record)" in answering("no", broker, *"txn abort --partition orders:0 --start 3".split()).stderr
    asks(broker, "txn abort paying", "transaction of paying (up to 1 record)")


def test_a_terminal_is_asked_before_rows_or_schemas_go(tmp_path):
    with served() as api:
        broker = api.broker
        strom(broker, "table", "load", "sales", "-", text="n\n1\n2\n3\n4\n")
        strom(broker, "config", "set", "--topic", "sales", "strom.lake=iceberg")
        asks(broker, "lake delete sales --where n=4", "rows of sales (up to 1 row)")
        asks(broker, "table delete sales --where n<3", "rows of sales (up to 2 rows)")
        asks(broker, "table truncate sales", "all rows and records of sales (up to 5 records)")
        assert "the lake table sales with" in answering("no", broker, "table", "drop", "sales").stderr
        asks(broker, "table drop sales --keep-lake", "the table sales with its schemas and records (none now)")
        asks(broker, "lake drop sales", "the lake table sales with its snapshots and rows (")
        for kind in "int", "long":
            (tmp_path / "schema.avsc").write_text(f'"{kind}"')
            strom(broker, "schema", "add", "counts", str(tmp_path / "schema.avsc"))
        asks(broker, "schema delete counts --schema-version latest", "schemas of counts (up to 1 version)")
        asks(broker, "schema delete counts --permanent", "(up to 2 versions) for good")
        assert answering("no", broker, "schema", "delete", "counts", "--if-exists").returncode == 0


def test_rows_that_only_the_lake_has_are_named():
    with served() as api:
        broker = api.broker
        strom(broker, "table", "load", "sales", "-", "--config=strom.lake=iceberg", "--config=retention.bytes=1GiB", text="n\n1\n2\n")
        strom(broker, "lake", "flush", "sales")
        strom(broker, "topic", "delete-records", "sales", "--before", "end")
        assert "all rows of the lake table sales (up to 2 rows)" in answering("no", broker, "table", "truncate", "sales").stderr
        strom(broker, "topic", "delete", "sales")
        asks(broker, "table drop sales --if-exists", "the lake table sales with its snapshots and rows (up to 2 rows)")
        assert answering("no", broker, "table", "drop", "sales", "--if-exists").returncode == 0


def test_one_question_covers_all_groups(broker):
    fill(broker, "orders", [0, 0])
    for group in "a", "b":
        strom(broker, "group", "reset", group, "--create", "--topic", "orders", "--to-earliest", "--execute")
    done = answering("yes\nno", broker, "group", "reset", "a", "b", "--topic", "orders", "--to-latest", "--execute")
    assert done.returncode == 0 and done.stderr.count("type yes") == 1 and done.stderr.count("skips 2 records") == 2, done


def test_a_group_that_the_question_leaves_out_is_not_reset(broker):
    fill(broker, "orders", [0, 0])
    for group in "idle", "busy":
        strom(broker, "group", "reset", group, "--create", "--topic", "orders", "--to-earliest", "--execute")
    member = Consumer({"bootstrap.servers": broker.bootstrap, "group.id": "busy", "enable.auto.commit": False})
    member.subscribe(["orders"])
    until(lambda: member.poll(0.1), "a record")
    with question(broker, *"group reset idle busy --topic orders --to-latest --execute".split()) as command:
        member.close()
        until(lambda: "Empty" in strom(broker, "group", "describe", "busy"), "an empty group")
    offsets = [json.loads(strom(broker, "group", "offsets", group, "--json"))[0]["committed"] for group in ("idle", "busy")]
    assert (command.returncode, offsets) == (1, [2, 0]), command.said


def test_a_transaction_that_begins_during_the_question_is_not_aborted(broker):
    fill(broker, "orders", [])
    producer = Producer({"bootstrap.servers": broker.bootstrap, "transactional.id": "paying"})
    producer.init_transactions(60)

    def begin():
        producer.begin_transaction()
        producer.produce("orders", "x")
        assert producer.flush(60) == 0

    begin()
    with question(broker, "txn", "abort", "paying") as command:
        producer.commit_transaction(60)
        begin()
    assert command.returncode == 1 and "meanwhile" in command.said
    producer.commit_transaction(60)


def test_one_question_covers_all_lake_tables_and_their_histories():
    with served() as api:
        for topic, mode in ("clicks", "append"), ("prices", "upsert"):
            strom(api.broker, "topic", "create", topic, "-c", "strom.lake=iceberg", "-c", f"strom.lake.mode={mode}")
            strom(api.broker, "produce", topic, "-K", ":", text="tea:3\n")
            strom(api.broker, "topic", "delete", topic)
        assert "its changelog and binlog" in said(api.broker, "table", "drop", "prices", "--dry-run")
        done = answering("yes\nno", api.broker, "lake", "drop", "clicks", "prices")
        assert done.returncode == 0 and done.stderr.count("type yes") == 1, done
        assert done.stderr.count("(up to 1 row)") == 2 and done.stderr.count("its changelog and binlog") == 1, done


def test_a_user_with_rights_on_a_prefix_gets_true_answers(broker_with):
    broker = broker_with([*rights.PROTECTED, "log.retention.hours=1"])
    for line in "--topic shop. --pattern prefixed", "--group shop":
        rights.admin(broker, "acl", "add", "--allow", "mover", "--operation", "all", *line.split())

    def run(line):
        return rights.run(broker, *line.split(), user="mover", text="")

    assert "would delete nothing" in run("topic create shop.rates -c cleanup.policy=compact -c retention.ms=1d").stderr
    assert "without tiered storage" in run("topic create shop.rates -c local.retention.ms=1d").stderr
    assert run("topic create shop.orders -c retention.bytes=1GiB -c retention.ms=30d").returncode == 0
    assert run("config delete --topic shop.orders retention.bytes").returncode == 0
    assert "--yes" in run("config delete --topic shop.orders retention.ms").stderr
    rights.admin(broker, "topic", "create", "hidden")
    rights.admin(broker, *"group reset shop --create --topic hidden --topic shop.orders --to-earliest --execute".split())
    assert "the offsets of group shop\n" in run("group delete shop --dry-run").stderr
    rights.admin(broker, *"acl add --allow mover --operation all --transactional-id shop".split())
    login = dict(line.split("=", 1) for line in Path(rights.login(broker, "admin")).read_text().splitlines())
    producer = Producer({"bootstrap.servers": broker.bootstrap, "transactional.id": "shop", **login})
    producer.init_transactions(60)
    producer.begin_transaction()
    producer.produce("hidden", "x")
    assert producer.flush(60) == 0
    assert "the transaction of shop\n" in run("txn abort shop --dry-run").stderr


def test_a_new_topic_is_judged_by_the_defaults_of_its_cluster(broker_with):
    broker = broker_with([*rights.PROTECTED, "log.cleanup.policy=compact", "strom.topic.min.partitions=2"])
    rights.admin(broker, *"acl add --allow mover --operation all --topic shop. --pattern prefixed".split())
    for user in "admin", "mover":
        line = f"topic create shop.{user} -p 2 -c retention.ms=1d".split()
        assert "would delete nothing" in rights.run(broker, *line, user=user, text="").stderr
        assert rights.run(broker, *line, "-c", "cleanup.policy=delete", user=user, text="").returncode == 0


def test_the_api_names_the_losses_of_a_topic_a_group_and_an_upsert_table():
    with served() as api:
        strom(api.broker, "topic", "create", "prices", "-c", "strom.lake=iceberg", "-c", "strom.lake.mode=upsert")
        assert api.post("/topics/prices/partitions/preview") == api.post("/topics/prices/delete/preview") == []
        strom(api.broker, "produce", "prices", "-K", ":", text="tea:3\n")
        strom(api.broker, "lake", "flush", "prices")
        strom(api.broker, "group", "reset", "billing", "--create", "--topic", "prices", "--to-earliest", "--execute")
        assert "keep their old rows" in api.post("/topics/prices/partitions/preview")[0]["text"]
        assert [loss["records"] for loss in api.post("/topics/prices/delete/preview")] == [1]
        assert [loss["records"] for loss in api.post("/groups/billing/delete-offsets/preview", {})] == [1]
        strom(api.broker, "topic", "alter", "prices", "-p", "2")


def test_the_tools_of_kafka_do_not_ask(broker):
    fill(broker, "orders", [0])
    done = answering("no", "kafka-topics", "--bootstrap-server", broker.bootstrap, "--delete", "--topic", "orders")
    assert done.returncode == 0 and "orders" not in strom(broker, "topic", "list"), done


def test_an_acl_that_is_added_during_the_question_stays(broker_with):
    broker = broker_with(rights.PROTECTED)
    rights.admin(broker, *"acl add --allow ann --operation read --topic a".split())
    with question(broker, "acl", "delete", "--topic", "a", "--command-config", rights.login(broker, "admin")) as command:
        rights.admin(broker, *"acl add --deny spy --operation read --topic a".split())
    left = rights.admin(broker, "acl", "list")
    assert command.returncode == 0 and "spy" in left and "ann" not in left, left


def test_a_user_who_may_not_list_acls_is_told_so(broker_with):
    broker = broker_with(rights.PROTECTED)
    for line in "--allow mover --operation alter --cluster", "--deny mover --operation describe --cluster", "--allow ann --operation read --topic a":
        rights.admin(broker, "acl", "add", *line.split())
    words = ["acl", "delete", "--topic", "a", "--command-config", rights.login(broker, "mover")]
    refused = answering("no", broker, *words)
    assert refused.returncode == 1 and "cannot tell" in refused.stderr, refused
    assert "User:ann" in said(broker, *words)


def test_a_plan_is_judged_by_its_changes_together(broker, tmp_path):
    strom(broker, "config", "set", "--broker", "all", "log.retention.ms=30d")
    fill(broker, "shop.orders", [3, 3], "retention.ms=30d")
    (tmp_path / "platform.yaml").write_text("brokers: {log.retention.ms: 1d}")
    (tmp_path / "shop.yaml").write_text("scope: {topics: [shop.]}\ntopics: [{name: shop.orders}]")
    assert "(up to 2 of 2 records)" in said(broker, "apply", str(tmp_path), succeeds=False)


def test_new_defaults_may_delete_records_of_a_broker_that_does_not_tell_its_settings():
    with Cluster.configured(3) as cluster:
        first = cluster.node(1)
        strom(first, "topic", "create", "orders", "--replica-assignment", "1,3")
        cluster.node(3).end(signal.SIGKILL)
        assert "--yes" in strom(first, "config", "set", "--broker", "all", "log.retention.ms=1d", code=1)
        refusal = said(first, "apply", "-", text="brokers: {log.retention.ms: 1d}", succeeds=False)
        assert "can delete records of orders" in refusal


def test_a_script_needs_yes_to_open_a_resource_or_to_lock_itself_out(broker_with):
    broker = broker_with([*rights.PROTECTED, "allow.everyone.if.no.acl.found=true"])
    for line in ("--allow mover --operation all --cluster", "--deny spy --operation read --topic a",
                 "--allow ann --operation read --topic a", "--allow bob --operation read --topic a"):
        rights.admin(broker, "acl", "add", *line.split())

    def delete(line):
        return rights.run(broker, "acl", "delete", *line.split(), user="mover", text="")

    assert "lifts DENY User:spy" in delete("--topic a").stderr
    assert "can lock you out" in delete("--principal mover").stderr
    assert "can lock you out" in rights.run(broker, "acl", "add", "--deny", "mover", "--cluster", user="mover", text="").stderr
    denial = "acls: [{principal: 'User:*', permission: deny, operation: all, resource_type: cluster}]"
    assert rights.run(broker, "apply", "-", "--yes", user="mover", text=denial).returncode == 1
    assert delete("--deny spy --operation read --topic a").returncode == delete("--principal bob").returncode == 0
    assert "opens it to everybody" in delete("--principal ann").stderr
    assert len(rights.admin(broker, "acl", "list").splitlines()) == 3
    assert delete("--principal ann --yes").returncode == 0


@pytest.mark.parametrize("line, words", [
    ("config set --broker all log.retenton.bytes=5", "Did you mean log.retention.bytes?"),
    ("config set --topic clicks log.retention.ms=5", "did you mean retention.ms?"),
    ("config set --topic clicks local.retention.ms=1d", "without tiered storage"),
    ("topic create rates -c cleanup.policy=compact -c retention.ms=1d", "cleanup.policy does not include delete"),
    ("topic alter prices --set retention.bytes=1GiB", "cleanup.policy does not include delete"),
])
def test_a_value_without_effect_is_refused(broker, line, words):
    fill(broker, "clicks", [])
    fill(broker, "prices", [], "cleanup.policy=compact")
    assert words in strom(broker, *line.split(), code=1)
    assert own(broker, "clicks") == {}


def test_a_value_that_a_topic_has_already_passes(broker):
    fill(broker, "prices", [], "retention.ms=1d")
    strom(broker, "config", "set", "--topic", "prices", "cleanup.policy=compact")
    strom(broker, "config", "set", "--topic", "prices", "retention.ms=1d")
    exported = strom(broker, "export")
    assert "idle_configs:\n      retention.ms: 86400000" in exported and strom(broker, "diff", "-", text=exported)
    text = "topics: [{name: prices, configs: {retention.ms: %s, segment.bytes: 64MiB}}]"
    assert "line 1: topic prices: retention.ms would delete nothing" in strom(broker, "apply", "-", text=text % "2d", code=1)
    strom(broker, "apply", "-", text=text % "1d")
    assert own(broker, "prices")["segment.bytes"] == str(64 << 20)


def test_a_terminal_is_asked_before_replicas_go_and_before_an_unclean_election(cluster_of):
    cluster = cluster_of(3)
    first, second, third = cluster.nodes
    fill(first, "orders", [0])
    strom(first, "topic", "reassign", "orders", "--to", "2,3", "--wait")
    assert "deletes replicas of orders" in answering("no", first, "topic", "reassign", "orders", "--to", "2").stderr
    assert "replicas of orders" not in said(first, "topic", "reassign", "orders", "--to", "3,2", "--dry-run")

    def partition():
        return json.loads(strom(first, "topic", "describe", "orders", "--json"))[0]["partitions"][0]

    assert partition()["replicas"] == [2, 3]
    third.end()
    until(lambda: partition()["inSync"] == [2], "the follower leaves")
    strom(first, "produce", "orders", text="newer\n")
    second.end()
    third.start()
    until(lambda: "could lose the newest records of orders:0" in commands.run(first, "topic", "elect", "orders", "--unclean", "--dry-run").stderr, "a candidate")
    assert answering("no", first, "topic", "elect", "orders", "--unclean").returncode == 1
    assert partition()["leader"] is None
    assert answering("yes", first, "topic", "elect", "orders", "--unclean").returncode == 0
    until(lambda: partition()["leader"] == 3, "the election")
