"""A file has users, schemas, tables, replicas and all settings, and an export builds an equal cluster."""

import json

from lib.api import SERVED
from lib.cluster import until
from lib.commands import run, said, strom
from lib.declared import own, values
from lib.mirror import rights
from lib.records import served

ORDER = {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}]}
FILE = """\
brokers: {strom.topic.name.pattern: '[a-z]+', log.retention.ms: 30d, strom.cluster.name: test}
groups:
  - {name: workers, configs: {share.record.lock.duration.ms: 45s}}
users:
  - {name: ann, password_env: ANN}
  - {name: bob, password_file: secrets/bob}
topics:
  - name: prices
    key: item
    columns:
      - {name: item, type: string, required: true}
      - {name: cents, type: int}
      - {name: rate, type: decimal, precision: 9, scale: 4}
      - {name: tags, type: list, fields: [{name: element, type: string}]}
  - name: Events
    format: plain-json
    columns:
      - {name: first name, type: string, required: true}
      - {name: place, type: struct, fields: [{name: zip, type: long}]}
schemas:
  - {subject: prices-value, compatibility: backward_transitive}
  - {subject: orders-value, file: order.json, type: avro, compatibility: full}
  - {subject: money, type: protobuf, schema: 'syntax = "proto3"; message Money { int64 cents = 1; }'}
  - subject: bills-value
    type: protobuf
    schema: 'syntax = "proto3"; import "money.proto"; message Bill { Money sum = 1; }'
    references: [{name: money.proto, subject: money, version: 1}]
"""
SECRETS = {"ANN": "ann-secret"}


def saved(folder, text=FILE, order=ORDER):
    (folder / "secrets").mkdir(exist_ok=True)
    (folder / "secrets" / "bob").write_text("bob-secret\r\n")
    (folder / "order.json").write_text(json.dumps(order))
    (folder / "cluster.yaml").write_text(text)
    return str(folder)


def test_an_export_with_its_secrets_builds_an_equal_cluster(broker_with, tmp_path):
    first, second = broker_with(SERVED), broker_with(SERVED)
    assert "password_env for user ann" in strom(first, "apply", saved(tmp_path), code=1)
    assert strom(first, "topic", "list").split() in ([], ["_schemas"])
    printed = said(first, "apply", str(tmp_path), environment=SECRETS)
    assert strom(first, "diff", str(tmp_path)) == "the cluster has all that the file says\n"
    exported = strom(first, "export", "--with-schemas")
    assert "-secret" not in printed + exported and "log.retention.ms: 2592000000" in exported and "BACKWARD_TRANSITIVE" in exported
    supplied = exported.replace("- ann\n", "- {name: ann, password_env: ANN}\n").replace("- bob\n", "- {name: bob, password_env: ANN}\n")
    strom(second, "apply", "-", text=supplied, environment=SECRETS)
    assert strom(second, "export", "--with-schemas") == exported
    assert strom(second, "table", "describe", "prices") == strom(first, "table", "describe", "prices")


def test_an_edited_file_changes_columns_schemas_and_settings_or_nothing(broker_with, tmp_path):
    broker = broker_with(SERVED)
    strom(broker, "apply", saved(tmp_path), environment=SECRETS)
    strom(broker, "table", "load", "prices", "-", text="item,cents\ntea,300\n")
    edited = FILE.replace("type: int}", "type: long}\n      - {name: unit, type: string}").replace(", strom.cluster.name: test", "")
    edited = edited.replace("  - {name: workers, configs: {share.record.lock.duration.ms: 45s}}", "  []")
    before = strom(broker, "export", "--with-schemas")
    broken = ORDER | {"fields": [{"name": "id", "type": "string"}]}
    assert "not compatible" in strom(broker, "apply", saved(tmp_path, edited, broken), code=1)
    assert strom(broker, "export", "--with-schemas") == before
    wider = ORDER | {"fields": [*ORDER["fields"], {"name": "note", "type": "string", "default": ""}]}
    plan = strom(broker, "apply", saved(tmp_path, edited, wider), "--prune")
    for words in "column cents: int -> long", "+ schema orders-value", "strom.cluster.name: test -> (default)", "45000 -> (default)":
        assert words in plan
    strom(broker, "diff", str(tmp_path))
    assert json.loads(strom(broker, "table", "read", "prices", "--json"))["cents"] == 300


def test_an_export_keeps_a_reference_whose_version_gets_another_number(api, broker_with):
    def add(subject, text, *more):
        strom(api.broker, "schema", "add", subject, "-", "--type", "protobuf", *more, text=f'syntax = "proto3"; {text}')

    add("money", "message Money { int64 cents = 1; }")
    add("money", "message Money { int64 cents = 1; string unit = 2; }")
    add("bill", 'import "money.proto"; message Bill { Money sum = 1; }', "--reference", "money.proto=money:2")
    strom(api.broker, "schema", "delete", "money", "--version", "1")
    exported, second = strom(api.broker, "export", "--with-schemas"), broker_with(SERVED)
    strom(second, "apply", "-", text=exported)
    for broker in api.broker, second:
        strom(broker, "diff", "-", text=exported)
    assert json.loads(strom(second, "export", "--only", "schemas", "--json"))["schemas"][1]["references"][0]["version"] == 1


def test_versions_that_do_not_fit_each_other_are_refused_before_any_change(api):
    def file(*kinds, **more):
        versions = [{"subject": "s", "type": "avro", "schema": json.dumps(kind)} for kind in kinds]
        return json.dumps({"topics": [{"name": "t"}], "schemas": [*versions[:-1], versions[-1] | more]})

    assert "not compatible" in strom(api.broker, "apply", "-", text=file("int", "boolean"), code=1)
    assert "t" not in strom(api.broker, "topic", "list").split() and strom(api.broker, "schema", "list", "--json").strip() == "[]"
    strom(api.broker, "apply", "-", text=file("int", "long"))
    assert "not compatible" in strom(api.broker, "apply", "-", text=file("int", "long", "double", compatibility="full"), code=1)
    assert "FULL" not in strom(api.broker, "export", "--with-schemas")
    strom(api.broker, "apply", "-", text=file("int", "long", "boolean", compatibility="none"))


def test_an_export_has_versions_that_are_older_than_their_level(api, broker_with):
    for kind in '"int"', '"long"':
        strom(api.broker, "schema", "add", "s", "-", "--type", "avro", text=kind)
    strom(api.broker, "apply", "-", text="schemas: [{subject: s, compatibility: full}]")
    exported, second = strom(api.broker, "export", "--with-schemas"), broker_with(SERVED)
    strom(second, "apply", "-", text=exported)
    assert strom(second, "export", "--with-schemas") == exported and exported.count("checked: false") == 1


def test_a_plan_can_use_the_rule_that_it_loosens(broker):
    text = "brokers: {strom.topic.max.partitions: %d}\ntopics: [{name: wide, partitions: %d}]"
    strom(broker, "config", "set", "--broker", "all", "strom.topic.max.partitions=2")
    before = strom(broker, "export")
    assert "at most 4" in strom(broker, "apply", "-", text=text % (4, 5), code=1)
    assert "only under the new rules" in said(broker, "apply", "-", "--dry-run", text=text % (4, 4))
    until(lambda: strom(broker, "export") == before, "the old rule is back")
    strom(broker, "apply", "-", text=text % (4, 4))
    strom(broker, "diff", "-", text=text % (4, 4))


def test_an_export_has_idle_retentions_and_says_what_it_leaves_out(api, broker_with):
    strom(api.broker, "topic", "create", "plain", "--config", "retention.ms=400d")
    strom(api.broker, "table", "load", "keyed", "-", "--primary-key", "id", "--config", "retention.ms=1000000000",
          "--config", "cleanup.policy=compact,delete", text="id\n1\n")
    for topic in "plain", "keyed":
        strom(api.broker, "config", "set", "--topic", topic, "cleanup.policy=compact", "--yes")
    assert "--with-schemas" in run(api.broker, "export", code=0).stderr
    exported, second = run(api.broker, "export", "--with-schemas", code=0), broker_with(SERVED)
    assert exported.stderr == "" and exported.stdout.count("idle_configs") == 2
    strom(second, "apply", "-", text=exported.stdout)
    assert strom(second, "export", "--with-schemas") == exported.stdout


def test_the_copy_of_a_table_keeps_its_rows_as_long_as_the_original(api, broker_with):
    tables = "adopted", "created", "stored"
    strom(api.broker, "topic", "create", "adopted")
    for table in tables:
        strom(api.broker, "table", "load", table, "-", text="id\n1\n")
    strom(api.broker, "config", "set", "--topic", "stored", "strom.lake=iceberg")
    exported, second = strom(api.broker, "export", "--with-schemas"), broker_with(SERVED)
    strom(second, "apply", "-", text=exported)
    for broker in api.broker, second:
        assert [values(broker, table)["retention.ms"] for table in tables] == ["604800000", "-1", "-1"]
        strom(broker, "diff", "-", text=exported)
    assert strom(second, "export", "--with-schemas") == exported
    strom(second, "apply", "-", text="topics: [{name: adopted, configs: {retention.ms: 7d}}]")
    assert own(second, "adopted") == {"retention.ms": "604800000"}
    text = "topics: [{name: created, inherits: retention.ms}]"
    assert "retention.ms: -1 -> (default)" in strom(second, "apply", "-", "--yes", text=text)
    assert values(second, "created")["retention.ms"] == "604800000" and "created" not in strom(second, "diff", "-", text=text, code=2)
    assert "inherits can name" in strom(second, "diff", "-", text=text.replace("retention", "segment"), code=1)


def test_the_api_takes_units(api):
    api.post("/topics", {"topic": "t", "configs": {"retention.ms": "2h"}}, status=201)
    api.patch("/topics/t/configs", {"configs": {"segment.bytes": "64MiB"}})
    assert own(api.broker, "t") == {"retention.ms": "7200000", "segment.bytes": str(64 << 20)}
    api.put("/topics/u/table", {"columns": [{"name": "n", "type": "int"}], "configs": {"retention.ms": "1d"}}, status=201)
    api.patch("/topics/u/table", {"configs": {"retention.bytes": "1GB"}})
    assert own(api.broker, "u") == {"retention.ms": "86400000", "retention.bytes": "1000000000"}


def test_no_new_topic_or_table_takes_a_retention_without_effect(api):
    idle = {"cleanup.policy": "compact", "retention.ms": "1000"}
    assert "would delete nothing" in api.post("/topics", {"topic": "t", "configs": idle}, status=400)["message"]
    load = (api.broker, "table", "load", "t", "-", "--config", "retention.ms=86400000")
    for more in [], ["--dry-run"]:
        assert "would delete nothing" in strom(*load, "--primary-key", "id", *more, text="id\n1\n", code=1)
    strom(*load, text="id\n1\n")
    strom(*load, "--replace", "--primary-key", "id", text="id\n1\n")
    assert "would delete nothing" in api.patch("/topics/t/table", {"configs": {"retention.ms": "5"}}, status=400)["message"]


def test_a_password_is_set_again_only_on_request(broker_with):
    broker = broker_with([setting.replace("=PLAIN", "=PLAIN,SCRAM-SHA-512") for setting in rights.PROTECTED])

    def logs_in(password):
        login = ["security.protocol=SASL_PLAINTEXT", "sasl.mechanism=SCRAM-SHA-512", "sasl.username=ann", f"sasl.password={password}"]
        return run(broker, "topic", "list", *(word for setting in login for word in ("-X", setting))).returncode == 0

    def apply(password, *more):
        strom(broker, "apply", "-", "--command-config", rights.login(broker, "admin"), *more,
              text="users: [{name: ann, password_env: ANN}]", environment={"ANN": password})

    apply("first")
    apply("second")
    assert logs_in("first") and not logs_in("second")
    apply("second", "--set-passwords")
    assert logs_in("second") and not logs_in("first")


def test_a_file_changes_the_number_of_replicas(cluster_of):
    cluster = cluster_of(2)
    text = "topics: [{name: a, partitions: 2, replicas: %d}, {name: b, replicas: %d}]"
    strom(cluster, "apply", "-", text=text % (1, 2))
    strom(cluster, "produce", "a", text="tea\n")
    assert "there cannot be 3 replicas" in strom(cluster, "apply", "-", text=text % (3, 2), code=1)
    assert "this deletes replicas of b" in said(cluster, "apply", "-", text=text % (2, 1), succeeds=False)
    strom(cluster, "apply", "-", "--yes", text=text % (2, 1))
    until(lambda: strom(cluster, "diff", "-", text=text % (2, 1)), "the replicas have changed")
    assert strom(cluster, "consume", "a") == "tea\n"
    strom(cluster, "apply", "-", text="brokers: {strom.topic.max.replicas: 1}")
    assert "at most 1" in strom(cluster, "topic", "create", "c", "--replicas", "2", code=1)


def test_an_exported_schema_can_refer_to_that_of_a_table():
    with served() as first, served() as second:
        strom(first.broker, "table", "load", "sales", "-", text="n\n1\n")
        strom(first.broker, "schema", "add", "report", "-", "--type", "avro", "--reference", "Sale=sales-value:1", text='"string"')
        file = strom(first.broker, "export", "--with-schemas")
        strom(second.broker, "apply", "-", text=file)
        assert strom(second.broker, "export", "--with-schemas") == file
        strom(first.broker, "table", "load", "sales", "-", "--widen", text="n,unit\n2,kg\n")
        assert "strom schema export" in strom(first.broker, "export", "--with-schemas", code=1)
