"""Delta, Paimon and Hudi without a broker: their own readers must find the rows that LakeProbe has committed."""
import base64
import datetime
import decimal
import functools
import json
import random
import shutil

import pytest
from lib.commands import strom
from lib.lake import duck
from lib.lake_tables.probe import Probe

DAY = 86_400_000
START = 20_000 * DAY
EPOCH = datetime.datetime(1970, 1, 1)


def field(number, name, kind):
    return {"id": number, "name": name, "required": False, "type": kind}


def schema(is_wide):
    """The wide schema has gained a column and a nested field."""
    address = [field(12, "city", "string")] + [field(19, "floor", "int")] * is_wide
    tags = {"type": "list", "element-id": 14, "element": "string", "element-required": False}
    counts = {"type": "map", "key-id": 16, "key": "string", "value-id": 17, "value": "long", "value-required": False}
    return {"type": "struct", "fields": [
        field(1, "id", "long"), field(2, "ts", "timestamptz"), field(3, "small", "int"), field(4, "paid", "boolean"),
        field(5, "ratio", "double"), field(6, "half", "float"), field(7, "born", "date"), field(8, "sum", "decimal(20, 2)"),
        field(9, "name", "string"), field(10, "raw", "binary"), field(11, "address", {"type": "struct", "fields": address}),
        field(13, "tags", tags), field(15, "counts", counts), *[field(18, "wall", "timestamp")] * is_wide,
    ]}


def random_row(rng, number, now, is_wide):
    """A row as the probe takes it, and as readers give it."""
    micros, small, days = now * 1000 + rng.randrange(10**6), rng.randint(-99, 99), rng.randint(-999, 9999)
    ratio, cents = rng.uniform(-9, 9), rng.randint(-10**19, 10**19)
    name, raw = rng.choice([None, "".join(rng.choices("az\"é😀", k=20))]), rng.randbytes(3)
    time = EPOCH + datetime.timedelta(microseconds=micros)
    leaves = [number, micros, small, number % 2, ratio, small / 2, days, cents, name, base64.b64encode(raw).decode(), "Ulm"]
    leaves += [small] * is_wide + [name, "k", number] + [micros] * is_wide
    return leaves, {
        "id": number, "ts": time.replace(tzinfo=datetime.UTC), "small": small, "paid": number % 2 == 1, "ratio": ratio,
        "half": small / 2, "born": EPOCH.date() + datetime.timedelta(days), "sum": decimal.Decimal(cents).scaleb(-2),
        "name": name, "raw": raw, "address": {"city": "Ulm", "floor": small if is_wide else None}, "tags": [name],
        "counts": [("k", number)], "wall": time if is_wide else None,
    }


def without_nulls(row):
    return {name: without_nulls(v) if isinstance(v, dict) else v for name, v in row.items() if v is not None}


class Table:
    """A table in a folder of its own, and the rows that it should have."""

    def __init__(self, reader, folder, probe, rng):
        self.probe, self.rng = probe, rng
        self.reader, self.folder, self.key = reader, folder, None
        self.rows, self.count, self.now, self.is_wide = [], 0, START, False
        self.formats = [READERS[reader][0]]

    def commit(self, count, after_ms=60_000, **more):
        self.now += after_ms
        rows = [random_row(self.rng, self.count + index, self.now, self.is_wide) for index in range(count)]
        self.rows += [row for _, row in rows]
        self.count += count
        question = {
            "folder": str(self.folder), "key": self.key, "now": self.now, "schema": schema(self.is_wide), "keep_ms": 0,
            "partition_by": "day(ts)", "rows": [leaves for leaves, _ in rows], "offsets": [self.count],
            "formats": self.formats, **more,
        }
        self.key = self.probe.ask(**question)["key"]

    def read(self, equal=None):
        return READERS[self.reader][1](str(self.folder), equal)

    def check(self):
        found = sorted(map(without_nulls, self.read()), key=lambda row: row["id"])
        assert [row["id"] for row in found] == [row["id"] for row in self.rows]
        for ours, theirs in zip(map(without_nulls, self.rows), found, strict=True):
            assert ours == theirs, (ours, theirs)

    def leave_orphan(self):
        """As a round does that stores a file and never commits."""
        self.now += 1000
        instant = (EPOCH + datetime.timedelta(milliseconds=self.now)).strftime("%Y%m%d%H%M%S%f")[:17]
        name = f"00000000-0000-4000-8000-{self.count:012}_0-0-0_{instant}.parquet"
        shutil.copy(next(self.folder.glob("*.parquet")), self.folder / name)


def read_deltalake(folder, equal):
    from deltalake import DeltaTable

    filters = equal and [(equal[0], "=", equal[1])]
    return DeltaTable(folder).to_pyarrow_table(filters=filters, engine="datafusion").to_pylist()


def read_duckdb(folder, equal):
    query = f"FROM delta_scan('{folder}')" + (f" WHERE {equal[0]} = ?" if equal else "")
    return delta_duck().execute(query, equal[1:] if equal else ()).to_arrow_table().to_pylist()


@functools.cache
def delta_duck():
    return duck("delta")


def read_pypaimon(folder, equal):
    from pypaimon.table.file_store_table import FileStoreTable

    builder = FileStoreTable.from_path(f"file://{folder}").new_read_builder()
    if equal:
        builder = builder.with_filter(builder.new_predicate_builder().equal(*equal))
    return builder.new_read().to_arrow(builder.new_scan().plan().splits()).to_pylist()


def read_hudi(folder, equal):
    from hudi import HudiTableBuilder

    rows = [row for batch in HudiTableBuilder.from_base_uri(folder).build().read() for row in batch.to_pylist()]
    return [row for row in rows if not equal or row[equal[0]] == equal[1]]


READERS = {
    "deltalake": ("delta", read_deltalake), "duckdb": ("delta", read_duckdb),
    "pypaimon": ("paimon", read_pypaimon), "hudi": ("hudi", read_hudi),
}
LONG = [pytest.mark.long, pytest.mark.timeout(1800)]
# pypaimon needs an older pyarrow than the other tests.
APART = [*LONG, pytest.mark.packages("lake-formats", "hudi==0.5.0", "pypaimon==2.1.0")]


@pytest.fixture(params=["deltalake", "duckdb", pytest.param("pypaimon", marks=APART), pytest.param("hudi", marks=APART)])
def table(request, tmp_path, enter, seed):
    return Table(request.param, tmp_path, enter(Probe("iceberg")), random.Random(seed))


def test_rows_stay_through_evolution_merges_and_retention(table):
    table.commit(0)
    table.check()
    table.commit(3)
    table.leave_orphan()
    table.commit(0)
    table.check()
    table.is_wide = True
    table.commit(3)
    table.check()
    table.commit(0)
    table.check()
    for _ in range(7):
        table.commit(3)
    assert len(list(table.folder.glob("*.parquet"))) == 11, "eight files have merged into one more"
    table.check()
    table.commit(2, after_ms=2 * DAY, drop_before=START + DAY)
    table.rows = table.rows[-2:]
    table.check()


def test_bounds_hide_no_row(table):
    for _ in range(4):
        table.commit(2)
    for name in ("id", "ts", "small", "ratio", "born", "name"):
        for row in (row for row in table.rows if row[name] is not None):
            assert row["id"] in [found["id"] for found in table.read((name, row[name]))], (name, row)


def test_a_format_that_is_turned_on_late_or_again_has_all_rows(table):
    formats = table.formats
    for table.formats in ([], formats, [], formats):
        for _ in range(5):
            table.commit(1)
        table.leave_orphan()
        table.commit(1)
        if table.formats:
            table.check()
            table.is_wide = True


@pytest.mark.parametrize("table, commits", [
    ("deltalake", 100), ("duckdb", 100),
    # These logs are long enough to be trimmed.
    *(pytest.param(reader, 1200, marks=LONG if kind == "delta" else APART) for reader, (kind, _) in READERS.items()),
], indirect=["table"])
def test_a_checkpoint_replaces_the_log_before_it(table, commits):
    for number in range(commits):
        table.is_wide = number > 30
        table.commit(1)
        if number % 50 == 0:
            table.leave_orphan()
    table.check()
    for folder, most in ("_delta_log", 1113), ("snapshot", 1102), ("manifest", 3311), (".hoodie", 201):
        assert len(list(table.folder.glob(f"{folder}/*"))) <= most, folder
    for old in table.folder.glob("_delta_log/*.json"):
        if int(old.stem) < 100:
            old.unlink()
    for old in table.folder.glob("manifest/manifest-*"):
        if int(old.name.split("-")[-2]) < 100:
            old.unlink()
    table.check()


@pytest.mark.parametrize("reader", [pytest.param(name, marks=APART) for name in ("pypaimon", "hudi")])
def test_a_column_that_is_replaced_keeps_its_values(broker_with, reader, tmp_path):
    """Only a broker rewrites files for a new type."""
    broker, (name, read) = broker_with(["strom.admin.listener=HTTP://127.0.0.1:0", "strom.admin.services=all", f"strom.lake.store=file://{tmp_path}"]), READERS[reader]
    strom(broker, "topic", "create", "sales", f"--config=strom.lake=iceberg,{name}")
    for kind, price in ("long", 10), ("double", 2.5):
        schema = {"type": "record", "name": "Sale", "fields": [{"name": "price", "type": kind}, {"name": "n", "type": "long"}]}
        strom(broker, "schema", "add", "sales-value", "-", "--type", "avro", text=json.dumps(schema))
        strom(broker, "produce", "sales", "--schema", text=json.dumps({"price": price, "n": 1}))
        strom(broker, "lake", "flush", "sales")
    (folder,) = tmp_path.glob("**/metadata")
    assert sorted((row["price"], row["n"]) for row in read(str(folder.parent), None)) == [(2.5, 1), (10.0, 1)]
