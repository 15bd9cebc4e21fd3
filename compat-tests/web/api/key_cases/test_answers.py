"""What one broker answers."""

import json
import pathlib
import random
from concurrent.futures import ThreadPoolExecutor

import pytest
from confluent_kafka import Producer
from lib.api import Api, quoted
from lib.cluster import until
from lib.lookups import check_commits, command, index_of, indexed, put, table
from lib.records import base64_of, column, create, register, write
from strom import LookupFailed

SETTINGS = ["strom.api.masked.fields=cards:value.card.number,secrets:key,wide:headers.*.pin,wide:value.*.pin",
            "log.retention.ms=-1", "transaction.state.log.num.partitions=1"]


def test_all_ways_to_ask_agree_with_the_last_value_of_each_key(api):
    index, model, dice = indexed(api, "model", 3, "key,value.team"), {}, random.Random(1)
    for turn in range(3):
        changes = [(f"k{dice.randrange(150)}", dice.choice([None, *({"team": n, "turn": turn} for n in (1, 2, 12))]))
                   for _ in range(300)]
        write(api, "model", [{"key": key, "value": value and json.dumps(value)} for key, value in changes] + ["no key"])
        model |= changes
        assert [record and record["value"] for record in index.get_many(model)] == list(model.values())
        assert table(index.find("value.team", 1)) == {k: v for k, v in model.items() if v and v["team"] == 1}
        keys, page = [], {"cursor": ""}
        while page["cursor"] is not None:
            page = api.get("/topics/model/keys", prefix="k1", limit=7, cursor=page["cursor"])
            assert len(page["records"]) == 7 or page["cursor"] is None
            keys += column(page["records"], "key")
        assert keys == sorted(key for key in model if model[key] and key.startswith("k1"))
        assert sum(page["readUpTo"]) == 301 * (turn + 1)


def test_any_key_and_any_size_of_value_is_found(api):
    index = indexed(api, "odd")
    values = {"": "e", "a/b c?%": "", b"\xff\xff": "f", "k" * 4096: "l", "k" * 4097: "m", "k" * 4128: "n", "k" * 9000: "o"}
    values |= {f"s{n}": "x" * n for n in (63, 64, 1100, 700_000, 700_001, 700_002)}
    put(api, "odd", values, headers={"h": "1"})
    found = index.get_many(values)
    assert column(found) == list(values.values()) and all(r["headers"] == [{"name": "h", "value": "1"}] for r in found)
    assert column(index.scan(b"\xff")) == ["f"] and len(list(index.scan())) == len(values)
    assert table(index.scan("k")) == {"k" * n: values["k" * n] for n in (4096, 4097, 4128, 9000)} and not index.get("k" * 9001)
    for key in "a/b c?%", "s1100":
        assert api.get(f"/topics/odd/keys/{quoted(key)}")["record"]["value"] == values[key]


def test_the_newest_timestamp_wins_among_partitions(api):
    index = indexed(api, "spread", 2, "key,value.n")
    put(api, "spread", {"k": {"n": 2}}, partition=0, timestamp=2000)
    put(api, "spread", {"k": {"n": 1}}, partition=1, timestamp=1000)
    assert index.get("k")["alsoIn"] == [{"partition": 1, "offset": 0, "timestamp": 1000, "deleted": False}]
    assert not table(index.find("value.n", 1)) and table(index.find("value.n", 2)) == {"k": {"n": 2}}
    assert "partitions 0, 1" in command(api, "get", "spread", "k")
    command(api, "topic", "alter", "--yes", "spread", "--partitions", "3")
    put(api, "spread", {"k": None}, partition=2, timestamp=3000)
    assert not table(index.scan())
    status, answer = api.send("GET", "/topics/spread/keys/k")
    assert (status, answer["readUpTo"], column(answer["alsoIn"], "partition")) == (404, [1, 1, 1], [0, 1])


def test_only_the_winner_of_many_large_records_is_read(api):
    def peak_kib():
        return int(pathlib.Path(f"/proc/{api.broker.process.pid}/status").read_text().split("VmHWM:")[1].split()[0])

    indexed(api, "large", 120)
    records = [{"key": "k", "value": f"{n:03}" * 330_000, "partition": n, "timestamp": 1000 - abs(n - 7)} for n in range(120)]
    write(api, "large", records, compression_type="zstd")
    until(lambda: sum(api.get("/topics/large/keys", prefix="z")["readUpTo"]) == 120, "the index")
    before = peak_kib()
    found = json.loads(command(api, "get", "large", "k", "--json"))
    assert (found["value"], column(found["alsoIn"], "deleted")) == ("007" * 330_000, [False] * 119)
    assert peak_kib() - before < 64 << 10


def test_open_and_aborted_records_are_never_seen(api):
    index = indexed(api, "txn")
    put(api, "txn", {"k": "old"})
    producer = Producer({"bootstrap.servers": api.broker.bootstrap, "transactional.id": "t", "log_level": 0})
    producer.init_transactions(60)
    for finish, end, wanted in (producer.abort_transaction, 3, "old"), (producer.commit_transaction, 5, "new"):
        producer.begin_transaction()
        producer.produce("txn", "new", "k")
        assert producer.flush(60) == 0 and index.get("k")["value"] == "old"
        finish(60)
        assert api.get("/topics/txn/keys/k")["readUpTo"] == [end]
        assert index.get("k")["value"] == wanted


def test_a_commit_is_seen_at_once(api: Api) -> None:
    indexed(api, "commits", 3)
    check_commits([api], "commits")


def test_a_look_up_waits_for_an_offset(api: Api) -> None:
    index = indexed(api, "awaited")
    put(api, "awaited", {"k": "old"})
    with ThreadPoolExecutor() as pool:
        waiting = pool.submit(index.get, "k", wait_for={0: 1})
        assert "offset 1" in api.get("/topics/awaited/keys/k", waitFor="0:1", timeoutMs=50, status=503)["message"]
        put(api, "awaited", {"k": "new"})
        assert waiting.result()["value"] == "new"
    assert command(api, "get", "awaited", "k", "--wait-for", "0:1") == "new\n"
    for wrong in "1:0", "0", "0:-1", "":
        api.get("/topics/awaited/keys/k", waitFor=wrong, status=400)


def test_ranges_of_numbers_are_in_numeric_order(api: Api) -> None:
    for name, size, setting in ("int", 4, "auto"), ("long", 8, "long"):
        create(api, name, 2, "strom.index=key", f"strom.key.format={setting}")
        index, end = index_of(api, name, key_format=None if setting == name else name), 1 << 8 * size - 1
        numbers = [-end, -300, -2, -1, 0, 1, 256, 58884868, end - 1]
        put(api, name, {n.to_bytes(size, "big", signed=True): "v" for n in numbers} | {"other": "v"})
        assert column(index.get_many(numbers), "key") == numbers
        for first, last in (-300, 256), (None, -2), (-1, None), (1, None), (None, 0), (2, 3):
            wanted = [n for n in numbers if (first is None or first <= n) and (last is None or n <= last)]
            assert column(index.range(first, last), "key") == wanted
        keys, page = [], {"cursor": ""}
        while page["cursor"] is not None:
            page = api.get(f"/topics/{name}/keys", keyFormat=name, to=end - 1, limit=1, cursor=page["cursor"])
            keys += column(page["records"], "key")
        assert keys == numbers
    assert command(api, "get", "long", "--from", "-2", "--to", "0", "--format", "%k ") == "-2 -1 0 "
    assert column(index_of(api, "int").range("o", "other"), "key") == ["other"]
    for query in {"from": 1, "to": -1}, {"from": 2, "to": 1}, {"from": "x"}, {"prefix": 1}:
        api.get("/topics/long/keys", status=400, **query)


def test_fields_are_found_in_arrays_and_headers(api):
    index, long = indexed(api, "fields", 1, "key,value.items.sku,headers.trace.id"), "é" * 100
    put(api, "fields", {"a": {"items": [{"sku": long}, {"sku": 7}]}, "b": {"items": {"sku": "7"}}, "c": '{"items":'})
    put(api, "fields", {"d": {"items": {"sku": None}}}, headers={"trace.id": "7"})
    with pytest.raises(LookupFailed, match="cannot be decoded"):
        list(index.find("value.items.sku", 7))
    index = index_of(api, "fields", partial=True)
    for value, keys in (7, "ab"), (long, "a"), (long + "x", ""), ("null", ""):
        assert list(table(index.find("value.items.sku", value))) == list(keys)
    assert list(table(index.find("headers.trace.id", 7))) == ["d"]


def test_schemas_decode_values_and_fields_and_encode_keys(api):
    indexed(api, "typed", 1, "key,value.after.id")
    index = index_of(api, "typed", partial=True)
    row = {"type": "record", "name": "Row", "fields": [{"name": "id", "type": ["null", "long"]}]}
    _, key = register(api, "typed-key", '"long"')
    _, avro = register(api, "typed-value", row | {"name": "Change", "fields": [{"name": "after", "type": ["null", row]}]})
    put(api, "typed", {key + b"\x02": avro + b"\x02\x02\x0e", "unknown": b"\0\0\0\1\0x", "cut": avro + b"\x02"})
    assert column(index.find("value.after.id", 7), "key") == [1]
    text = 'syntax = "proto3"; message M { R after = 1; } message R { int64 id = 1; }'
    put(api, "typed", {"p": register(api, "p", text, "PROTOBUF")[1] + b"\0\x0a\x02\x08\x07",
                       "j": register(api, "j", "{}", "JSON")[1] + b'{"after":{"id":7}}'})
    assert column(index.find("value.after.id", 7), "key") == [1, "j", "p"]
    record = api.get("/topics/typed/keys/1", keyFormat="schema")["record"]
    assert record["valueEncoding"] == "schema" and record == index_of(api, "typed", key_schema=True).get(1)
    assert api.get("/topics/typed/keys/p")["record"]["valueEncoding"] == "schema"
    words = "--key-format", "schema", "--decode", "--registry", f"http://{api.broker.admin}"
    assert json.loads(command(api, "get", "typed", "1", *words)) == record["value"]
    api.get("/topics/typed/keys/true", keyFormat="schema", status=400)


def test_a_path_goes_through_unions_and_skips_no_field(api):
    def record(name, **fields):
        return {"type": "record", "name": name, "fields": [{"name": field, "type": kind} for field, kind in fields.items()]}

    index = indexed(api, "owners", 1, "key,value.owner.id")
    owners = [record("Firm", id="string"), record("Club", id="string"), record("Person", passport=record("Passport", id="string"))]
    _, avro = register(api, "owners-value", record("Thing", owner=owners))
    put(api, "owners", {name: avro + bytes([2 * branch]) + b"\x027" for branch, name in enumerate(("firm", "club", "person"))})
    assert column(index.find("value.owner.id", 7), "key") == ["club", "firm"]


def test_the_command_prints_values_and_fails_for_a_missing_key(api):
    index = indexed(api, "cli", 1, "key,headers.h")
    put(api, "cli", {"a": "1", "ab": "2", "b": "3"}, headers={"h": "x=y"})
    assert index.get("b") and command(api, "get", "cli", "b", "a") == "3\n1\n"
    assert command(api, "get", "cli", "--prefix", "a") == "a\t1\nab\t2\n"
    assert command(api, "get", "cli", "--by", "headers.h=x=y", "--count", "2", "--format", "%k ") == "a ab "
    assert json.loads(command(api, "get", "cli", base64_of(b"b"), "--key-format", "base64", "--json"))["readUpTo"] == [3]
    said = command(api, "get", "cli", "nope", "a", code=1)
    assert said.startswith("1\n") and "not found in topic cli: nope" in said
    assert "strom.index=key,value.x" in command(api, "get", "cli", "--by", "value.x=1", code=1)


def test_the_command_takes_any_topic_and_key_behind_two_dashes(api):
    index = indexed(api, "transactions")
    put(api, "transactions", {"-1": "a", "-2": "b"})
    assert index.get("-2") and command(api, "get", "--", "transactions", "-1", "-2") == "a\nb\n"


def test_mistakes_are_named(api):
    create(api, "plain")
    indexed(api, "strict")
    assert "strom.index" in api.get("/topics/plain/keys/k", status=409)["advice"]
    api.get("/topics/absent/keys/k", status=404)
    api.get("/topics/strict/keys", field="value.x", value="1", status=409)
    for query in {"field": "value.x"}, {"cursor": "!"}, {"prefix": "!", "keyFormat": "base64"}, {"keyFormat": "schema"}:
        api.get("/topics/strict/keys", status=400, **query)
    assert "value.FIELD=VALUE" in command(api, "get", "strict", "--by", "customer=7", code=64)
    api.get("/topics/strict/keys/%FF", status=400)
    for body in {}, {"keys": [1]}, {"keys": ["k"] * 1001}, {"keys": [], "more": 1}:
        api.post("/topics/strict/keys", body, status=400)
    for wrong in "value.a", "key,value", "key,key", "key,value.*", "true":
        assert "value.FIELD" in command(api, "config", "set", "--topic", "plain", f"strom.index={wrong}", code=1)


def test_a_masked_field_is_neither_shown_nor_searched(api):
    index = indexed(api, "cards", 1, "key,value.card.number,value.card.bank")
    put(api, "cards", {"k": {"card": {"number": "4111", "bank": "b"}}})
    assert table(index.find("value.card.bank", "b")) == {"k": {"card": {"number": "***", "bank": "b"}}}
    assert api.get("/topics/cards/keys/k", valueEncoding="base64")["record"]["masked"] == ["value"]
    api.get("/topics/cards/keys", field="value.card.number", value="4111", status=403)
    create(api, "secrets", 1, "strom.index=key")
    for path in "/topics/secrets/keys/k", "/topics/secrets/keys":
        api.get(path, status=403)


def test_a_field_on_the_way_of_a_mask_is_not_searched(api):
    index = indexed(api, "wide", 1, "key,headers.login,value.text,value.text.string")
    put(api, "wide", {"k": {"text": '{"pin":1}'}}, headers={"login": '{"pin":1}'})
    assert "pin" not in json.dumps(index.get("k"))
    for field in "headers.login", "value.text", "value.text.string":
        api.get("/topics/wide/keys", field=field, value='{"pin":1}', status=403)


def test_the_quota_for_fetches_applies(api):
    index = indexed(api, "limited")
    put(api, "limited", {"k": "x" * 900})
    assert index.get("k")
    api.patch("/quotas", {"entity": {"user": None}, "quotas": {"consumer_byte_rate": 10}})
    until(lambda: api.send("GET", "/topics/limited/keys/k")[0] == 429, "the quota")
