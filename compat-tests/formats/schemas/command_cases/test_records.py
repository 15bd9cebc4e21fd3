"""Records that do not fit, registries that fail, and the choice of a schema."""

import json

from ..registry import Refusal
from .user import ORDER, User


def framed(number, payload):
    return b"\0" + number.to_bytes(4, "big") + payload


def test_every_output_format_decodes(user):
    user.registry.add("formats-value", ORDER)
    user.registry.add("formats-key", '"string"')
    user.writes("formats", (framed(2, b"\2a"), framed(1, b"\2"), []), (b"b", b"text", []), (b"c", None, []))
    assert user.sees("consume", "formats", "--decode") == '{"id":1}\ntext\n\n'
    assert user.sees("consume", "formats", "--decode", "--format", "%k=%s %S;") == '"a"={"id":1} 6;b=text 4;c= -1;'
    assert user.sees("consume", "formats", "--decode", "-K", "=") == '"a"={"id":1}\nb=text\nc=null\n'
    assert user.sees("consume", "formats", "--decode-only", "key", "-c", "1", "-K", "=") == '"a"=\0\0\0\0\1\2\n'
    first, *rest = user.reads("consume", "formats", "--decode", "--json")
    plain = user.reads("consume", "formats", "--json")
    decoded = {"key": "a", "keySchema": {"id": 2}, "value": {"id": 1}, "valueSchema": {"id": 1}}
    assert [first, *rest] == [plain[0] | decoded, *plain[1:]]


def test_a_record_that_cannot_be_decoded_is_named_and_printed(user):
    user.registry.add("a", ORDER)
    user.registry.add("b", "{", references=[])
    user.registry.add("c", '"Gone"', references=[{"name": "Gone", "subject": "gone", "version": 1}])
    bad = [(framed(1, b"\x80"), []), (framed(77, b""), []), (framed(77, b""), []), (framed(2, b""), []),
           (framed(3, b""), []), (b"\2", [("__value_schema_id", b"x")]), (b"\2", [("__value_schema_id", b"\1" * 17)])]
    user.writes("flawed", *[((5).to_bytes(8, "big"), *each) for each in [*bad, (framed(1, b"\2"), [])]])
    output, errors = user.run("consume", "flawed", "--decode", "--json", code=1)
    reasons = ["field id", "no schema with id 77", "no schema with id 77", "line 1, column 2", "subject gone",
               "has no GUID", "no schema with GUID 01010101-0101-0101-0101-010101010101"]
    for offset, (line, reason) in enumerate(zip(errors.splitlines(), reasons)):
        assert f"partition 0, offset {offset}: the value is not decoded: " in line and reason in line, line
    assert "7 records could not be decoded" in errors and json.loads(output.splitlines()[7])["value"] == {"id": 1}
    assert len(user.registry.requests) == len(set(user.registry.requests)), user.registry.requests
    user.sees("produce", "flawed-copy", "--schema", "--json", input=output)
    assert user.finds("flawed-copy") == user.finds("flawed")


def test_a_group_stays_at_the_record_for_which_the_registry_failed(user):
    def fail(path, _):
        if path.endswith("/2"):
            raise Refusal(503, "Service Unavailable")

    user.registry.add("a", '"int"')
    user.registry.add("b", '"long"')
    user.writes("outage", *[(None, framed(number, bytes([2 * n])), []) for n, number in enumerate((1, 1, 2, 1))])
    user.registry.guard = fail
    for words in ((), ("--follow",), ("--group", "outage")):
        output, errors = user.run("consume", "outage", "--decode", *words, code=1)
        assert output == "0\n1\n" and "503" in errors, (output, errors)
    user.registry.guard = lambda *_: None
    assert user.run("consume", "outage", "--decode", "--group", "outage")[0] == "2\n3\n"
    assert user.run("consume", "outage", "--decode", registry=user.registry.url + "/wrong", code=1)[0] == ""


def test_references_are_fetched_once_also_in_a_cycle(user):
    def add(subject, **properties):
        schema = {"type": "object", "properties": {name: {"$ref": other} for name, other in properties.items()}}
        references = [{"name": other, "subject": other, "version": 1} for other in properties.values()]
        return user.registry.add(subject, json.dumps(schema), "JSON", references)

    numbers = [add("a.json", b="b.json"), add("b.json", a="a.json"), add("c.json", a="a.json", b="b.json")]
    user.registry.deleted.add(("b.json", 1))
    user.writes("cycle", *[(None, framed(number, b'{"a":{}}'), []) for number in numbers * 2])
    assert user.sees("consume", "cycle", "--decode") == '{"a":{}}\n' * 6
    assert len(user.registry.requests) == 5, user.registry.requests


def test_the_options_choose_the_schema(user):
    for subject, schema in (("chosen-value", '"int"'), ("chosen-value", '"long"'), ("other", ORDER)):
        user.registry.add(subject, schema)
    user.sees("produce", "chosen", "--schema", "-K", "\t", input="a\t1\n")
    user.sees("produce", "chosen", "--schema-version", "1", "--key-schema-id", "2", "--key", "3", input="1\n")
    user.sees("produce", "chosen", "--subject", "other", "--empty-is-null", "-H", "a=b", input='{"id":1}\n\n')
    user.sees("produce", "chosen", "--key-subject", "other", "-K", "\t", input='{"id":1}\ttext\n')
    assert user.finds("chosen") == [
        (b"a", framed(2, b"\2"), []), (framed(2, b"\6"), framed(1, b"\2"), []), (None, framed(3, b"\2"), [("a", b"b")]),
        (None, None, [("a", b"b")]), (framed(3, b"\2"), b"text", [])]
    assert user.run("produce", "--version", "chosen")[0].startswith("strom ")
    user.is_told("'unwritten-value' not found", "produce", "unwritten", "--schema")
    user.is_told("no Protobuf message Order", "produce", "unwritten", "--subject", "other", "--message", "Order")
    assert "unwritten" not in user.sees("topic", "list")


def test_a_line_that_does_not_fit_stops_the_command_after_those_before_it(user):
    user.registry.add("stopped-value", ORDER)
    errors = user.is_told("line 3: the value does not fit the schema with id 1: field id: ", "produce", "stopped",
                          "--schema", input='\ufeff{"id":1}\r\n\r\n{"id":"x"}\r\n{"id":4}\r\n'.encode("utf-16-le"))
    assert "1 records were written before" in errors and "line 2: empty lines are skipped" in errors, errors
    user.is_told("line 1: the value is not valid JSON at its column 2", "produce", "stopped", "--schema", input="{\n")
    user.is_told("--empty-is-null", "produce", "stopped", "--schema", "-K", ":", input="a:\n")
    assert user.sees("consume", "stopped", "--decode") == '{"id":1}\n'


def test_edited_records_keep_their_schemas_unless_options_name_others(user):
    user.registry.add("nullable", '["null", "long"]')
    user.registry.add("edited-value", '"int"')
    stale = {"headers": [{"name": "__value_schema_id", "value": "stale"}]}
    lines = [{"value": None, "valueSchema": {"id": 1}}, {"value": None}, {"value": 1, "key": "k"} | stale,
             {"value": "text", "valueSchema": None}, {"value64": "/w=="}]
    user.sees("produce", "edited", "--records", "--schema", input="".join(json.dumps(line) + "\n" for line in lines))
    user.sees("produce", "edited", "--records", "--schema-id", "2", input='{"value":1,"valueSchema":{"id":99}}')
    values = [framed(1, b"\0"), None, framed(2, b"\2"), b"text", b"\xff", framed(2, b"\2")]
    assert [(value, headers) for _, value, headers in user.finds("edited")] == [(value, []) for value in values]
    for line, words in (('{"value":1,"valueSchema":{"id":99}}', "line 1: the registry has no schema with id 99"),
                        ('{"value":1,"valueSchema":1}', "line 1: the field valueSchema is not")):
        user.is_told(words, "produce", "edited", "--records", "--schema", input=line)
    printed = user.sees("consume", "edited", "--decode", "--json")
    assert "--schema encodes it" in user.run("produce", "forgotten", "--json", input=printed, code=1)[1]


def test_long_keys_cost_few_requests_and_keep_their_bytes(user: User) -> None:
    user.registry.add("other", '"long"')
    numbers = [n << 24 | 0x828304 for n in range(1, 501)]
    user.sees("produce", "longs", "--key-format", "long", "-K", ":", input="".join(f"{n}:v\n" for n in numbers))
    assert [key for key, _, _ in user.finds("longs")] == [n.to_bytes(8, "big") for n in numbers]
    output, remarks = user.run("consume", "longs", "--decode", "--json", code=0)
    assert output == user.sees("consume", "longs", "--json")
    assert remarks.count("\n") == 1 and "may be numbers or UUIDs" in remarks, "the first key fits the other topic's schema"
    assert len(user.registry.requests) < 10, user.registry.requests
    user.sees("produce", "longs-copy", "--json", input=user.sees("consume", "longs", "--key-format", "long", "--json"))
    assert user.finds("longs-copy") == user.finds("longs")
    user.is_told("line 1: the key 'x' is not a whole number", "produce", "longs", "--key-format", "int", "--key", "x", input="v\n")


def test_a_condition_on_a_field_asks_for_decoding(user: User) -> None:
    user.writes("undecoded", (None, framed(user.registry.add("undecoded-value", ORDER), b"\2"), []))
    output, errors = user.run("consume", "undecoded", "--where", "id = 1", code=1)
    assert not output and "needs --decode" in errors
    for option in ("--fields", "id"), ("--where", "id is null"):
        assert user.run("consume", "undecoded", *option, code=1) == ("", errors)
    assert user.sees("consume", "undecoded", "--where", "id = 1", "--fields", "id", "--decode") == '{"id":1}\n'
