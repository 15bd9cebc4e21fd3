"""Opens topics with the hidden state of version 0.6.0, in Tests/Golden/state.

`STROM=PROGRAM python -m operations.procedures.test_golden_topic_state [WRITER...]` writes the archives with that build.

The tests look only at what users see, so they hold in whatever form a later build stores that state.
"""

import json

import pytest
from lib.api import Api
from lib.cluster import until
from lib.commands import run, strom
from lib.declared import own
from lib.keyed import alerts, repair, send
from lib.lake import attached
from lib.mirror.directories import node_at_level_0
from lib.mirror.steps import begin, put
from lib.records import create, register, request, stored, write
from lib.rows import Topic, read, tuples
from lib.strom import Broker

from .hidden_state import SETTINGS, killed_at, missing_kinds, notes_of, opened, pack, write_archives

# What each archive is there for.
KINDS = {
    "deleted": ["strom.deleted.0", "strom.deleted.1", "strom.deleted.2"],
    "pending-open": ["strom.deleted.0"],
    "pending-committed": ["strom.deleted.0"],
    "altered": ["strom.table.schema", "strom.table.replacement", "strom.keys.unchecked", "strom.keys.diverged"],
    "rescaling": ["strom.rescaling", "strom.rescaling.epoch", "strom.rescaled.2"],
    "merged": ["strom.merge.into", "strom.merge.expiry.start", "strom.merge.skipped.0", "strom.merge.pass.0", "strom.merge.deleted"],
    "lake": ["strom.erased", "strom.closing"],
    "restored": ["strom.merge.resumed.0", "strom.restored", "strom.registry.losses"],
    "restoring": ["strom.restored"],
    "unmarked": ["strom.tables.unmarked"],
}
FIRST_DAY = "day = 1"
# Every second row is deleted. Each takes two bytes, and a setting holds 24,000.
SCATTERED_ROWS = 50_000
KEYS = [f"key {number}" for number in range(20)]
SUMS = "strom.merge=aggregate:sum(n)"
LAKE = "--config=strom.lake=iceberg"


@pytest.mark.parametrize("name", KINDS)
def test_the_archive_has_its_kinds_of_state(name):
    assert missing_kinds(name, KINDS[name]) == []


def load(api, topic, text, *options):
    strom(api.broker, "table", "load", topic, "-", *options, text=text)


def rows(api, topic, *columns):
    return sorted(tuples(read(api, topic, *columns)))


def await_rows(api, topic, columns, wanted):
    until(lambda: rows(api, topic, *columns.split()) == wanted, f"{wanted} in {topic}", pause=0.1)


def lake_rows(api, topic, columns):
    with attached(api.broker) as sql:
        return sorted(sql.execute(f"SELECT {columns} FROM lake.strom.{topic}").fetchall())


def flush(api, topic):
    until(lambda: run(api.broker, "lake", "flush", topic).returncode == 0, "a flush", 60, 0.1)


def status(api):
    return run(api.broker, "cluster", "status").stdout


def begin_first_day(api):
    """Returns an open transaction with the new row of the first day."""
    transaction = api.post("/imports", {})["transaction"]
    return api.post("/topics/sales/rows", {"rows": [{"insert": {"day": 1, "n": 9}}], "transaction": transaction})["transaction"]


def replace_first_day(api, transaction):
    return api.post("/topics/sales/deletions", {"filter": FIRST_DAY, "transaction": transaction})


def write_deleted():
    with Broker(SETTINGS, seconds=60) as broker:
        api = Api(broker)
        scattered = Topic(api, "scattered", {"odd": "boolean"})
        scattered.write(({"odd": n % 2 == 1, "timestamp": 1} for n in range(SCATTERED_ROWS)), linger_ms=1000)
        until(lambda: api.send("POST", "/topics/scattered/deletions", {"filter": "odd = true"})[0] == 200, "the deletion", 120)
        load(api, "sales", "day,n\n1,1\n1,2\n2,3\n2,4\n2,5\n3,6\n", "--partitions=2", LAKE)
        flush(api, "sales")
        # The lake table still has the rows that go from here on.
        strom(broker, "table", "delete", "sales", "--where", "n = 3 or n = 6")
        replace_first_day(api, transaction := begin_first_day(api))
        pack("deleted", {"transaction": transaction, "revision": api.get("/topics/sales/table")["deletions"]["revision"]}, data=broker)


def test_deleted_rows_stay_deleted():
    notes = notes_of("deleted")
    with opened("deleted") as api:
        assert rows(api, "sales", "day", "n") == [(1, 9), (2, 4), (2, 5)]
        assert api.get("/topics/sales/table")["deletions"]["revision"] == notes["revision"], "a bounded read can go on"
        assert replace_first_day(api, notes["transaction"])["deleted"] is None, "the repeated call is recognized"
        flush(api, "sales")
        assert lake_rows(api, "sales", "day, n") == [(1, 9), (2, 4), (2, 5)]
        strom(api.broker, "table", "delete", "sales", "--where", "n = 4")
        load(api, "sales", "day,n\n3,6\n")
        assert rows(api, "sales", "day", "n") == [(1, 9), (2, 5), (3, 6)]


def test_many_scattered_rows_stay_deleted():
    kept = [(offset,) for offset in range(0, SCATTERED_ROWS, 2)]
    with opened("deleted") as api:
        assert rows(api, "scattered", "__offset") == kept
        until(lambda: api.send("POST", "/topics/scattered/deletions", {"filter": "__offset = 0"})[0] == 200, "a deletion", 120)
        assert rows(api, "scattered", "__offset") == kept[1:]


def write_pending():
    for name in "pending-open", "pending-committed":
        with Broker(SETTINGS, seconds=60) as broker:
            load(api := Api(broker), "sales", "day,n\n1,1\n1,2\n2,3\n", "--partitions=1")
            transaction = begin_first_day(api)
            with killed_at("strom.deleted.0", broker, keeps_logs=name == "pending-committed"):
                replace_first_day(api, transaction)
            pack(name, {"transaction": transaction}, data=broker)


@pytest.mark.parametrize("end", ["commit", "abort", "repeat"])
def test_a_pending_replacement_ends_as_its_transaction_does(end):
    transaction = notes_of("pending-open")["transaction"]
    old, other = [(1, 1), (1, 2), (2, 3)], {"filter": "day = 2", "dryRun": True}
    with opened("pending-open") as api:
        assert rows(api, "sales", "day", "n") == old
        assert "strom txn abort" in api.post("/topics/sales/deletions", other, 503)["advice"]
        if end == "repeat":
            replace_first_day(api, transaction)
        else:
            api.post("/imports/end", {"transaction": transaction, "commit": end == "commit"})
        until(lambda: api.post("/topics/sales/deletions", other), "the end of the replacement", pause=0.1)
        assert rows(api, "sales", "day", "n") == (old if end == "abort" else [(1, 9), (2, 3)])


def test_a_pending_replacement_that_has_committed_ends_by_itself():
    with opened("pending-committed") as api:
        # A read fails until then, and never has the old rows beside the new one.
        assert until(lambda: rows(api, "sales", "day", "n"), "a read", pause=0.1) == [(1, 9), (2, 3)]


def write_altered():
    with Broker(SETTINGS, seconds=60) as broker:
        api = Api(broker)
        load(api, "widened", "id,count\n1,3\n", "--primary-key=id", "--partitions=1", "--type=count=int")
        load(api, "widened", f"id,count,note\n2,{1 << 40},new\n", "--widen")

        # A replacement has dropped the old table, and has not created the new one.
        load(api, "replaced", "id\n1\n", "--primary-key=id", "--partitions=2", "--config=max.message.bytes=4711")
        stage = api.put("/topics/replaced/replacement", {"columns": [{"name": name, "type": "long"} for name in ("id", "n")]}, 201)["topic"]
        load(api, stage, "id,n\n2,20\n")
        strom(broker, "topic", "delete", "replaced")

        load(api, "unchecked", "id\n1\n", "--primary-key=id", "--partitions=1", "--format=plain-json")
        strom(broker, "config", "set", "--topic", "unchecked", "strom.rows.validation=false")
        # A reader examines the first and the last records, so the one that contradicts its key lies between many others.
        write(api, "unchecked", [{"key": f'{{"id":{n}}}', "value": f'{{"id":{3 if n == 1110 else n}}}'} for n in range(10, 1200)])
        strom(broker, "config", "set", "--topic", "unchecked", "strom.rows.validation=true")

        create(api, "diverged", 2, "cleanup.policy=compact")
        write(api, "diverged", [{"key": "k", "value": f"v{n}", "partition": n, "timestamp": 1000 + n} for n in range(2)])
        # A reader has the broker look for such keys.
        strom(broker, "table", "read", "diverged")
        until(lambda: alerts(api), "the alert")
        pack("altered", {"stage": stage}, data=broker)


def avro_schema(api, version):
    with request(api, f"/subjects/widened-value/versions/{version}") as answer:
        return json.loads(json.load(answer)["schema"])


def test_a_widened_table_keeps_its_columns():
    with opened("altered") as api:
        assert rows(api, "widened", "id", "count", "note") == [(1, 3, None), (2, 1 << 40, "new")]
        strom(api.broker, "produce", "widened", "-K", ":", text="no:row\n", code=1)
        strom(api.broker, "schema", "config", "widened-value", "--compatibility", "none")
        register(api, "widened-value", avro_schema(api, "latest") | {"doc": "A producer's", "fields": avro_schema(api, 1)["fields"]})
        assert rows(api, "widened", "count", "note") == [(3, None), (1 << 40, "new")], "old fields in a new version take nothing back"
        load(api, "widened", f"id,count,note\n1,{1 << 41},kept\n")
        load(api, "widened", "id,count,note,unit\n3,5,,kg\n", "--widen")
        assert rows(api, "widened", "count", "note", "unit") == [(5, None, "kg"), (1 << 40, "new", None), (1 << 41, "kept", None)]


def test_the_replacement_of_a_table_that_is_gone_can_be_repeated():
    with opened("altered") as api:
        assert rows(api, notes_of("altered")["stage"], "id", "n") == [(2, 20)]
        load(api, "replaced", "id,n\n2,20\n", "--replace")
        load(api, "replaced", "id,n\n2,21\n")
        assert rows(api, "replaced", "id", "n") == [(2, 21)], "it has its primary key"
        assert len(api.get("/topics/replaced")["partitions"]) == 2
        assert "max.message.bytes=4711" in strom(api.broker, "topic", "describe", "replaced")
        assert [name for name in strom(api.broker, "topic", "list").split() if name.startswith("replaced")] == ["replaced"]


def test_a_filter_finds_a_row_whose_key_was_not_checked():
    with opened("altered") as api:
        assert strom(api.broker, "table", "read", "unchecked", "--columns", "id", "--where", "id = 3").split() == ["id", "3"]


def test_diverged_keys_are_reported_until_they_are_repaired():
    with opened("altered") as api:
        assert "diverged has 1 key in more than one partition" in until(lambda: alerts(api), "the alert", pause=0.1)[0]
        assert repair(api, "diverged")["repairedKeys"] == 1
        until(lambda: not alerts(api), "the end of the alert", pause=0.1)


def write_rescaling():
    with Broker(SETTINGS, seconds=60) as broker:
        create(api := Api(broker), "t", 1, "cleanup.policy=compact", "strom.keys.partitioner=murmur2")
        write(api, "t", [{"key": key, "value": "old"} for key in KEYS])
        strom(broker, "topic", "rescale", "t", "--partitions=2")
        write(api, "t", [{"key": key, "value": "new"} for key in KEYS[::2]], partitioner="murmur2_random")
        holder = begin(broker, "holder")
        holder.produce("t", "aborted", KEYS[0], partition=dict(rows(api, "t", "__key", "__partition"))[KEYS[0].encode()])
        assert holder.flush(60) == 0
        strom(broker, "topic", "rescale", "t", "--partitions=4", "--no-wait")
        until(lambda: "waiting for open transactions" in strom(broker, "topic", "describe", "t"), "the wait")
        pack("rescaling", data=broker)


def test_a_rescaling_that_waits_for_a_transaction_goes_on():
    with opened("rescaling") as api:
        assert len(api.get("/topics/t")["partitions"]) == 2
        # A producer that takes the id aborts the open transaction.
        begin(api.broker, "holder")
        until(lambda: len(api.get("/topics/t")["partitions"]) == 4, "the switch", 60, 0.1)
        await_rows(api, "t", "__key __value", sorted((key.encode(), b"old" if n % 2 else b"new") for n, key in enumerate(KEYS)))
        write(api, "t", [{"key": key, "value": "last"} for key in KEYS], partitioner="murmur2_random")
        assert rows(api, "t", "__value") == [(b"last",)] * len(KEYS)


def write_merged():
    with Broker(SETTINGS, seconds=60) as broker:
        create(api := Api(broker), "skipping", 1, SUMS, "strom.merge.errors=skip")
        send(api, "skipping", ("k", {"n": 1e308}), ("k", {"n": 1e308}))
        until(lambda: "was skipped" in status(api), "the note")
        create(api, "gone", 1, SUMS)
        strom(broker, "topic", "delete", "gone")
        create(api, "stopping", 1, SUMS)
        write(api, "stopping__in", [{"key": "k", "value": json.dumps({"n": n})} for n in (1e308, 1e308, -1e308)])
        until(lambda: "cannot be merged" in strom(broker, "topic", "describe", "stopping"), "the stop")
        for name, milliseconds in ("lasting", 100 * 365 * 86_400_000), ("expiring", 3000):
            create(api, name, 1, "strom.merge=last", f"strom.merge.expiry.ms={milliseconds}")
            send(api, name, ("k", {"n": 1}))
        with killed_at("strom.merge.pass.0", broker):
            assert len(stored(api, "expiring")) == 1, "the row has expired already: try again"
            strom(broker, "topic", "resume", "stopping", "--skip")
        pack("merged", data=broker)


def test_rows_expire():
    with opened("merged") as api:
        await_rows(api, "expiring", "__key", [])
        assert rows(api, "lasting", "__key") == [(b"k",)]


def test_a_skipped_change_is_reported_until_it_is_acknowledged():
    with opened("merged") as api:
        until(lambda: "offset 1 of skipping-0 was skipped: field n: the sum does not fit" in status(api), "the alert", pause=0.1)
        assert "acknowledged" in strom(api.broker, "topic", "resume", "skipping")
        until(lambda: "skipping-0" not in status(api), "the end of the alert", pause=0.1)


def test_a_table_passes_the_change_that_an_operator_has_given_up():
    with opened("merged") as api:
        until(lambda: json.loads(strom(api.broker, "get", "stopping", "k", "--timeout=2")) == {"n": 0}, "the next change", pause=0.1)


def test_no_producer_creates_the_input_of_a_deleted_table():
    with opened("merged") as api:
        strom(api.broker, "produce", "gone__in", "--timeout=2", text="change\n", code=1)
        assert "gone__in" not in strom(api.broker, "topic", "list")
        create(api, "gone", 1, SUMS)
        assert send(api, "gone", ("k", {"n": 1})) == [{"n": 1}]


def write_lake():
    with Broker(SETTINGS, seconds=60) as broker:
        api = Api(broker)
        for topic in "erased", "closing":
            create(api, topic, 1, "strom.lake=iceberg")
            write(api, topic, ["first", "second"])
            flush(api, topic)
        strom(broker, "lake", "delete", "erased", "--where", "offset = 0")
        strom(broker, "config", "delete", "--topic", "erased", "strom.lake")
        strom(broker, "lake", "drop", "erased")
        write(api, "closing", ["last"])
        with killed_at("strom.closing", broker):
            strom(broker, "topic", "delete", "closing")
        pack("lake", data=broker)


def test_a_new_lake_table_warns_of_the_rows_that_were_erased_from_the_last():
    with opened("lake") as api:
        strom(api.broker, "config", "set", "--topic", "erased", "strom.lake=iceberg")
        flush(api, "erased")
        warning = "rows were erased from the topic's earlier table"
        until(lambda: warning in run(api.broker, "lake", "status", "erased").stdout, "the warning", pause=0.1)


def test_a_deletion_that_waits_for_the_lake_table_is_finished():
    with opened("lake") as api:
        until(lambda: "closing" not in strom(api.broker, "topic", "list"), "the deletion", pause=0.1)
        assert lake_rows(api, "closing", "__offset") == [(0,), (1,), (2,)]


def write_restored():
    with Broker(SETTINGS, seconds=60) as broker:
        create(api := Api(broker), "sums", 1, SUMS)
        send(api, "sums", ("k", {"n": 1}), ("k", {"n": 2}))
        number, _ = register(api, "old", '"int"')
        broker.end()
        strom("storage", "restored", "--data-dir", broker.data)
        broker.start()
        until(lambda: "1 partition resumed" in run(broker, "topic", "resume", "sums").stdout, "the resumption")
        pack("restored", {"schema": number}, data=broker)


def test_a_table_that_was_resumed_after_a_restore_goes_on():
    with opened("restored") as api:
        strom(api.broker, "produce", "sums", "-K", ":", text='k:{"n":4}\n')
        until(lambda: json.loads(strom(api.broker, "get", "sums", "k", "--timeout=2")) == {"n": 7}, "the sum", pause=0.1)


def test_the_registry_skips_the_ids_that_a_restore_may_have_lost():
    with opened("restored") as api:
        assert register(api, "new", '"long"')[0] > notes_of("restored")["schema"] + 1_000_000


def write_restoring():
    with Broker(SETTINGS, seconds=60) as broker:
        create(Api(broker), "t")
        put(broker, "k", "open", begin(broker))
        broker.end()
        strom("storage", "restored", "--data-dir", broker.data)
        with killed_at("strom.restored", broker):
            broker.start()
        pack("restoring", data=broker)


def test_a_restore_counts_once_and_aborts_the_transactions_of_its_backup():
    with opened("restoring") as api:
        assert "losses 1 in partition 0" in " ".join(strom(api.broker, "topic", "describe", "t").split())
        put(api.broker, "k", "after")
        until(lambda: strom(api.broker, "consume", "t", "--isolation-level", "read_committed") == "after\n", "the abort", pause=0.1)


def write_unmarked():
    with node_at_level_0(SETTINGS) as broker:
        strom(broker, "cluster", "upgrade", "--feature", "strom.cluster.version=4")
        load(Api(broker), "old", "n\n1\n", "--partitions=1")
        with killed_at("strom.tables.unmarked", broker):
            strom(broker, "cluster", "upgrade")
        pack("unmarked", data=broker)


def test_a_table_from_before_an_interrupted_upgrade_gets_its_implied_settings():
    with opened("unmarked") as api:
        until(lambda: own(api.broker, "old") == {}, "a table without settings of its own", pause=0.1)
        assert api.get("/topics/old/table")["retention"]["ms"] is None
        assert rows(api, "old", "n") == [(1,)]


if __name__ == "__main__":
    write_archives(KINDS, write_deleted, write_pending, write_altered, write_rescaling, write_merged, write_lake, write_restored,
                   write_restoring, write_unmarked)
