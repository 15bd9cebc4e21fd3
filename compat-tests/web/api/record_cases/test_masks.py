"""`strom.api.masked.fields`."""

import contextlib
import http.client
import json

from lib.api import Api
from lib.cluster import until
from lib.lookups import indexed
from lib.records import column, create, event, read_all, register, request, write

SETTINGS = ["strom.api.masked.fields=pay*:value.card.number,pay*:key,headers.authorization,"
            "ill*:value.sick,branch*:value.pay.shop.Card,branch*:value.payload",
            # Some records are stamped 1970, and a slow run lasts until the first round of retention.
            "log.retention.ms=-1"]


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


def test_a_mask_holds_under_each_name_and_tells_neither_false_nor_sizes(api: Api) -> None:
    pages = []
    for topic, secret in ("ill1", b""), ("ill2", b"\x08\1"):
        frames = [register(api, f"{topic}-value", f'syntax = "proto3"; message M {{ bool {name} = 1; int32 n = 2; }}', "PROTOBUF")[1]
                  for name in ("before", "sick", "after")]
        indexed(api, topic, 1, "key,value.after,value.n")
        write(api, topic, [{"key": "k", "value": frame + b"\0" + secret, "timestamp": 1} for frame in frames])
        path = f"/topics/{topic}/records"
        page = api.get(path)
        pages.append((page["records"], page["progress"]["bytes"], read_all(api, path, fields="before, sick, after, value")))
        assert column(page["records"]) == [{"before": "***"}, {"sick": "***"}, {"after": "***"}]
        assert not read_all(api, path, filter="before in (true, false) or sick in (true, false) or after in (true, false)")
        assert len(read_all(api, path, filter="n = 0")) == 3
        api.get(f"/topics/{topic}/keys", field="value.after", value="true", status=403)
        api.get(f"/topics/{topic}/keys", field="value.n", value="0")
    assert pages[0] == pages[1]


def test_a_mask_holds_where_a_path_may_leave_out_a_branch_or_the_payload(api: Api) -> None:
    card = {"type": "record", "name": "shop.Card", "fields": [{"name": "sick", "type": "int"}]}
    fields = [{"name": "pay", "type": ["string", card]}, {"name": "n", "type": "string"}]
    _, frame = register(api, "of-another-topic", {"type": "record", "name": "P", "fields": fields})
    connect = json.dumps({"schema": {"type": "struct", "fields": [{"field": "sick", "type": "int32"}]}, "payload": {"sick": 7}})
    for topic, value, field in ("branch", frame + b"\2\x0e\2x", "pay.sick"), ("branch2", connect, "sick"), ("ill3", connect, "payload.sick"):
        indexed(api, topic, 1, f"key,value.{field},value.n")
        write(api, topic, [{"key": "k", "value": value}])
        assert not read_all(api, f"/topics/{topic}/records", filter=f"{field} = 7"), topic
        for guess in 7, 8:
            api.get(f"/topics/{topic}/keys", field=f"value.{field}", value=guess, status=403)
    assert column(api.get("/topics/branch/keys", field="value.n", value="x")["records"]) == [{"pay": "***", "n": "x"}]


def test_a_mask_holds_in_columns_with_the_names_of_the_envelope(api: Api) -> None:
    row = {"schema": "s", "payload": "p", "sick": "yes"}
    schema = {"type": "struct", "fields": [{"field": name, "type": "string"} for name in row]}
    for topic, count in ("ill-outbox", 1), ("branch3", 0):
        indexed(api, topic, 1, "key,value.schema")
        write(api, topic, [{"key": "k", "value": json.dumps({"schema": schema, "payload": row})}])
        for condition in "schema = 's'", "payload = 'p'":
            assert len(read_all(api, f"/topics/{topic}/records", filter=condition)) == count, (topic, condition)
    assert not read_all(api, "/topics/ill-outbox/records", filter="payload contains 'sick'")
    for guess in "st":
        api.get("/topics/branch3/keys", field="value.schema", value=guess, status=403)


def test_the_cursor_of_a_look_up_does_not_tell_a_masked_field(api: Api) -> None:
    _, frame = register(api, "Visit", {"type": "record", "name": "Visit", "fields": [{"name": "ill", "type": "int", "aliases": ["sick"]}]})
    indexed(api, "ill4", 1, "key,value.ill")
    write(api, "ill4", [{"key": "a", "value": "{}"}, *({"key": key, "value": frame + b"\2"} for key in "bc")])
    right, wrong = (api.get("/topics/ill4/keys", field="value.ill", value=guess, limit=1) for guess in (1, 2))
    assert right == wrong, right


def test_a_following_reader_learns_new_names_and_defaults(api: Api) -> None:
    schema = {"type": "record", "name": "F", "fields": [{"name": "before", "type": "int"}]}
    number, _ = register(api, "ill5-value", schema)
    path = create(api, "ill5")
    with request(api, "/api/v1" + path, follow="true", fields="before, n") as stream:
        def shown() -> object:
            api.post(path, {"value": {"before": 1}, "valueSchema": {"id": number}})
            return until(lambda: json.loads(event(stream)["data"])["records"], "the record")[-1]["fields"]

        assert shown() == {"before": 1, "n": None}
        fields = [{"name": "sick", "type": "int", "aliases": ["before"]}, {"name": "n", "type": "int", "default": 7}]
        register(api, "ill5-value", schema | {"fields": fields})
        until(lambda: shown() == {"before": "***", "n": 7}, "the new version", pause=0.1)


def test_no_call_rewrites_the_schemas_of_masked_records(api: Api) -> None:
    number, _ = register(api, "ill6-value", '"int"')
    cluster, record = api.get("/session")["cluster"], {"records": [{"key": "k", "value": "v"}]}
    calls = [
        ("POST /api/v1/topics/%5Fschemas/records", record, 403), ("POST /topics/_schemas", record, 403),
        (f"POST /v3/clusters/{cluster}/topics/_schemas/records", {}, 403), ("DELETE /api/v1/topics/_schemas", None, 403),
        ("PATCH /api/v1/topics/_schemas/configs", {}, 403), ("DELETE /subjects/ill6-value", None, 200),
        ("DELETE /subjects/ill6-value?permanent=TRUE", None, 422),
        ("DELETE /contexts/./subjects/ill6-value/versions/1?permanent=true", None, 422),
        ("PUT /mode/ill6-value", {"mode": "import"}, 422), ("PUT /config/ill6-value", {"alias": ":.x:other"}, 422),
        ("POST /subjects/ill6-value/versions", {"schema": '"long"', "id": str(number)}, 422),
        ("PUT /config/ill6-value", {"compatibility": "NONE"}, 200),
    ]
    for line, body, status in calls:
        with contextlib.closing(http.client.HTTPConnection(api.broker.admin, timeout=120)) as connection:
            connection.request(*line.split(), None if body is None else json.dumps(body), {"Content-Type": "application/json"})
            answer = connection.getresponse()
            assert (answer.status, b"lift a mask" in answer.read()) == (status, status != 200), line


def test_no_new_subject_or_context_lifts_a_mask(api: Api) -> None:
    def named(subject: str, field: str) -> tuple[int, bytes]:
        return register(api, subject, f'syntax = "proto3"; message Stay {{ string {field} = 1; }}', "PROTOBUF")

    named("Stay", "sick")
    number, frame = named("Stay", "renamed")
    paths = [create(api, topic) for topic in ("ill7", "ill8")]
    for topic in "ill7", "ill8":
        write(api, topic, [frame + b"\0\x0a\3yes"])
    named("ill7-value", "renamed")
    assert [column(read_all(api, path)) for path in paths] == [[{"renamed": "***"}]] * 2
    assert number in [named(":.other:ill8-value", f"open{n}")[0] for n in range(number)]
    assert column(read_all(api, paths[1])) == ["***"]
    assert not read_all(api, paths[1], filter=f"open{number - 1} = 'yes'")


def test_a_mask_warns_of_an_id_that_a_new_schema_could_get(api: Api) -> None:
    foreign = (9999).to_bytes(5, "big") + b"\x0csecret"
    for topic, part, warns in ("foreign", "value", False), ("ill-keys", "key", False), ("ill-values", "value", True):
        path = create(api, topic)
        write(api, topic, [{part: foreign}])
        api.get(path)
        told = json.dumps(api.get("/cluster")["suggestions"])
        assert (f"topic {topic} has records with an unknown schema id" in told) == warns and "id 9999" not in told, told


def test_no_new_order_of_versions_lifts_a_mask(api: Api) -> None:
    def version(field: str) -> bytes:
        return register(api, "ill9-value", f'syntax = "proto3"; message Ward {{ {field} = 1; }}', "PROTOBUF")[1]

    path = create(api, "ill9")
    write(api, "ill9", [version("string before") + b"\0\x0a\3yes"])
    version("string sick")
    for field in "int32 before", "string sick":
        with contextlib.closing(http.client.HTTPConnection(api.broker.admin, timeout=120)) as connection:
            connection.request("DELETE", "/subjects/ill9-value")
            assert connection.getresponse().status == 200
        version(field)
    assert column(read_all(api, path)) == [{"before": "***"}]
