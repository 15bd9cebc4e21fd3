"""Opens what killed brokers of a released build have left, in Tests/Golden/killed.

`STROM=PROGRAM python -m operations.procedures.test_golden_killed NAME` adds the archives of that build.

NAME-directory has a data directory whose segments lack their tails, which only the journal has, and a table with mapping 2.
NAME-bucket has the object store of a cluster without volumes: its metadata, its tier and its write-ahead logs.
Both have a prepared transaction and a table's definition. They are opened with the feature level held back, and then upgraded.
"""

import functools
import json
import signal
import sys
import tarfile
from datetime import date
from pathlib import Path

import pytest
from confluent_kafka import Producer
from lib import power
from lib.api import SERVED, Api
from lib.cluster import until
from lib.diskless import WITHOUT_VOLUMES, Nodes
from lib.lake import attached
from lib.operating.console import strom
from lib.strom import ROOT, Broker

pytestmark = pytest.mark.smoke
ARCHIVES = Path(ROOT, "Tests/Golden/killed")
DEFINITION = Path(ROOT, "Tests/Golden/definitions/a78bd698.json").read_text().strip()
RELEASES = ["a78bd698"]
# Nothing may expire, however old the archives become.
SETTINGS = [*SERVED, "log.retention.ms=-1", "offsets.retention.minutes=2000000000", "offsets.topic.num.partitions=1",
            "transaction.state.log.num.partitions=1", "transaction.abort.timed.out.transaction.cleanup.interval.ms=200"]
GUARDED = ["authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:ANONYMOUS"]
HELD_BACK = "strom.feature.upgrade.enable=false"
# Only a segment that has grown to about this size keeps a tail in memory.
FILLER_BYTES = 70_000
PERSON = {"type": "record", "name": "Person", "fields": [{"name": "born", "type": {"type": "int", "connect.name": "io.debezium.time.Date"}}]}


def level_of(broker: Broker) -> int:
    features = json.loads(strom(broker, "cluster features --json"))
    return next(each["level"] for each in features if each["feature"] == "strom.cluster.version")


def pack(archive: Path, folder: Path, name: str, notes: dict) -> None:
    """`notes` is what the check needs to know."""
    ARCHIVES.mkdir(exist_ok=True)
    with tarfile.open(archive, "w:xz", pax_headers={"comment": json.dumps(notes)}) as file:
        file.add(folder, name)


def unpack(archive: Path, folder: Path) -> dict:
    with tarfile.open(archive) as file:
        file.extractall(folder)
        return json.loads(file.pax_headers["comment"])


def leave_sink(broker: Broker) -> dict:
    """Leaves a table's definition and a prepared transaction, as Flink does. Returns the body of its commit."""
    api = Api(broker)
    api.post("/topics", {"topic": "sink", "partitions": 1, "configs": {"strom.table.definition": DEFINITION}}, 201)
    producer = Producer({"bootstrap.servers": broker.bootstrap, "transactional.id": "job", "log_level": 0})
    producer.init_transactions(60)
    known = api.get("/transactions/job")
    producer.begin_transaction()
    producer.produce("sink", "prepared")
    assert producer.flush(60) == 0
    body = {each: known[each] for each in ("producer", "producerEpoch")}
    api.post("/transactions/job/prepare", body)
    return body


def upgrade(broker: Broker, commit: dict) -> None:
    """The prepared transaction outlasts the upgrade, and then commits."""
    api = Api(broker)
    until(lambda: level_of(broker) == 4, "the level that replaces those of older releases", pause=0.1)
    assert api.get("/topics/sink/table")["definition"] == DEFINITION
    assert api.get("/transactions/job")["prepared"]
    committed = "consume sink --isolation-level read_committed"
    assert strom(broker, committed) == ""
    strom(broker, "cluster upgrade")
    until(lambda: level_of(broker) > 4, "the upgrade", pause=0.1)
    api.post("/transactions/job/commit", commit)
    until(lambda: strom(broker, committed) == "prepared\n", "the commit", pause=0.1)
    until(lambda: strom(broker, "cluster status --check"), "a healthy cluster", 60, 0.2)


def lacks_tails(broker: Broker, last: bytes) -> bool:
    return any(last not in path.read_bytes() for path in Path(broker.data).glob(f"{power.TOPIC}-*/*.log"))


def write_directory(archive: Path) -> None:
    with Broker(SETTINGS, seconds=60) as broker:
        run = functools.partial(strom, broker)
        run("topic create people --partitions 1 --config strom.lake=iceberg")
        run("schema add people-value - --type avro", json.dumps(PERSON))
        run("produce people --schema", '{"born": 7305}\n')
        run("lake flush people")
        commit = leave_sink(broker)
        run(f"topic create {power.TOPIC} --partitions {power.PARTITIONS}")
        power.write_rounds(broker, lambda count: count < 1, FILLER_BYTES)
        values = power.write_rounds(broker, lambda count: count < 5 or power.journal_syncs(broker) < 20)
        broker.end(signal.SIGKILL)
        assert lacks_tails(broker, values[-1]), "a checkpoint has just written the tails: try again"
        pack(archive, Path(broker.data), "data", {"commit": commit, "rounds": len(values)})


@pytest.mark.parametrize("archive", [ARCHIVES / f"{release}-directory.tar.xz" for release in RELEASES], ids=RELEASES)
def test_a_released_directory_opens(archive: Path) -> None:
    broker = Broker([*SETTINGS, HELD_BACK], seconds=60)
    notes = unpack(archive, Path(broker.home))
    values = [b"round-0".ljust(FILLER_BYTES), *(b"round-%d" % number for number in range(notes["rounds"]))]
    assert lacks_tails(broker, values[-1]), "the segments of the archive are whole"
    with broker:
        power.check_records(broker, values)
        upgrade(broker, notes["commit"])
        strom(broker, "produce people --schema", '{"born": 0}\n')
        strom(broker, "lake flush people")
        strom(broker, "lake verify people")
        rows = attached(broker).execute("SELECT born, __schema_name FROM lake.strom.people ORDER BY __offset").fetchall()
        assert rows == [(date(1990, 1, 1), "Person"), (date(1970, 1, 1), "Person")], rows


def write_bucket(archive: Path) -> None:
    with Nodes(*WITHOUT_VOLUMES, *SETTINGS, *GUARDED) as cluster:
        node = cluster.add().start()
        cluster.create(partitions=2)
        strom(node, "schema add people-value - --type avro", json.dumps(PERSON))
        strom(node, "user add alice --password-file -", "alice-secret\n")
        strom(node, "acl add --allow alice --producer --topic t")
        # A restart closes the segments, so the tier gets these records, and only a write-ahead log has the later ones.
        node.restart()
        until(lambda: cluster.strom("tier status t").count(" 0\n") == 2, "the tier", 60, 0.3)
        cluster.write()
        cluster.strom("topic create letters --partitions 1")
        cluster.strom("produce letters", text="a\nb\n")
        assert cluster.strom("consume letters --group readers --count 1") == "a\n"
        notes = {"commit": leave_sink(node), "voter": node.bootstrap, "records": len(cluster.written)}
        cluster.wipe()
        pack(archive, cluster.bucket, ".", notes)


@pytest.mark.parametrize("archive", [ARCHIVES / f"{release}-bucket.tar.xz" for release in RELEASES], ids=RELEASES)
def test_a_released_bucket_opens(archive: Path) -> None:
    with Nodes(*WITHOUT_VOLUMES, *SETTINGS, *GUARDED, HELD_BACK, "strom.require.data=true") as cluster:
        notes = unpack(archive, cluster.bucket)
        cluster.written += range(notes["records"])
        node = cluster.add(f"strom.metadata.former.address={notes['voter']}").start()
        cluster.check()
        for line, word in ("schema export", "io.debezium.time.Date"), ("user list", "alice"), ("acl list", "User:alice"):
            assert word in strom(node, line), line
        assert cluster.strom("consume letters --group readers --count 1") == "b\n"
        upgrade(node, notes["commit"])
        cluster.check_after_wipe()
        assert cluster.strom("consume sink --isolation-level read_committed") == "prepared\n"


if __name__ == "__main__":
    write_directory(ARCHIVES / f"{sys.argv[1]}-directory.tar.xz")
    write_bucket(ARCHIVES / f"{sys.argv[1]}-bucket.tar.xz")
