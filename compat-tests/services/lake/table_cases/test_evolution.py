"""What a new version of an Avro schema does to the columns and files that a table already has."""

import signal
from decimal import Decimal
from pathlib import Path
from typing import Any

from lib.cluster import until
from lib.commands import run
from lib.lake import catalog
from lib.lake_tables.judges import FORMATS, NEVER, create, status, strom
from strom import lake

from .keyed import UPSERTS, readings
from .shop import Row, array, record


def ordered(table: Any, *names: str) -> list[tuple[Any, ...]]:
    """pyiceberg reads a null list of structs as an empty one."""
    rows = sorted(table.to_pylist(maps_as_pydicts="strict"), key=lambda row: (row["__offset"], row.get("__change") == "+U"))
    return [tuple(None if row[name] == [] else row[name] for name in names) for row in rows]


def test_evolution_widens_columns_in_place(shop) -> None:
    def payment(topic: str, precision: int, amount: Decimal, weight: float) -> bytes:
        money, real = {"type": "bytes", "logicalType": "decimal", "precision": precision, "scale": 2}, "float" if precision == 9 else "double"
        schema = record("Payment", amount=money, weight=real, parts=array(record("Part", fee=money, rates={"type": "map", "values": real})))
        return shop.framed(f"{topic}-value", schema, dict(zip(names, cells(amount, weight))))

    def cells(amount: Decimal, weight: float) -> tuple[Any, ...]:
        return amount, weight, [{"fee": amount, "rates": {"a": weight}}]

    names = ("amount", "weight", "parts")
    # Parquet stores the three precisions in three ways. The last writer is a narrow one again.
    written = [(9, "-1.25", 1.5), (9, "7.00", 2.5), (12, "1234567890.12", 0.1), (30, f"{10**24}.00", 1e100), (9, "7.00", -3.5)]
    rows = [cells(Decimal(amount), weight) for _, amount, weight in written]
    tables = {
        "plain": [], "parted": ["strom.lake.partition.by=amount"], "hashed": ["strom.lake.partition.by=bucket(4,amount),truncate(100,amount)"],
        "keyed": UPSERTS[1:], "shared": [FORMATS], "first": ["strom.lake.mapping=1"],
    }
    broker = shop.broker
    for topic, settings in tables.items():
        create(broker, topic, *NEVER[topic == "shared":], *settings, partitions=1)
        records = ((b"%d" % (n % 4), payment(topic, digits, Decimal(amount), weight)) for n, (digits, amount, weight) in enumerate(written))
        # A table that begins after the wider versions were registered gets their types, as the readers of rows do.
        if topic == "shared":
            shop.commit(topic, next(records))
        shop.commit(topic, *records)
    # The last record has deleted half of the first file, whose other row a merge then copies.
    until(lambda: catalog(broker).load_table("strom.keyed").current_snapshot().summary["total-delete-files"] == "0", "a merge", 60)
    for table in tables:
        first = int(table == "keyed")
        assert ordered(shop.sql.execute(f"FROM lake.strom.{table}").to_arrow_table(), *names) == rows[first:], table
        assert ordered(lake.read(f"http://{broker.admin}", table, live=False), *names) == rows[first:], table
        for where, offsets in {"amount = 7.00": [1, 4], "amount > 0.00": [1, 2, 3, 4], "weight > 2.0": [1, 3], "weight = 2.5": [1]}.items():
            assert shop.offsets(table, where) == [each for each in offsets if each >= first], (table, where)
        # pyiceberg refuses a literal that an older file's type cannot hold.
        assert shop.sql.execute(f"SELECT count(*) FROM lake.strom.{table} WHERE amount < 9999999999").fetchall() == [(4 - first,)], table
        assert (status(broker, table)["splitFields"], strom(broker, "lake", "verify", table)[0]["rows"]) == ([], 5 - first)
    (batch,) = lake.follow(f"http://{broker.admin}", "keyed__changelog", wait=False, live=False)
    assert ordered(batch.rows, *names) == [*rows[:4], rows[0], rows[4]]
    assert "was widened" in strom(broker, "config", "set", "--topic", "plain", FORMATS, code=1)


def test_evolution_fills_defaults_into_older_files(shop) -> None:
    def order(topic: str, version: int, number: int) -> tuple[bytes, bytes]:
        box = record("Box", sizes=array("long"), **{"lid": ("boolean", True)} if version > 2 else {})
        added = {"region": (["string", "null"], "EU"), "box": (box, {"sizes": [1, 2]})} if version > 1 else {}
        schema = record("Order", id="long", items=array(["null", record("Item", n="int", **{"unit": ("string", "kg")} if added else {})]), **added)
        value = {"id": number, "items": [{"n": 1, "unit": "g"}, None, {"n": 2, "unit": "g"}], "region": None, "box": {"sizes": [], "lid": False}}
        key = record("Key", id="long", **{"shop": ("int", 5)} if added else {})
        return shop.framed(f"{topic}-key", key, {"id": number, "shop": 6}), shop.framed(f"{topic}-value", schema, value)

    def items(unit: str) -> list[Row | None]:
        return [{"n": 1, "unit": unit}, None, {"n": 2, "unit": unit}]

    names, nothing = ("region", "box", "items"), (None, None, None)
    old = ("EU", {"sizes": [1, 2], "lid": True}, items("kg"))
    newer = [(None, {"sizes": [], "lid": lid}, items("g")) for lid in (True, False)]
    broker = shop.broker
    create(broker, "orders", FORMATS, NEVER[1], "strom.lake.value=schema", "strom.lake.maintenance=false", partitions=1)
    create(broker, "keyed", *UPSERTS, NEVER[1], partitions=1)
    create(broker, "parted", *NEVER, "strom.lake.value=schema", "strom.lake.partition.by=region", partitions=1)
    key, value = order("orders", 1, 0)
    shop.commit("orders", (key, value), (None, None), (None, value[:7]), (None, shop.framed("refunds", record("Refund", id="long"), {"id": 3})))
    shop.commit("keyed", *(order("keyed", 1, number) for number in range(5)))
    # Another event type has made the column, so the old row lies in the partition of nulls.
    visit, sale = record("Visit", region="string"), record("Sale", id="long")
    shop.commit("parted", (None, shop.framed("visits", visit, {"region": "US"})), (None, shop.framed("parted-value", sale, {"id": 1})))
    shop.commit("orders", order("orders", 2, 4), order("orders", 3, 5), order("orders", 1, 6))
    shop.commit("keyed", order("keyed", 2, 5), order("keyed", 3, 6), (order("keyed", 1, 0)[0], None))
    shop.commit("parted", (None, shop.framed("parted-value", record("Sale", id="long", region=("string", "EU")), {"id": 2, "region": "US"})))
    assert status(broker, "orders")["filesWithoutDefaults"] > 0 and shop.offsets("orders", "region = 'EU'") == [6]
    assert "orders: the values of a new column are still missing in " in run(broker, "lake", "status", "orders", code=0).stdout
    strom(broker, "config", "delete", "--topic", "orders", "strom.lake.maintenance")
    until(lambda: strom(broker, "lake", "flush", "orders") and status(broker, "orders")["filesWithoutDefaults"] == 0, "maintenance runs", 60)
    shop.await_defaults("orders", "parted", "keyed", "keyed__changelog", "keyed__binlog")
    for table, rows in {"orders": [old, *[nothing] * 3, *newer, old], "keyed": [old] * 4 + newer, "keyed__changelog": [old] * 5 + newer + [old]}.items():
        for reader, found in readings(broker, table) if table == "orders" else [("DuckDB", shop.sql.execute(f"FROM lake.strom.{table}").to_arrow_table())]:
            assert ordered(found, *names) == rows, (table, reader, ordered(found, *names))
        assert strom(broker, "lake", "verify", table)[0]["rows"] == len(rows)
    assert shop.offsets("orders", "region = 'EU'") == shop.offsets("orders", '"__key_decoded".shop = 5') == [0, 6]
    assert shop.offsets("parted", "region = 'EU'") == [1] and shop.offsets("parted", "region IS NULL") == []
    assert shop.offsets("keyed__binlog", "after.region = 'EU'") == [0, 1, 2, 3, 4] and shop.offsets("keyed__binlog", "before.region = 'EU'") == [7]


def test_evolution_fills_defaults_into_keys_that_name_no_schema(shop) -> None:
    def key(number: int, **added: Any) -> bytes:
        return shop.framed("bare-key", record("Key", id="long", **added), {"id": number, "shop": None})[5:]

    create(shop.broker, "bare", *UPSERTS, NEVER[1], "strom.lake.key=latest", "strom.lake.maintenance=false", partitions=1)
    shop.commit("bare", (key(0), b"a"), (key(1), b"a"))
    shop.commit("bare", (key(2, shop=(["int", "null"], 5)), b"a"))
    shop.commit("bare", (key(1), b"b"), (key(2, shop=(["int", "null"], 5)), b"b"))
    shop.registry.delete_version("bare-key", 1)
    strom(shop.broker, "config", "delete", "--topic", "bare", "strom.lake.maintenance")
    until(lambda: strom(shop.broker, "lake", "flush", "bare") and status(shop.broker, "bare")["filesWithoutDefaults"] == 0, "maintenance runs", 60)
    shop.await_defaults("bare", "bare__changelog")
    for table in ("bare", "bare__changelog"):
        rows = shop.sql.execute(f"SELECT DISTINCT __key_decoded.id, __key_decoded.shop FROM lake.strom.{table} ORDER BY 1").fetchall()
        assert rows == [(0, 5), (1, 5), (2, None)], (table, rows)


def test_evolution_of_defaults_goes_on_after_kills(shop) -> None:
    """Each row has a file, so the rewrite takes several commits. The first value is null, and the second has only a null field."""
    old, new = (["null", record("Sale", id=["null", "long"], **added)] for added in ({}, {"region": ("string", "EU")}))
    values = [None, *({"id": number or None} for number in range(39))]
    broker = shop.broker
    create(broker, "sales", *NEVER, "strom.lake.partition.by=__offset", partitions=1)
    shop.commit("sales", *((None, shop.framed("sales-value", old, value)) for value in values))
    shop.commit("sales", (None, shop.framed("sales-value", new, {"id": 0, "region": "US"})))
    for files in (45, 80):
        until(lambda least=files: len(list(Path(broker.data).rglob("*.parquet"))) >= least, "files are being rewritten", 60, pause=0.01)
        broker.restart(signal.SIGKILL)
    shop.await_defaults("sales")
    rows = shop.sql.execute("SELECT id, region FROM lake.strom.sales ORDER BY __offset").fetchall()
    assert rows == [*((value["id"], "EU") if value else (None, None) for value in values), (0, "US")], rows
    assert strom(broker, "lake", "verify", "sales")[0]["rows"] == len(rows)
