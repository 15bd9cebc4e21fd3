"""Upsert tables with partitions, between which their rows move."""

import datetime
import decimal
import random
import shutil
import signal
import tempfile

import pyarrow
import pytest
import strom as package
from lib.cluster import Cluster, Node, until
from lib.lake import attached, catalog, duck
from lib.lake_tables.judges import FORMATS, NEVER, create, http, restore, status, strom
from lib.strom import Broker

from services.tier.records import SETTINGS

from .keyed import TEXTS, all_read, folder_of, indexes_of, write
from .leftovers import await_none, holders
from .shop import record

BY = "strom.lake.partition.by"


def day(number):
    return datetime.date(2026, 1, 1) + datetime.timedelta(number)


class Orders:
    """A table that was created with a primary key, and the day and the amount that each id should have."""

    def __init__(self, broker, seed, *settings, partitions=2):
        self.broker, self.chance, self.rows, self.partitions = broker, random.Random(seed), {}, partitions
        self.configs = dict(line.split("=") for line in (FORMATS, NEVER[1], *settings))

    def write(self, days, deleted=()):
        """`days` has the number of a day, or None, by id."""
        new = {key: (number if number is None else day(number), self.chance.randrange(1000)) for key, number in days.items()}
        rows = pyarrow.table({"id": list(new), "day": pyarrow.array([row[0] for row in new.values()], pyarrow.date32()), "amount": [row[1] for row in new.values()]})
        package.write(f"http://{self.broker.admin}", "t", rows, primary_key="id", partitions=self.partitions, configs=None if self.rows else self.configs,
                      delete=[{"id": key} for key in deleted] or None)
        self.rows = {key: row for key, row in self.rows.items() if key not in deleted} | new
        until(lambda: strom(self.broker, "lake", "flush", "t"), "a flush", 120)

    def change(self, count=30):
        keys = self.chance.sample(range(200), count)
        self.write({key: self.chance.choice([None, 0, 1, 2, 40]) for key in keys[3:]}, keys[:3])

    def configure(self, *settings):
        strom(self.broker, "config", "set", "--topic", "t", *settings)

    def tasks(self, where="true"):
        return list(catalog(self.broker).load_table("strom.t").scan(where).plan_files())

    def check(self):
        """A filter makes readers skip data files and delete files by their partition values."""
        table, sql, delta = catalog(self.broker).load_table("strom.t"), attached(self.broker), duck("delta")
        filters = {"true": lambda _: True, "day is null": lambda own: own is None}
        filters |= {f"day = '{day(number)}'": day(number).__eq__ for number in (0, 40)}
        for where, fits in filters.items():
            expected = sorted((key, *row) for key, row in self.rows.items() if fits(row[0]) is True)
            assert sorted(tuple(row.values()) for row in table.scan(where, ("id", "day", "amount")).to_arrow().to_pylist()) == expected, where
            for reader, name in (sql, "lake.strom.t"), (delta, f"delta_scan('{folder_of(self.broker, 't')}')"):
                assert reader.execute(f"SELECT id, day, amount FROM {name} WHERE {where} ORDER BY id").fetchall() == expected, (name, where)
        deletes = {entry.data_file.lower_bounds[2147483546].decode(): entry.data_file for manifest in table.current_snapshot().manifests(table.io)
                   for entry in manifest.fetch_manifest_entry(table.io) if entry.data_file.content}
        for task in table.scan().plan_files():
            own = deletes.get(task.file.file_path, task.file)
            assert (own.spec_id, own.partition) == (task.file.spec_id, task.file.partition)
        assert strom(self.broker, "lake", "verify", "t")[0]["rows"] == len(self.rows)


@pytest.mark.smoke
def test_an_update_moves_its_row_to_another_day(seed, broker):
    orders = Orders(broker, seed, f"{BY}=day", "strom.lake.history=changelog", partitions=1)
    orders.write({key: key % 3 for key in range(30)})
    orders.write({0: 40, 1: None, 2: 2}, deleted=[3])
    orders.check()
    assert [(task.file.record_count, len(task.delete_files)) for task in orders.tasks(f"day = '{day(0)}'")] == [(10, 1)]
    changes = catalog(broker).load_table("strom.t__changelog").scan("id = 0").to_arrow().to_pylist()
    assert sorted((row["__change"], row["day"]) for row in changes) == [("+I", day(0)), ("+U", day(40)), ("-U", day(0))]


def test_rows_stay_right_through_other_partitionings_a_lost_index_and_merges(seed, broker):
    def described():
        return next(each["value"] for each in strom(broker, "config", "get", "--topic", "t", "--all") if each["key"] == BY)

    orders = Orders(broker, seed, "strom.lake.maintenance=false")
    orders.change(150)
    assert described() == "none" and {len(task.file.partition) for task in orders.tasks()} == {0}
    for terms in "day", "month(day),bucket(2,id)", "none", "day":
        orders.configure(f"{BY}={terms}")
        orders.change()
        orders.change()
    orders.check()
    assert len({task.file.spec_id for task in orders.tasks() if task.delete_files}) == 3
    broker.end(signal.SIGKILL)
    for index in indexes_of(broker):
        shutil.rmtree(index)
    broker.start()
    orders.change(100)
    orders.configure("strom.lake.maintenance=true", "strom.lake.delete.lag.ms=0")
    until(lambda: strom(broker, "lake", "flush", "t") and not any(task.delete_files for task in orders.tasks()), "the rewrites", 60, pause=0.2)
    orders.change(100)
    orders.check()


def test_small_files_merge_within_their_day(seed, broker):
    orders = Orders(broker, seed, f"{BY}=day", partitions=1)
    for number in range(8):
        orders.write({3 * number + each: each for each in range(3)})
    until(lambda: status(broker, "t")["files"] == 3, "the merges", 60, pause=0.2)
    orders.write({0: 40, 22: 0})
    orders.check()


def test_a_rescaling_moves_rows_of_all_specs_into_the_present_one(seed, broker):
    orders = Orders(broker, seed, f"{BY}=day", partitions=1)
    orders.change(150)
    orders.configure(f"{BY}=__partition,day")
    orders.change()
    strom(broker, "topic", "rescale", "t", "--partitions", "3", "--registry", f"http://{broker.admin}")
    orders.partitions = None
    orders.change()
    orders.change()
    orders.check()
    table = catalog(broker).load_table("strom.t")
    counts = [table.scan(f"__partition = {number}").to_arrow().num_rows for number in range(3)]
    assert all(counts) and sum(counts) == len(orders.rows)


def test_each_type_and_transform_puts_a_row_where_readers_look(broker):
    moment = datetime.datetime(2026, 3, 1, 5, 30, tzinfo=datetime.UTC)
    old = {"flag": False, "price": decimal.Decimal("-1.50"), "word": "", "seen": moment, "count": -7}
    new = {"flag": True, "price": decimal.Decimal("19.90"), "word": "téa", "seen": moment + datetime.timedelta(hours=1), "count": 2**40}
    configs = {"strom.lake": "iceberg", BY: "flag,price,word,truncate(2,word),hour(seen),truncate(10,count),bucket(5,price)"}
    for rows in [{"id": 1, **old}, {"id": 2, **old}, {"id": 3, **new}], [{"id": 1, **new}]:
        package.write(f"http://{broker.admin}", "t", rows, primary_key="id", partitions=1, configs=configs)
        strom(broker, "lake", "flush", "t")
    table, sql = catalog(broker).load_table("strom.t"), attached(broker)
    assert len(table.spec().fields) == 7
    for values, ids in (old, [2]), (new, [1, 3]):
        for name, value in values.items():
            text = value.isoformat() if name == "seen" else value
            where = f"{name} = '{text}'" if isinstance(text, str) else f"{name} = {text}"
            assert sorted(table.scan(where).to_arrow()["id"].to_pylist()) == ids, where
            assert [key for key, in sql.execute(f"SELECT id FROM lake.strom.t WHERE {where} ORDER BY 1").fetchall()] == ids, where


def test_a_row_is_replaced_after_a_default_has_taken_it_out_of_its_partition(shop):
    """Another event type has made the column, so the older rows lie in the partition of nulls."""
    def commit(keys, subject, schema):
        shop.commit("t", *((key.encode(), shop.framed(subject, schema, {"id": 1, "city": "Oslo"})) for key in keys))

    newer = record("Person", id="long", city=("string", "Bern"))
    create(shop.broker, "t", *NEVER, "cleanup.policy=compact", "strom.lake.value=schema", f"{BY}=city", partitions=1)
    commit("a", "shops", record("Shop", city="string"))
    commit("bcde", "t-value", record("Person", id="long"))
    commit("f", "shops", record("Shop", city="string"))
    commit("g", "t-value", newer)
    shop.await_defaults("t")
    assert shop.offsets("t", "city = 'Bern'") == [1, 2, 3, 4]
    commit("b", "t-value", newer)
    assert shop.offsets("t", "city = 'Bern'") == [2, 3, 4] and shop.offsets("t", "city = 'Oslo'") == [0, 5, 6, 7]


def test_an_erasure_removes_a_partition_value_also_from_the_manifests_of_deletes(broker):
    secret = "ann@example.com"
    create(broker, "t", *TEXTS, f"{BY}=value", partitions=1)
    write(broker, " ".join([*(f"{key}:{secret}" for key in "abcde"), "f:other"]))
    write(broker, "a:moved")
    assert any(name.startswith("metadata/") for name in holders(folder_of(broker, "t"), secret.encode()))
    strom(broker, "lake", "delete", "t", "--where", f"value = '{secret}'", "--grace", "0s")
    await_none(folder_of(broker, "t"), secret.encode())
    write(broker, "a:again b:back")
    all_read(broker, "a:again b:back f:other")


@pytest.mark.long
@pytest.mark.timeout(1800)
def test_more_values_than_a_round_takes_need_several_rounds_also_in_a_rescaling(seed, broker_with):
    broker = broker_with([*http(), f"strom.memory.bytes={32 << 20}"], seconds=60)
    orders = Orders(broker, seed, "strom.lake.maintenance=false", partitions=1)
    orders.write({key: key for key in range(3000)})
    orders.configure(f"{BY}=day")
    orders.write({key: key for key in range(3000, 4200)})
    assert "only a few rows" in str(status(broker, "t")) or broker.says("a table is written slowly")
    strom(broker, "topic", "rescale", "t", "--partitions", "2", "--registry", f"http://{broker.admin}")
    orders.partitions = None
    orders.change()
    orders.check()
    added = [int(each.summary["added-data-files"] or 0) for each in catalog(broker).load_table("strom.t").snapshots()]
    assert max(added) < 1200 < sum(added) / 2, added


@pytest.mark.long
@pytest.mark.timeout(1800)
def test_a_restored_topic_gets_a_table_with_its_partitions():
    def is_in_the_tier():
        write(broker, "none:")
        return strom(broker, "tier", "status")[0]["localStartOffset"] >= 5

    with tempfile.TemporaryDirectory() as folder:
        settings = [*SETTINGS, f"strom.tier=file://{folder}"]
        with Broker([*settings, *http()], seconds=60) as broker:
            create(broker, "t", *TEXTS, f"{BY}=value", "remote.storage.enable=true", "segment.ms=100", "local.retention.bytes=1", partitions=1)
            for pairs in "a:1 b:1 c:1 d:1", "a:2":
                write(broker, pairs)
            until(is_in_the_tier, "the records are only in the tier", 120, pause=0.2)
            create(broker, "later", "remote.storage.enable=true")
            until(lambda: "later" in str(restore(settings, "--dry-run")), "the tier's catalog has the table", 60, pause=0.2)
        restored = Node([*settings, *http()])
        restore(settings, "--data-dir", restored.data)
        with Cluster([restored.start()]):
            for pairs in "c:3", "d:":
                write(restored, pairs)
            (old,) = (told["table"] for told in strom(restored, "lake", "status") if (told["state"], told["mode"]) == ("inherited", "upsert"))
            all_read(restored, "a:2 b:1 c:3")
            all_read(restored, "a:2 b:1 c:1 d:1", name=old)
            assert {task.file.partition[0] for task in catalog(restored).load_table("strom.t").scan().plan_files()} == set("123")
