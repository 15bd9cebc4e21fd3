"""`strom.api.masked.fields`."""

import json

from . import column, create, read_all, register, served, write


def world():
    return served("strom.api.masked.fields=pay*:value.card.number,pay*:key,headers.authorization")


def fill(api, topic, secret):
    card = {"type": "record", "name": "Card", "fields": [{"name": "number", "type": "string"}]}
    union = {"type": "record", "name": "P", "fields": [{"name": "card", "type": [card | {"name": "Gift"}, card]}]}
    _, avro = register(api, "a", union)
    _, proto = register(api, "p", 'syntax = "proto3"; message M { string other = 1; }', "PROTOBUF")
    texts = [b'{"card":{"number":"@","kind":"visa"}}', b'{"c\\u0061rd": {"NUMBER":@,"number":[@]},"card":1}',
             b'[{"card":[[{"number":{"a":@}}]]}]', b'{"card.number":@}', b'{"card":"{\\"number\\":@}"}',
             b'{"card":{"number":@}', b"@", b"\xff@", b"\0\0\0\1\0@", avro + b"\x02\x08@", avro + b"@",
             proto + b"\x00\x12\x04@", proto + b"\x00\x0a\x04@\x0a\x01x"]
    path = create(api, topic)
    write(api, topic, [{"key": secret, "value": text.replace(b"@", secret), "timestamp": 1,
                        "headers": [("Authorization", secret)]} for text in texts])
    return path


def test_no_answer_depends_on_a_masked_field(api):
    one, other, plain = fill(api, "pay1", b"4111"), fill(api, "pay2", b"5222"), fill(api, "open", b"4111")
    filters = ["card.number < 5000", "value contains '41'", "card matches '41'", "key = 4111", "card.Card.number = 4111"]
    queries = [{"filter": text} for text in filters] + [{"search": "4111"}, {"previewBytes": 21}]
    queries += [{"fields": "key, value, card, card.number, headers.Authorization"}]
    queries += [{"keyEncoding": each, "valueEncoding": each} for each in ("auto", "text", "json", "base64", "schema")]
    for query in queries:
        shown = api.get(one, **query)["records"]
        assert shown == read_all(api, other, **query) != read_all(api, plain, **query), query
        assert "4111" not in json.dumps(shown)
    assert read_all(api, plain, filter="headers.Authorization = 4111") == []
    record = api.get("/topics/pay1/partitions/0/records/0")
    assert record["value"] == {"card": {"number": "***", "kind": "visa"}} and record["valueSize"] is None
    assert record["masked"] == ["key", "value", "headers"] and "masked" in api.post(one, record, status=400)["message"]
    assert column(read_all(api, one, filter="card.kind = 'visa'"), "offset") == [0]
    for part in ("key", "value"):
        api.get(f"/topics/pay1/partitions/0/records/0/{part}", status=403)
