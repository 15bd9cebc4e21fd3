"""`strom table load`, `read` and `describe`. The Python package judges what a load has written."""

import gzip
import json
from datetime import date
from decimal import Decimal

import pytest
from lib.commands import run, said, strom
from lib.keyed import caught_up
from lib.records import create, register, served, write
from lib.rows import EVERY_TYPE, Topic, of_every_type, read, tuples
from lib.tables import consumed, open_transaction
from strom import write as write_rows

CLEAN = "id,town,price,zip,day\n9007199254740993,Köln,1234.50,01067,2026-04-03\n2,\"a, b\",0.10,80331,2026-12-31\n"
ROWS = [(2, "a, b", Decimal("0.10"), "80331", date(2026, 12, 31)), (9007199254740993, "Köln", Decimal("1234.50"), "01067", date(2026, 4, 3))]
GERMAN = "Umsatz 2026;;;;\r\n;;;;\r\nid;town;price;zip;day\r\n9007199254740993;Köln;1.234,50;01067;03.04.2026\r\n\r\n2;a, b;0,10;80331;31.12.2026\r\n"
OBJECTS = ['{"id": 9007199254740993, "town": "Köln", "price": 1234.50, "zip": "01067", "day": "2026-04-03"}',
           '{"id": 2, "town": "a, b", "price": 0.10, "zip": "80331", "day": "2026-12-31"}']
VARIANTS = {
    "clean": (CLEAN.encode(), []),
    "marked": (CLEAN.encode("utf-8-sig"), []),
    "utf16": (GERMAN.replace(";", "\t").encode("utf-16"), []),
    "german": (GERMAN.encode("cp1252"), ["--encoding", "windows-1252"]),
    "dos": (GERMAN.encode("cp850"), ["--encoding", "cp850"]),
    "packed": (gzip.compress(CLEAN.encode()), []),
    "american": (CLEAN.replace("2026-04-03", "4/3/2026").replace("2026-12-31", "12/31/2026").replace("1234.50", '"1,234.50"').encode(), []),
    "french": (GERMAN.replace("1.234", "1\u202f234").replace("03.04.2026", "03/04/2026").replace("31.12.2026", "31/12/2026").encode(), []),
    "named": (CLEAN.replace("2026-04-03", "3 Apr 2026").replace("2026-12-31", '"December 31, 2026"').encode(), []),
    "array": (("[\n" + ",\n".join(OBJECTS).replace(', "', ',\n "') + "\n]").encode(), []),
    "lines": ("\n".join(OBJECTS).encode(), []),
}


def load(api, topic, text, *options, code=0):
    return strom(api.broker, "table", "load", topic, "-", *options, text=text, code=code)


def rows(api, topic, *columns):
    return sorted(tuples(read(api, topic, *columns)))


@pytest.mark.parametrize("name", VARIANTS)
def test_a_file_as_people_save_it_gives_the_rows_of_the_clean_one(api, name, tmp_path):
    data, options = VARIANTS[name]
    (tmp_path / "file").write_bytes(data)
    assert "created, 2 rows loaded" in strom(api.broker, "table", "load", name, str(tmp_path / "file"), "--primary-key", "id", *options)
    assert rows(api, name, "id", "town", "price", "zip", "day") == ROWS


def test_a_table_in_json_schema_takes_names_with_blanks_again_and_again(api):
    for number in 1, 2:
        load(api, "blanks", json.dumps({"Unit price": number, "box": {"net weight": 5}}), "--format", "json")
    printed = strom(api.broker, "table", "read", "blanks", "--json").splitlines()
    assert sorted(printed) == [f'{{"Unit_price":{number},"box":{{"net_weight":5}}}}' for number in (1, 2)]


@pytest.mark.parametrize("data, words", [
    (GERMAN.encode("cp1252"), "line 4: the text is not UTF-8"), (b"PAR1\x15\x04", "strom.write"), (b"PK\3\4", "Save its table as CSV"),
    (b'a,b\n1,"1,234"\n', "--decimal"), (b"1,tea\n2,cake\n", "--header"), (b"a,b\n1,2\n3\n4,5\n", "line 3, column 2"),
    (b'a,b\n1,"x' + b"y\n" * (3 << 20), "line 2: the row has more than 4 MiB"), (b'[{"a": 1},\n{"a": }]', "line 2"),
    (gzip.compress(CLEAN.encode())[:-12], "cannot read"), (b"", "no header"),
    (b"Growth %,Growth\n1,2\n", "would both be named Growth"), (b"tags\na;b\nc;d\n", "--skip-lines 0"),
], ids=range(12))
def test_a_file_that_leaves_a_doubt_is_refused_with_its_cause(api, data, words, tmp_path):
    (tmp_path / "file").write_bytes(data)
    assert words in strom(api.broker, "table", "load", "refused", str(tmp_path / "file"), code=1)
    api.get("/topics/refused", status=404)


def test_a_dry_run_shows_the_types_and_guesses_no_date(api):
    text = "Größe (cm),day,n\n1.5,03/04/2026,1\n"
    printed = said(api.broker, "table", "load", "dry", "-", "--dry-run", "--type", "n=double", text=text)
    assert [line.split()[:2] for line in printed.splitlines()[1:4]] == [["Groesse_cm", "decimal(18,2)"], ["day", "string"], ["n", "double"]]
    assert "--dates dmy" in printed
    api.get("/topics/dry", status=404)


def test_blanks_empty_texts_and_infinities_are_not_lost_in_silence(api):
    assert "--keep-blanks" in said(api.broker, "table", "load", "trimmed", "-", text="a,b\n x ,inf\n")
    load(api, "trimmed", 'a,b\n y ,1\n"",\n', "--keep-blanks")
    assert tuples(read(api, "trimmed", "a", "b")) == [("x", float("inf")), (" y ", 1), ("", None)]
    assert "does not fit the type double" in load(api, "trimmed", "b\n9007199254740993\n", code=1)
    load(api, "single", "name\nSmith, John\nDoe, Jane\n", "--skip-lines", "0")
    assert rows(api, "single", "name") == [("Doe, Jane",), ("Smith, John",)]


def test_python_names_columns_as_the_command_does(api):
    names = ["Größe (cm)", "1st", "prix été", "__x", "a_b", "цена"]
    load(api, "by-command", json.dumps(dict.fromkeys(names, 1)))
    with pytest.warns(UserWarning, match="Groesse_cm"):
        write_rows(api.url, "by-python", [dict.fromkeys(names, 1)])
    assert strom(api.broker, "table", "read", "by-python") == strom(api.broker, "table", "read", "by-command")


def test_a_load_behind_an_open_transaction_says_so(api):
    load(api, "hidden", "n\n1\n")
    with open_transaction(api, "hidden", [{"value": consumed(api.broker, "hidden")[0].value()}]):
        assert "strom txn abort" in said(api.broker, "table", "load", "hidden", "-", text="n\n2\n")
    assert "warning" not in said(api.broker, "table", "load", "hidden", "-", text="n\n3\n")


def test_a_read_names_the_masked_columns_that_it_leaves_out():
    with served("strom.api.masked.fields=cards:value.number", "transaction.state.log.num.partitions=1") as api:
        load(api, "cards", "id,number\n1,hush\n")
        done = run(api.broker, "table", "read", "cards", code=0)
        assert done.stdout == "id\n1\n" and "number" in done.stderr


def test_a_load_that_fails_late_changes_nothing(api):
    load(api, "whole", "id,text\n0,old\n", "--primary-key", "id")
    many = "id,text\n" + "".join(f"{n},new\n" for n in range(10_001))
    assert 'line 10003, column id: "x" does not fit the type long' in load(api, "whole", many + "x,y\n", code=1)
    assert "line 10003" in load(api, "whole", many + "-1," + "y" * (2 << 20), code=1)
    assert "line 10003" in load(api, "undone", many + "1," + "y" * (2 << 20), code=1)
    assert "the table has no column other" in load(api, "whole", "id,other\n1,2\n", code=1)
    api.get("/topics/undone", status=404)
    load(api, "whole", "id,text\n1,last\n")
    assert rows(api, "whole", "id", "text") == [(0, "old"), (1, "last")]
    assert "created" in load(api, "undone", "n\n1\n")


def test_a_load_that_no_transaction_could_hold_says_so():
    with served("transaction.max.timeout.ms=1000", "transaction.state.log.num.partitions=1") as api:
        load(api, "first", "n\n1\n", "--no-transaction")
        complaint = load(api, "slow", "n\n" + "1\n" * 1_000_000, code=1)
        assert "transaction" in complaint
        api.get("/topics/slow", status=404)


def test_an_empty_topic_gets_a_schema_and_plain_json_stays_plain(api):
    create(api, "blank", 3)
    load(api, "blank", "id,unit price\n1,2.5\n1,3.5\n", "--primary-key", "id", "--last-row-wins", "--format", "plain-json")
    assert json.loads(consumed(api.broker, "blank")[-1].value()) == {"id": 1, "unit price": 3.5}
    assert strom(api.broker, "table", "read", "blank", "--columns", "id").split() == ["id", "1"]
    create(api, "used")
    write(api, "used", [b"text"])
    assert "schema infer" in load(api, "used", "n\n1\n", code=1)


@pytest.mark.parametrize("form", ["csv", "json"])
def test_loading_what_was_read_gives_the_same_rows(api, form):
    of_every_type(api, f"all-{form}")
    Topic(api, f"copy-{form}", {"id": "long"} | {column: ["null", kind] for column, (kind, _) in EVERY_TYPE.items()})
    load(api, f"copy-{form}", strom(api.broker, "table", "read", f"all-{form}", f"--{form}"))
    original, copy = (read(api, f"{name}-{form}", "id", *EVERY_TYPE).sort_by("id").to_pylist() for name in ("all", "copy"))
    assert copy == original and len(copy) == 300


def test_text_stays_text_in_a_spreadsheet_and_a_terminal(api):
    texts = ["=1+1", "'@a", "", " b", 'c,"d"\ne', "\x1b[2J", "NULL"]
    load(api, "texts", json.dumps([{"n": n, "text": text} for n, text in enumerate(texts)]))
    exported = strom(api.broker, "table", "read", "texts")
    assert exported.splitlines()[:3] == ["n,text", "0,'=1+1", "1,''@a"]
    load(api, "texts-copy", exported)
    assert rows(api, "texts-copy", "n", "text") == list(enumerate(texts))
    assert "\x1b" not in strom(api.broker, "table", "read", "texts", "--aligned")


def test_a_read_has_the_current_rows_with_a_filter_and_a_limit(api):
    def ids(*options):
        return sorted(json.loads(line)["id"] for line in strom(api.broker, "table", "read", "stock", "--json", *options).splitlines())

    load(api, "stock", "id,n\n" + "".join(f"{n % 10},{n}\n" for n in range(20)), "--primary-key", "id", "--partitions", "3", "--last-row-wins")
    assert ids() == list(range(10)) and ids("--where", "n < 12") == [0, 1] and len(ids("--limit", "7")) == 7
    assert strom(api.broker, "table", "read", "stock", "--limit", "0") == "id,n\n"
    assert "prize" in strom(api.broker, "table", "read", "stock", "--where", "prize > 1", code=1)
    described = strom(api.broker, "table", "describe", "stock")
    assert described.splitlines()[1].split() == ["id", "long", "yes"] and "3 partitions" in described


def test_a_merged_table_takes_a_file_through_its_input(api):
    load(api, "sums", "id,n\n1,2\n1,3\n", "--primary-key", "id", "--config", "strom.merge=aggregate:sum(n)")
    assert strom(api.broker, "table", "read", "sums") == "id,n\n1,5\n"
    assert "sums__in" in strom(api.broker, "table", "describe", "sums")


def test_produce_and_consume_point_to_the_table_commands(api):
    create(api, "pointed")
    assert "strom table load pointed" in run(api.broker, "produce", "pointed", text='[\n{"a": 1}\n]\n', code=0).stderr
    assert "strom table read pointed" in run(api.broker, "consume", "pointed", "--format", "csv", code=64).stderr


def test_a_missing_import_of_a_proto_file_is_named_with_its_commands(api, tmp_path):
    (tmp_path / "money.proto").write_text(money := 'syntax = "proto3"; message Money { int64 cents = 1; }')
    (tmp_path / "order.proto").write_text('syntax = "proto3"; import "money.proto"; message Order { Money price = 1; }')
    command = ("schema", "add", "order-value", str(tmp_path / "order.proto"), "--registry", api.url)
    assert "--reference money.proto=money.proto" in strom(*command, code=1)
    register(api, "money.proto", money, "PROTOBUF")
    assert "version 1" in strom(*command, "--reference", "money.proto=money.proto")


def test_exported_sums_fill_a_new_table_and_are_added_to_old_ones_only_on_request(api):
    def create_with(name, function, text):
        load(api, name, text, "--primary-key", "id", "--config", f"strom.merge=aggregate:{function}(n)")
        caught_up(api, name)

    create_with("totals", "SUM", "id,n\n1,2\n1,3\n")
    exported, frame = strom(api.broker, "table", "read", "totals"), read(api, "totals", "id", "n")
    create_with("totals_copy", "sum", exported)
    assert rows(api, "totals_copy", "id", "n") == [(1, 5)]
    assert "--add-to-sums" in load(api, "totals", exported, code=1)
    with pytest.raises(ValueError, match="add_to_sums=True"):
        write_rows(api.url, "totals", frame)
    load(api, "totals", exported, "--add-to-sums")
    write_rows(api.url, "totals", frame, add_to_sums=True)
    caught_up(api, "totals")
    assert rows(api, "totals", "id", "n") == [(1, 15)]
    write_rows(api.url, "totals", [], delete=[{"id": 1}])
    assert rows(api, "totals", "id", "n") == []
    create_with("peaks", "max", exported)
    load(api, "peaks", exported)


def test_a_load_that_fails_in_its_last_page_is_undone(api):
    text = "id,note\n" + "".join(f"{number},a\n" for number in range(10_000)) + "10000," + "x" * 2_000_000 + "\n"
    load(api, "late", "id,note\n-1,a\n")
    assert "line 10002" in load(api, "late", text, code=1)
    load(api, "late", "id,note\n-2,b\n")
    assert rows(api, "late", "id") == [(-2,), (-1,)]
    load(api, "late-new", text, code=1)
    assert "created" in load(api, "late-new", "other\n1\n")
