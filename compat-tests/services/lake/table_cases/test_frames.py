"""pandas, polars and Lance read tables."""

import itertools
import os
import random
import subprocess
import sys
import tempfile
import time

import pytest
from lib.lake import catalog
from lib.lake_tables.judges import EXAMPLES, NEVER, create, fill_as_the_manual, http, rows_of, same, strom
from lib.lake_tables.orders import Orders
from lib.stores import BUCKET
from lib.strom import Broker

from . import keyed
from .keyed import UPSERTS, KeyedOrders, tables_of
from .shop import array, record

# pyarrow looks for numpy when it is imported, so these cases need a new process.
PACKAGES = pytest.mark.packages("lake-packages", "--no-deps", "-r", "compat-tests/services/lake/requirements-long.txt")
pytestmark = [pytest.mark.long, pytest.mark.timeout(7200), PACKAGES]


def test_pandas_and_polars_read(seed, broker):
    import polars

    os.environ["POLARS_ICEBERG_PLANNER"] = "pyiceberg"
    fill_as_the_manual(broker)
    printed = subprocess.check_output([sys.executable, EXAMPLES / "with_pandas.py", f"http://{broker.admin}"], text=True)
    assert [line.split() for line in printed.splitlines()[-2:]] == [["coffee", "1", "4.0"], ["tea", "2", "5.5"]], printed
    create(broker, "many", *NEVER)
    orders = Orders([broker], "many", seed)
    orders.write_all_versions()
    expected = orders.expected()
    frame = polars.scan_iceberg(catalog(broker).load_table("live.many")).collect()
    same("polars", rows_of(frame.to_arrow()), expected)


def test_lance_has_every_row_once_through_kills(seed):
    """The follower is killed at random moments, while the schema grows and the user compacts and cleans up the data set."""
    import lance

    def rows():
        return lance.dataset(folder).count_rows()

    chance = random.Random(seed)
    with Broker(http(), seconds=60) as broker, tempfile.TemporaryDirectory() as folder:
        command = [sys.executable, "-m", "strom.lake", "lance", f"http://{broker.admin}", "orders", folder, "--interval", "0.1"]
        create(broker, "orders", *NEVER)
        orders = Orders([broker], "orders", seed)
        kills = 100
        for number in range(kills):
            orders.evolve(3 * number // kills)
            orders.write(200)
            with subprocess.Popen([*command, "--batch-rows", "10", "--compact-interval", "0"], stdout=subprocess.PIPE) as follower:
                try:
                    assert all(itertools.islice(iter(follower.stdout.readline, None), 2)), "the follower has ended"
                    if number == 0:
                        second = subprocess.run([*command, "--once"], capture_output=True, text=True)
                        assert second.returncode == 1 and "Another follower" in second.stderr, second
                    time.sleep(chance.uniform(0, 0.2))
                finally:
                    follower.kill()
            if number % 3 == 1:
                dataset = lance.dataset(folder)
                dataset.optimize.compact_files()
                dataset.cleanup_old_versions(versions=list(range(2, dataset.version + 1)))
        expected = orders.expected()
        subprocess.run([*command, "--once"], check=True, stdout=subprocess.DEVNULL)
        same("Lance", rows_of(lance.dataset(folder).to_table()), expected)
        lance.dataset(folder, version=1).restore()
        assert rows() < len(expected)
        subprocess.run([*command, "--once"], check=True, stdout=subprocess.DEVNULL)
        same("Lance after a restore", rows_of(lance.dataset(folder).to_table()), expected)


def test_upserts_are_read_by_polars(seed, broker):
    import polars

    os.environ["POLARS_ICEBERG_PLANNER"] = "pyiceberg"
    create(broker, "orders", *UPSERTS, NEVER[1], "strom.lake.maintenance=false")
    orders = KeyedOrders([broker], "orders", seed)
    for _ in range(3):
        orders.write(200)
        records = orders.expected()
        strom(broker, "lake", "flush", "orders")
    for suffix, expected in tables_of(records).items():
        keyed.same("polars", polars.scan_iceberg(catalog(broker).load_table(f"strom.orders{suffix}")).collect().to_arrow(), expected)


def copy(broker, topic, path, *more):
    return subprocess.run([sys.executable, "-m", "strom.lake", "lance", f"http://{broker.admin}", topic, path, "--once", *more], capture_output=True, text=True)


@pytest.mark.parametrize("s3", ["folder", "bucket"], indirect=True)
def test_lance_keeps_up_with_an_upsert_table_and_its_history(seed, broker, s3, tmp_path):
    import lance

    options = s3 and s3.for_delta
    (tmp_path / "storage").write_text("".join(f"{name}={value}\n" for name, value in (options or {}).items()))
    create(broker, "orders", *UPSERTS, NEVER[1])
    orders = KeyedOrders([broker], "orders", seed)
    for number in range(9):
        orders.evolve(number // 3)
        orders.write(200)
        expected = tables_of(orders.expected())
        for suffix in "", "__changelog":
            path = f"s3://{BUCKET}/orders{suffix}.lance" if s3 else str(tmp_path / f"orders{suffix}")
            done = copy(broker, f"orders{suffix}", path, "--storage", tmp_path / "storage")
            assert done.returncode == 0, done.stderr
            dataset = lance.dataset(path, storage_options=options)
            keyed.same("Lance", dataset.to_table(), expected[suffix])
            if number % 4 == 1:
                dataset.optimize.compact_files()


def test_lance_finds_neighbours_and_gives_old_rows_a_default(shop, tmp_path):
    import lance

    def write(*rows, **added):
        schema = record("Article", title="string", embedding=array("float"), **added)
        shop.commit("t", *((title.encode(), shop.framed("t-value", schema, {"title": title, "embedding": numbers, "lang": "de"})) for title, numbers in rows))
        done = copy(shop.broker, "t", tmp_path)
        assert done.returncode == 0, done.stderr
        return done.stderr

    def nearest(*columns):
        found = lance.dataset(tmp_path).to_table(["title", *columns], nearest={"column": "embedding", "q": [1, 0], "k": 2})
        return [tuple(row.values())[:-1] for row in found.to_pylist()]

    create(shop.broker, "t", *NEVER, "strom.lake.mode=upsert", partitions=1)
    write(("tea", [1, 0.1]), ("coffee", [0.8, 0.3]), ("nails", [0, 1]))
    strom(shop.broker, "config", "set", "--topic", "t", "strom.lake.vectors=embedding:2")
    assert "do not have 2 numbers" in write(("odd", [1, 0, 0]))
    assert nearest() == [("tea",), ("coffee",)]
    write(("tea", [-1, 0]), ("cocoa", [1, 0]), lang=("string", "en"))
    assert nearest("lang") == [("cocoa", "de"), ("coffee", "en")]
    strom(shop.broker, "config", "set", "--topic", "t", "strom.lake.vectors=embedding:3,unknown:1")
    assert "names unknown" in write(("mate", [1, 1, 1]), lang=("string", "en"))
    found = lance.dataset(tmp_path).to_table(["title"], nearest={"column": "embedding", "q": [1, 0, 0], "k": 9})
    assert found["title"].to_pylist() == ["odd", "mate"]
