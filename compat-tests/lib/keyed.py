"""Keyed topics as tables: one identity for a key, the current rows, the lake's older rows, and the places of keys."""

import base64
import json
import warnings

from .cluster import until
from .commands import run
from .records import stored, write
from .rows import read, tuples


def rows(api, topic, *columns, **options):
    """The sorted rows of `strom.read`, and its warnings."""
    with warnings.catch_warnings(record=True) as warned:
        warnings.simplefilter("always")
        found = tuples(read(api, topic, *columns, **options))
    return sorted(found, key=repr), " ".join(str(each.message) for each in warned if each.category is UserWarning)


def places(api, topic, by, values):
    """For each key, the arguments of `produce` for each of its places."""
    answer = api.post(f"/topics/{topic}/places", {"by": by, "values": values})
    return [[{"partition": place["partition"], "key": base64.b64decode(place["key"]),
              "headers": place["header"] and [("__key_schema_id", base64.b64decode(place["header"]))] or []} for place in each]
            for each in answer["places"]]


def alerts(api):
    """What `strom cluster status` says about diverged keys."""
    return [line for line in run(api.broker, "cluster", "status").stdout.splitlines() if "more than one" in line]


def repair(api, topic, *options):
    done = run(api.broker, "topic", "repair-keys", topic, "--registry", api.url, "--json", *options, code=0, seconds=120)
    return json.loads(done.stdout)


def trim(api, topic):
    """Gives all records to the lake table, and deletes them from the log as retention would."""
    until(lambda: run(api.broker, "lake", "flush", topic).returncode == 0, "a flush")
    run(api.broker, "topic", "delete-records", topic, "--before", "end", code=0)


def connect_json(name, kind="int64", **fields):
    schema = {"type": "struct", "fields": [{"type": kind, "optional": True, "field": field} for field in fields], "name": name}
    return json.dumps({"schema": schema, "payload": fields}, separators=(",", ":")).encode()


def write_as_java(api, topic, records):
    write(api, topic, records, partitioner="murmur2_random")


def caught_up(api, name):
    return until(lambda: (merging := api.get(f"/topics/{name}")["merging"])["lag"] == 0 and merging, "the merging", 120)


def send(api, table, *changes):
    """A change is a key, a value, and perhaps the columns that it names."""
    write(api, f"{table}__in", [
        {"key": key, "value": json.dumps(value) if isinstance(value, dict) else value, "headers": [("strom.columns", each) for each in columns]}
        for key, value, *columns in changes], partitioner="murmur2_random", enable_idempotence=True)
    caught_up(api, table)
    return [value and (json.loads(value) if value[0] else value) for _, _, _, value, _ in stored(api, table)]
