"""What a call for rows may take, and the names that a column may have."""

import json
import os
import select
import socket
from contextlib import ExitStack
from pathlib import Path

import pytest
from lib.api import SERVED, Api
from lib.cluster import until
from lib.commands import strom
from lib.records import create, register, served, write
from lib.rows import Topic, arrow, read, record, tuples

SETTINGS = ["strom.memory.bytes=67108864"]


def cpu_seconds(api):
    fields = Path(f"/proc/{api.broker.process.pid}/stat").read_text(encoding="ascii").rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def watched(api):
    """The numbers of descriptors that the broker's epoll instances watch."""
    return [info.read_text().count("tfd:") for info in Path(f"/proc/{api.broker.process.pid}/fdinfo").iterdir()]


def move_to_lake(api, name):
    strom(api.broker, "lake", "flush", name)
    api.post(f"/topics/{name}/delete-records", {"before": "end"})


def test_a_wrong_call_is_refused_before_anything_is_read(api):
    topic = Topic(api, "wrong", {"n": "long"})
    beyond = {"from": 5}
    assert "ends before" in topic.page(410, **beyond)
    assert "named twice" in topic.page(400, columns="*,*", **beyond)
    assert "1048576 bytes" in arrow(api, "/topics/wrong/partitions/0/rows", json.dumps({"filter": "n = 1 or " * 120_000}), 400, **beyond)
    assert "badRecords" in topic.page(400, badRecords="maybe", **beyond)
    assert "at most 2000" in topic.look_up(["n"] * 2001, [], 400)


@pytest.mark.release
def test_the_work_for_columns_grows_with_their_number(api):
    def cost(count):
        row = {f"c{n}": n for n in range(count)}
        topic = Topic(api, f"wide{count}", dict.fromkeys(row, "long"))
        topic.write([row])
        topic.page(columns="*")
        before = cpu_seconds(api)
        for _ in range(3800 // count):
            assert topic.page(columns="*")[0].to_pylist() == [row]
        return cpu_seconds(api) - before

    assert cost(1900) < 3 * cost(100) + 0.1


def test_an_answer_that_repeats_its_structs_is_counted(api):
    kind, value = "string", "x" * 900_000
    for depth in range(25):
        kind, value = record(f"Level{depth}", a=kind), {"a": value}
    topic = Topic(api, "deep", {"a": kind})
    topic.write([{"a": value}] * 3, compression_type="zstd", batch_size=10**7, linger_ms=1000)
    assert len(topic.page(columns="a,a.a")[0]) >= 2
    assert "more memory" in topic.page(413, columns=",".join(".".join("a" * depth) for depth in range(1, 26)))


def test_a_long_transaction_of_an_import_is_counted(api):
    api.post(create(api, "imported"), {"records": [{"value": "x"}], "transaction": "strom-import-a" + ".1" * 1_000_001}, 413)


def test_a_call_that_waits_ends_when_its_caller_leaves(api):
    topic = Topic(api, "idle", {"n": "long"})
    topic.page()

    def waiting():
        tasks = Path(f"/proc/{api.broker.process.pid}/task").iterdir()
        return sum((task / "comm").read_text().startswith("strom-polls") and "futex" not in (task / "wchan").read_text() for task in tasks)

    with socket.create_connection(api.broker.admin.rsplit(":", 1)) as caller:
        caller.sendall(b"GET /api/v1/topics/idle/partitions/0/rows?maxWaitMs=10000 HTTP/1.1\r\nHost: localhost\r\n\r\n")
        until(waiting, "the wait")
    until(lambda: not waiting(), "the end of the call", 7)


def test_fifty_calls_wait_for_rows_without_a_thread_each(broker_with):
    api = Api(broker_with(SERVED))
    topic = Topic(api, "awaited", {"n": "long"})
    process = Path(f"/proc/{api.broker.process.pid}")
    with ExitStack() as stack:
        callers = []
        for count in range(1, 51):
            callers.append(stack.enter_context(socket.create_connection(api.broker.admin.rsplit(":", 1))))
            callers[-1].sendall(b"GET /api/v1/topics/awaited/partitions/0/rows?from=0&maxWaitMs=10000 HTTP/1.1\r\nHost: localhost\r\n\r\n")
            until(lambda: count + 1 in watched(api), "the wait")  # noqa: B023
        assert sum((task / "comm").read_text().startswith("strom-rows") for task in (process / "task").iterdir()) <= 16
        assert not select.select(callers, [], [], 0)[0]
        topic.write([{"n": 7}])
        assert all(b"Strom-Next-Offset: 1\r\n" in caller.recv(4096) for caller in callers)


def test_one_user_gets_a_share_of_the_calls_that_wait_for_rows(api):
    topic = Topic(api, "crowded", {"n": "long"})
    topic.page()
    with ExitStack() as stack:
        def waits(address, count):
            """Calls from an address, and returns whether the call waits beside `count` others."""
            caller = stack.enter_context(socket.create_connection(api.broker.admin.rsplit(":", 1), source_address=(address, 0)))
            caller.sendall(b"GET /api/v1/topics/crowded/partitions/0/rows?from=0&maxWaitMs=10000 HTTP/1.1\r\nHost: localhost\r\n\r\n")
            until(lambda: select.select([caller], [], [], 0)[0] or count + 2 in watched(api), "the wait or the answer")
            return not select.select([caller], [], [], 0)[0]

        count = 0
        while waits("127.0.0.2", count):
            count += 1
        assert count > 0 and waits("127.0.0.3", count)


def test_rows_of_the_lake_count_against_the_quota():
    with served() as api:
        rows = [{"id": n, "pad": "x" * 1000} for n in range(300)]
        fields = {"id": "long", "pad": "string"}
        Topic(api, "stored", fields, "strom.lake=iceberg").write(rows)
        move_to_lake(api, "stored")
        api.patch("/quotas", {"entity": {"user": None}, "quotas": {"consumer_byte_rate": 1000}})
        assert len(arrow(api, "/topics/stored/partitions/0/rows", None, 200)[0]) == 300
        assert "quota" in arrow(api, "/topics/stored/partitions/0/rows", None, 429)


NAMES = ["a.b", "a,b", "first name", " padded ", 'say "x"', "2nd", "not", "null", "größe", "\u0301accent", "\u00a0blank", "😀", "a-b", "a_b",
         "Case", "case", "x" * 300, "__change", "__lookup", "__offset", "*"]


def test_any_name_of_a_schema_works_as_a_column(api):
    def quoted(name):
        return '"' + name.replace('"', '""') + '"'

    schema = {"type": "object", "properties": {name: {"type": "integer"} for name in NAMES}, "additionalProperties": False}
    numbers = tuple(range(len(NAMES)))
    for name, settings in ("names", []), ("stored-names", ["strom.lake=iceberg"]):
        create(api, name, 1, *settings)
        write(api, name, [register(api, f"{name}-value", schema, "JSON")[1] + json.dumps(dict(zip(NAMES, numbers))).encode()])
        if settings:
            move_to_lake(api, name)

        def page(name=name, **query):
            return tuples(arrow(api, f"/topics/{name}/partitions/0/rows", None, 200, **query)[0])

        columns = {each["sourceNames"][0]: each["name"] for each in api.get(f"/topics/{name}/table")["columns"] if each["part"] == "value"}
        own = [columns[each] for each in NAMES]
        assert page(columns=",".join(own) + ",__change") == [(*numbers, "+I")]
        assert tuples(read(api, name).select(own)) == [numbers] and sorted(page()[0][:len(NAMES)]) == list(numbers)
        for number, source in enumerate(NAMES):
            # The name of a column is stronger than that of another column's field.
            for spelling in {columns[source]} | (set() if source in own or source.startswith("__") else {source}):
                assert page(columns=quoted(spelling), filter=f"{quoted(spelling)} = {number}") == [(number,)], spelling
        assert tuples(read(api, name, "a.b", "a,b", " padded ", 'say "x"', filter="not not = 0")) == [(0, 1, 3, 4)]


def test_a_key_is_looked_up_by_the_names_of_its_schema(api):
    create(api, "dashed", 1, "cleanup.policy=compact", "strom.index=key")
    schema = {"type": "object", "properties": {"order-id": {"type": "integer"}}, "additionalProperties": False}
    write(api, "dashed", [{"key": register(api, "dashed-key", schema, "JSON")[1] + b'{"order-id":7}', "value": "x"}])
    for name in "order_id", "order-id", '"order-id"':
        body = json.dumps({"by": [f"__key_decoded.{name}"], "values": [[7]]})
        assert tuples(arrow(api, "/topics/dashed/lookups", body, 200, columns="__value")[0]) == [(b"x",)]
