"""Upsert tables with a large backlog, or with a slow store."""

import random

import pytest
from lib.cluster import Cluster, until
from lib.lake import catalog
from lib.lake_tables.judges import create, http, status, strom
from lib.stores import BUCKET, Moto

from services.tier.link import Link

from .keyed import TEXTS, all_read, write


@pytest.mark.occasional
def test_strained_upserts_merge_files_amid_a_backlog(seed, broker_with):
    """Without merges, each of the 20 rounds would delete rows in the files of all rounds before it."""
    chance = random.Random(seed)
    pairs = [(chance.randrange(60_000), f"{number:01000}") for number in range(32_000)]
    broker = broker_with([*http(), "strom.memory.bytes=67108864"], seconds=60)
    create(broker, "t", partitions=1)
    write(broker, " ".join(f"{key}:{value}" for key, value in pairs), flushes=False)
    strom(broker, "config", "set", "--topic", "t", *(line for line in TEXTS if "history" not in line))
    strom(broker, "lake", "flush", "t", "--timeout", "5m")
    all_read(broker, " ".join(f"{key}:{value}" for key, value in dict(pairs).items()))
    assert strom(broker, "lake", "verify", "t")[0]["comparedRows"] == len(dict(pairs))
    files = [int(snapshot.summary["total-data-files"]) for snapshot in catalog(broker).load_table("strom.t").snapshots()]
    assert len(files) >= 20 and max(files) <= 15, files


@pytest.mark.long
@pytest.mark.timeout(1800)
def test_strained_upserts_wait_for_a_slow_leader():
    """Broker 2 takes over two minutes for the delete files of seven data files, and broker 1 commits."""
    with Moto() as server, Link(server.port) as link:
        store = [f"strom.lake.store=s3://{BUCKET}/tables", f"strom.tier.endpoint=http://127.0.0.1:{link.port}", *server.settings()[2:]]
        with Cluster.configured(2, store) as cluster:
            first = cluster.node(1)
            settings = [word for line in (*TEXTS, "strom.lake.history=", "strom.lake.maintenance=false") for word in ("--config", line)]
            until(lambda: strom(first, "topic", "create", "t", "--replica-assignment", "1,2", *settings), "the topic", 60)
            until(lambda: all(strom(node, "lake", "flush", "t") for node in cluster.nodes), "the table", 60)
            for number in range(7):
                write(first, f"a{number}:1 b{number}:1", 1)
            link.delays = {b"delet": 5}
            write(first, " ".join(f"a{number}:" for number in range(7)), 1, flushes=False)
            strom(first, "lake", "flush", "t", "--timeout", "5s", code=1)
            until(lambda: status(first, "t")["rows"] == 7, "the commit", 480, pause=5)
            link.delays = {}
            assert strom(first, "lake", "verify", "t")[0]["comparedRows"] == 7
