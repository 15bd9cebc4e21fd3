"""Merged tables: the engines of `strom.merge`, and what their two topics share."""

import collections
import json
import random
import shutil
from decimal import Decimal

import pyarrow
import pytest
import strom as package
from confluent_kafka import Producer
from lib.api import Api
from lib.cluster import until
from lib.commands import run, said, strom
from lib.keyed import caught_up, rows, send
from lib.records import create, read_all, register, request, served, stored, write
from lib.rows import EAGER, Topic, lake_of, logical, record, tuples

from tables.engines.shells import brokers

OPTIONAL = ["null", "long"]
SKIPPING = "strom.merge.errors=skip"
#: A table that acknowledges every change, and skips those that it cannot merge.
UNCHECKED = ("strom.merge.validation=false", SKIPPING)
FIELDS = {"id": "long", "v": OPTIONAL, "n": OPTIONAL, "m": OPTIONAL}


def combined(function, old, new):
    return old if new is None else new if old is None else function(old, new)


#: The new row, from an old one and a change; each is (v, n, m).
ENGINES = {
    "last": lambda old, new: new,
    "first": lambda old, new: old,
    "versioned:v": lambda old, new: new if new[0] >= old[0] else old,
    "partial": lambda old, new: tuple(map(combined, [lambda _, later: later] * 3, old, new)),
    "aggregate:max(v),sum(n),first(m)": lambda old, new: tuple(map(combined, [max, int.__add__, lambda first, _: first], old, new)),
}


def status(api):
    return run(api.broker, "cluster", "status").stdout


class MergedTable(Topic):
    def __init__(self, api, name, engine, dice, *settings):
        super().__init__(api, name, FIELDS, f"strom.merge={engine}", "strom.changes=true", "strom.lake=iceberg", *settings, key=["id"], partitions=3)
        self.rule, self.dice, self.model = ENGINES[engine], dice, {}
        # The last version of each key, which a versioned table keeps through a delete.
        self.versions, self.is_versioned = {}, engine.startswith("versioned")

    def change(self, count, aborts=False):
        producer = Producer({"bootstrap.servers": self.api.broker.bootstrap, "partitioner": "murmur2_random", "transactional.id": self.name, "log_level": 0})
        producer.init_transactions(120)
        producer.begin_transaction()
        model, versions = dict(self.model), dict(self.versions)
        for _ in range(count):
            k, new = self.dice.randrange(30), (self.dice.randrange(20), *(self.dice.choice([None, self.dice.randrange(100)]) for _ in "nm"))
            deletes = self.dice.random() < 0.1
            producer.produce(f"{self.name}__in", key=self.key({"id": k}), value=None if deletes else self.value(dict(zip(FIELDS, (k, *new)))))
            if deletes:
                model[k] = None
            elif not self.is_versioned or new[0] >= versions.get(k, 0):
                model[k], versions[k] = new if model.get(k) is None else self.rule(model[k], new), new[0]
        producer.flush(120)
        (producer.abort_transaction if aborts else producer.commit_transaction)(120)
        if not aborts:
            self.model, self.versions = model, versions

    def check(self):
        wanted = sorted(((k, *row) for k, row in self.model.items() if row), key=repr)
        until(lambda: rows(self.api, self.name, *FIELDS) == (wanted, ""), "the model's rows", 120)
        caught_up(self.api, self.name)
        assert rows(self.api, self.name, *FIELDS) == (wanted, "")
        assert self.look_up(["__key_decoded.id"], [[k] for k in range(30)], columns="id,v") == sorted(row[:2] for row in wanted)
        counts = collections.Counter()
        for partition in range(3):
            start = 0
            while start < self.describe()["partitions"][partition]["endOffset"]:
                page, start = self.page(partition=partition, changes="true", columns="__change,id,v,n,m", **{"from": start})
                for change, *row in tuples(page):
                    counts[tuple(row)] += 1 if change[0] == "+" else -1
        assert sorted(counts.elements(), key=repr) == wanted, "the old rows"
        until(lambda: run(self.api.broker, "lake", "flush", self.name).returncode == 0, "a flush")
        assert sorted(tuples(pyarrow.table(lake_of(self.api).sql(f"SELECT id, v, n, m FROM lake.strom.{self.name}"))), key=repr) == wanted, "the lake"

    def live(self, restart):
        self.change(200)
        self.change(50, aborts=True)
        self.check()
        self.change(200)
        restart()
        self.change(100)
        self.check()


@pytest.mark.parametrize("engine", ENGINES)
def test_an_engine_equals_its_model_through_an_abort_a_kill_and_a_lost_index(api, seed, engine):
    def restart():
        api.broker.end()
        shutil.rmtree(f"{api.broker.data}/key-index")
        api.broker.start()

    MergedTable(api, engine.split(":")[0], engine, random.Random(seed)).live(restart)


def test_a_diskless_table_does_too(seed, tmp_path):
    with served(*EAGER, f"strom.tier=file://{tmp_path}") as api:
        MergedTable(api, "sums", list(ENGINES)[-1], random.Random(seed), "diskless.enable=true").live(api.broker.restart)


@pytest.mark.long
@pytest.mark.parametrize("engine", ENGINES)
def test_and_one_on_three_brokers_that_are_killed(seed, engine):
    with brokers(3) as cluster:
        def restart():
            for node in cluster.nodes:
                node.end()
                node.start()

        MergedTable(Api(cluster.nodes[0]), "table_", engine, random.Random(seed)).live(restart)


def test_an_idle_table_gives_up_its_recent_rows_and_goes_on_from_the_index(api):
    def is_released():
        with request(api, "/metrics") as answer:
            return 'strom_memory_bytes{account="derived"} 0\n' in answer.read().decode()

    create(api, "idle", 1, "strom.merge=aggregate:sum(n),max(price)")
    send(api, "idle", ("k", {"n": 1, "price": "9.50"}))
    until(is_released, "the release of the rows")
    assert send(api, "idle", ("k", {"n": 2, "price": "10.25"}))[-1] == {"n": 3, "price": "10.25"}


def test_a_busy_table_goes_on_from_the_rows_that_another_engine_has_written(api):
    def send_under(engine, *changes):
        api.patch("/topics/busy/configs", {"configs": {"strom.merge": engine}})
        write(api, "busy__in", [{"key": key, "value": value, "headers": {"strom.erase": ""}} for key, value in changes])
        caught_up(api, "busy")

    create(api, "busy", 1, "strom.merge=partial")
    send_under("partial", ("replaced", '{"n":1}'), ("erased", '{"name":"Ada"}'))
    send_under("last", ("replaced", '{"n":100}'), ("erased", None))
    send_under("aggregate:sum(n)", ("replaced", '{"n":1}'), ("erased", '{"n":1}'))
    assert [value for _, _, _, value, _ in stored(api, "busy")[-2:]] == [b'{"n":101}', b'{"n":1}']


def test_booleans_and_products_are_aggregated_in_avro(api):
    url, engine = f"http://{api.broker.admin}", "aggregate:bool_and(every),bool_or(some),product(whole),product(rate)"
    changes = [(True, False, 3, 0.5), (False, True, None, 3.0), (True, None, -2, None)]
    table = [dict(zip(("id", "every", "some", "whole", "rate"), (1, *each))) for each in changes]
    package.write(url, "functions", table, primary_key="id", configs={"strom.merge": engine})
    assert rows(api, "functions", *table[0])[0] == [(1, False, True, -6, 1.5)]
    with pytest.raises(ValueError, match="rate, whole"):
        package.write(url, "functions", table)
    for function, value, reason in ("product", Decimal("1.5"), "takes no decimal"), ("bool_or", 1, "true or false"):
        with pytest.raises(package.ApiError, match=reason):
            package.write(url, "misfit", [{"id": 1, "v": value}], primary_key="id", configs={"strom.merge": f"aggregate:{function}(v)"})
    assert "bool_and and bool_or" in said(api.broker, "topic", "create", "listed", "--config", "strom.merge=aggregate:listagg(v)", succeeds=False)
    package.write(url, "functions", [{"id": 1, "whole": 2**62}], add_to_sums=True)
    until(lambda: "the product does not fit" in status(api), "the alert")
    strom(api.broker, "topic", "delete", "functions")


def test_a_plain_consumer_reads_json_that_two_producers_have_merged(api):
    create(api, "wide", 1, "strom.merge=partial")
    assert send(api, "wide", ("k", {"name": "Ada"}), ("k", {"city": "Oslo", "name": None}), ("k", {"name": "ignored", "city": None}, "city"),
                ("k", None, "name"), ("k", None), ("other", None, "name")) == [
        {"name": "Ada"}, {"name": "Ada", "city": "Oslo"}, {"name": "Ada", "city": None}, None, None]


def test_producers_that_know_different_versions_of_a_schema_lose_no_column(api):
    price = logical("bytes", "decimal", precision=6, scale=2)
    topic = Topic(api, "versions", {"id": "long", "total": price}, "strom.merge=aggregate:sum(total)", SKIPPING)
    newer = record("Row", id="long", total=price)
    newer["fields"].append({"name": "city", "type": ["null", "string"], "default": None})
    later = topic.encoder("value", newer)
    send(api, "versions", ("k", topic.value({"id": 1, "total": Decimal("1.25")})), ("k", later({"id": 1, "total": Decimal("-3.50"), "city": "Oslo"})),
         ("k", topic.value({"id": 1, "total": Decimal("0.05")})), ("k", topic.value({"id": 1, "total": Decimal("-9999.99")})))
    assert rows(api, "versions", "total", "city")[0] == [(Decimal("-2.20"), "Oslo")]
    until(lambda: "the sum does not fit" in status(api), "the alert")


def test_a_row_of_json_takes_a_schema_that_it_fits(api):
    create(api, "typed", 1, "strom.merge=partial")
    old, new = (register(api, "typed__in-value", {"type": "object", "properties": {"n": {"type": kind}, "city": {"type": "string"}}}, "JSON")[1] for kind in ("integer", "number"))
    assert send(api, "typed", ("k", old + b'{"n":1,"city":"Oslo"}'), ("k", new + b'{"n":0.5}'), ("k", None, "city"))[1:] == [new + b'{"n":0.5,"city":"Oslo"}', new + b'{"n":0.5}']
    with request(api, "/subjects/typed__in-value", method="DELETE") as answer:
        assert answer.status == 404


def test_a_function_of_a_field_that_no_schema_has_raises_the_alert(api):
    topic = Topic(api, "misspelt", {"visits": "long"}, "strom.merge=aggregate:sum(vists)", *UNCHECKED)
    assert send(api, "misspelt", ("k", topic.value({"visits": 1}))) == []
    until(lambda: "field vists: strom.merge names it" in status(api), "the alert")


@pytest.mark.parametrize("has_schema", [False, True])
def test_json_is_merged_all_the_same_until_the_field_comes_or_the_setting_is_corrected(api, has_schema):
    name, wrong = ("declared", "calls") if has_schema else ("similar", "Clicks")
    create(api, name, 1, f"strom.merge=aggregate:sum({wrong}),sum(vews),sum(later)")
    schema = {"type": "object", "properties": {field: {"type": "integer"} for field in ("clicks", "views", "later")}}
    frame = register(api, f"{name}__in-value", schema, "JSON")[1] if has_schema else b""
    assert len(send(api, name, ("k", frame + b'{"clicks":1,"views":1}'))) == 1
    until(lambda: f"{name} names the field {wrong}" in status(api), "the alert")
    send(api, name, ("k", frame + json.dumps({wrong: 1}).encode()))
    until(lambda: f"{name} names the field vews" in status(api), "the next alert")
    strom(api.broker, "topic", "alter", name, "--config", "strom.merge=aggregate:sum(views),sum(later)")
    until(lambda: f"{name} names" not in status(api), "the end of the alert")
    send(api, name, ("k", frame + b'{"views":1}'))
    assert b'"views":2' in stored(api, name)[-1][3] and f"{name} names" not in status(api)


def test_debeziums_delete_ends_the_first_row_of_a_key(api):
    create(api, "earliest", 1, "strom.merge=first", "strom.lake.unwrap=debezium")
    assert [each["n"] for each in send(api, "earliest", *[("k", {"op": op, "n": n}) for n, op in enumerate("cudcu")])] == [0, 2, 3]


def test_the_commands_and_the_api_write_with_the_declared_hash(api):
    create(api, "hashed", 5, "strom.merge=last", "strom.keys.partitioner=crc32")
    strom(api.broker, "produce", "hashed", "-K", ":", text="".join(f"{n}:v\n" for n in range(10)))
    api.post("/topics/hashed/records", {"records": [{"key": f"{n}", "value": "v"} for n in range(10, 20)]})
    until(lambda: len(rows(api, "hashed", "__key")[0]) == 20, "all rows")


def test_an_input_keeps_the_changes_that_are_not_merged(api):
    create(api, "waiting", 1, "strom.merge=last")
    producer = Producer({"bootstrap.servers": api.broker.bootstrap, "transactional.id": "waiting", "log_level": 0})
    producer.init_transactions(60)
    producer.begin_transaction()
    producer.produce("waiting__in", key="k", value="v")
    producer.flush(60)
    assert "not merged" in said(api.broker, "topic", "delete-records", "waiting__in", "--before", "end", succeeds=False)
    producer.commit_transaction(60)
    until(lambda: rows(api, "waiting", "__value")[0] == [(b"v",)], "the row")


def test_a_change_that_cannot_be_merged_is_skipped_with_an_alert(api):
    create(api, "counted", 1, "strom.merge=aggregate:sum(n)", *UNCHECKED)
    assert send(api, "counted", ("k", {"n": 1}), ("k", "no JSON"), ("k", {"n": "text"}), ("k", {"n": 0.5})) == [{"n": 1}, {"n": 1.5}]
    until(lambda: "offset 1 of counted-0 was skipped: it is neither a JSON object nor has it a schema; so were 1 more, the last at offset 2" in status(api), "the alert")


def test_the_alert_of_a_skipped_change_has_nothing_of_its_content(api):
    digits = {"type": "object", "additionalProperties": {"type": "string", "pattern": "^[0-9]+$"}}
    changes = {
        "quoted": lambda frame: {"value": frame + b'{"secret-name": "secret-value"}'},
        "listed": lambda frame: {"value": frame + b"\x02", "headers": [("strom.columns", b"secret-column")]},
    }
    for (name, change), schema, kind in zip(changes.items(), (digits, record("Row", n="long")), ("JSON", "AVRO")):
        create(api, name, 1, "strom.merge=partial", *UNCHECKED)
        write(api, f"{name}__in", [{"key": "k"} | change(register(api, f"{name}-value", schema, kind)[1])])
        until(lambda: f"offset 0 of {name}-0 was skipped" in status(api), "the alert")  # noqa: B023
    assert "secret" not in status(api) and "secret" not in api.broker.last_words()


def test_deletes_can_be_ignored(api):
    create(api, "kept", 1, "strom.merge=last", "strom.deletes=ignore")
    assert send(api, "kept", ("k", {"n": 1}), ("k", None), ("k", {"n": 2})) == [{"n": 1}, {"n": 2}]
    assert api.get("/topics/kept/table")["deletes"] is False
    strom(api.broker, "produce", "kept", "-K", ":", "--empty-is-null", "--header", "strom.erase=", text="k:\n")
    assert send(api, "kept")[-1] is None


def test_commands_and_the_api_show_and_write_one_table(api):
    create(api, "shown", 2, "strom.merge=partial")
    assert "shown__in" not in strom(api.broker, "topic", "list") + str(api.get("/topics")) and "shown__in" in strom(api.broker, "topic", "list", "--internal")
    api.post("/topics/shown/records", {"records": [{"key": "k", "value": {"a": 1}}]})
    strom(api.broker, "produce", "shown", "--key", "k", text='{"b":2}\n')
    caught_up(api, "shown")
    assert rows(api, "shown", "__value")[0] == [(b'{"a":1,"b":2}',)]
    assert "from shown__in, 0 offsets behind" in strom(api.broker, "topic", "describe", "shown")
    assert api.get("/topics/shown/table")["writeTo"] == "shown__in"
    api.patch("/topics/shown/configs", {"configs": {"max.message.bytes": "5000"}})
    assert api.get("/topics/shown__in")["configs"]["max.message.bytes"] == "5000"
    api.delete("/topics/shown")
    api.get("/topics/shown__in", status=404)


def test_what_cannot_work_is_refused_with_the_reason(api):
    create(api, "taken__in")
    create(api, "fixed", 2, "strom.merge=last")
    for words, command in [
        ("needs the name taken__in", "create taken --config strom.merge=last"), ("versioned:FIELD", "create new --config strom.merge=newest"),
        ("cleanup.policy=compact", "create new --config strom.merge=last --config cleanup.policy=delete"),
        ("created with strom.merge", "create new --config strom.deletes=ignore"), ("only to a new topic", "alter taken__in --config strom.merge=last"),
        ("cannot change", "alter fixed --config strom.keys.partitioner=crc32"), ("Change them there", "alter fixed__in --config retention.ms=1"),
        ("keep their number", "alter fixed --partitions 4"), ("keep their number", "rescale fixed --partitions 4"), ("is deleted with it", "delete fixed__in"),
    ]:
        assert words in said(api.broker, "topic", *command.split(), succeeds=False), command
    for topic, partitioner, key, error in ("fixed", "murmur2_random", "k", "POLICY"), ("fixed__in", "murmur2_random", None, "INVALID_RECORD"), ("fixed__in", "random", "k", "INVALID_RECORD"):
        with pytest.raises(AssertionError, match=error):
            write(api, topic, [{"key": key, "value": "v"}] * 50, partitioner=partitioner, sticky_partitioning_linger_ms=0)


def test_a_mask_of_the_table_covers_its_input():
    with served("strom.api.masked.fields=people:value.pin") as api:
        create(api, "people", 1, "strom.merge=partial")
        send(api, "people", ("k", {"pin": 4711, "name": "Ada"}))
        for topic in "people", "people__in":
            assert "Ada" in (text := str(read_all(api, f"/topics/{topic}/records"))) and "4711" not in text


def test_a_mask_hides_the_version_of_a_deleted_row():
    with served("strom.api.masked.fields=value.pin") as api:
        create(api, "people", 1, "strom.merge=versioned:pin")
        send(api, "people", ("k", {"pin": 471147114711}), ("k", None))
        assert [each["value"] for each in read_all(api, "/topics/people/records")[-1]["headers"]] == ["***"]


def test_the_rights_of_the_table_decide_about_its_input():
    def may_write(table):
        return run(api.broker, "produce", f"{table}__in", "--key", "k", text="{}\n").returncode == 0

    def add(permission, user, topic):
        strom(api.broker, "acl", "add", f"--{permission}-principal", f"User:{user}", "--operation", "write", "--topic", topic)

    with served("allow.everyone.if.no.acl.found=true", "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer") as api:
        for table in "allowed", "closed", "denied":
            create(api, table, 1, "strom.merge=partial")
            add("allow", "ann" if table == "closed" else "ANONYMOUS", table)
        add("allow", "ANONYMOUS", "closed__in")
        add("deny", "ANONYMOUS", "denied__in")
        assert [may_write(table) for table in ("allowed", "closed", "denied")] == [True, False, False]


def test_retention_trims_the_input_but_keeps_what_is_not_merged(api):
    create(api, "trimmed", 1, "strom.merge=aggregate:sum(n)", "retention.ms=1", "segment.ms=1")
    for _ in range(4):
        send(api, "trimmed", *[("k", {"n": 1})] * 250)
    until(lambda: api.get("/topics/trimmed__in")["partitions"][0]["first"] > 0, "retention")
    assert rows(api, "trimmed", "__value")[0] == [(b'{"n":1000}',)]


def test_a_mirror_copies_both_topics_and_merges_when_it_is_finished(api):
    create(api, "moved", 1, "strom.merge=aggregate:sum(n)")
    send(api, "moved", ("k", {"n": 1}), ("k", {"n": 2}))
    with served() as target:
        origin = ("--from", api.broker.bootstrap, "moved", "moved__in")
        assert "only together" in said(target.broker, "mirror", *origin[:-1], "--until-caught-up", succeeds=False)
        strom(target.broker, "mirror", *origin, "--until-caught-up")
        strom(target.broker, "mirror", "finish", *origin)
        assert send(target, "moved", ("k", {"n": 4})) == [{"n": 1}, {"n": 3}, {"n": 7}]


def test_a_table_stops_when_its_input_loses_records_and_goes_on_when_it_is_resumed():
    with brokers(1) as cluster:
        first, second, third = cluster.nodes[0], cluster.join(), cluster.join()
        api = Api(first)
        strom(first, "topic", "create", "sums", "--partitions", "1", "--config", "strom.merge=aggregate:sum(n)", "--config", "min.insync.replicas=1")
        for topic, nodes in ("sums", [first]), ("sums__in", [second, third]):
            strom(first, "topic", "reassign", topic, "--to", ",".join(str(each.node) for each in nodes))
            until(lambda nodes=nodes: sorted(api.get("/topics/sums__in")["partitions"][0]["inSync"]) == [each.node for each in nodes], "the move")
        third.end()
        assert send(api, "sums", ("k", {"n": 1}), ("k", {"n": 2})) == [{"n": 1}, {"n": 3}]
        second.end()
        until(lambda: "partition 0 of sums__in is offline" in strom(first, "topic", "describe", "sums"), "the notice")
        third.start()
        until(lambda: run(first, "topic", "elect", "sums__in", "--unclean") and "strom topic resume sums" in status(api), "the alert", 60, 0.2)
        assert "has stopped" in strom(third, "topic", "describe", "sums")
        assert "1 partition resumed" in strom(third, "topic", "resume", "sums")
        assert send(api, "sums", ("k", {"n": 4})) == [{"n": 1}, {"n": 3}, {"n": 7}]
        until(lambda: "resume" not in status(api), "the end of the alert")
