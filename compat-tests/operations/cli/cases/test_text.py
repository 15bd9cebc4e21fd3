"""Lines become records, whatever program has written them, and records lines."""
import json

from lib.command_line import lines, strom, told


def test_records_make_a_round_trip_as_json(broker):
    strom("topic", "create", "there", "back", "-p", "3", broker=broker)
    strom("produce", "there", "-K", ":", "-H", "a=b", input=b"".join(b"k%d:%d\n" % (i, i) for i in range(20)), broker=broker)
    strom("produce", "there", input=b"\xff\x00 bytes\n\xc3\xa4 \"quoted\\ \t\x01\n", broker=broker)
    strom("produce", "there", "-K", ":", "--empty-is-null", input=b"gone:\n", broker=broker)
    text = strom("consume", "there", "--json", broker=broker)
    report = told("produce", "back", input=text.encode(), broker=broker)
    assert sum(p["records"] for p in report["partitions"]) == 23
    without = lambda text: [dict(json.loads(line), topic=0) for line in lines(text)]  # noqa: E731
    assert without(strom("consume", "back", "--json", broker=broker)) == without(text)
    strom("produce", "narrow", "--json", input=text.encode(), broker=broker)
    assert len(lines(strom("consume", "narrow", "--json", broker=broker))) == 23, "it has fewer partitions"
    strom("produce", "documents", "--json", input=b'{"key":"a","value":"b"}\n', broker=broker)
    assert strom("consume", "documents", broker=broker) == '{"key":"a","value":"b"}\n', "other JSON is a value"


def test_json_escapes_what_a_terminal_would_obey_and_nothing_else(broker):
    values = {"": '"value":""', 'a"\\/\t\r\b\x7f.': r'"value":"a\"\\/\t\r\u0008\u007f."', "\ufeffä😀\x85\u202e": '"value":"\ufeffä😀\\u0085\\u202e"'}
    strom("produce", "exact", "-H", "é=\n", input="\n".join(values).encode() + b'\n"quoted" \xff', broker=broker)
    printed = strom("consume", "exact", "--json", broker=broker).split("\n")
    for offset, value in enumerate([*values.values(), '"value64":"InF1b3RlZCIg/w=="']):
        time = json.loads(printed[offset])["timestamp"]
        assert printed[offset] == (f'{{"topic":"exact","partition":0,"offset":{offset},"timestamp":{time},"key":null,{value},'
                                   '"headers":[{"name":"é","value":"\\n"}]}')


def test_a_command_reads_the_properties_files_that_a_broker_reads(broker, tmp_path):
    for encoding in "latin-1", "utf-16", "utf-16-be":
        (tmp_path / "client").write_text(f"# Grüße\nbootstrap.servers={broker.bootstrap}\n", encoding)
        strom("topic", "create", f"from-{encoding}", "--command-config", str(tmp_path / "client"))
        assert f"from-{encoding}" in strom("topic", "list", broker=broker).split()


def test_lines_of_windows_and_of_spreadsheets_are_read(broker):
    text = "grün\tkäse\r\n😀\tsmile\r\nlast\tline"
    for encoding in ("utf-8", "utf-8-sig", "utf-16", "utf-16-be"):
        mark = b"\xfe\xff" if encoding == "utf-16-be" else b""
        strom("produce", encoding, "-K", "\\t", input=mark + text.encode(encoding), broker=broker)
        got = strom("consume", encoding, "--format", "%k=%s\\n", broker=broker)
        assert got == "grün=käse\n😀=smile\nlast=line\n", (encoding, got)
    strom("produce", "keyed-by-hand", "--key", "k", input=b"v\n", broker=broker)
    assert told("consume", "keyed-by-hand", broker=broker)["key"] == "k"
