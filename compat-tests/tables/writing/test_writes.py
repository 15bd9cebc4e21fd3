"""Every reader returns what any writer has written, in every format. engines/test_writes.py adds Flink and Spark."""

import random

import pytest
from lib.mirror.steps import catch_up
from lib.records import served

from .formats import FORMATS
from .model import HASHED, KINDS, Command, Owner, Records, Rows, Table

SHORT = {("plain_json", "indexed"), ("avro", "keyed")}
#: Debezium's events need a keyed topic, and only Avro and JSON can be merged field by field.
IMPOSSIBLE = {("debezium", "append"), *((format, "partial") for format in ("text", "protobuf", "connect_json", "debezium"))}
CASES = [pytest.param(format, kind, marks=[pytest.mark.smoke] * ((format, kind) in SHORT))
         for format in FORMATS for kind in KINDS if (format, kind) not in IMPOSSIBLE]


def live(api, name, format, kind, owner, seed, restart=None):
    table = Table(api, name, format, kind, owner, random.Random(f"{seed} {name}"))
    table.live([writer(table) for writer in (Owner, Command, Records, Rows)], table.check, restart)
    return table


@pytest.mark.parametrize("format, kind", CASES)
def test_all_readers_agree_with_the_model(api, seed, format, kind):
    live(api, f"{format}_{kind}", format, kind, "librdkafka", seed)


@pytest.mark.long
@pytest.mark.parametrize("format", ["plain_json", "avro"])
@pytest.mark.parametrize("kind", HASHED)
@pytest.mark.parametrize("owner", ["java", "librdkafka_beside_java"])
def test_they_do_so_with_javas_producer_as_the_owner_or_the_stranger(api, seed, format, kind, owner):
    live(api, f"{format}_{kind}_{owner}", format, kind, owner, seed)


@pytest.mark.parametrize("format", ["text", "plain_json", "avro"])
@pytest.mark.parametrize("owner", ["librdkafka", "like_java"])
def test_they_do_so_across_a_restart(api, seed, format, owner):
    live(api, f"{format}_{owner}", format, "indexed", owner, seed, api.broker.restart)


def test_the_consumers_of_a_mirror_do_so_too(api, seed):
    tables = [live(api, f"mirrored_{format}", format, "keyed", "librdkafka", seed) for format in FORMATS]
    with served() as copy:
        catch_up(api.broker.bootstrap, copy.broker.bootstrap)
        for table in tables:
            table.check_consumer(copy.broker, "a mirror")
