"""Spark's writes exactly once, and the offsets of its streams."""

import contextlib
import http.client
import http.server
import re
import threading

import pytest
from lib.commands import strom
from lib.rows import Topic, read, tuples

from .shells import failure

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]


def exactly_once(prefix):
    return {"sink.delivery-guarantee": "exactly-once", "sink.transactional-id-prefix": prefix}


def numbers(spark, topic):
    return sorted(n for (n,) in tuples(read(spark.api, topic, "n")))


def open_ids(spark):
    return [each["transactionalId"] for each in spark.api.get("/transactions", state="Ongoing")["transactions"]]


@contextlib.contextmanager
def killing(spark, call, count):
    """Gives the address of a proxy to the brokers, which kills Spark in the place of the `count`-th POST whose path has `call`."""
    seen = []

    class Proxy(http.server.BaseHTTPRequestHandler):
        def forward(self):
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            if self.command == "POST" and call in self.path:
                seen.append(self.path)
                if len(seen) == count:
                    return spark.process.kill()
            with contextlib.closing(http.client.HTTPConnection(spark.api.broker.admin)) as broker:
                broker.request(self.command, self.path, body, {name: value for name, value in self.headers.items() if name != "Host"})
                answer = broker.getresponse()
                self.send_response(answer.status)
                self.end_headers()
                self.wfile.write(answer.read())

        do_GET = do_POST = forward  # noqa: N815

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Proxy) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"127.0.0.1:{server.server_port}"
        server.shutdown()


def test_a_batch_that_fails_leaves_no_rows(spark):
    Topic(spark.api, "atomic", {"n": "long"})
    failing = "SELECT IF(id = 3999, raise_error('a task dies'), id) AS n FROM range(0, 4000, 1, 4)"
    assert "a task dies" in failure(spark.save, failing, "atomic", **exactly_once("atomic"))
    assert not open_ids(spark)
    spark.save("SELECT id AS n FROM range(0, 100, 1, 4)", "atomic", **exactly_once("atomic"))
    assert numbers(spark, "atomic") == list(range(100))
    assert "prefix" in failure(spark.save, "SELECT 1L AS n", "atomic", **{"sink.delivery-guarantee": "exactly-once"})


@pytest.mark.parametrize("call, count, survivors", [("prepare", 3, 0), ("offsets", 2, 0), ("commit?", 2, 40)])
def test_the_next_run_ends_what_a_dead_driver_has_left(spark, call, count, survivors):
    name = "cut_" + call.strip("?")
    Topic(spark.api, name, {"n": "long"})
    with killing(spark, call, count) as url, pytest.raises(ValueError):
        spark.save("SELECT id AS n FROM range(0, 40, 1, 4)", name, url=url, **exactly_once(name))
    assert open_ids(spark)
    spark.save("SELECT 99L AS n", name, **exactly_once(name))
    assert numbers(spark, name) == [*range(survivors), 99] and not open_ids(spark)


def test_a_run_fails_if_the_decision_about_open_transactions_is_gone(spark):
    Topic(spark.api, "expired", {"n": "long"})
    with killing(spark, "commit?", 2) as url, pytest.raises(ValueError):
        spark.save("SELECT id AS n FROM range(0, 40, 1, 4)", "expired", url=url, **exactly_once("expired"))
    spark.api.delete("/groups/expired-commits")
    assert "strom txn abort --prefix expired" in failure(spark.save, "SELECT 99L AS n", "expired", **exactly_once("expired"))
    assert len(left := open_ids(spark)) == 3
    for name in left:
        found = spark.api.get(f"/transactions/{name}")
        spark.api.post(f"/transactions/{name}/commit", {member: found[member] for member in ("producer", "producerEpoch")})
    spark.save("SELECT 99L AS n", "expired", **exactly_once("expired"))
    assert numbers(spark, "expired") == [*range(40), 99]


@pytest.mark.parametrize("count", [1, 2])
def test_rows_that_an_operator_aborts_after_the_decision_are_not_taken_for_written(spark, count):
    """The driver dies before its first or its second commit."""
    name = f"aborted{count}"
    Topic(spark.api, name, {"n": "long"}, partitions=2).write({"n": n, "partition": n % 2} for n in range(4))
    Topic(spark.api, f"{name}_once", {"n": "long"})

    def copy(url):
        for option, value in (spark.access | {"url": url}).items():
            spark.sql(f"SET spark.sql.catalog.other.{option} = `{value}`")
        spark.sql("SET spark.sql.catalog.other = strom.spark.StromCatalog")
        spark.stream(f"strom.{name}", ["n"], f"other.{name}_once", {}, exactly_once(name))

    spark.kill()
    with killing(spark, "commit?", count) as url, pytest.raises(ValueError):
        copy(url)
    strom(spark.api.broker, "txn", "abort", "--prefix", name, "--yes")
    if count == 2:
        assert "their rows are lost" in failure(copy, spark.access["url"])
    copy(spark.access["url"])
    assert len(numbers(spark, f"{name}_once")) == 4 // count


def test_a_micro_batch_that_runs_again_is_not_written_again(spark):
    source = Topic(spark.api, "ticks", {"n": "long"}, partitions=2)
    Topic(spark.api, "ticks_once", {"n": "long"})

    def copy(first, end):
        source.write({"n": n, "partition": n % 2} for n in range(first, end))
        return spark.stream("strom.ticks", ["n"], "strom.ticks_once", {}, exactly_once("ticks"))

    copy(0, 10)
    copy(10, 20)
    # So it is after a driver has died between the sink's commit and its own.
    for file in (spark.checkpoint("strom.ticks_once") / "commits").iterdir():
        if re.fullmatch(r"\.?1(\..*)?", file.name):
            file.unlink()
    assert copy(20, 30) == [10, 10]
    assert numbers(spark, "ticks_once") == list(range(30))


def test_a_stream_goes_on_behind_lost_offsets_and_commits_to_its_group(spark):
    source = Topic(spark.api, "fleeting", {"n": "long"})
    Topic(spark.api, "kept", {"n": "long"})
    source.write({"n": n} for n in range(5))
    spark.stream("strom.fleeting", ["n"], "strom.kept", {})
    source.write({"n": n} for n in range(5, 30))
    spark.api.post("/topics/fleeting/delete-records", {"before": "offset", "value": 20})
    assert "scan.lost-offsets=skip" in failure(spark.stream, "strom.fleeting", ["n"], "strom.kept", {"scan.max-offsets-per-trigger": "10"})
    spark.stream("strom.fleeting", ["n"], "strom.kept", {"scan.max-offsets-per-trigger": "10", "scan.lost-offsets": "skip", "group.id": "keeper"})
    assert numbers(spark, "kept") == [*range(5), *range(20, 30)]
    assert [line for line in spark.warnings() if "no longer has offset 5" in line]
    assert [each["offset"] for each in spark.api.get("/groups/keeper/offsets")["offsets"]] == [30]


def test_the_cost_based_optimizer_gets_the_number_of_values(spark):
    Topic(spark.api, "varied", {"kind": "long"}).write({"kind": n % 50} for n in range(1000))
    spark.sql("SET spark.sql.cbo.enabled = true")
    [[plan]] = spark.sql("EXPLAIN COST SELECT kind FROM strom.varied GROUP BY kind")
    spark.sql("RESET spark.sql.cbo.enabled")
    assert re.search(r"Aggregate.*rowCount=50\)", plan), plan
