"""Lines of `consume --json` that a filter has changed on their way to `produce`."""

import json

from lib.command_line import run, strom

FORMAT = ("--format", "%p %k=%s\\n")


def produce(broker, topic, option, *records):
    return run("produce", topic, option, broker=broker, input="".join(json.dumps(each) + "\n" for each in records).encode())


def test_an_edited_line_is_a_value_with_one_warning(broker):
    edited = {"key": "alice", "value": "apples"}
    done = produce(broker, "edited", "--json", {"id": 1}, edited, edited)
    assert done.returncode == 0 and done.stderr.count(b"\n") == 1, done.stderr
    assert b"line 2 " in done.stderr and b"--records" in done.stderr
    assert strom("consume", "edited", broker=broker).splitlines()[1] == json.dumps(edited)
    assert produce(broker, "edited", "--json", {"id": 1, "value": 2}).stderr == b""


def test_edited_records_are_read_on_request(broker):
    strom("topic", "create", "source", "target", "--partitions", "3", broker=broker)
    strom("produce", "source", "-K", ":", "-H", "from=shop", "--partition", "2", broker=broker, input=b"alice:apples\n")
    record = json.loads(strom("consume", "source", "--json", broker=broker))
    done = produce(broker, "target", "--records", {**record, "note": "checked"})
    assert done.returncode == 0 and b"no field note" in done.stderr, done.stderr
    assert json.loads(strom("consume", "target", "--json", broker=broker)) == {**record, "topic": "target"}
    done = produce(broker, "target", "--records", {"key": "bob", "value": "pears", "partition": 1}, {"key": "bob"})
    assert done.returncode == 1 and b"line 2: the field value is missing" in done.stderr, done.stderr
    assert strom("consume", "target", "--partition", "1", *FORMAT, broker=broker) == "1 bob=pears\n"
    assert "--records cannot" in strom("produce", "target", "--records", "-K", ":", broker=broker, code=64)


def test_a_filter_chooses_records_and_fields(broker):
    orders = b'a:{"amount": 5}\nb:text\nc:{"amount": 100.50, "to": {"city": "Ulm\x7f"}}\nd:{"amount": 101}\n'
    strom("produce", "filtered", "-K", ":", "-H", "by=shop", broker=broker, input=orders)
    consume = ("consume", "filtered", "--where", "amount > 100 and headers.by = 'shop'")
    assert strom(*consume, "--format", "%k", broker=broker) == "cd"
    fields = strom(*consume, "--count", "1", "--fields", "offset, amount, to.city", broker=broker)
    assert fields == '{"offset":2,"amount":100.50,"to.city":"Ulm\\u007f"}\n'
    done = run("consume", "filtered", "--where", "amount >", broker=broker)
    assert done.returncode == 64 and b"position 9" in done.stderr, done.stderr
