"""A field whose type changes keeps one column for outside readers, or the registry refuses, or an alert says how to read it."""

import json
import os
from decimal import Decimal

import pytest
import strom as package
from confluent_kafka import Producer
from confluent_kafka.schema_registry.error import SchemaRegistryError
from lib.cluster import until
from lib.commands import run
from lib.lake import attached, catalog
from lib.lake_tables.judges import FORMATS, NEVER, create, http, status, strom
from lib.strom import Broker

from .keyed import UPSERTS, readings
from .shop import Shop, array, record

CENTS = {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}


def sale(shop, topic, key, kind, price):
    """The number lies at the top, in a list of structs, and in a map."""
    schema = record("Sale", price=kind, parts=array(record("Part", fee=["null", kind])), rates={"type": "map", "values": kind})
    return key, shop.framed(f"{topic}-value", schema, cells(price))


def cells(price):
    return {"price": price, "parts": [{"fee": None}, {"fee": price}], "rates": {"a": price}}


def values(table):
    rows = sorted(table.to_pylist(maps_as_pydicts="strict"), key=lambda row: row["__offset"])
    return [{name: value for name, value in row.items() if not name.startswith("__")} for row in rows]


def own_rows(broker, topic):
    return package.read(f"http://{broker.admin}", topic)


def alert(broker):
    return " ".join(line for line in run(broker, "cluster", "status").stdout.splitlines() if "needs a look" in line)


@pytest.mark.parametrize("settings", [[FORMATS], UPSERTS], ids=["append", "upsert"])
def test_each_snapshot_has_all_values_of_a_widened_field(shop, settings):
    broker, is_upsert = shop.broker, settings == UPSERTS
    create(broker, "t", *settings, NEVER[1], partitions=1)
    shop.commit("t", sale(shop, "t", b"a", "long", 1), sale(shop, "t", b"b", "long", 10))
    shop.commit("t", sale(shop, "t", b"a", "long", 2))
    shop.commit("t", sale(shop, "t", b"c", CENTS, Decimal("0.10")))
    run(broker, "topic", "delete-records", "t", "--before", "end", code=0)
    newest, prices = sale(shop, "t", b"d", "double", 2.5), [1.0, 10.0, 2.0, 0.1][is_upsert:]
    assert values(own_rows(broker, "t")) == list(map(cells, prices)), "only the files have these rows, in their old type"
    shop.commit("t", newest, sale(shop, "t", b"e", "long", 7))
    for reader, table in [*readings(broker, "t"), ("Strom", own_rows(broker, "t"))]:
        assert values(table) == list(map(cells, [*prices, 2.5, 7.0])), reader
    assert shop.offsets("t", "price > 5") == [1, 5]
    table = catalog(broker).load_table("strom.t")
    for snapshot in table.snapshots():
        for row in values(table.scan(snapshot_id=snapshot.snapshot_id).to_arrow()):
            assert row["price"] is not None and row == cells(row["price"]), snapshot
    if is_upsert:
        assert shop.sql.execute("SELECT sum(price) FROM lake.strom.t__changelog").fetchall() == [(pytest.approx(23.6),)]
        assert shop.sql.execute("SELECT before.price, after.price FROM lake.strom.t__binlog WHERE __change = 'update'").fetchall() == [(1.0, 2.0)]
    assert (status(broker, "t")["splitFields"], alert(broker)) == ([], "")
    strom(broker, "lake", "verify", "t")


def test_the_registry_refuses_a_type_that_the_table_cannot_follow(shop):
    for topic, price, settings, words in ("large", 2**53 + 1, [], "would not keep"), ("parted", 1, ["strom.lake.partition.by=price"], "partitioned by price"):
        create(shop.broker, topic, *NEVER, *settings, partitions=1)
        shop.commit(topic, (None, shop.framed(f"{topic}-value", record("Sale", price="long"), {"price": price})))
        with pytest.raises(SchemaRegistryError, match=f"{words}.* add a field with another name"):
            shop.framed(f"{topic}-value", record("Sale", price="double"), {"price": 2.5})
        shop.commit(topic, (None, shop.framed(f"{topic}-value", record("Sale", price="long", exact="double"), {"price": 2, "exact": 2.5})))
        assert shop.offsets(topic, "exact = 2.5") == [1]


def test_a_field_without_a_common_type_raises_an_alert(shop):
    create(shop.broker, "t", *NEVER, partitions=1)
    shop.commit("t", (None, shop.framed("t-value", record("Sale", price="long"), {"price": 1})))
    shop.commit("t", (None, shop.framed("t-value", record("Sale", price=record("Price", net="long")), {"price": {"net": 2}})))
    assert "coalesce(price__2, price)" in alert(shop.broker)
    assert "t: one field is split over price, price__2: it has had types" in run(shop.broker, "lake", "status", "t", code=0).stdout
    strom(shop.broker, "lake", "settle", "t")
    run(shop.broker, "cluster", "status", "--check", code=0)


@pytest.mark.parametrize("is_released", [False, pytest.param(True, marks=pytest.mark.upgrade)], ids=["level_4", "release"])
def test_a_table_that_was_split_is_joined_at_level_5(is_released):
    def columns(topic):
        return [name for name in catalog(broker).load_table(("strom", topic)).schema().column_names if name.startswith("price")]

    def plain(topic, kind, price):
        schema = {"type": "object", "properties": {"price": {"type": kind}}}
        run(broker, "schema", "add", f"{topic}-value", "-", "--type", "json", "--registry", f"http://{broker.admin}", text=json.dumps(schema), code=0)
        shop.commit(topic, (b"%d" % price, b'{"price": %r}' % price))

    broker = Broker([*http(), "strom.feature.upgrade.enable=false"], seconds=60)
    broker.program = os.environ["STROM_BEFORE"] if is_released else None
    with broker, Producer({"bootstrap.servers": broker.bootstrap}) as producer:
        shop = Shop(broker, producer)
        if is_released:
            run(broker, "cluster", "upgrade", "--feature", "strom.cluster.version=4", code=0)
        for topic, settings, price in ("sales", [FORMATS], 10), ("keyed", UPSERTS, 10), ("listed", NEVER[:1], 2**53 + 1):
            create(broker, topic, *settings, NEVER[1], partitions=1)
            shop.commit(topic, sale(shop, topic, b"a", "long", price))
            shop.commit(topic, sale(shop, topic, b"b", "double", 2.5))
        create(broker, "large", *NEVER, partitions=1)
        for kind, price in ("long", 2**53 + 1), ("double", 2.5):
            shop.commit("large", (None, shop.framed("large-value", record("Sale", price=kind), {"price": price})))
        for topic, price in ("plain", 10), ("stamps", 2**53 + 1):
            create(broker, topic, *NEVER, "strom.lake.value=latest", partitions=1)
            plain(topic, "integer", price)
            plain(topic, "number", 2.5)
        run(broker, "table", "load", "terse", "-", "--primary-key=id", "--format=plain-json", "--partitions=1", "--config=strom.lake=iceberg",
            "--config=strom.lake.key=latest", text="id,n\n1,1\n", code=0)
        shop.commit("terse", (b'{"id":2}', b'{"n":2}'))
        joined = {"sales": [cells(10.0), cells(2.5)], "keyed": [cells(10.0), cells(2.5)], "plain": [{"price": 10.0}, {"price": 2.5}]}
        run(broker, "topic", "delete-records", "sales", "--before", "end", code=0)
        broker.end()
        broker.program = None
        broker.start()
        for topic in joined:
            assert columns(topic) == ["price", "price__2"]
            assert [row["price"] or row["price__2"] for row in values(own_rows(broker, topic))] == [10, 2.5], topic
        apart = {"price": [2**53 + 1, None], "price__2": [None, 2.5]}
        for topic in "large", "listed":
            assert own_rows(broker, topic).select(list(apart)).to_pydict() == apart
        assert values(own_rows(broker, "listed"))[0]["rates"] == {"a": 2**53 + 1}
        until(lambda: run(broker, "cluster", "upgrade").returncode == 0, "the upgrade")
        for topic, rows in joined.items():
            strom(broker, "lake", "flush", topic)
            assert values(catalog(broker).load_table(("strom", topic)).scan().to_arrow()) == rows, topic
            assert values(own_rows(broker, topic)) == rows, topic
            assert values(attached(broker).execute(f"FROM lake.strom.{topic}").to_arrow_table()) == rows, topic
            strom(broker, "lake", "verify", topic)
        until(lambda: strom(broker, "lake", "flush", "terse") and values(catalog(broker).load_table("strom.terse").scan().to_arrow())[1]["id"] == 2,
              "the column from the key")
        # Numbers in a list have no bounds, so only the rewrite finds the one that does not fit.
        for topic in "large", "listed":
            strom(broker, "lake", "flush", topic)
            assert f"the table of {topic}" in alert(broker) and "would not keep" in status(broker, topic)["splitFields"][0]["reason"]
            assert columns(topic) == ["price", "price__2"]
            assert own_rows(broker, topic).select(list(apart)).to_pydict() == apart
        # In plain JSON, the newest version decodes all records.
        with pytest.raises(package.ApiError, match="price: a double would round"):
            own_rows(broker, "stamps")
        strom(broker, "lake", "flush", "stamps")
        assert "would not keep" in status(broker, "stamps")["splitFields"][0]["reason"]
        assert [row["price"] or row["price__2"] for row in values(catalog(broker).load_table("strom.stamps").scan().to_arrow())] == [2**53 + 1, 2.5]
