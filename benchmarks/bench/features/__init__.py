"""The workloads of single features, which run only if --only names them.

A workload is a function of the round and of its parameters. It yields figures by name, and may yield a name several times.
"""
# The library of the benchmarks is not typed.
# mypy: disable-error-code="no-untyped-call"
import dataclasses
import os
import pkgutil
import resource
from collections.abc import Iterator
from types import SimpleNamespace
from typing import Any
from unittest.mock import patch

from ..figures import cell
from ..page import table
from ..survey_table import INTERFACES, is_survey
from ..workloads import Case

Figures = Iterator[tuple[str, float]]
SERVED = ("strom.admin.listener=HTTP://127.0.0.1:0", "strom.admin.services=all")
ONE_LOOP = (*SERVED, "strom.loops=1")
FORMATS = ("bytes", "avro", "protobuf", "json")
PAUSE: dict[str, Any] = dict(fault="freeze", victim="broker", producers="all", tls=0, clients=0, partitions=0, rate=200, seconds=12, setting="")
# The most that a parameter is with --pace check.
SMALL = {"seconds": 1, "samples": 1, "mebibytes": 16, "segments": 6, "partitions": 8, "topics": 10,
         "groups": 10, "schemas": 10, "stalled": 100, "commits": 1, "keys": 2000, "orders": 2000, "records": 20_000, "objects": 20,
         "calls": 2, "acls": 30, "clients": 200, "few": 4, "percent": 2}


def feature(key: str, function: str, title: str, given: dict[str, Any], rounds: int = 1, **more: Any) -> Case:
    """The module of `function` is imported only for its rounds, since it may need large packages."""
    def work(run: Any) -> dict[str, Any]:
        files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        resource.setrlimit(resource.RLIMIT_NOFILE, (files, files))
        figures: dict[str, list[float]] = {}
        # The library of the tests takes the program and the place for data from these.
        with patch.dict(os.environ, STROM=run.broker.program), patch("tempfile.tempdir", run.place):
            for name, value in pkgutil.resolve_name(f"{__name__}.{function}")(run, SimpleNamespace(**run.case.given)):
                figures.setdefault(name, []).append(value)
        return {"given": run.case.given, "figures": figures}

    return Case(key, "W19", title, "H", work, short=rounds, given=given, **{"brokers": 0, "own": True} | more)


FEATURES = [
    *(feature(f"avro-{shape}", "avro:measure", "decoding Avro to JSON, beside fastavro", dict(shape=shape, seconds=0.3), 5)
      for shape in ("events", "orders", "readings")),
    feature("clients", "clients:measure", "what `strom top` costs a Produce, and memory with many clients", dict(clients=10_000, seconds=2), 5),
    feature("console", "console:measure", "the console's size, first page and long lists", dict(topics=10_000, groups=1000, samples=7)),
    *(feature(f"copies-{count}", "copies:measure", "four partitions with a copy on each broker", dict(seconds=4), 3, brokers=count)
      for count in (1, 3)),
    feature("copies-fdatasync", "copies:fdatasync", "the disk with several writers", dict(seconds=4)),
    feature("copies-catch-up", "copies:catch_up", "a follower that catches up", dict(mebibytes=1024, samples=5), brokers=3),
    feature("copies-join", "copies:join", "a node that joins a cluster with 100 topics", dict(partitions=1000)),
    feature("created", "created:measure", "the safeguards of a created table", dict(orders=100_000), 3, brokers=1, settings=SERVED),
    feature("declarations", "declarations:measure", "strom apply, beside batched calls of librdkafka", dict(topics=3000, acls=10_000), 3),
    feature("derived-cost", "derived:cost", "CPU for a merged change, beside an indexed record", dict(records=500_000, keys=100_000), 3,
            brokers=1, settings=SERVED),
    feature("derived-expiry", "derived:expiry", "ten million rows of a merged table that are not due, and then expire",
            dict(keys=10_000_000, seconds=5), brokers=1, settings=SERVED),
    feature("derived-latency", "derived:latency", "the time until a merged row can be looked up",
            dict(partitions=100, rate=10_000, keys=100_000, seconds=15), 3, brokers=1, settings=SERVED),
    feature("derived-pause", "derived:pause", "a rescaling to three times the partitions", dict(partitions=8, keys=1_000_000), 3,
            brokers=1, settings=SERVED),
    feature("diskless-latency", "diskless:latency", "latency beside three replicas", dict(rate=2000, seconds=30)),
    feature("diskless-relay", "diskless:relay", "latency through a relay", dict(rate=2000, seconds=30)),
    feature("diskless-lanes", "diskless:lanes", "an idempotent producer of 60 partitions", dict(rate=2000, seconds=20)),
    feature("diskless-producer", "diskless:producer", "one idempotent producer with batches of 1 MB", dict(seconds=30)),
    feature("diskless-move", "diskless:move", "a planned move under load", dict(rate=2000, seconds=30, objects=0)),
    feature("diskless-long-move", "diskless:move", "a planned move out of a write-ahead log of 14 minutes",
            dict(rate=100, seconds=1, objects=3360)),
    feature("diskless-recipes", "diskless:recipes", "Java and librdkafka with small and large batches", dict(seconds=12)),
    feature("diskless-failover", "diskless:failover", "kill -9 of the leader of 32 partitions", dict(mebibytes=1024)),
    feature("diskless-wipe", "diskless:wipe", "a start with wiped disks", dict(partitions=1000)),
    feature("diskless-transaction", "diskless:transaction", "one transaction after the other, on three brokers", dict(seconds=30)),
    feature("diskless-join", "diskless:join", "the start of a fourth broker", dict(partitions=1000)),
    feature("diskless-cost", "diskless:cost", "writing at full speed, until full segments are in the tier", dict(mebibytes=1024)),
    feature("diskless-hours", "diskless:hours", "the requests of one broker in an hour", dict(seconds=60)),
    *(feature(f"everyday-{name}", "everyday:trickle", f"a trickle to {title}", dict(partitions=partitions, consumers=consumers, rate=500, seconds=4), 3,
              brokers=brokers, own=False)
      for name, title, brokers, partitions, consumers in (
          ("200", "four consumers of 200 partitions", 1, 200, 4), ("12", "one consumer of 12 partitions", 1, 12, 1),
          ("2000", "four consumers of 2,000 partitions", 1, 2000, 4), ("three-200", "four consumers of 200 partitions on three brokers", 3, 200, 4),
          ("three-12", "one consumer of 12 partitions on three brokers", 3, 12, 1))),
    feature("everyday-kcat", "everyday:codecs", "kcat produces orders", dict(orders=600_000, partitions=12, codecs="none,gzip,snappy,lz4,zstd"), 3,
            brokers=1, own=False),
    *(feature(f"fields-{name}", "fields:measure", "CPU seconds to read the fields of a million orders",
              dict(format=name, orders=100_000), 5, brokers=1, settings=SERVED) for name in FORMATS),
    feature("keys", "keys:measure", "building an index, and look-ups beside Redis",
            dict(keys=1_000_000, value_bytes=100, partitions=4, seconds=2, index="key", redis="redis-server"), 3,
            brokers=1, settings=ONE_LOOP, pinned=True),
    feature("lake-producer", "lake:tails", "what writing a table costs a producer", dict(seconds=3), 5),
    feature("lake-live", "lake:loads", "loading a table of `live`", dict(samples=10)),
    feature("lake-days", "lake_days:measure", "a commit of an upsert table that touches a hundred days",
            dict(keys=1_000_000, orders=10_000, days=100, partitions=1, commits=16)),
    *(feature(f"lake-columns-{name}", "lake_columns:measure", "a million orders from batches to Parquet, beside pyarrow",
              dict(format=name, orders=1_000_000, samples=3)) for name in FORMATS),
    *(feature(f"lake-memory-{size}", "lake_memory:measure", "the memory for writing a table", dict(row_bytes=size, commits=9),
              brokers=1, settings=SERVED[:1]) for size in (1_600, 1_000_000, 10_000_000)),
    feature("lake-requests", "lake_requests:measure", "requests to the store for a commit",
            dict(commits=16, keys=3_000_000, partitions=4, config="")),
    *(feature(f"pauses-{name}", "pauses:measure", f"the waits of clients when {title}", PAUSE | given)
      for name, title, given in (
          ("killed", "a broker is killed", dict(fault="kill")), ("frozen", "a broker freezes", {}),
          ("controller", "the controller's broker freezes", dict(victim="controller", producers="quick")),
          ("cut", "the link between two brokers is cut", dict(fault="cut")),
          ("stutter", "a broker stalls for 300 ms of each second", dict(fault="stutter", seconds=60)),
          ("batches", "a broker freezes, and producers flush or commit", dict(producers="batches")),
          ("replicas", "a broker freezes that has topics with one, two and three replicas", dict(producers="replicas")),
          ("tls", "a broker freezes, with TLS", dict(tls=1, producers="quick")),
          ("partitions", "a broker freezes, in a cluster with many partitions", dict(partitions=3000, producers="quick")),
          ("crowd", "a broker freezes, beside many idle consumers", dict(clients=2000, producers="quick")))),
    feature("queues-memory", "queues:memory", "many share groups", dict(groups=1000, records=3_000_000, batch=100),
            brokers=1, own=False, once=True),
    feature("queues-rate", "queues:rates", "share consumers on one partition",
            dict(consumers="1,16,256", records=3_000_000, batch=100, max_records=500, seconds=4), 3,
            brokers=1, own=False, settings=("group.share.max.size=1000",)),
    feature("registry", "registry:measure", "look-ups of schemas by id", dict(schemas=10_000, connections=16, seconds=5), 3,
            brokers=1, settings=SERVED),
    feature("scan", "scan:measure", "filters over JSON in the HTTP API", dict(mebibytes=190, seconds=2), 5, brokers=1, settings=SERVED),
    feature("standby", "standby:measure", "the age of a standby's checkpoint, with a primary in another region",
            dict(groups=200, queues=0, topics=100, partitions=3, round_trip_ms=60, seconds=60), brokers=1, settings=SERVED),
    *(feature(f"survey-{name}", "survey:measure", f"every feature through the interface {name}, at two sizes", dict(seed=1, percent=100, rows=""),
              brokers=int(name == "kafka"), own=name != "kafka") for name in INTERFACES),
    feature("tables-rows", "rows:pages", "CPU for rows in Arrow, beside polars on one thread", dict(orders=400_000), 7),
    feature("tables-pruning", "rows:pruning", "CPU for one day of a hundred, beside a full scan", dict(orders=30_000), 5),
    feature("tables-redis", "keys:batches", "look-ups in batches with a warm cache, beside Redis's GET",
            dict(keys=1_000_000, value_bytes=100, partitions=4, seconds=1, index="key", redis="redis-server"), 5, pinned=True),
    feature("tables-brokers", "rows:spread", "CPU of three brokers for POST /lookups, beside one",
            dict(orders=60_000, partitions=6, calls=10), 5),
    feature("tables-partitions", "busy:measure", "CPU for a batch at many busy partitions, beside a few",
            dict(partitions=10_000, few=100, seconds=20, memory=4_000_000_000)),
    *(feature(f"tables-cost-{name}", "loads:files", "CPU for loading and exporting a CSV file, beside DuckDB", dict(orders=orders, columns=columns), 3)
      for name, orders, columns in (("csv", 1_000_000, 8), ("wide", 200_000, 50))),
    feature("tables-cost-keyed", "loads:keyed", "a CSV file into a table with a key", dict(orders=1_000_000)),
    feature("tables-cost-python", "loads:frame", "strom.write, beside confluent-kafka with its Avro serializer", dict(orders=300_000), 3),
    feature("tables-cost-merge", "derived:aggregated", "a table that merges with `aggregate`", dict(records=500_000, keys=100_000), 3,
            brokers=1, settings=SERVED),
    feature("tables-cost-current", "rows:current", "CPU for the current rows of a keyed topic, beside all its records", dict(orders=300_000), 3),
    feature("tables-cost-memory", "loads:memory", "the command's memory for a file with a key", dict(orders=1_000_000)),
    feature("tier", "tier:measure", "uploads and cold reads of segments of 32 MiB, beside curl", dict(segments=32, samples=15)),
    feature("tls", "tls:measure", "records and handshakes over TLS, beside a twin", dict(mebibytes=512, seconds=2, stalled=1000), 3),
    feature("unindexed", "unindexed:measure", "what a topic without an index pays", dict(keys=100_000, seconds=1), 7),
    feature("validation", "validation:measure", "a Produce whose schema ids or payloads are validated", dict(seconds=0.3), 9,
            brokers=1, settings=(*SERVED, "log.segment.delete.delay.ms=0")),
]


def group(name: str) -> list[str]:
    """The workloads whose keys begin with these words."""
    return [case.key for case in FEATURES if name == "features" or case.key.startswith(f"{name}-")]


def chosen(options: Any) -> list[Case]:
    """The workloads of --only, with the parameters that --pace, --seconds and --set give them."""
    cases = [case for case in FEATURES if case.key in (options.only or "").split(",")]
    changed = dict(text.partition("=")[::2] for text in options.set)
    if unknown := set(changed).difference(*(case.given for case in cases)):
        raise SystemExit(f"no workload of this run has the parameter {min(unknown)}; --list names them")

    def value(name: str, usual: Any) -> Any:
        if name in changed:
            try:
                return (float if name == "seconds" else type(usual))(changed[name])
            except ValueError:
                raise SystemExit(f"{name} must be a number such as {usual}, not {changed[name]!r}") from None
        if name == "seconds" and options.seconds is not None:
            return options.seconds
        return min(usual, SMALL.get(name, usual)) if options.pace == "check" else usual

    return [dataclasses.replace(case, given={name: value(name, usual) for name, usual in case.given.items()}) for case in cases]


def described(title: str, given: dict[str, Any]) -> str:
    return f"{title} ({' '.join(f'{name}={value}' for name, value in given.items())})" if given else title


def tables(result: dict[str, Any]) -> Iterator[str]:
    """A table for each workload, with a column for each broker. Ratios compare with the first broker, round by round."""
    for case in result["cases"].values():
        brokers = {name: rounds for name, rounds in case["brokers"].items() if rounds and "figures" in rounds[0]}
        if not brokers or is_survey(case):
            continue
        first, *others = brokers
        rows = []
        for name in dict.fromkeys(name for rounds in brokers.values() for one in rounds for name in one["figures"]):
            columns = [[value for one in rounds for value in one["figures"].get(name, [])] for rounds in brokers.values()]
            ratios = [[own / base for own, base in zip(column, columns[0]) if base] for column in columns[1:]]
            rows.append([name, *map(cell, columns + ratios)])
        head = [f"rounds: {len(brokers[first])}", *brokers, *(f"{name} / {first}" for name in others)]
        yield f"### `{case['key']}`: {described(case['title'], brokers[first][0]['given'])}\n\n{table(head, rows)}"
