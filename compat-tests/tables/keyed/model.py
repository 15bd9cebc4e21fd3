"""Random writes to a keyed topic, and the rows that every reader must then give.

In each partition, the row of a key is its last committed record in any spelling, unless that deletes it.
"""

import collections
import json
import time

import pyarrow
from confluent_kafka import Producer
from lib.cluster import until
from lib.commands import run
from lib.keyed import alerts, connect_json, places, repair, rows, trim
from lib.records import base64_of, create, register
from lib.rows import COMPACTING, Topic, arrow, lake_of, record, tuples

SETTINGS = {
    "compacted": ["cleanup.policy=compact"],
    "indexed": ["cleanup.policy=compact", "strom.index=key", "strom.lake=iceberg"],
    "changes": ["cleanup.policy=compact", "strom.changes=true"],
    "retained": ["strom.lake=iceberg", "strom.lake.mode=upsert", "strom.index=key"],
    "unwrapped": ["strom.lake=iceberg", "strom.lake.unwrap=debezium"],
}
KEYS = ["avro", "json", "connect", "bytes"]
KEY_COUNT = 30


class KeyedTopic(Topic):
    """Its keys have two spellings, and its producers two partitioners."""

    def __init__(self, api, name, settings, keys, partitions, dice):
        self.api, self.name, self.dice, self.keys, self.settings = api, name, dice, keys, " ".join(SETTINGS[settings])
        create(api, name, partitions, *SETTINGS[settings])
        row = record("Row", k="long", n="long")
        self.unwraps = "debezium" in self.settings
        envelope = record("Envelope", before=["null", row], after=["null", "Row"], source=record("Source", lsn="long"), op="string")
        self.value = self.encoder("value", envelope if self.unwraps else row)
        self.spellings = self.make_spellings()
        #: By partition and key, the timestamp and the value of the last record.
        self.last, self.clock = {}, 0

    def make_spellings(self):
        if self.keys == "avro":
            return [lambda k, encode=self.encoder("key", record("Key", id=kind)): encode({"id": k}) for kind in ("int", "long")]
        if self.keys == "json":
            _, frame = register(self.api, f"{self.name}-key", {"type": "object", "properties": {"id": {"type": "integer"}}, "additionalProperties": False}, "JSON")
            return [lambda k, colon=colon: frame + json.dumps({"id": k}, separators=(",", colon)).encode() for colon in (":", ": ")]
        if self.keys == "connect":
            return [lambda k, kind=kind: connect_json("shop.Key", kind, id=k) for kind in ("int32", "int64")]
        return [lambda k: f"key {k}".encode()] * 2

    def payload(self, k, n):
        if not self.unwraps:
            return None if n is None else self.value({"k": k, "n": n})
        row = {"k": k, "n": n or 0}
        return self.value({"before": row, "after": None if n is None else row, "source": {"lsn": 1}, "op": "d" if n is None else "u"})

    def changes(self, count):
        return [(self.dice.randrange(KEY_COUNT), None if self.dice.random() < 0.2 else self.dice.randrange(1000)) for _ in range(count)]

    def send(self, records, partitioner="murmur2_random", aborts=False):
        """A record is a key, its value, and further arguments of `produce`."""
        producer = Producer({"bootstrap.servers": self.api.broker.bootstrap, "partitioner": partitioner, "log_level": 0, "enable.idempotence": True}
                            | ({"transactional.id": self.name} if aborts else {}))
        if aborts:
            producer.init_transactions(60)
            producer.begin_transaction()
        sent = []
        for k, n, arguments in records:
            # Debezium follows a delete with a tombstone.
            for value in [self.payload(k, n)] + [None] * (self.unwraps and n is None):
                self.clock = max(self.clock + 1, int(time.time() * 1000))
                producer.produce(self.name, value=value, timestamp=self.clock, **arguments,
                                 on_delivery=lambda error, message, k=k, n=n, at=self.clock: sent.append((error, message.partition(), k, at, n)))
        assert producer.flush(120) == 0 and not any(each[0] for each in sent), sent
        if aborts:
            return producer.abort_transaction(60)
        self.last |= {(partition, k): (at, n) for _, partition, k, at, n in sent}

    def write_at_random(self, count, spelling, partitioner="murmur2_random", aborts=False):
        self.send([(k, n, {"key": self.spellings[spelling](k)}) for k, n in self.changes(count)], partitioner, aborts)

    def write_to_places(self, count):
        """Writes as the connectors do. Each key must keep its one row."""
        changes = self.changes(count)
        found = places(self.api, self.name, self.key_names, [self.typed(k) for k, _ in changes])
        before = self.newest
        self.send([(k, n, place) for (k, n), each in zip(changes, found) for place in (each if n is None else each[:1])])
        self.last = {(None, k): (0, n) for k, n in (before | dict(changes)).items()}

    def repair(self):
        repair(self.api, self.name)
        self.last = {(None, k): (0, n) for k, n in self.newest.items()}
        until(lambda: not any(f"topic {self.name} " in line for line in alerts(self.api)), "the end of the alert", 120)

    def forget_history(self):
        if "compact" not in self.settings:
            return trim(self.api, self.name)
        ends = [each["endOffset"] for each in self.describe()["partitions"]]
        self.configure(COMPACTING)

        def is_compacted():
            self.write_to_places(10)
            # Compaction waits for the lake table.
            if "strom.lake" in self.settings:
                run(self.api.broker, "lake", "flush", self.name)
            return all(each["compactedOffset"] >= end for each, end in zip(self.describe()["partitions"], ends))

        until(is_compacted, "compaction", 120, 0.2, ignored=())
        self.configure(dict.fromkeys(COMPACTING))

    @property
    def key_names(self):
        return ["__key" if self.keys == "bytes" else "__key_decoded.id"]

    def typed(self, k):
        return [base64_of(self.spellings[0](k)) if self.keys == "bytes" else k]

    @property
    def rows(self):
        return sorted(((k, n) for (_, k), (_, n) in self.last.items() if n is not None), key=repr)

    @property
    def newest(self):
        """Of each key the value with the newest timestamp, which a look-up finds."""
        return {k: n for (_, k), (_, n) in sorted(self.last.items(), key=lambda item: item[1][0])}

    @property
    def is_split(self):
        return self.rows != sorted(((k, n) for k, n in self.newest.items() if n is not None), key=repr)

    def check(self):
        """Asks every reader that the settings allow."""
        found, warned = rows(self.api, self.name, "k", "n")
        assert found == self.rows, ("the snapshot", set(found) - set(self.rows), set(self.rows) - set(found))
        if self.is_split:
            assert "more than one partition" in warned
            until(lambda: any(f"topic {self.name} " in line for line in alerts(self.api)), "the alert")
        elif all(partition is None for partition, _ in self.last):
            assert warned == ""
        some = self.dice.sample(range(KEY_COUNT + 2), 8)
        condition = f"{self.key_names[0]} in ({', '.join(repr(f'key {k}' if self.keys == 'bytes' else k) for k in some)})"
        assert rows(self.api, self.name, "k", "n", filter=condition)[0] == [row for row in self.rows if row[0] in some], "a condition on the key"
        assert self.replayed() == self.rows, "the records"
        if "strom.changes" in self.settings:
            assert self.summed() == self.rows, "the changes"
        self.check_look_ups()
        self.check_lake()

    @property
    def has_index(self):
        return "strom.index" in self.settings or "strom.changes" in self.settings

    def check_look_ups(self):
        if self.has_index:
            found = self.look_up(self.key_names, [self.typed(k) for k in range(KEY_COUNT)], columns="__lookup,n")
            assert found == sorted((k, n) for k, n in self.newest.items() if n is not None), "look-ups"

    def check_lake(self):
        if "strom.lake" in self.settings:
            until(lambda: run(self.api.broker, "lake", "flush", self.name).returncode == 0, "a flush")
            found = tuples(pyarrow.table(lake_of(self.api).sql(f"SELECT k, n FROM lake.strom.{self.name}")))
            assert sorted(found, key=repr) == self.rows, "the lake"

    def replayed(self):
        """What a reader of all records has in the end; it tells a deleted row by its key's columns."""
        last = {}
        table = rows(self.api, self.name, "__partition", "__offset", self.key_names[0], "__change", "k", "n", all_records=True)[0]
        for partition, _, key, change, k, n in sorted(table, key=lambda row: row[:2]):
            last[partition, key] = None if change == "-D" else (k, n)
        return sorted(filter(None, last.values()), key=repr)

    def summed(self):
        """A snapshot at a random offset that compaction has not passed, and the changes behind it."""
        counts = collections.Counter()
        for each in self.describe()["partitions"]:
            start, end = 0, each["endOffset"]
            snapshot = self.dice.randint(min(each["compactedOffset"], end), end)
            while start < end:
                page, start = arrow(self.api, f"/topics/{self.name}/partitions/{each['partition']}/rows", None, 200,
                                    changes="true", snapshotOffset=snapshot, columns="__change,k,n", **{"from": start})
                for change, *row in tuples(page):
                    counts[tuple(row)] += 1 if change[0] == "+" else -1
                    assert counts[tuple(row)] >= 0
        return sorted(counts.elements(), key=repr)

    def live(self, restart, check=None):
        """Producers disagree, an operator repairs the keys, and a connector writes while the log forgets."""
        check = check or self.check
        self.write_at_random(80, 0)
        self.write_at_random(20, 0, aborts=True)
        check()
        self.write_at_random(30, 0, "consistent_random")
        self.write_at_random(40, 1, "consistent_random")
        self.write_at_random(20, 1, aborts=True)
        check()
        self.configure({"strom.keys.partitioner": "crc32"})
        self.repair()
        check()
        self.configure({"strom.keys.partitioner": None})
        self.write_to_places(30)
        self.forget_history()
        restart()
        self.write_to_places(10)
        check()
