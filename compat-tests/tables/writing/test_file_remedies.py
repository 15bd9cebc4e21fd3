"""Each error of reading a file names a remedy. These tests follow it, and compare the rows that the table then has."""

import json
import re
import shlex

import pyarrow
import pytest
from lib.commands import said, strom
from pyarrow import parquet
from strom import write

HEAD, FIRST, SECOND = "id;amount\n", "1;1250,50\n", "2;99,90\n"
ROWS = [(1, 1250.5), (2, 99.9)]
SONGS = 'id\ttitle\tplays\n1\t"Untitled\t1\n2\tplain\t2\n3\tsingle 12"\t3\n'
#: The file, words of its error, the options that the error must name, and the rows with these options.
OPTIONS = {
    "units": (HEAD + ";EUR\n" + FIRST + SECOND, "line 2 looks like a row of units", "--skip-first-rows 1", ROWS),
    "no-units": ("n\nmany\n1\n2\n", "line 2 looks like a row of units", "--skip-first-rows 0", [("many",), ("1",), ("2",)]),
    "total": (HEAD + FIRST + SECOND + "Total;1350,40\n", "line 4 looks like a row of totals", "--skip-last-rows 1", ROWS),
    "sum": (HEAD + FIRST + SECOND + ";1350,40\n", "line 4 looks like a row of totals", "--skip-last-rows 1", ROWS),
    "no-total": ("firm,n\nShell,1\nTotal,2\n", "line 3 looks like a row of totals", "--skip-last-rows 0", [("Shell", 1), ("Total", 2)]),
    "footer": (HEAD + FIRST + SECOND + "\nSource: us\n(2 rows)\n", "line 5, column 2", "--skip-last-rows 2", ROWS),
    "comment": (HEAD + FIRST + SECOND + "# the end\n", "line 4 is a comment", "--skip-last-rows 1", ROWS),
    "error": (HEAD + FIRST + "2;#DIV/0!\n", 'line 3, column amount: "#DIV/0!"', "--null '#DIV/0!'", [ROWS[0], (2, None)]),
    "dash": (HEAD + "1;-\n" + SECOND, 'line 2, column amount: "-"', "--null -", [(1, None), ROWS[1]]),
    "text": ("id;net sum\n1;(4,25)\n2;1,5\n", "a negative number", "--type 'net sum=string'", [(1, "(4,25)"), (2, "1,5")]),
    "grouped": ("id\tn\n1\t1.200\n", 'line 2, column n: "1.200"', "--decimal ,", [(1, 1200)]),
    "fraction": ("v;n\n1.5;1.200\n", 'line 2, column n: "1.200"', "--decimal .", [(1.5, 1.2)]),
    "two-marks": ("v;n\n1.5;2,5\n", 'column v: "1.5" has a decimal point', "--decimal ,", [("1.5", 2.5)]),
    "list": ('floors,rent\n"1,2","1,250"\n', 'line 2, column floors: "1,2"', "--decimal .", [("1,2", 1250)]),
    "joined": (SONGS, "lines 2 to 4", "--no-quotes", [(1, '"Untitled', 1), (2, "plain", 2), (3, 'single 12"', 3)]),
    "quoted": ('n,text\n1,"a\nb,c"\n', "lines 2 to 3", "--quotes", [(1, "a\nb,c")]),
    "behind": ('n\ttitle\n1\t"Heroes" (live)\n', "line 2, column 2", "--no-quotes", [(1, '"Heroes" (live)')]),
    "unclosed": ('n\ttitle\n1\t"Untitled\n', "line 2, column 2", "--no-quotes", [(1, '"Untitled')]),
    "title": ('"Sales";"2026";;\nid;amount;a;b\n1;2;3;4\n', "line 2 may be the header", "--skip-lines 1", [(1, 2, 3, 4)]),
    "no-title": ("name\nAnn\nSmith, John\n", "line 3 may be the header", "--skip-lines 0", [("Ann",), ("Smith, John",)]),
    "no-header": (FIRST + SECOND, "looks like a value", "--header|id,amount", ROWS),
    "numbered": ("id;1\n" + FIRST + SECOND, "looks like a value", "--header|id,amount --skip-lines 1", ROWS),
    "same-names": ('"a %";"a"\n' + FIRST + SECOND, "would both be named a", "--header|id,amount --skip-lines|1", ROWS),
    "delimiter": ("a:b\n1,5:2\n2,5:3\n", "looks like a value", "--delimiter|:", [(1.5, 2), (2.5, 3)]),
    "encoding": ("town\nKöln\n".encode("cp1252"), "line 2: the text is not UTF-8", "--encoding windows-1252", [("Köln",)]),
}
#: The file, words of its error, and the file after the change that the error asks for.
EDITS = {
    "fence": ("```csv\n" + HEAD + FIRST + SECOND + "```\n", "Markdown fence", HEAD + FIRST + SECOND),
    "remark": (HEAD + FIRST + "# checked\n" + SECOND, "line 3 is a comment", HEAD + FIRST + SECOND),
    "subtotal": (HEAD + FIRST + "Subtotal;1250,50\n" + SECOND, "row of totals, remove it", HEAD + FIRST + SECOND),
    "headers": (HEAD + FIRST + HEAD + SECOND, "line 3: the header is repeated", HEAD + FIRST + SECOND),
    "wide": ("id,amount\n1,1,250.50\n2,99.90\n", "into quotation marks", 'id,amount\n1,"1,250.50"\n2,99.90\n'),
    "zeros": ((HEAD + FIRST + SECOND).encode("utf-16-le"), "with a byte-order mark", (HEAD + FIRST + SECOND).encode("utf-16")),
    "json": ('// rows\n{"id": 1}\n', "line 1 is a comment", '{"id": 1, "n": 1250.5}\n{"id": 2, "n": 99.9}\n'),
}


@pytest.fixture
def load(api, tmp_path):
    def run(topic, data, *options, code=0):
        (tmp_path / "file").write_bytes(data if isinstance(data, bytes) else data.encode())
        return said(api.broker, "table", "load", topic, str(tmp_path / "file"), *options, code=code, succeeds=not code)

    return run


def rows(api, topic):
    return [tuple(json.loads(line).values()) for line in strom(api.broker, "table", "read", topic, "--json").splitlines()]


def named(options, error):
    """The words of options that the error names; what follows a bar is the user's own."""
    assert all(option.split("|")[0] in error for option in re.split(" (?=--)", options)), error
    return shlex.split(options.replace("|", " "))


@pytest.mark.parametrize("name", OPTIONS)
def test_the_option_that_an_error_names_loads_the_file(api, load, name):
    data, words, options, expected = OPTIONS[name]
    error = load(name, data, code=1)
    assert words in error
    assert "created" in load(name, data, *named(options, error))
    assert rows(api, name) == expected


@pytest.mark.parametrize("name", EDITS)
def test_the_change_that_an_error_names_loads_the_file(api, load, name):
    data, words, changed = EDITS[name]
    assert words in load(name, data, code=1)
    load(name, changed)
    assert rows(api, name) == ROWS


def test_python_loads_the_parquet_file_that_the_command_refuses(api, load, tmp_path):
    parquet.write_table(pyarrow.table({"n": [1]}), path := tmp_path / "n.parquet")
    assert "strom.write" in load("columnar", path.read_bytes(), code=1)
    write(api.url, "columnar", str(path))
    assert rows(api, "columnar") == [(1,)]


def test_a_note_names_what_was_passed_over_and_only_options_that_help(api, load):
    assert "line 2 was taken for a comment" in load("noted", "# Exported: today\n# By: a;b;c\n" + HEAD + FIRST + SECOND)
    assert rows(api, "noted") == ROWS
    assert "--dates" not in load("typed", "day\n03/04/2026\n", "--type", "day=string")


def test_a_repeated_key_is_refused_in_a_file_and_in_a_frame(api, load):
    text = "order,item\n7,tea\n8,tea\n7,cake\n"
    error = load("lines", text, "--primary-key", "order", "--dry-run", code=1)
    assert "line 4 repeats the primary key of line 2: order = 7" in error
    load("all-lines", text, *named("--primary-key|order,item", error))
    assert len(rows(api, "all-lines")) == 3
    load("lines", text, "--primary-key", "order", *named("--last-row-wins", error))
    assert "line 3 repeats" in load("lines", "order,item\n9,a\n9.0,b\n", code=1)
    assert sorted(rows(api, "lines")) == [(7, "cake"), (8, "tea")]
    frame = pyarrow.concat_tables(pyarrow.table({"order": orders, "item": [item] * 2}) for orders, item in [([8, 7], "pie"), ([9, 8], "jam")])
    with pytest.raises(ValueError, match="row 3 repeats the primary key of row 0: order = 8.*last_row_wins=True"):
        write(api.url, "lines", frame)
    assert sorted(rows(api, "lines")) == [(7, "cake"), (8, "tea")]
    write(api.url, "lines", frame, last_row_wins=True)
    assert sorted(rows(api, "lines")) == [(7, "pie"), (8, "jam"), (9, "jam")]


#: A second file for a table of `id long, amount decimal(18,2), day date`, words of its error, the remedy, and its last row.
SECONDS = {
    "scale": ("id,amount\n3,2.9385\n", "line 2, column amount", "--widen", (3, 2.9385, None)),
    "whole": ("id,amount\n3.5,1\n", "line 2, column id", "--widen", (3.5, 1, None)),
    "column": ("id,Unit price\n3,1.5\n", "no column Unit price", "--widen", (3, None, None, 1.5)),
    "order": ("id,day\n3,03/04/2026\n", "line 2, column day", "--dates mdy", (3, None, "2026-03-04")),
    "unknown": ("id,amount\n3,1\n4,none\n", "line 3, column amount", "--null none", (4, None, None)),
    "currency": ("id,amount\n,EUR\n3,1\n", "line 2, column amount", "--skip-first-rows 1", (3, 1, None)),
    "average": ("id,amount\n3,1\nMean,1\n", "line 3, column id", "--skip-last-rows 1", (3, 1, None)),
    "other": ("id,amount\nA3,1\n", "line 2, column id", "--replace", ("A3", 1)),
}


@pytest.mark.parametrize("name", SECONDS)
def test_a_second_file_that_does_not_fit_names_the_option_that_helps(api, load, name):
    data, words, options, last = SECONDS[name]
    load(name, "id,amount,day\n1,1250.50,2026-01-01\n")
    error = load(name, data, code=1)
    assert words in error
    load(name, data, *named(options, error))
    found = rows(api, name)
    assert found[-1] == last and (found[0][:3] == (1, 1250.5, "2026-01-01") or options == "--replace")


def test_the_first_command_can_be_repeated_and_a_struct_grows(api, load):
    options = ["--primary-key", "id", "--type", "n=decimal(9,2)"]
    load("daily", '{"id": 1, "n": 1.5, "at": {"x": 1}}', *options)
    load("daily", '{"id": 2.0, "n": 2.500e0, "at": {"x": 2}}', *options)
    third = '{"id": 3, "n": 3, "at": {"x": 2.5, "y": "up"}}'
    load("daily", third, *options, *named("--widen", load("daily", third, *options, code=1)))
    assert sorted(rows(api, "daily"), key=lambda row: row[0]) == [(1, 1.5, {"x": 1}), (2, 2.5, {"x": 2}), (3, 3, {"x": 2.5, "y": "up"})]
    assert "--widen" not in load("daily", '{"id": 3.5}', code=1)
