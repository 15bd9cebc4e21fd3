"""Rows for the HTTP API. Only the broker's time counts."""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,import-untyped,no-untyped-call"
import http.client
import json
import ssl
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pyarrow
import pyarrow.compute
import pyarrow.ipc
from lib.api import Api
from lib.certificates import Certificates
from lib.cluster import free_ports
from lib.records import read_all, register, request

from ...orders import Order
from ...survey_table import DUCKDB
from .by_command import STORED, with_subjects, with_variants
from .by_kafka import metric
from .orders import COMPARED, changed, check, from_texts
from .trial import INDEXED, PATIENCE, Rows, Trial

ROWS: Rows = Rows()
#: The most changes or records, and the most keys, that a call may have.
MAX_ROWS: int = 10_000
MAX_KEYS: int = 1000
PROXY_JSON: str = "application/vnd.kafka.json.v2+json"
#: The memory limit of the broker with many schema versions, and what docs/reference/sizing.md allows it to grow by, in MiB.
LIMIT_MIB: int = 64
MAX_GROWTH_MIB: int = 203


class TlsApi(Api):  # type: ignore[misc]
    """Starts a broker whose second admin listener has TLS, and calls that one."""

    def __init__(self, trial: Trial) -> None:
        certificates: Any = Certificates(str(trial.folder))
        self.port: int = next(free_ports(1))
        trial.broker = trial.start(f"strom.admin.listener=HTTP://127.0.0.1:0,HTTPS://127.0.0.1:{self.port}",
                                   f"ssl.keystore.location={certificates.broker()}")
        self.trust: ssl.SSLContext = ssl.create_default_context(cafile=certificates.authority)
        super().__init__(trial.broker)

    def connect(self) -> http.client.HTTPConnection:
        return http.client.HTTPSConnection("127.0.0.1", self.port, timeout=PATIENCE, context=self.trust)


def call(trial: Trial, path: str, body: object = None, **query: object) -> tuple[bytes, Any]:
    """The body and the headers of the answer to a call for the trial's topic."""
    with request(trial.api, f"/api/v1/topics/{trial.topic}/{path}", body and json.dumps(body), {"Prefer": "return=minimal"}, **query) as answer:
        assert answer.status == 200, f"{answer.status}: {answer.read().decode()}"
        return answer.read(), answer.headers


def from_arrow(stream: bytes) -> Any:
    return pyarrow.ipc.open_stream(stream).read_all()


def pieces(items: list[Any], size: int) -> list[list[Any]]:
    return [items[first:first + size] for first in range(0, len(items), size)]


def pages(trial: Trial, **query: object) -> Any:
    """All rows of the table's one partition, in Arrow."""
    end: int = trial.api.send("GET", f"/topics/{trial.topic}/table")[1]["partitions"][0]["endOffset"]
    offset: int = 0
    found: list[Any] = []
    while offset < end:
        body, headers = call(trial, "partitions/0/rows", **{"from": offset, "to": end}, **query)
        offset = int(headers["Strom-Next-Offset"])
        found.append(from_arrow(body))
    return pyarrow.concat_tables(found)


def as_records(orders: list[Order]) -> dict[str, Any]:
    return {"records": [{"key": str(each.id), "value": each._asdict()} for each in orders]}


def values_of(records: list[Any]) -> Any:
    return pyarrow.Table.from_pylist([each["value"] for each in records], COMPARED)


def with_versions(trial: Trial) -> None:
    """Gives a topic with one row `count` versions of a schema, each with one more field."""
    trial.create(partitions=1)
    kinds: list[str] = ["string", "string", *trial.chance.choices(["string", "long", "double"], k=98 + trial.count)]
    fields: list[Any] = [{"name": f"f{number}", "type": ["null", kind], "default": None} for number, kind in enumerate(kinds)]
    for count in range(101, 101 + trial.count):
        register(trial.api, f"{trial.topic}-value", {"type": "record", "name": "Row", "fields": fields[:count]})
    call(trial, "rows", {"rows": [{"insert": {"f1": "0"}}]})


def count_matches(trial: Trial, text: int) -> int:
    return len(from_arrow(call(trial, "partitions/0/rows", columns="f1", filter=f"f1 = '{text}'")[0]))


@ROWS.add(10_000)
def records_write(trial: Trial) -> None:
    """POST `/records`"""
    trial.create()
    with trial.timed():
        for piece in pieces(trial.orders.all, MAX_ROWS):
            call(trial, "records", as_records(piece))
    trial.check_records()


@ROWS.add(10_000)
def records_write_tls(trial: Trial) -> None:
    """the same with TLS"""
    trial.api = TlsApi(trial)
    records_write(trial)


@ROWS.add(10_000)
def records_proxy(trial: Trial) -> None:
    """the same by the call of Confluent's REST Proxy"""
    trial.create()
    with trial.timed():
        for piece in pieces(trial.orders.all, MAX_ROWS):
            with request(trial.api, f"/topics/{trial.topic}", json.dumps(as_records(piece)), {"Content-Type": PROXY_JSON}) as answer:
                assert len(json.load(answer)["offsets"]) == len(piece), "offsets are missing"
    trial.check_records()


@ROWS.add(10_000)
def records_read(trial: Trial) -> None:
    """GET `/records`"""
    trial.fill()
    with trial.timed():
        records: list[Any] = read_all(trial.api, f"/topics/{trial.topic}/records", limit=MAX_ROWS)
    check(values_of(records), trial.orders.table)


@ROWS.add(50_000)
def records_search(trial: Trial) -> None:
    """GET `/records` with a text to search for"""
    trial.fill()
    with trial.timed():
        records: list[Any] = read_all(trial.api, f"/topics/{trial.topic}/records", search=trial.orders.all[0].product)
    check(values_of(records), trial.orders.having("product", trial.orders.all[0].product))


@ROWS.add(2000, "keys")
def keys(trial: Trial) -> None:
    """POST `/keys`"""
    trial.fill(*INDEXED)
    trial.await_index()
    with trial.timed():
        answers: list[bytes] = [call(trial, "keys", {"keys": [str(each.id) for each in piece]})[0] for piece in pieces(trial.orders.all, MAX_KEYS)]
    check(values_of([record for each in answers for record in json.loads(each)["records"]]), trial.orders.table)


@ROWS.add(10_000)
def rows_insert(trial: Trial) -> None:
    """POST `/rows`"""
    trial.write(trial.orders.table.slice(0, 1).drop_columns(["created", "day"]))
    with trial.timed():
        for piece in pieces(trial.orders.table.slice(1).drop_columns(["created", "day"]).to_pylist(), MAX_ROWS):
            call(trial, "rows", {"rows": [{"insert": each} for each in piece]})
    check(trial.read(), trial.orders.table)


@ROWS.add(2000, "rows")
def rows_update(trial: Trial) -> None:
    """POST `/rows` sets one column"""
    trial.write_keyed()
    with trial.timed():
        for piece in pieces(changed(trial.orders.table).select(["id", "quantity"]).to_pylist(), MAX_ROWS):
            call(trial, "rows", {"rows": [{"update": each} for each in piece]})
    check(trial.read(), changed(trial.orders.table))


@ROWS.add(50_000, peer=DUCKDB)
def rows_read(trial: Trial) -> None:
    """GET `/rows` in Arrow"""
    trial.write(partitions=1)
    with trial.timed():
        found: Any = pages(trial, columns="*")
    check(found, trial.orders.table)
    trial.beside_duckdb(STORED, "FROM orders")


@ROWS.add(50_000, peer=DUCKDB)
def rows_read_tls(trial: Trial) -> None:
    """the same with TLS"""
    trial.api = TlsApi(trial)
    rows_read(trial)


@ROWS.add(5000, "updates")
def rows_changes(trial: Trial) -> None:
    """GET `/rows` with the old row of each update"""
    trial.write(changed(trial.orders.table), primary_key="id", partitions=1, configs={"strom.changes": "true"})
    trial.write_keyed()
    with trial.timed():
        found: Any = pages(trial, columns="id,customer,quantity,__change", changes="true")
    for change, expected in ("-U", changed(trial.orders.table)), ("+U", trial.orders.table):
        check(found.filter(pyarrow.compute.field("__change") == change), expected)


@ROWS.add(10_000)
def rows_variants(trial: Trial) -> None:
    """GET `/rows` with Variants as JSON"""
    trial.command("table", "load", trial.topic, with_variants(trial), "--type", "payload=variant", "--partitions", 1)
    with trial.timed():
        found: Any = pages(trial, columns="payload", variants="json")
    check(from_texts(found["payload"]), trial.orders.table)


@ROWS.add(10_000)
def alter(trial: Trial) -> None:
    """PATCH `/table` makes a long a double, if no row changes"""
    trial.write()
    with trial.timed():
        status, answer = trial.api.send("PATCH", f"/topics/{trial.topic}/table", {"modify": [{"name": "quantity", "type": "double"}]})
    assert status == 200, answer
    check(found := trial.read(), trial.orders.table)
    assert found["quantity"].type == pyarrow.float64(), "the type has stayed"


@ROWS.add(2000, "keys")
def lookups(trial: Trial) -> None:
    """POST `/lookups` with 1,000 keys in a call"""
    trial.write_keyed()
    with trial.timed():
        answers: list[bytes] = [call(trial, "lookups", {"by": ["__key_decoded.id"], "values": [[each.id] for each in piece]})[0]
                                for piece in pieces(trial.orders.all, MAX_KEYS)]
    check(pyarrow.concat_tables(map(from_arrow, answers)), trial.orders.table)


@ROWS.add(50, "keys")
def lookups_single(trial: Trial) -> None:
    """the same with one key in a call"""
    trial.write_keyed()
    with trial.timed():
        answers: list[bytes] = [call(trial, "lookups", {"by": ["__key_decoded.id"], "values": [[each.id]]})[0] for each in trial.orders.all]
    check(pyarrow.concat_tables(map(from_arrow, answers)), trial.orders.table)


@ROWS.add(50, "schemas")
def schemas(trial: Trial) -> None:
    """the registry takes new subjects"""
    with trial.timed():
        ids: set[int] = with_subjects(trial)
    assert len(ids) == trial.count, "an id was given twice"


@ROWS.add(10, "versions")
def versions_queries(trial: Trial) -> None:
    """twelve filters on a table with many schema versions, within the memory limit"""
    trial.broker = trial.start(f"strom.memory.bytes={LIMIT_MIB << 20}", f"strom.memory.state.bytes={LIMIT_MIB << 19}")
    with_versions(trial)
    before: float = trial.broker.memory()[0]
    with trial.timed(), ThreadPoolExecutor(4) as readers:
        counts: list[int] = list(readers.map(lambda text: count_matches(trial, text), range(12)))
    assert counts == [1] + [0] * 11, "wrong rows"
    assert trial.cost["mib"] - before <= MAX_GROWTH_MIB, f"the broker grows to {trial.cost['mib']:.0f} MiB"


@ROWS.add(10, "versions")
def versions_neighbours(trial: Trial) -> None:
    """one filter on that table, after each of five new topics"""
    with_versions(trial)
    count_matches(trial, 0)
    with trial.timed():
        for number in range(5):
            trial.create(partitions=1, topics=[f"neighbour-{number}"])
            assert count_matches(trial, 0) == 1, "the row is missing"


@ROWS.add(100, "topics")
def overview(trial: Trial) -> None:
    """the lists of topics and tables, and the metrics"""
    trial.create(partitions=3, topics=trial.names)
    with trial.timed():
        topics: Any = trial.api.send("GET", "/topics", limit=trial.count)[1]["topics"]
        tables: Any = trial.api.send("GET", "/sql-tables")
        counted: float = metric(trial, "strom_topics")
    assert {each["topic"] for each in topics} == set(trial.names), "topics are missing"
    assert tables == (200, []) and counted >= trial.count, (tables, counted)
