"""`strom schema`."""

import json

from ..registry import Refusal
from .user import ORDER

MONEY = json.dumps({"type": "record", "name": "Money", "fields": [{"name": "cents", "type": "long"}]})
PRICED = ORDER.replace('"long"', '"Money"')
BREAKING = ORDER.replace('"Order"', '"Order", "doc": "BREAKING"')
FILES = {
    "AVRO": '{\n  "type": "record", "name": "Cheese", "doc": "Käse 😀",\n  "fields": []\n}',
    "PROTOBUF": '// Käse 😀\nsyntax = "proto3";\nmessage Cheese {}',
    "JSON": '{\n  "type": "object",\n  "title": "Käse 😀"\n}',
}


def test_a_registry_without_contexts_is_exported(user):
    user.registry.add("orders", ORDER)
    user.registry.add("orders", MONEY)
    user.registry.deleted.add(("orders", 1))
    text = user.sees("schema", "export")
    exported = json.loads(text)
    assert exported["settings"] == [{"subject": "", "config": {"compatibilityLevel": "BACKWARD"}, "mode": "READWRITE"}]
    assert [(each["id"], each["schema"], "deleted" in each) for each in exported["schemas"]] == [(1, ORDER, True), (2, MONEY, False)]
    assert user.sees("schema", "import", "-", input=text) == "0 versions imported, 2 already there\n"
    far = {"subject": "far", "version": 1, "id": 70, "schema": PRICED}
    for entries, complaint in [
        ([far | {"id": "x"}], 'schema 1: id must be a whole number, not "x"'),
        ([far | {"references": [{"name": "Money", "subject": "money", "version": "1"}]}], "refers to version 1 of money"),
        ([far, far | {"version": 2, "schema": ORDER}], "also gives to another text"),
        ([far], "has not kept the id"),
    ]:
        user.is_told(complaint, "schema", "import", "-", input=json.dumps(entries))


def test_schemas_are_added_listed_and_shown(user):
    assert user.sees("schema", "list") == ""
    assert user.sees("schema", "add", "orders", user.saves("a.avsc", ORDER)) == "orders: version 1, id 1\n"
    added = user.reads("schema", "add", "orders", "-", "--normalize", "--json", input=MONEY)
    assert added == [{"subject": "orders", "version": 2, "id": 2}]
    assert "POST /subjects/orders/versions?normalize=true" in user.registry.requests
    assert user.sees("schema", "add", "orders", "a.avsc") == "orders: version 1, id 1\n"
    assert user.sees("schema", "list", "orders") == "VERSION  ID  TYPE\n1        1   AVRO\n2        2   AVRO\n"
    assert user.sees("schema", "get", "orders") == MONEY + "\n"
    guid = user.registry.schemas["", 1]["guid"]
    for words in (("orders", "--schema-version", "1"), ("--version", "1", "orders"), ("--id", "1"), ("--guid", guid)):
        assert user.sees("schema", "get", *words) == ORDER + "\n"
    assert user.reads("schema", "get", "orders", "--version=1", "--json") == [
        {"subject": "orders", "version": 1, "id": 1, "guid": guid, "type": "AVRO", "references": [], "schema": ORDER}]
    user.is_told(f"--registry {user.registry.url}` shows all subjects", "schema", "get", "other")
    user.is_told("40403: Schema not found", "schema", "get", "--id", "9")


def test_a_subject_can_have_any_name(user):
    names = sorted(["a/b.proto", "100%", "a%2Fb", "two words", "a?b#c&d+e", "käse", ":.test:orders"])
    for name in names:
        user.sees("schema", "add", name, "-", input=ORDER)
    assert user.reads("schema", "list", "--json") == [names] == [sorted(user.registry.subjects)]
    assert user.sees("schema", "list", "--prefix", "a/") == "a/b.proto\n"
    assert user.reads("schema", "delete", *names, "--json") == [names]


def test_references_are_resolved_in_the_context_of_their_schema(user):
    user.registry.add("money", '"string"')
    user.registry.add(":.test:money", MONEY)
    user.is_told("Money", "schema", "add", ":.test:orders", "-", input=PRICED)
    user.sees("schema", "add", ":.test:orders", "-", "--reference", "Money=money", input=PRICED)
    [shown] = user.reads("schema", "get", ":.test:", "--id", "2", "--json")
    assert shown["references"] == [{"name": "Money", "subject": "money", "version": 1}]
    user.sees("produce", "contexts", "--subject", ":.test:orders", input='{"id": {"cents": 1}}\n')
    assert user.finds("contexts") == [(None, b"\0\0\0\0\2\2", [])]
    user.is_told("version 7 of subject money", "schema", "add", "x", "-", "--reference", "Money=money:7", input=PRICED)


def test_a_file_is_the_same_schema_however_it_was_saved(user):
    for kind, text in FILES.items():
        windows = "\ufeff" + text.replace("\n", "\r\n") + "\r\n"
        variants = [windows.encode(), windows.encode("utf-16-le"), windows.encode("utf-16-be"), text.replace("\n", "\r")]
        for content in variants:
            user.sees("schema", "add", kind, user.saves("schema.txt", content))
        [number] = user.registry.subjects[kind].values()
        stored = user.registry.schemas["", number]
        assert (stored["schema"], stored.get("schemaType", "AVRO")) == (text, kind)


def test_a_file_that_is_no_schema_is_named_and_not_sent(user):
    for name, content, words in (
        ("a.avsc", '{\r\n  "type": "record",\r\n  oops\r\n}', "a.avsc: line 3, column 3: "),
        ("a.proto", 'syntax = "proto3";\nmessage A {\n  int32 a = ;\n}', "a.proto: line 3, column 13: "),
        ("a.json", '{"type": "object",}', "a.json: line 1, column 19: "),
        ("a.json", '{"type": "string"}', "--type avro or --type json"),
        ("a.json", json.dumps({"schema": ORDER}), "--type avro or --type json"),
        ("a.avsc", ORDER.encode("utf-16-le"), "byte-order mark"),
        ("a.avsc", b'{"doc":\n"K\xe4se"}', "line 2 is not valid UTF-8"),
        ("a.avsc", " \n", "a.avsc is empty"),
        ("a.avsc", " " * (5 << 20), "a.avsc: it has more than 4 MiB"),
    ):
        user.is_told(words, "schema", "add", "a", user.saves(name, content))
    assert user.registry.requests == []
    user.sees("schema", "add", "a", user.saves("a.avsc", '"unknown"'), "--unparsed")
    user.sees("schema", "add", "b", "-", "--type", "json", input='{"type": "string"}')


def test_a_check_prints_the_reasons_of_the_registry(user):
    output, errors = user.run("schema", "check", "orders", "-", input=BREAKING)
    assert output == "compatible\n" and "orders has no versions" in errors
    user.registry.add("orders", ORDER)
    assert user.sees("schema", "check", "orders", "-", input=ORDER) == "compatible\n"
    assert user.run("schema", "check", "orders", "-", input=BREAKING, code=1)[0] == "a field is gone\\x1b[2J\n"
    user.is_told("Version 5 not found", "schema", "check", "orders", "-", "--version", "5", input=ORDER)
    user.is_told("409: Schema being registered is incompatible", "schema", "add", "orders", "-", input=BREAKING)

    def compares_only_with_one_version(path, _):
        if path == "/compatibility/subjects/orders/versions":
            raise Refusal(404, "Not Found")

    user.registry.guard = compares_only_with_one_version
    output, _ = user.run("schema", "check", "orders", "-", "--json", input=BREAKING, code=1)
    assert json.loads(output) == {"compatible": False, "reasons": ["a field is gone\x1b[2J"]}


def test_files_are_compared_without_a_registry(user):
    user.saves("int.avsc", ORDER.replace("long", "int"))
    user.saves("long.avsc", ORDER)
    assert user.sees("schema", "check", "long.avsc", "--against", "int.avsc") == "compatible\n"
    output, _ = user.run("schema", "check", "long.avsc", "--against", "int.avsc", "--level", "full", code=1)
    assert output.startswith("int.avsc cannot read long.avsc: "), output
    history = ("int.avsc", "--against", "long.avsc", "--against", "int.avsc")
    user.sees("schema", "check", *history)
    user.is_told("not compatible", "schema", "check", *history, "--level", "backward-transitive")
    money = "Money=" + user.saves("money.avsc", MONEY)
    user.sees("schema", "check", user.saves("a.avsc", PRICED), "--against", "-", "--reference", money, input=PRICED)
    assert user.registry.requests == []


def test_a_deletion_is_soft_unless_it_is_permanent(user):
    for subject, schema in (("a", ORDER), ("a", MONEY), ("a", '"int"'), ("b", ORDER)):
        user.registry.add(subject, schema)
    assert user.sees("schema", "delete", "a", "--version", "latest") == "a: version 3 deleted\n"
    assert user.sees("schema", "get", "a", "--version", "3", "--deleted") == '"int"\n'
    assert user.reads("schema", "delete", "a", "--schema-version", "1", "--permanent", "--json") == [[1]]
    assert list(user.registry.subjects["a"]) == [2, 3]
    output, errors = user.run("schema", "delete", "missing", "a", code=1)
    assert output == "a: deleted\n" and "'missing' not found" in errors
    assert user.sees("schema", "list") == "b\n" and user.sees("schema", "list", "--deleted") == "a\nb\n"
    output = user.sees("schema", "delete", "a", "b", "c", "--permanent", "--if-exists")
    assert output == "a: deleted\nb: deleted\nc: does not exist\n" and not any(user.registry.subjects.values())


def test_settings_are_shown_with_their_source(user):
    def settings(*words):
        return [line.split()[1:] for line in user.sees("schema", "config", *words).splitlines()[1:]]

    assert settings("--compatibility", "none") == settings("a/b") == [["NONE", "registry"], ["READWRITE", "registry"]]
    own = settings("a/b", "--mode", "readonly", "--compatibility", "full-transitive")
    assert own == [["FULL_TRANSITIVE", "subject"], ["READONLY", "subject"]]
    user.is_told("read-only", "schema", "config", "a/b", "--compatibility", "full")
    for _ in range(2):
        assert user.reads("schema", "config", "a/b", "--unset", "compatibility", "--unset", "mode", "--json") == [{
            "compatibility": {"value": "NONE", "source": "registry"},
            "mode": {"value": "READWRITE", "source": "registry"}}]


def test_control_characters_do_not_reach_a_terminal(user):
    user.registry.add("a\x1b[2J\nb", '"string"\x1b[2J', "\x1b[2J")
    user.registry.add("terminal-value", '"string"')
    user.sees("produce", "terminal", "--schema", input='"\\u001b[2J\\u009b"\n')
    for words in (("schema", "list"), ("schema", "list", "a\x1b[2J\nb"), ("schema", "get", "--id", "1"),
                  ("consume", "terminal", "--decode"), ("consume", "terminal", "--decode", "--json")):
        shown = user.sees_on_terminal(*words)
        assert "[2J" in shown and "\x1b" not in shown and "\x9b" not in shown, shown
    assert "\x1b" not in user.is_told("\\x1b[2J", "schema", "get", "\x1b[2J")
