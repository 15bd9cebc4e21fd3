"""Rows for the command. Its time counts together with the brokers'."""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,import-untyped,no-untyped-call"
import io
import json
import socket
import struct
from pathlib import Path
from typing import Any

import pyarrow
import pyarrow.compute
import pyarrow.csv
from lib.api import Api
from lib.lake import attached
from lib.mirror.regions import lags
from lib.records import register

from ...clusters import partitions_of
from ...orders import AVRO
from ...survey_table import DUCKDB, KCAT
from .by_kafka import admin, commit_offsets, stored_offsets
from .orders import COMPARED, DAYS, changed, check, export, from_json, from_texts
from .trial import INDEXED, LAKE, PATIENCE, Rows, Trial

ROWS: Rows = Rows()
STORED: str = "CREATE TABLE orders AS FROM source"
KEYED: str = ("CREATE TABLE orders (id BIGINT PRIMARY KEY, customer TEXT, product TEXT, quantity INT, price DOUBLE, country TEXT, "
              "status TEXT, created TIMESTAMP, day DATE)")
#: A refusal needs no more memory than this.
MAX_REFUSAL_MIB: int = 100


def from_csv(text: bytes) -> Any:
    return pyarrow.csv.read_csv(io.BytesIO(text))


def timed(trial: Trial, *words: object, code: int = 0, to: str = "") -> bytes:
    with trial.timed():
        return trial.command(*words, code=code, to=to)


def produce_avro(trial: Trial) -> list[object]:
    """Makes a topic with a schema, and returns the command that fills it."""
    trial.create()
    register(trial.api, f"{trial.topic}-value", AVRO | {"fields": [*AVRO["fields"][:-1], {"name": "created", "type": "long"}]})
    return ["produce", trial.topic, "--schema", "-K", "\t", "--file", trial.orders.lines]


def with_variants(trial: Trial) -> Path:
    """A file of JSON whose member `payload` has all fields of an order."""
    table: Any = trial.orders.table
    export(table.append_column("payload", table.to_struct_array()), trial.folder / "variants.json")
    return trial.folder / "variants.json"


def flush(trial: Trial) -> None:
    """A second flush commits nothing, but waits for the maintenance behind the first."""
    for _ in range(2):
        trial.command("lake", "flush", trial.topic, "--timeout", "90s")


def check_lake(trial: Trial, *parts: Any) -> None:
    with attached(trial.broker) as connection:
        check(connection.sql(f'SELECT id, customer, quantity FROM lake.strom."{trial.topic}"').to_arrow_table(), *parts)


def commit(trial: Trial, table: Any, settings: dict[str, str], **options: Any) -> None:
    """Times the first commit of a lake table."""
    trial.write(table, configs=LAKE | settings, **options)
    with trial.timed():
        flush(trial)
    check_lake(trial, table)


def change_a_tenth(trial: Trial) -> list[Any]:
    """Updates a table with a primary key, and returns its changed and its other rows."""
    updates: Any = changed(trial.sample(trial.count // 10))
    trial.write(updates)
    return [updates, trial.orders.without("id", *updates["id"].to_pylist())]


def upsert(trial: Trial, terms: str) -> None:
    """Times a commit that changes a tenth of the rows."""
    trial.write(primary_key="id", configs=LAKE | {"strom.lake.partition.by": terms})
    flush(trial)
    expected: list[Any] = change_a_tenth(trial)
    with trial.timed():
        flush(trial)
    check_lake(trial, *expected)


def with_standby(trial: Trial) -> Any:
    """Returns a standby that has copied `count` empty topics."""
    trial.some_orders(2000)
    trial.create(partitions=1, topics=[trial.topic, *trial.names[1:]])
    standby: Any = trial.start()
    trial.command("mirror", "--from", trial.address, "--until-caught-up", to=standby.bootstrap)
    return standby


def with_subjects(trial: Trial) -> set[int]:
    """Registers `count` subjects with a schema each, and returns the ids."""
    return {register(trial.api, name, AVRO | {"name": f"Order{name.rpartition('-')[2]}"})[0] for name in trial.names}


def refuse(trial: Trial, *words: object) -> None:
    """The last word is a file of `count` times 10 MB without a line end."""
    with open(trial.folder / "line", "wb") as file:
        file.writelines([trial.chance.randbytes(500_000).hex().encode()] * 10 * trial.count)
    complaint: bytes = timed(trial, *words, trial.folder / "line", code=1)
    assert b"line 1" in complaint, complaint
    assert trial.command_mib <= MAX_REFUSAL_MIB, f"the refusal takes {trial.command_mib:.0f} MiB"


@ROWS.add(50_000, peer=KCAT)
def produce(trial: Trial) -> None:
    """JSON with keys"""
    trial.create()
    timed(trial, "produce", trial.topic, "-K", "\t", "--file", trial.orders.lines)
    trial.check_records()
    trial.beside_kcat("-P", "-t", trial.topic, "-K", "\t", "-l", trial.orders.lines)


@ROWS.add(20_000)
def produce_schema(trial: Trial) -> None:
    """JSON to Avro"""
    timed(trial, *produce_avro(trial))
    check(trial.read(), trial.orders.table)


@ROWS.add(50_000, peer=KCAT)
def consume(trial: Trial) -> None:
    """the values"""
    trial.fill()
    check(from_json(timed(trial, "consume", trial.topic)), trial.orders.table)
    trial.beside_kcat("-C", "-t", trial.topic, "-c", trial.count)


@ROWS.add(50_000, peer=KCAT)
def consume_json(trial: Trial) -> None:
    """whole records as JSON"""
    trial.fill()
    records: Any = from_json(timed(trial, "consume", trial.topic, "--json"), pyarrow.schema({"value": pyarrow.string()}))
    check(from_texts(records["value"]), trial.orders.table)
    trial.beside_kcat("-C", "-t", trial.topic, "-c", trial.count, "-J")


@ROWS.add(50_000, peer=DUCKDB)
def consume_where(trial: Trial) -> None:
    """a filter on two members of JSON"""
    trial.fill()
    country: str = trial.orders.all[0].country
    condition: str = f"quantity > 5 and country = '{country}'"
    check(from_json(timed(trial, "consume", trial.topic, "--where", condition)),
          trial.orders.having("country", country).filter(pyarrow.compute.field("quantity") > 5))
    trial.beside_duckdb(f"FROM '{trial.orders.json}' WHERE {condition}")


@ROWS.add(20_000)
def consume_decode(trial: Trial) -> None:
    """Avro to JSON"""
    trial.command(*produce_avro(trial))
    check(from_json(timed(trial, "consume", trial.topic, "--decode")), trial.orders.table)


@ROWS.add(20_000)
def consume_share(trial: Trial) -> None:
    """a queue"""
    trial.fill(partitions=1)
    check(from_json(timed(trial, "consume", trial.topic, "--share", "workers", "--from", "beginning", "--count", trial.count)), trial.orders.table)


@ROWS.add(1000, "keys")
def get(trial: Trial) -> None:
    """many keys in one command"""
    trial.fill(*INDEXED)
    trial.await_index()
    check(from_json(timed(trial, "get", trial.topic, *trial.orders.table["id"].to_pylist())), trial.orders.table)


@ROWS.add(10_000)
def get_by(trial: Trial) -> None:
    """the orders of a country, by an index on that field"""
    trial.fill("cleanup.policy=compact", "strom.index=key,value.country")
    trial.await_index()
    country: str = trial.orders.all[0].country
    check(from_json(timed(trial, "get", trial.topic, "--by", f"value.country={country}", "--format", "%s\\n")), trial.orders.having("country", country))


@ROWS.add(50_000, peer=DUCKDB)
def load(trial: Trial) -> None:
    """a CSV file"""
    timed(trial, "table", "load", trial.topic, trial.orders.csv)
    check(trial.read(), trial.orders.table)
    trial.beside_duckdb(f"CREATE TABLE orders AS FROM '{trial.orders.csv}'")


@ROWS.add(20_000, peer=DUCKDB)
def load_keyed(trial: Trial) -> None:
    """a CSV file, with a primary key"""
    timed(trial, "table", "load", trial.topic, trial.orders.csv, "--primary-key", "id")
    check(trial.read(), trial.orders.table)
    trial.beside_duckdb(KEYED, f"INSERT INTO orders FROM '{trial.orders.csv}'")


@ROWS.add(20_000, peer=DUCKDB)
def load_json(trial: Trial) -> None:
    """a file of JSON Lines"""
    timed(trial, "table", "load", trial.topic, trial.orders.json)
    check(trial.read(), trial.orders.table)
    trial.beside_duckdb(f"CREATE TABLE orders AS FROM '{trial.orders.json}'")


@ROWS.add(10_000, peer=DUCKDB)
def load_variants(trial: Trial) -> None:
    """JSON Lines with a Variant"""
    path: Path = with_variants(trial)
    timed(trial, "table", "load", trial.topic, path, "--type", "payload=variant")
    check(from_texts(trial.read(variants="json")["payload"]), trial.orders.table)
    trial.beside_duckdb(f"CREATE TABLE orders AS SELECT * REPLACE (to_json(payload) AS payload) FROM '{path}'")


@ROWS.add(10_000)
def load_widen(trial: Trial) -> None:
    """a file in UTF-16 adds columns to a table in plain JSON"""
    first: Any = trial.orders.table.slice(0, 1).select(COMPARED.names)
    export(first, trial.folder / "first.csv")
    trial.command("table", "load", trial.topic, trial.folder / "first.csv", "--format", "plain-json")
    (trial.folder / "wide.csv").write_text(trial.orders.csv.read_text(), "utf-16")
    timed(trial, "table", "load", trial.topic, trial.folder / "wide.csv", "--widen", "--encoding", "UTF-16")
    check(found := trial.read(), first, trial.orders.table)
    assert found["country"].null_count == 1, "a new column lacks values"


@ROWS.add(20_000, peer=DUCKDB)
def load_replace(trial: Trial) -> None:
    """a file takes the place of all rows"""
    trial.write(changed(trial.orders.table))
    timed(trial, "table", "load", trial.topic, trial.orders.csv, "--replace")
    check(trial.read(), trial.orders.table)
    trial.beside_duckdb(STORED, f"CREATE OR REPLACE TABLE orders AS FROM '{trial.orders.csv}'")


@ROWS.add(20_000, peer=DUCKDB)
def load_day(trial: Trial) -> None:
    """a file takes the place of one day of a hundred"""
    trial.write()
    day: Any = changed(trial.orders.having("day", trial.day))
    export(day, trial.folder / "day.csv")
    timed(trial, "table", "load", trial.topic, trial.folder / "day.csv", "--replace-where", f"day = '{trial.day}'")
    check(trial.read(), day, trial.orders.without("day", trial.day))
    trial.beside_duckdb(STORED, f"BEGIN; DELETE FROM orders WHERE day = '{trial.day}'; INSERT INTO orders FROM '{trial.folder}/day.csv'; COMMIT")


@ROWS.add(3, "× 10 MB")
def refuse_load(trial: Trial) -> None:
    """a file without line ends, within 100 MiB"""
    refuse(trial, "table", "load", trial.topic)


@ROWS.add(3, "× 10 MB")
def refuse_produce(trial: Trial) -> None:
    """the same as records"""
    refuse(trial, "produce", trial.topic, "--file")


@ROWS.add(2, "MB")
def refuse_dry_run(trial: Trial) -> None:
    """a dry run with a cell that is larger than a record"""
    (trial.folder / "cell.csv").write_text(f"id,note\n1,{trial.chance.randbytes(trial.count * 500_000).hex()}x\n")
    complaint: bytes = timed(trial, "table", "load", trial.topic, trial.folder / "cell.csv", "--dry-run", code=1)
    assert b"line 2" in complaint, complaint


@ROWS.add(50_000, peer=DUCKDB)
def read(trial: Trial) -> None:
    """a table as CSV"""
    trial.write()
    check(from_csv(timed(trial, "table", "read", trial.topic, "--csv")), trial.orders.table)
    trial.beside_duckdb(STORED, f"COPY orders TO '{trial.folder}/peer.csv'")


@ROWS.add(20_000, peer=DUCKDB)
def read_json(trial: Trial) -> None:
    """a table as JSON"""
    trial.write()
    check(from_json(timed(trial, "table", "read", trial.topic, "--json")), trial.orders.table)
    trial.beside_duckdb(STORED, f"COPY orders TO '{trial.folder}/peer.json'")


@ROWS.add(20_000)
def read_key(trial: Trial) -> None:
    """one row, by a condition on the primary key"""
    trial.write_keyed()
    wanted: Any = trial.sample(1)
    check(from_csv(timed(trial, "table", "read", trial.topic, "--where", f"id = {wanted['id'][0]}")), wanted)


@ROWS.add(30, "texts", DUCKDB)
def read_list(trial: Trial) -> None:
    """`in (…)` over 200,000 orders"""
    trial.some_orders(200_000)
    trial.write()
    products: list[str] = trial.sample(trial.count)["product"].to_pylist()
    condition: str = f"product in ({', '.join(map(repr, products))})"
    check(from_csv(timed(trial, "table", "read", trial.topic, "--where", condition)), trial.orders.having("product", *products))
    trial.beside_duckdb(STORED, f"COPY (FROM orders WHERE {condition}) TO '{trial.folder}/peer.csv'")


@ROWS.add(100, "partitions")
def read_partitions(trial: Trial) -> None:
    """2,000 orders in many partitions"""
    trial.some_orders(2000)
    trial.write(partitions=trial.count)
    check(from_csv(timed(trial, "table", "read", trial.topic)), trial.orders.table)


@ROWS.add(20_000, peer=DUCKDB)
def delete(trial: Trial) -> None:
    """a tenth of the rows, which lie between the others"""
    trial.write()
    country: str = trial.orders.all[0].country
    timed(trial, "table", "delete", trial.topic, "--where", f"country = '{country}'")
    check(trial.read(), trial.orders.without("country", country))
    trial.beside_duckdb(STORED, f"DELETE FROM orders WHERE country = '{country}'")


@ROWS.add(50_000, peer=DUCKDB)
def lake_commit(trial: Trial) -> None:
    """new rows go to Iceberg, Delta, Hudi and Paimon"""
    commit(trial, trial.orders.table, {"strom.lake": "iceberg,delta,hudi,paimon"})
    status: Any = json.loads(trial.command("lake", "status", "--json"))[0]
    assert len(status["formats"]) == 4 and not status["error"] and not status["remarks"], status
    trial.beside_duckdb(STORED, f"COPY orders TO '{trial.folder}/peer.parquet' (COMPRESSION zstd)")


@ROWS.add(DAYS, "days", DUCKDB)
def lake_days(trial: Trial) -> None:
    """a commit of 100,000 orders, with a partition for each day"""
    table: Any = trial.some_orders(100_000).over_days(trial.count)
    commit(trial, table, {"strom.lake.partition.by": "day"})
    trial.beside_duckdb(STORED, f"COPY orders TO '{trial.folder}/peer' (FORMAT parquet, COMPRESSION zstd, PARTITION_BY day)", table=table)


@ROWS.add(10_000, "rows")
def lake_upserts(trial: Trial) -> None:
    """a commit changes a tenth of an upsert table"""
    upsert(trial, "none")


@ROWS.add(10_000, "rows")
def lake_upserts_days(trial: Trial) -> None:
    """the same with a partition for each of a hundred days"""
    upsert(trial, "day")


@ROWS.add(20_000)
def lake_delete(trial: Trial) -> None:
    """the erasure of a customer"""
    trial.write(configs=LAKE)
    flush(trial)
    customer: str = trial.orders.all[0].customer
    timed(trial, "lake", "delete", trial.topic, "--where", f"customer = '{customer}'")
    check_lake(trial, trial.orders.without("customer", customer))


@ROWS.add(20_000)
def lake_verify(trial: Trial) -> None:
    """a lake table against its topic"""
    trial.write(configs=LAKE)
    flush(trial)
    assert json.loads(timed(trial, "lake", "verify", trial.topic, "--json"))[0]["comparedRows"] == trial.count, "rows were left out"


@ROWS.add(10_000, "keys")
def rescale(trial: Trial) -> None:
    """from two partitions to six"""
    trial.fill(*INDEXED, partitions=2)
    trial.await_index()
    timed(trial, "topic", "rescale", trial.topic, "--partitions", 6)
    trial.check_keys()


@ROWS.add(50_000)
def mirror(trial: Trial) -> None:
    """a standby catches up"""
    trial.fill()
    standby: Any = trial.start()
    timed(trial, "mirror", "--from", trial.address, "--until-caught-up", to=standby.bootstrap)
    trial.check_records(standby.bootstrap)


@ROWS.add(20, "groups")
def mirror_checkpoint(trial: Trial) -> None:
    """a standby gets the offsets of groups, and a checkpoint"""
    trial.some_orders(2000)
    trial.fill(partitions=1)
    offsets: dict[str, int] = commit_offsets(trial, admin(trial))
    standby: Any = trial.start()
    timed(trial, "mirror", "--from", trial.address, "--until-caught-up", to=standby.bootstrap)
    assert stored_offsets(trial, admin(trial, standby.bootstrap)) == offsets, "wrong offsets"
    trial.until(lambda: lags(Api(standby))[trial.topic] < float("inf"), "the checkpoint")


@ROWS.add(10, "topics")
def mirror_switch(trial: Trial) -> None:
    """a primary and its standby change places"""
    standby: Any = with_standby(trial)
    trial.produce()
    timed(trial, "mirror", "switch", "--from", trial.address, to=standby.bootstrap)
    trial.check_records(standby.bootstrap)


@ROWS.add(10, "topics")
def mirror_failover(trial: Trial) -> None:
    """`mirror finish --force`"""
    standby: Any = with_standby(trial)
    timed(trial, "mirror", "finish", "--from", trial.address, "--force", to=standby.bootstrap)
    trial.command("produce", trial.topic, "-K", "\t", "--file", trial.orders.lines, to=standby.bootstrap)
    trial.check_records(standby.bootstrap)


@ROWS.add(20_000)
def reassign(trial: Trial) -> None:
    """six partitions move to another broker"""
    trial.broker = trial.start(count=2)
    trial.command("topic", "create", trial.topic, "--replica-assignment", ",".join("1" * 6))
    trial.produce()
    timed(trial, "topic", "reassign", trial.topic, "--to", 2, "--wait")
    assert [each["ReplicaNodes"] for each in partitions_of(trial.address, trial.topic)] == [[2]] * 6, "a partition has stayed"
    trial.check_records()


@ROWS.add(100)
def redrive(trial: Trial) -> None:
    """dead letters go back to their topic"""
    trial.create(topics=[trial.topic, "failed"])
    trial.produce(topic="failed")
    timed(trial, "topic", "redrive", "failed", "--source", trial.topic)
    trial.check_records()


@ROWS.add(20_000)
def log_dump(trial: Trial) -> None:
    """the records of a partition's files"""
    trial.fill(partitions=1)
    with trial.timed():
        text: bytes = trial.execute(trial.run.broker.program, "log", "dump", f"{trial.broker.data}/{trial.topic}-0")
    assert text.count(b"customer-") == trial.count, "records are missing"


@ROWS.add(30, "schemas")
def schema_import(trial: Trial) -> None:
    """an export goes into an empty registry"""
    with_subjects(trial)
    (trial.folder / "schemas.json").write_bytes(exported := trial.command("schema", "export"))
    trial.pids.clear()
    other: Any = trial.start()
    timed(trial, "schema", "import", trial.folder / "schemas.json", to=other.bootstrap)
    assert json.loads(trial.command("schema", "export", to=other.bootstrap))["schemas"] == json.loads(exported)["schemas"], "the registries differ"


@ROWS.add(100, "connections")
def clients(trial: Trial) -> None:
    """the list of all clients"""
    for name in trial.names:
        connection: socket.socket = trial.enter_context(socket.create_connection(("127.0.0.1", trial.broker.port), PATIENCE))
        # ApiVersions tells the broker the client's id.
        connection.sendall(struct.pack(">ihhih", 10 + len(name), 18, 0, 1, len(name)) + name.encode())
        connection.recv(4096)
    found: Any = json.loads(timed(trial, "clients", "--sample", "100ms", "--json"))
    assert {each["clientId"] for each in found["clients"]} >= set(trial.names), "clients are missing"


@ROWS.add(100, "topics")
def apply(trial: Trial) -> None:
    """a cluster file creates its topics"""
    trial.create("retention.ms=2592000000", partitions=1, topics=trial.names)
    (trial.folder / "cluster.yaml").write_bytes(declared := trial.command("export"))
    trial.pids.clear()
    other: Any = trial.start()
    timed(trial, "apply", trial.folder / "cluster.yaml", to=other.bootstrap)
    assert trial.command("export", to=other.bootstrap) == declared, "the clusters differ"


@ROWS.add(100, "groups")
def group_lag(trial: Trial) -> None:
    """`group list --lag`"""
    trial.some_orders(2000)
    trial.fill(partitions=1)
    offsets: dict[str, int] = commit_offsets(trial, admin(trial))
    found: Any = json.loads(timed(trial, "group", "list", "--lag", "--json"))
    assert {each["group"]: trial.orders.total - each["lag"] for each in found} == offsets, "wrong lags"
