"""A command that fails or waits names the cause, and names that clients choose stay text."""
import socket
import tempfile
import time
from pathlib import Path

from lib.command_line import lines, strom, told
from lib.secured import Secured
from lib.strom import Broker, binary


def test_a_missing_login_and_the_wrong_encryption_are_named(broker):
    listener = Secured(binary())
    with Broker(listener.settings) as secured, tempfile.NamedTemporaryFile("w") as file:
        file.write(f"security.protocol=SSL\nssl.truststore.location={listener.authority}\n")
        file.flush()
        encrypted = ("--command-config", file.name)
        for command in (("topic", "list"), ("produce", "t"), ("cluster", "status")):
            said = strom(*command, *encrypted, "--timeout", "10", input=b"x\n", broker=secured, code=1)
            assert "requires authentication by PLAIN" in said and "security.protocol=SASL_SSL" in said, said
        said = strom("topic", "list", broker=secured, code=1)
        assert "the broker uses TLS" in said and "security.protocol" in said, said
        said = strom("topic", "list", *encrypted, broker=broker, code=1)
        assert "TLS" in said and "security.protocol" in said, said


def test_a_command_says_what_it_waits_for_and_ends_at_its_timeout():
    silent = [socket.create_server(("127.0.0.1", 0)) for _ in range(8)]
    addresses = [f"127.0.0.1:{each.getsockname()[1]}" for each in silent]
    begun = time.monotonic()
    said = strom("topic", "list", "-b", ",".join(addresses), "--timeout", "3", code=1)
    assert f"waiting for {addresses[0]} to answer the ApiVersions request" in said, said
    assert time.monotonic() - begun < 20, "the time is for all addresses together"
    for each in silent:
        each.close()


def test_a_refused_file_is_named_with_the_place(broker):
    strom("topic", "create", "filed", broker=broker)
    entry = '{"topic": "filed", "partition": 0, "replicas": [1], "offset": 0}'
    moves, settings = ("topic", "reassign", "--from-file"), ("topic", "list", "--command-config")
    cases = [
        (moves, '{"partitions": [\n  ' + entry + ",\n]}", "line 3, column 1 is not valid JSON"),
        (moves, '{"version": 2, "partitions": []}', 'needs "version"'),
        (moves, '{"partitions": [' + entry + ', {"topic": "filed", "partition": "1"}]}', 'entry 2 of "partitions" needs "partition"'),
        (moves, '{"partitions": [' + entry.replace("[1]", '[1, "2"]') + "]}", 'entry 1 of "partitions" needs "replicas"'),
        (("topic", "elect", "--from-file"), '{"partitions": [' + entry + "," + entry + "]}", "entry 2"),
        (("topic", "delete-records", "--from-file"), '{"partitions": [{"topic": "filed", "partition": 0}]}', 'needs "offset"'),
        (("group", "reset", "g", "--from-file"), "filed,0,0\nfiled,x,0\n", "line 2"),
        (settings, "# a comment\nsecurity.protocol=SASL_PLAINTEXT\nsasl.mechanism=MD5\n", "line 3: sasl.mechanism=MD5"),
        (settings, "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n", "no user and password"),
        (("config", "set", "--topic", "filed", "--add-config-file"), "segment.ms=9000\nretention.ms=soon\n", "line 2"),
        (("user", "add", "ann", "--password-file"), "\nsecret\n", "line 1"),
    ]
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "given")
        for command, text, place in cases:
            path.write_text(text)
            said = strom(*command, str(path), broker=broker, code=1)
            assert str(path) in said and place in said, said


def test_names_stay_text_in_tables_messages_and_the_log():
    name = "a\nb\t\x1b[2J\x9b\u2028\u202e"
    rights = ["authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:ANONYMOUS"]

    def is_text(text):
        return all(line.isprintable() and not line.startswith("b") or line.startswith("broker") for line in text.split("\n"))

    with Broker(rights) as broker:
        strom("topic", "create", "t", broker=broker)
        strom("group", "reset", "--create", name, "--topic", "t", "--to-earliest", "--execute", broker=broker)
        strom("acl", "add", "--allow", name, "--operation", "read", "--group", name, broker=broker)
        strom("quota", "set", "--client", name, "producer_byte_rate=1000", broker=broker)
        assert told("group", "list", broker=broker)[0]["group"] == name
        for command in ("group list", "acl list", "quota list"):
            assert len(lines(strom(*command.split(), broker=broker))) == 2, command
        for command in (("group", "describe", name), ("topic", "list", "--long"), ("group", "list", "--json"), ("group", "delete", name)):
            shown = strom(*command, broker=broker)
            assert is_text(shown) and "[2J" in shown, (command, shown)
        for command in (("txn", "describe", name), ("topic", "describe", name), ("config", "set", "--topic", "t", f"retention.ms={name}")):
            assert is_text(strom(*command, broker=broker, code=1)), command
        log = Path(broker.home, "log").read_text()
        assert is_text(log) and "[2J" in log, log
