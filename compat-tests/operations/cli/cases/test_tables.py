"""`strom lake`. compat-tests/services/lake/table_cases has the cases with a broken store and a restore."""
import socket
import struct
import threading
from pathlib import Path

from lib.cluster import until
from lib.command_line import lines, run, strom, told

TABLE = ("-c", "strom.lake=iceberg", "-c", "strom.lake.value=json", "-c", "strom.lake.commit.interval.ms=3600000")


def filled(broker, topic):
    """A table with two good rows and a bad one, in one file. Returns its folder."""
    strom("topic", "create", topic, *TABLE, broker=broker)
    strom("lake", "flush", topic, broker=broker)
    strom("produce", topic, input=b"1\n2\n{\n", broker=broker)
    assert strom("lake", "flush", topic, broker=broker) == f"{topic}: up to date\n"
    (status,) = told("lake", "status", topic, broker=broker)
    return Path(broker.data, "lake", status["location"].rpartition("/")[2])


def test_a_table_shows_its_rows_and_its_lag_until_it_is_flushed(broker):
    assert told("lake", "status", broker=broker) == told("lake", "verify", broker=broker) == []
    folder = filled(broker, "orders")
    strom("produce", "orders", input=b"4\n5\n", broker=broker)
    (status,) = told("lake", "status", "--check", broker=broker)
    assert status | {"location": "", "commitTimeMs": 0, "version": 0} == {
        "table": "orders", "topic": "orders", "state": "active", "location": "", "formats": ["iceberg"], "nextOffsets": [3],
        "version": 0, "committer": 1, "commitTimeMs": 0, "rows": 3, "files": 1, "snapshots": status["snapshots"],
        "bytes": next(folder.glob("*.parquet")).stat().st_size, "badRecords": 1, "lostOffsets": 0, "lag": 2, "outsideName": None, "error": None,
        "mode": "append", "splitFields": [], "remarks": [], "filesWithoutDefaults": 0,
    }, status
    heading, row, place = lines(strom("lake", "status", "orders", broker=broker))
    assert heading.split()[:7] == ["TABLE", "STATE", "FORMATS", "ROWS", "FILES", "LAG", "BAD"]
    assert row.split()[:7] == ["orders", "active", "iceberg", "3", "1", "2", "1"] and place == f"orders lies in {status['location']}"
    assert lines(strom("lake", "list", "--quick", broker=broker))[1].split() == ["orders", "active", "iceberg", *"------"]
    assert [each["nextOffsets"] for each in told("lake", "flush", "orders", broker=broker)] == [[5]]
    assert [(each["rows"], each["lag"]) for each in told("lake", "status", broker=broker)] == [(5, 0)]


def test_verify_names_the_file_that_a_table_has_lost(broker):
    filled(broker, "sound")
    file = next(filled(broker, "torn").glob("*.parquet"))
    assert lines(strom("lake", "verify", "sound", broker=broker))[1].split() == ["sound", "1", "3", "3", "ok"]
    file.unlink()
    done = run("lake", "verify", broker=broker)
    assert done.returncode == 1 and b"from a backup" in done.stderr, done
    assert [line.split()[-1] for line in lines(done.stdout.decode())[1:3]] == ["ok", "damaged"]
    assert file.name.encode() in done.stdout and b"torn: 3 committed records have no row" in done.stdout, done


def test_a_drop_says_what_it_deletes_and_spares_a_table_that_is_filled(broker):
    folder = filled(broker, "orders")
    for more in ((), ("--dry-run",)):
        assert "strom config delete --topic orders strom.lake" in strom("lake", "drop", "orders", *more, broker=broker, code=1)
    strom("config", "delete", "--topic", "orders", "strom.lake", broker=broker)
    until(lambda: told("lake", "status", broker=broker)[0]["state"] == "off", "the setting is gone")
    assert strom("lake", "drop", "orders", "--dry-run", broker=broker).startswith("orders: would be dropped, with 3 rows in 1 file (")
    assert told("lake", "verify", "orders", broker=broker)[0]["comparedRows"] == 3
    line = strom("lake", "drop", "orders", broker=broker)
    assert line.startswith("orders: dropped, with 3 rows in 1 file (") and line.endswith(f"/{folder.name}\n"), line
    until(lambda: told("lake", "status", broker=broker) == [], "the table is forgotten")
    assert not [path for path in folder.rglob("*") if path.is_file()]
    assert strom("consume", "orders", broker=broker) == "1\n2\n{\n"
    assert strom("lake", "drop", "orders", "--if-exists", broker=broker) == "orders: does not exist\n"


def test_a_table_that_is_missing_does_not_keep_others_from_being_shown(broker):
    strom("topic", "create", "plain", broker=broker)
    for is_used in (False, True):
        for verb in ("status", "flush", "verify", "drop"):
            assert "strom config set --topic plain strom.lake=iceberg" in strom("lake", verb, "plain", broker=broker, code=1)
        if not is_used:
            filled(broker, "orders")
    for verb in ("status", "flush", "verify"):
        done = run("lake", verb, "nowhere", "", "orders", broker=broker)
        assert done.returncode == 1 and b"orders" in done.stdout and b"nowhere" in done.stderr, done
    for words in (("flush",), ("drop",), ("status", "orders", "--quick")):
        strom("lake", *words, broker=broker, code=64)


def test_a_broker_without_tables_is_named_as_an_older_one():
    def offer_only_metadata():
        with listener.accept()[0] as connection, connection.makefile("rb") as requests:
            request = requests.read(int.from_bytes(requests.read(4), "big"))
            answer = request[4:8] + struct.pack(">hBhhhBiB", 0, 2, 3, 0, 12, 0, 0, 0)
            connection.sendall(struct.pack(">i", len(answer)) + answer)
            requests.read()

    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=offer_only_metadata, daemon=True).start()
        error = strom("lake", "status", "-b", f"127.0.0.1:{listener.getsockname()[1]}", code=1)
    assert "has no tables" in error and "older version of Strom" in error, error
