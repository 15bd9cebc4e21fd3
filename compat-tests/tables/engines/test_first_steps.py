"""One job of each engine."""

import pytest
from lib.rows import read, tuples

from .shells import BOUNDED

# The first test of an engine downloads it.
pytestmark = [pytest.mark.release, pytest.mark.timeout(1800)]


def test_first_steps_make_tables_and_join_them(flink):
    flink.sql("CREATE TABLE customers (id BIGINT, name STRING, PRIMARY KEY (id) NOT ENFORCED)",
              "CREATE TABLE orders (customer BIGINT, amount INT, proctime AS PROCTIME())",
              "EXECUTE STATEMENT SET BEGIN INSERT INTO customers VALUES (1, 'Ada'), (2, 'Bo'), (1, 'Ann')" + on_conflict(flink) + ";"
              "INSERT INTO orders VALUES (1, 5), (2, 6), (3, 7); END")
    join = f"SELECT amount, name FROM orders {BOUNDED} AS o JOIN customers FOR SYSTEM_TIME AS OF o.proctime AS c ON o.customer = c.id"
    assert sorted(flink.sql(join)) == [[5, "Ann"], [6, "Bo"]]
    flink.batch("UPDATE customers SET name = 'Bob' WHERE id = 2")
    flink.batch("DELETE FROM customers WHERE id = 1")
    assert tuples(read(flink.api, "customers", "id", "name")) == [(2, "Bob")]


def on_conflict(flink):
    return " ON CONFLICT DO DEDUPLICATE" if flink.version >= "2.3" else ""


def test_first_steps_make_a_table_and_read_its_current_rows(spark):
    spark.sql("CREATE TABLE strom.customers (id INT, name STRING) TBLPROPERTIES ('primary.key' = 'id')")
    spark.sql("INSERT INTO strom.customers VALUES (1, 'Ada'), (2, 'Bo')")
    spark.sql("INSERT INTO strom.customers VALUES (1, 'Ann')")
    assert sorted(spark.sql("SELECT * FROM strom.customers WHERE name < 'C'")) == [[1, "Ann"], [2, "Bo"]]
    spark.sql("UPDATE strom.customers SET name = 'Bob' WHERE id = 2")
    spark.sql("DELETE FROM strom.customers WHERE id = 1")
    assert tuples(read(spark.api, "customers", "id", "name")) == [(2, "Bob")]
