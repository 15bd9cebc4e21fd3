"""The target Iceberg, without a broker: pyiceberg and DuckDB read and prune what LakeProbe has committed."""

import base64
import datetime
import decimal
import functools
import json
import os
import random

import pytest
from lib.lake import duck
from lib.lake_tables.probe import Probe
from pyiceberg.conversions import from_bytes
from pyiceberg.expressions import EqualTo
from pyiceberg.table import StaticTable

pytestmark = pytest.mark.smoke

HOUR, DAY = 3_600_000, 86_400_000
START = 20_000 * DAY
LETTERS = "az\x7f\xe4\u07ff\ud7ff\uffff\U0001f600\U0010ffff"
# For each column its type, and a random value as the probe takes it.
COLUMNS = {
    "flag": ("boolean", lambda rng: rng.randint(0, 1)),
    "small": ("int", lambda rng: rng.randint(-2**30, 2**30)),
    "large": ("long", lambda rng: rng.randint(-2**62, 2**62)),
    "ratio": ("double", lambda rng: rng.uniform(-9, 9)),
    "born": ("date", lambda rng: rng.randint(-9000, 30000)),
    "ts": ("timestamptz", lambda rng: rng.randint(-10**15, 2 * 10**15)),
    "wall": ("timestamp", lambda rng: rng.randint(-10**15, 2 * 10**15)),
    "price": ("decimal(9, 2)", lambda rng: rng.randint(-10**8, 10**8)),
    "sum": ("decimal(30, 4)", lambda rng: rng.randint(-10**27, 10**27)),
    "name": ("string", lambda rng: "".join(rng.choices(LETTERS, k=rng.randint(1, 24)))),
    "raw": ("binary", lambda rng: base64.b64encode(bytes(rng.choices([0, 97, 255], k=rng.randint(1, 24)))).decode()),
}
SPECS = [
    "none", "year(born), month(ts), day(wall)", "hour(ts), bucket(5, name), bucket(3, small), bucket(7, price), bucket(4, born)",
    "truncate(100, small), truncate(1000, large), truncate(2, name), truncate(3, raw), truncate(50, sum)",
    "flag, born, ts, wall, price, sum, name, raw",
]


class Table:
    """A table in a folder of its own; `columns` are pairs of a name and a type."""

    def __init__(self, probe, sql, folder, columns, partition_by):
        self.probe, self.sql = probe, sql
        self.columns, self.partition_by = list(columns), partition_by
        self.folder, self.key, self.count = folder, None, 0

    def commit(self, rows, now=START, **more):
        fields = [{"id": index, "name": name, "required": False, "type": kind} for index, (name, kind) in enumerate(self.columns, 1)]
        self.count += len(rows)
        question = {
            "folder": self.folder, "key": self.key, "now": now, "schema": {"type": "struct", "fields": fields},
            "partition_by": self.partition_by, "rows": rows, "offsets": [self.count], **more,
        }
        self.key = self.probe.ask(**question)["key"]

    def load(self):
        return StaticTable.from_metadata(f"file://{self.folder}/{self.key}")

    def query(self, columns="count(*)", rest="", values=()):
        return self.sql.execute(f"SELECT {columns} FROM iceberg_scan('{self.folder}/{self.key}') {rest}", values).fetchall()


@pytest.fixture
def new_table(tmp_path):
    with Probe("iceberg") as probe, duck() as sql, decimal.localcontext(prec=50):
        yield functools.partial(Table, probe, sql, str(tmp_path))


def typed(value, kind):
    """A value of the probe as pyiceberg's transforms and bounds have it."""
    if value is None:
        return None
    if kind.startswith("decimal"):
        return decimal.Decimal(value).scaleb(-int(kind[:-1].split(",")[1]))
    return base64.b64decode(value) if kind == "binary" else bool(value) if kind == "boolean" else value


def test_every_transform_and_bound_is_what_pyiceberg_computes(new_table, seed):
    rng = random.Random(seed)
    kinds = [kind for kind, _ in COLUMNS.values()]
    table, rows = new_table([*zip(COLUMNS, kinds), ("id", "long")], ""), []
    for table.partition_by in SPECS:
        new = [[None if rng.random() < 0.15 else make(rng) for _, make in COLUMNS.values()] + [len(rows) + n] for n in range(6)]
        rows += new
        table.commit(new)
    rows = [[typed(value, kind) for value, kind in zip(row, [*kinds, "long"])] for row in rows]
    loaded = table.load()
    schema, seen = loaded.schema(), []
    assert [len(spec.fields) for spec in loaded.specs().values()] == [0, 3, 5, 5, 8]
    for file in (task.file for task in loaded.scan().plan_files()):
        ids = [row[0] for row in table.sql.execute(f"SELECT id FROM '{file.file_path[len('file://'):]}'").fetchall()]
        seen += ids
        for index, part in enumerate(loaded.specs()[file.spec_id].fields):
            transform = part.transform.transform(schema.find_type(part.source_id))
            assert {transform(rows[n][part.source_id - 1]) for n in ids} == {file.partition[index]}, (part, file.partition, ids)
        for field in schema.fields:
            check_bounds(file, field, [rows[n][field.field_id - 1] for n in ids])
    assert sorted(seen) == list(range(len(rows)))
    assert sorted(loaded.scan().to_arrow()["id"].to_pylist()) == sorted(row[0] for row in table.query("id")) == sorted(seen)
    # A wrong summary of a manifest's partitions would hide the row.
    for name in ("small", "large", "price", "sum", "name"):
        column = list(COLUMNS).index(name)
        for row in (row for row in rows[::4] if row[column] is not None):
            assert row[-1] in loaded.scan(EqualTo(name, row[column])).to_arrow()["id"].to_pylist(), (name, row)
            # DuckDB 1.5.5 truncates a negative decimal, or one beyond 64 bits, wrongly.
            assert name == "sum" or (row[-1],) in table.query("id", f'WHERE "{name}" = ?', [row[column]]), (name, row)


def check_bounds(file, field, values):
    number, present = field.field_id, [value for value in values if value is not None]
    assert (file.value_counts[number], file.null_value_counts[number]) == (len(values), len(values) - len(present))
    assert file.column_sizes[number] > 0
    for bounds, extreme in [(file.lower_bounds, min), (file.upper_bounds, max)]:
        is_cut = present and isinstance(present[0], (str, bytes))
        if number not in bounds:
            assert not present or is_cut and extreme is max, (field, present)
            continue
        bound = from_bytes(field.field_type, bounds[number])
        assert len(bounds[number]) <= 16 and extreme([bound, *present]) == bound, (field, bound, present)
        assert is_cut or bound in present, (field, bound, present)


def test_a_query_for_one_hour_of_thirty_days_plans_only_the_files_of_that_day(new_table, seed):
    table = new_table([("id", "long"), ("ts", "timestamptz")], "day(ts)")
    for half in range(60):
        hours = range(12 * half, 12 * half + 12)
        table.commit([[hour, (START + hour * HOUR) * 1000] for hour in hours], now=START + hours.stop * HOUR, keep_ms=6 * HOUR)
    hour = random.Random(seed).randrange(30 * 24)
    ends = [datetime.datetime.fromtimestamp((START + n * HOUR) / 1000, datetime.timezone.utc).isoformat() for n in (hour, hour + 1)]
    condition = f"ts >= '{ends[0]}' and ts < '{ends[1]}'"
    loaded = table.load()
    [wanted] = [task.file for task in loaded.scan(condition).plan_files()]
    assert wanted.partition[0] == START // DAY + hour // 24 and len(list(loaded.scan().plan_files())) == 60
    assert len(loaded.current_snapshot().manifests(loaded.io)) <= 32
    # DuckDB would fail if it opened another file.
    for name in os.listdir(table.folder):
        if name.endswith(".parquet") and not wanted.file_path.endswith(name):
            os.remove(f"{table.folder}/{name}")
    assert table.query("id", f"WHERE {condition}") == [(hour,)]


def test_merges_expiry_and_retention_keep_the_rows_and_leave_only_what_is_referred_to(new_table):
    table = new_table([("id", "long"), ("ts", "timestamptz")], "day(ts)")
    for step in range(40):
        if step == 20:
            table.columns.append(("note", "string"))
        now = START + step * 2 * HOUR
        table.commit([[step, now * 1000, *["new"] * (step >= 20)]], now=now, keep_ms=6 * HOUR)
    loaded = table.load()
    earlier = loaded.snapshots()[0]
    assert len(loaded.scan(snapshot_id=earlier.snapshot_id).to_arrow()) == json.loads(earlier.summary["strom.offsets"])["0"] < 40
    for day in (5, 6, 7):
        table.commit([], now=START + day * DAY, keep_ms=6 * HOUR, **({"drop_before": START + DAY} if day == 5 else {}))
    loaded = table.load()
    expected = [(step, "new" if step >= 20 else None) for step in range(12, 40)]
    assert sorted((row["id"], row["note"]) for row in loaded.scan().to_arrow().to_pylist()) == expected
    assert table.query("id, note", "ORDER BY id") == expected
    [snapshot] = loaded.snapshots()
    files = [task.file.file_path for task in loaded.scan().plan_files()]
    assert len(files) == int(snapshot.summary["total-data-files"]) < 20
    used = [*files, snapshot.manifest_list, *(manifest.manifest_path for manifest in snapshot.manifests(loaded.io))]
    stored = [f"file://{folder}/{name}" for folder, _, names in os.walk(table.folder) for name in names]
    assert sorted(path for path in stored if not path.endswith(".metadata.json")) == sorted(used)


def test_a_variant_makes_version_3_in_which_each_row_has_an_id_of_its_own(new_table):
    table = new_table([("id", "long")], "none")
    table.commit([[0]])
    table.columns.append(("value", "variant"))
    for step in range(1, 11):
        # An empty dictionary, and an integer of one byte.
        table.commit([[step, *(base64.b64encode(bytes(part)).decode() for part in ([1, 0, 0], [12, step]))]])
    with open(f"{table.folder}/{table.key}", encoding="utf-8") as file:
        assert json.load(file)["format-version"] == 3
    rows = table.query("id, value::INT, _row_id", "ORDER BY id")
    assert [row[:2] for row in rows] == [(step, step or None) for step in range(11)], rows
    assert len({row[2] for row in rows} - {None}) == len(rows), rows
