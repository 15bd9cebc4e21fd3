"""What the clients and the tools of a merged table are told, and the manual's ways to copy and restore one."""

import json
import shutil
import signal
from pathlib import Path

import pytest
from lib.api import SERVED, Api
from lib.cluster import until
from lib.commands import run, said, strom
from lib.keyed import rows
from lib.pages import Command, Page
from lib.reader import readers_shell
from lib.records import create, read_all, served, write
from lib.rows import Topic
from lib.strom import ROOT, Broker

from tables.writing.clients import Librdkafka, LikeJava

SUMS = "strom.merge=aggregate:sum(n)"
SECRETS = [(b"secret-%d" % n, b'{"secret": 1}') for n in range(60)]


def suggestions(api, word):
    done = run(api.broker, "cluster", "status", "--check", "--json", code=0)
    return [text for each in json.loads(done.stdout)["suggestions"] if word in (text := json.dumps(each))]


def log_of(api):
    return Path(api.broker.home, "log").read_text()


def has_sum(broker, table, key, n):
    until(lambda: run(broker, "get", table, key).stdout.replace(" ", "") == f'{{"n":{n}}}\n', f"the sum {n}")


def exists(api, topic):
    return topic in strom(api.broker, "topic", "list").split()


@pytest.mark.smoke
def test_a_refused_producer_is_named_with_both_remedies_and_nothing_of_its_records(api):
    create(api, "profiles", 4, "strom.merge=partial")
    assert set(Librdkafka().send(api.broker, "profiles", SECRETS)) == {"POLICY_VIOLATION"}
    for _ in range(3):
        assert "INVALID_RECORD" in Librdkafka().send(api.broker, "profiles__in", SECRETS)
    (at_table,), (at_input,) = suggestions(api, " profiles refuses"), suggestions(api, " profiles__in refuses")
    assert all(words in at_table for words in ("rdkafka", "127.0.0.1", "to profiles__in", "partitioner=murmur2_random")), at_table
    assert all(words in at_input for words in ("rdkafka", "fit crc32,", "partitioner=murmur2_random", "profiles again with strom.keys.partitioner=crc32")), at_input
    until(lambda: "profiles__in refuses" in log_of(api), "the line")
    assert log_of(api).count("profiles__in refuses") == 1
    assert "secret" not in at_table + at_input + log_of(api)
    strom(api.broker, "topic", "delete", "profiles")
    until(lambda: not suggestions(api, "profiles"), "the end of the alerts")


def test_the_remedy_for_another_topic_works_and_ends_the_alert(api):
    create(api, "plain", 4, "cleanup.policy=compact", "strom.keys.partitioner=crc32")
    assert any(LikeJava().send(api.broker, "plain", SECRETS))
    (told,) = suggestions(api, " plain refuses")
    for command in told.split("`")[1::2]:
        strom(api.broker, *command.split()[1:])
    assert not any(LikeJava().send(api.broker, "plain", SECRETS))
    until(lambda: not suggestions(api, " plain refuses"), "the end of the alert")


def test_many_clients_make_few_alerts_and_their_ids_are_escaped(api):
    create(api, "crowded", 1, "strom.merge=last")
    client = Librdkafka()
    for number in range(25):
        client.settings = {"client.id": f"\x1b[2J{number}-" + "x" * 500, "linger.ms": 0}
        assert any(client.send(api.broker, "crowded", SECRETS[:1]))
    told = suggestions(api, "crowded")
    assert len(told) == 20 and any("2J24-" in each for each in told) and max(map(len, told)) < 600
    assert "\x1b" not in log_of(api) + strom(api.broker, "cluster", "status")


def test_only_a_table_with_one_partition_can_change_its_hash(api):
    create(api, "narrow", 1, SUMS)
    create(api, "broad", 2, SUMS)
    write(api, "narrow__in", [{"key": "k", "value": '{"n":1}'}])
    strom(api.broker, "config", "set", "--topic", "narrow", "strom.keys.partitioner=crc32")
    write(api, "narrow__in", [{"key": "k", "value": '{"n":2}'}])
    has_sum(api.broker, "narrow", "k", 3)
    assert "Create the table again" in strom(api.broker, "config", "set", "--topic", "broad", "strom.keys.partitioner=crc32", code=1)


def test_the_doctor_proposes_the_hash_of_the_stored_keys(api):
    for name, clients in {"by_c": [Librdkafka()], "by_java": [LikeJava()], "by_both": [Librdkafka(), LikeJava()]}.items():
        create(api, name, 4, "cleanup.policy=compact")
        for client in clients:
            assert not any(client.send(api.broker, name, SECRETS))
    report = run(api.broker, "doctor", "--production").stdout
    for command in "--topic=by_c strom.keys.partitioner=crc32", "--topic=by_java strom.keys.partitioner=murmur2", "repair-keys by_both --dry-run":
        assert command in report


def test_each_way_to_write_exported_rows_to_sums_is_refused(api):
    for name, engine in ("counts", SUMS), ("counts_copy", SUMS), ("peaks", "strom.merge=aggregate:max(n)"):
        create(api, name, 1, engine)
    assert said(api.broker, "produce", "counts", "-K", ":", text='ann:{"n":10}\n' * 3) == ""
    has_sum(api.broker, "counts", "ann", 30)
    lines, changes = (strom(api.broker, "consume", name, "--json") for name in ("counts", "counts__in"))
    page = read_all(api, "/topics/counts/records", **{"from": "beginning"})
    assert run(api.broker, "produce", "counts_copy", "--json", text=changes, code=0).stderr == ""
    has_sum(api.broker, "counts_copy", "ann", 30)
    for topic in "counts_copy", "counts_copy__in", "peaks":
        told = [run(api.broker, "produce", topic, option, text=text, code=int(topic != "peaks")).stderr
                for option, text in (("--json", lines), ("--records", lines), ("--records", json.dumps(page)))]
        told.append(str(api.post(f"/topics/{topic}/records", {"records": page}, 200 if topic == "peaks" else 409)))
        assert [each.count("sums of n") for each in told] == [topic != "peaks"] * 4, told
    assert "sums of n" in run(api.broker, "produce", "counts", "--json", text=changes, code=1).stderr
    api.post("/topics/counts_copy/records", {"key": "ann", "value": {"n": 1}})
    strom(api.broker, "produce", "counts_copy", "--json", "--add-to-sums", text=changes)
    api.post("/topics/counts_copy/records", {"records": page[:1]}, addToSums=True)
    has_sum(api.broker, "counts_copy", "ann", 71)


def test_a_single_partition_by_default_is_pointed_out(api):
    for name, options, is_told in ("one", ["--config", SUMS], True), ("chosen", ["--config", SUMS, "--partitions", "1"], False), ("usual", [], False):
        assert ("cannot grow" in said(api.broker, "topic", "create", name, *options)) == is_told
    table = {"columns": [{"name": "id", "type": "long"}, {"name": "n", "type": "long"}], "key": ["id"]}
    for name, more in ("default", {}), ("choice", {"partitions": 1}):
        body = {"configs": {"strom.merge": "last"}} | more
        answers = [api.send("POST", "/topics", body | {"topic": f"topic_by_{name}"}), api.send("PUT", f"/topics/table_by_{name}/table", body | table)]
        assert [(status, "cannot grow" in str(answer)) for status, answer in answers] == [(201, not more)] * 2, answers


def test_the_input_of_a_deleted_table_is_not_created_automatically(api):
    create(api, "gone", 1, SUMS)
    strom(api.broker, "topic", "delete", "gone")
    api.broker.restart()
    client = Librdkafka()
    client.settings = {"topic.metadata.propagation.max.ms": 0}
    assert client.send(api.broker, "gone__in", [(b"k", b'{"n":1}')]) == ["UNKNOWN_TOPIC_OR_PART"]
    assert not exists(api, "gone__in")
    create(api, "gone", 1, SUMS)
    write(api, "gone__in", [{"key": "k", "value": '{"n":2}'}])
    has_sum(api.broker, "gone", "k", 2)
    # A topic that is created by its name ends the rule, and other names never have it.
    strom(api.broker, "topic", "delete", "gone")
    create(api, "gone__in")
    strom(api.broker, "topic", "delete", "gone__in")
    for topic in "gone__in", "never__in":
        write(api, topic, ["v"])
    assert "A producer may have created" in strom(api.broker, "topic", "create", "never", "--config", SUMS, code=1)


def test_an_acl_for_an_input_gets_a_warning_wherever_it_is_shown():
    with served("super.users=User:ANONYMOUS", "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer") as api:
        def add(permission, topic):
            return run(api.broker, "acl", "add", f"--{permission}-principal", "User:app", "--operation", "write", "--topic", topic, code=0).stderr

        create(api, "wide", 1, SUMS)
        assert add("allow", "other__in") == add("allow", "later__in") == ""
        assert "has no effect on wide__in" in add("allow", "wide__in")
        assert "denies the same on wide," in add("deny", "wide__in")
        create(api, "later", 1, SUMS)
        assert sorted(acl["name"] for acl in api.get("/acls") if "warning" in acl) == ["later__in", "wide__in", "wide__in"]
        assert run(api.broker, "acl", "list").stderr.count("warning") == 3
        until(lambda: len(suggestions(api, "ineffectiveAcl")) == 3, "the alerts")


def test_the_examples_of_the_manual_work():
    page = Page(Path(ROOT, "docs/how-to/merging.md"), [(r"\s+", " ")], r"^kcat .* -C |^strom get \w+ \w")
    with readers_shell() as shell:
        shell.run(Command("strom serve 2> strom.log &", ["strom ready"]))
        page.run(shell)


def test_the_manuals_copy_keeps_all_rows_with_schemas_and_takes_another_hash(api):
    fields, wanted = {"id": "long", "n": ["null", "long"]}, [(id, 2 * id) for id in range(1, 3000)]
    table = Topic(api, "large", fields, SUMS, key=["id"], partitions=3)
    changes = [{"key": table.key({"id": id}), "value": table.value({"id": id, "n": id}), "headers": [("strom.columns", "id,n")]} for id in range(3000)]
    write(api, "large__in", changes * 2 + [{"key": table.key({"id": 0})}], partitioner="murmur2_random")
    until(lambda: sorted(rows(api, "large", *fields)[0]) == wanted, "the sums")
    saved = strom(api.broker, "get", "large", "--prefix", "", "--json")
    strom(api.broker, "topic", "delete", "large")
    create(api, "large", 3, SUMS, "strom.keys.partitioner=crc32")
    strom(api.broker, "produce", "large", "--records", "--add-to-sums", text=saved)
    write(api, "large__in", changes[1:2])
    until(lambda: sorted(rows(api, "large", *fields)[0]) == [(1, 3), *wanted[1:]], "the copy")


def resume_and_add(broker):
    until(lambda: "strom topic resume sums" in run(broker, "cluster", "status").stdout, "the alert")
    until(lambda: "1 partition resumed" in run(broker, "topic", "resume", "sums").stdout, "the resumption")
    strom(broker, "produce", "sums", "-K", ":", text='k:{"n":100}\n')
    has_sum(broker, "sums", "k", 103)


def fill(broker, *settings):
    create(Api(broker), "sums", 1, SUMS, *settings)
    strom(broker, "produce", "sums", "-K", ":", text='k:{"n":1}\nk:{"n":2}\n')
    has_sum(broker, "sums", "k", 3)


def test_a_table_goes_on_after_a_restore_from_a_backup(tmp_path):
    with Broker(SERVED) as broker:
        fill(broker)
        broker.end()
        shutil.copytree(broker.data, tmp_path / "backup")
        strom(broker.start(), "produce", "sums", "-K", ":", text='k:{"n":10}\n')
        broker.end()
        shutil.rmtree(broker.data)
        shutil.move(tmp_path / "backup", broker.data)
        strom("storage", "restored", "--data-dir", broker.data)
        resume_and_add(broker.start())


def test_and_after_one_from_the_tier(tmp_path):
    restore = ["cluster", "restore", "--from", f"file://{tmp_path}"]
    with Broker([*SERVED, f"strom.tier=file://{tmp_path}", "strom.tier.catalog.interval.ms=100"]) as broker:
        fill(broker, "diskless.enable=true")
        until(lambda: run(*restore, "--dry-run").stdout.count("0 to 1") == 2, "the catalog")
        broker.end(signal.SIGKILL)
        shutil.rmtree(broker.data)
        strom(*restore, "--data-dir", broker.data)
        resume_and_add(broker.start())
