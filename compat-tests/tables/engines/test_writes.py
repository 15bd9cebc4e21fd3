"""Both engines as writers of the model in `tables`, and what their statements promise."""

import contextlib
import json
import random
import re
from concurrent.futures import ThreadPoolExecutor
from datetime import date
from decimal import Decimal
from types import SimpleNamespace

import pytest
from lib.api import Api
from lib.cluster import until
from lib.keyed import rows
from lib.records import base64_of, create, register, request, write
from lib.rows import Topic, read, record
from lib.tables import adopt_schema, change, current, open_transaction

from tables.keyed.test_key_forms import HOUR, with_spellings
from tables.writing.formats import FORMATS
from tables.writing.generated import AllAvroTypes, AllJsonTypes
from tables.writing.model import Command, Owner, Refused, Rows, Table, Writer
from tables.writing.test_alterations import register_with_city
from tables.writing.test_definitions import newest
from tables.writing.test_rows import ORDER, orders

from .producers import COMPACT, allow_any_schema, fill, keyed
from .shells import EngineError, Flink, brokers, failure

pytestmark = [pytest.mark.long, pytest.mark.timeout(1800)]


def literal(value):
    return f"'{value}'" if isinstance(value, str) else str(value)


class Sql(Writer):
    name, can_update = "sql", True

    def __init__(self, table, engine):
        super().__init__(table)
        self.engine = engine
        self.key = "id" if "n" in self.format.columns else "__key_decoded"

    def run(self, statement):
        try:
            return self.engine.batch(statement)
        except EngineError as error:
            if "can only be deleted" not in str(error):
                raise
            raise Refused(error) from error

    def where(self, ids):
        return f"WHERE `{self.key}` IN ({', '.join(literal(self.format.typed_key(id)) for id in ids)})"

    def write(self, rows):
        if not any(rows.values()):
            return self.run(f"DELETE FROM {self.topic} {self.where(rows)}")
        names = ", ".join(f"`{name}`" for name in (self.key, *self.format.columns))
        values = ", ".join(f"({', '.join(map(literal, (self.format.typed_key(id), *row.values())))})" for id, row in rows.items())
        self.run(f"INSERT INTO {self.topic} ({names}) VALUES {values}")

    def update(self, ids, values):
        ((name, value),) = values.items()
        self.run(f"UPDATE {self.topic} SET `{name}` = {literal(value)} {self.where(ids)}")

    def check(self):
        self.table.check()
        self.table.assert_rows(self.run(f"SELECT {', '.join(f'`{name}`' for name in (self.key, *self.format.columns))} FROM {self.topic}"), "the engine")


@pytest.mark.parametrize("format", FORMATS)
def test_all_readers_agree_with_the_model(engine, seed, format):
    table = Table(engine.api, f"model_{format}", format, "indexed", "librdkafka", random.Random(f"{seed} {format}"))
    sql = Sql(table, engine)
    table.live([Owner(table), Command(table), Rows(table), sql], sql.check)


@pytest.mark.parametrize("kind", ["partial", "rescaled"])
@pytest.mark.parametrize("owner", ["java", "librdkafka_beside_java"])
def test_they_do_so_for_merged_and_rescaled_tables(engine, seed, kind, owner):
    table = Table(engine.api, f"model_{kind}_{owner}", "avro", kind, owner, random.Random(f"{seed} {kind} {owner}"))
    sql = Sql(table, engine)
    table.live([Owner(table), Command(table), Rows(table), sql], sql.check)


def options(engine, **given):
    """The clause with the options of a table; Flink names the key among the columns instead."""
    pairs = ", ".join(f"'{name}' = '{value}'" for name, value in given.items() if name != "primary.key" or not isinstance(engine, Flink))
    return f"{'WITH' if isinstance(engine, Flink) else 'TBLPROPERTIES'} ({pairs})"


def create_table(engine, name, columns, **more):
    key = ", PRIMARY KEY (id) NOT ENFORCED" * isinstance(engine, Flink)
    engine.batch(f"CREATE TABLE {name} ({columns}{key}) {options(engine, **{'primary.key': 'id', 'partitions': 2} | more)}")


def as_json(value, column):
    """A value of pyarrow as /rows takes it."""
    if value is None:
        return None
    if column["type"] in ("struct", "map"):
        parts = {each["name"]: each for each in column["fields"]}
        return {name: as_json(part, column["fields"][1] if column["type"] == "map" else parts[name]) for name, part in dict(value).items()}
    if column["type"] == "list":
        return [as_json(item, column["fields"][0]) for item in value]
    return base64_of(value) if isinstance(value, bytes) else value.isoformat() if isinstance(value, date) else str(value) if isinstance(value, Decimal) else value


@pytest.mark.parametrize("language", [AllAvroTypes, AllJsonTypes])
@pytest.mark.parametrize("number", range(3))
def test_the_connectors_and_the_broker_encode_generated_rows_alike(engine, seed, language, number):
    types = language(random.Random(f"{seed} {number}"))
    source, by_java, by_broker = (f"{language.__name__}_{number}_{use}" for use in ("source", "java", "broker"))
    references = []
    for name, schema in types.referenced.items():
        register(engine.api, f"{source}_{name}", schema, types.KIND, references)
        references.append({"name": name, "subject": f"{source}_{name}", "version": 1})
    for name in source, by_java, by_broker:
        # Readers take a missing member for null, so only validation finds that the schema requires it.
        create(engine.api, name, 1, "confluent.value.schema.validation=true", "strom.payload.validation=true")
        _, frame = register(engine.api, f"{name}-value", types.schema, types.KIND, references)
    write(engine.api, source, [frame + types.payload(id) for id in range(40)])
    columns = {each["name"]: each for each in engine.api.get(f"/topics/{source}/table")["columns"] if each["part"] == "value"}
    wanted = read(engine.api, source, *columns)
    engine.batch(f"INSERT INTO {by_java} SELECT * FROM {source}")
    change(engine.api, by_broker, *({"insert": {name: as_json(value, columns[name]) for name, value in row.items()}} for row in wanted.to_pylist()))
    for name in by_java, by_broker:
        assert read(engine.api, name, *columns).sort_by("id").to_pylist() == wanted.to_pylist(), name
        assert all(each["valueEncoding"] == "schema" for each in engine.api.get(f"/topics/{name}/records")["records"]), "a record violates its schema"


def test_a_statement_tells_why_the_broker_has_refused_its_record(engine):
    create(engine.api, "bounded", 1, "confluent.value.schema.validation=true", "strom.payload.validation=true")
    register(engine.api, "bounded-value", {"type": "object", "properties": {"n": {"type": "integer", "maximum": 5}}, "additionalProperties": False}, "JSON")
    assert "does not fit its schema: field n" in failure(engine.batch, "INSERT INTO bounded (n) VALUES (6)")


def test_an_update_leaves_the_bytes_of_other_members_alone(engine):
    orders(engine.api, "exact")
    engine.batch("UPDATE exact SET status = 'paid'")
    (found,) = current(engine.api.broker, "exact")
    assert found.value() == ORDER.replace(b'"new"', b'"paid"') and found.headers() == [("trace", b"1")]


@pytest.mark.parametrize("is_limited", [False, True], ids=["usual limit", "short transactions"])
def test_a_statement_that_fails_at_a_late_row_changes_none(engine, is_limited):
    name = f"late_{is_limited}"
    with contextlib.ExitStack() as stack:
        if is_limited:
            engine = stack.enter_context(type(engine)(stack.enter_context(brokers(1, has_logins=True, settings=["transaction.max.timeout.ms=50000"])), engine.version))
        Topic(engine.api, name, {"id": "long", "n": "int"}, COMPACT, key=["id"]).write({"id": n, "n": 2**31 - 1 if n == 2499 else 0} for n in range(2500))
        assert "field n" in failure(engine.batch, f"UPDATE {name} SET n = n + 1")
        assert engine.api.get(f"/topics/{name}")["records"] == 2500
        engine.batch(f"UPDATE {name} SET n = n - 1")
        assert sum(read(engine.api, name, "n")["n"].to_pylist()) == 2**31 - 1 - 2500
        assert any(each["transactionalId"].startswith("strom-import-") for each in engine.api.get("/transactions")["transactions"])


def test_an_insert_of_some_columns_erases_no_other(engine):
    columns = [{"name": name, "type": "int"} for name in ("id", "a", "b")]
    engine.api.put("/topics/partly/table", {"columns": columns, "key": ["id"]}, 201)
    engine.batch("INSERT INTO partly (b, a, id) VALUES (1, 1, 1), (2, 2, 2)")
    engine.batch("INSERT INTO partly (id, a, b) VALUES (2, 2, CAST(NULL AS INT))")
    partial = "INSERT INTO partly (id, a) VALUES (1, 5), (3, 6)"
    if isinstance(engine, Flink):
        engine.batch(partial)
        assert rows(engine.api, "partly", "id", "a", "b")[0] == [(1, 5, 1), (2, 2, None), (3, 6, None)]
        source = Topic(engine.api, "partly_source", {"id": "int", "b": "int"})
        with engine.start("INSERT INTO partly (id, b) SELECT CAST(id AS INT), CAST(b AS INT) FROM partly_source", has_checkpoints=False):
            source.write([{"id": 3, "b": 7}])
            until(lambda: (3, 6, 7) in rows(engine.api, "partly", "id", "a", "b")[0], "the stream's row", 120, pause=0.2)
        assert "lacks the columns [b]" in failure(engine.plan, "INSERT INTO partly (id, a) SELECT id, a FROM partly WHERE b > 0")
    else:
        # Before 4.1, Spark itself wants a value for each column.
        assert "would erase" in failure(engine.batch, partial) or engine.version < "4.1"
        assert rows(engine.api, "partly", "id", "a", "b")[0] == [(1, 1, 1), (2, 2, None)]


def requests_for_producers(engine):
    """Each call of /barrier that must wait asks a leader for the producers of a partition."""
    count = 0
    for node in engine.cluster.nodes:
        with request(Api(node, engine.api.login), "/metrics") as answer:
            count += sum(map(float, re.findall(r'^strom_requests_total\{.*"DescribeProducers".* (\S+)$', answer.read().decode(), re.MULTILINE)))
    return count


def test_a_statement_waits_for_the_earlier_ones_behind_an_open_transaction(engine):
    topic = fill(keyed(engine.api, "behind"))
    barrier = f"/topics/{topic.name}/barrier"
    others = [{"key": topic.key({"id": 99}), "value": topic.value({"id": 99, "n": 0}), "partition": each} for each in range(3)]
    with ThreadPoolExecutor() as pool:
        with open_transaction(engine.api, topic.name, others):
            topic.write({"id": n, "deleted": True} for n in range(1, 12))
            assert "open-behind" in engine.api.post(barrier, {})["waitsFor"]
            assert engine.batch("SELECT id FROM behind") == [[0]]
            if isinstance(engine, Flink):
                assert "the open transaction open-behind" in failure(engine.batch, "DELETE FROM behind", access={"retry.timeout.ms": 500})
            calls = requests_for_producers(engine)
            updating = pool.submit(engine.batch, "UPDATE behind SET n = n + 1")
            until(lambda: updating.done() or requests_for_producers(engine) > calls + 2, "the statement", 300)
        updating.result()
    assert rows(engine.api, "behind", "id", "n")[0] == [(0, 1)]


def test_an_insert_into_keyed_json_replaces_the_rows_of_flinks_kafka_connector(engine):
    create(engine.api, "totals", 3, COMPACT)
    write(engine.api, "totals", [{"key": f'{{"id":{n}}}', "value": f'{{"id":{n},"name":"a"}}'} for n in range(6)], partitioner="murmur2_random")
    for part in [], ["--key"]:
        adopt_schema(engine.api, "totals", *part)
    engine.batch("INSERT INTO totals (id, name) SELECT id + 3, 'b' FROM totals")
    assert sorted((each.key(), json.loads(each.value())["name"]) for each in current(engine.api.broker, "totals")) == [(b'{"id":%d}' % n, "ab"[n > 2]) for n in range(9)]


@pytest.mark.parametrize("format", ["avro", "plain-json"])
def test_alter_table_has_its_effect_for_every_reader(engine, format):
    name, is_flink = f"people_{format[0]}", isinstance(engine, Flink)
    create_table(engine, name, "id INT, n INT, email STRING", format=format)
    first = newest(engine.api, f"{name}-value")["schema"]
    engine.batch(f"INSERT INTO {name} VALUES (1, 1, 'old@example.org')")
    for clause in "MODIFY n BIGINT" if is_flink else "ALTER COLUMN n TYPE BIGINT", "DROP email" if is_flink else "DROP COLUMN email":
        engine.batch(f"ALTER TABLE {name} {clause}")
    if format == "avro":
        assert "had a column email" in failure(engine.batch, f"ALTER TABLE {name} ADD {'' if is_flink else 'COLUMN'} email STRING")
    engine.api.patch(f"/topics/{name}/table", {"add": [{"name": "zip", "type": "string"}]})
    allow_any_schema(SimpleNamespace(api=engine.api, name=name))
    register_with_city(engine.api, name, first)
    if format == "plain-json":
        engine.api.patch(f"/topics/{name}/table", {})
    engine.batch(f"INSERT INTO {name} VALUES (2, 3000000000, '0150', 'Oslo')")
    engine.batch(f"ALTER TABLE {name} {'MODIFY n' if is_flink else 'ALTER COLUMN n TYPE'} DOUBLE")
    engine.batch(f"UPDATE {name} SET n = 2.5 WHERE id = 1")
    assert sorted(engine.batch(f"SELECT * FROM {name}")) == [[1, 2.5, None, None], [2, 3000000000, "0150", "Oslo"]]
    assert "email" not in read(engine.api, name).column_names


def test_flink_follows_the_fields_that_producers_add_and_guards_its_expressions(flink):
    topic = Topic(flink.api, "followed", {"id": "long", "n": "int"}, COMPACT, key=["id"])
    flink.sql("ALTER TABLE followed SET ('scan.parallelism' = '1')")
    defaults = {"tier": ("string", "basic"), "rates": ({"type": "map", "values": {"type": "array", "items": "double"}}, {"a": [0.5, 2]})}
    schema = record("Row", id="long", n="double")
    schema["fields"] += [{"name": name, "type": kind, "default": default} for name, (kind, default) in defaults.items()]
    topic.value = topic.encoder("value", schema)
    topic.write([{"id": 1, "n": 0.5, "tier": "gold", "rates": {}}])
    flink.batch("INSERT INTO followed SELECT * FROM followed")
    flink.batch("INSERT INTO followed (id, n) VALUES (2, 2)")
    assert rows(flink.api, "followed", "id", "n", "tier", "rates")[0] == [(1, 0.5, "gold", []), (2, 2.0, "basic", [("a", [0.5, 2.0])])]

    flink.sql("CREATE TABLE computed (id INT PRIMARY KEY NOT ENFORCED, a INT, b INT, twice AS a * 2) WITH ('immutable' = 'b')")
    assert "computed column" in flink.api.patch("/topics/computed/table", {"drop": ["a"]}, 409)["message"]
    flink.api.patch("/topics/computed/table", {"drop": ["b"], "add": [{"name": "twice", "type": "int"}]})
    assert [row[0] for row in flink.batch("DESCRIBE computed")] == ["id", "a", "twice"]


def test_an_insert_gives_a_default_only_to_a_column_that_it_does_not_name(engine):
    topic = Topic(engine.api, "defaulted", {"id": "long"})
    defaults = {"tier": ("string", "it's"), "unit": (["string", "null"], "kg"), "n": (["null", "int"], 7), "tags": ({"type": "array", "items": "long"}, []),
                "day": ([{"type": "int", "logicalType": "date"}, "null"], 1)}
    schema = record("Row", id="long")
    schema["fields"] += [{"name": name, "type": kind, "default": default} for name, (kind, default) in defaults.items()]
    topic.encoder("value", schema)
    insert = "INSERT INTO defaulted ({}) VALUES ({})".format
    if isinstance(engine, Flink):
        engine.batch(insert("id", "1"))
    elif engine.version < "4.1":
        pytest.xfail("Spark itself wants a value for each column")
    else:
        assert "Give the column a value" in failure(engine.batch, insert("id", "1"))
        engine.batch(insert("id, `day`", "1, DATE '1970-01-02'"))
    engine.batch(insert("id, unit, `day`", "2, CAST(NULL AS STRING), CAST(NULL AS DATE)"))
    assert "cannot be null" in failure(engine.batch, insert("id, tier, `day`", "3, CAST(NULL AS STRING), CAST(NULL AS DATE)"))
    assert rows(engine.api, "defaulted", "id", *defaults)[0] == [(1, "it's", "kg", 7, [], date(1970, 1, 2)), (2, "it's", None, 7, [], None)]


def test_an_insert_deletes_the_rows_that_its_key_has_in_other_spellings(engine):
    with_spellings(engine.api, "spelled", "latest", ["2026-01-01 10:00:00.000000Z", "2026-01-01T12:00+02:00", "2026-01-01T10:00:00Z"])
    engine.batch("INSERT INTO spelled SELECT DISTINCT id, 2 FROM spelled")
    assert rows(engine.api, "spelled", "id", "n")[0] == [(HOUR, 2)]


def test_show_create_table_has_the_types_and_the_key_that_another_engine_has_declared(engine):
    columns = [{"name": "id", "type": "int"}, {"name": "user-id", "type": "string"}, {"name": "counts", "type": "list", "fields": [{"name": "count", "type": "int"}]}]
    engine.api.put("/topics/shown/table", {"columns": columns, "key": ["id"], "format": "plain-json", "partitions": 2}, 201)
    text = engine.batch("SHOW CREATE TABLE shown")[0][0].replace("`", "")
    key = "PRIMARY KEY (id)" if isinstance(engine, Flink) else "'primary.key' = 'id'"
    assert all(words in text for words in ("id INT", "user-id ", "counts ARRAY<INT>", key, "'format' = 'plain-json'", "'partitions' = '2'")) and "__extra" not in text, text
    engine.batch("INSERT INTO shown VALUES (1, 'u', NULL)" if not isinstance(engine, Flink) else "INSERT INTO shown (id, `user-id`) VALUES (1, 'u')")
    engine.batch("UPDATE shown SET `user-id` = 'v'")
    assert [json.loads(each.value()) for each in current(engine.api.broker, "shown")] == [{"id": 1, "user-id": "v"}]


def test_a_replacement_in_spark_keeps_what_it_does_not_name(spark):
    create_table(spark, "shops", "id BIGINT, name STRING", **{"strom.lake": "iceberg", "topic.segment.bytes": 9000000})
    before = spark.api.get("/topics/shops")["configs"]
    spark.batch("REPLACE TABLE shops AS SELECT 1L id, 'b' name")
    spark.batch("INSERT INTO shops VALUES (1, 'c')")
    after = spark.api.get("/topics/shops")
    assert (after["configs"], len(after["partitions"]), spark.batch("SELECT * FROM shops")) == (before, 2, [[1, "c"]])
    assert "lack its primary key [id]" in failure(spark.batch, "REPLACE TABLE shops AS SELECT 'd' name")
    spark.batch("REPLACE TABLE shops TBLPROPERTIES ('primary.key' = '') AS SELECT 'd' name")
    assert spark.api.get("/topics/shops/table")["key"] == []
