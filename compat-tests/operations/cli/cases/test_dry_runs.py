"""A dry run changes nothing and fails where the real run would; commands can be repeated; errors can be JSON."""
import json
from pathlib import Path

from lib.command_line import run, strom
from lib.mirror import rights
from lib.records import served
from lib.tables import open_transaction

AUTHORIZED = ["authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:ANONYMOUS"]
SETUP = """\
topic create t -c retention.ms=100000000 -c strom.lake=iceberg -c strom.lake.commit.interval.ms=3600000
lake flush t
topic create m -c strom.merge=last
produce t
group reset g --create --topic t --to-earliest --execute
acl add --allow a --operation read --topic t
quota set --user a producer_byte_rate=5000
user add a --password-file -
profile create p --bootstrap 127.0.0.1:0"""
CHANGES = """\
topic alter t -p 3 --set segment.ms=5000000
topic delete t
topic delete-records t --before end
config set --topic t retention.ms=5
config delete --topic t retention.ms
group delete g
group offsets g --all-topics --delete
acl add --allow b --operation read --topic t
acl delete --topic t
quota set --user b producer_byte_rate=1
quota delete --user a
user add b
user password a
user delete a
schema add new-value schema.avsc
schema delete table-value --permanent
schema config --compatibility none
table drop table
lake flush t
lake settle t
txn abort open
cluster maintenance 1
cluster unregister 1
profile create q --bootstrap 127.0.0.1:0
profile set p acks=1
profile use p
profile delete p
cert create --dir certificates
storage format --data-dir fresh"""
REFUSED = """\
topic alter t --set retention.ms=soon
topic delete none
topic delete m__in
topic delete-records t --before 99
config set --topic t nothing=1
group delete none
quota set --user a producer_byte_rate=-1
user add a
schema add table-value schema.avsc
schema delete none
table drop none
cluster unregister 7
cluster move-dir t --broker 1 --to /none
profile delete none"""
STATE = """\
export
consume t
schema export
txn list
config describe --broker all
profile list"""


def test_a_dry_run_says_what_would_change_and_changes_nothing(tmp_path):
    with served(*AUTHORIZED) as api:
        def do(line, *more, code=0):
            done = run(*line.split(), *more, broker=api.broker, input=b"1\n", cwd=tmp_path, environment={"HOME": str(tmp_path), "XDG_CONFIG_HOME": ""})
            assert done.returncode == code, done
            return (done.stdout + done.stderr).decode()

        def state():
            shown = [do(line) for line in STATE.splitlines()]
            offsets = [each["committed"] for each in json.loads(do("group offsets g --json"))]
            files = {path: path.is_file() and path.read_bytes() for path in tmp_path.rglob("*")}
            return shown, offsets, files, json.loads(do("lake status t --json"))[0]["rows"]

        Path(tmp_path, "schema.avsc").write_text('"string"')
        api.put("/topics/table/table", {"columns": [{"name": "id", "type": "long"}]}, 201)
        for line in SETUP.splitlines():
            do(line)
        strom("topic", "create", "held", broker=api.broker)
        with open_transaction(api, "held", [{"value": b"x"}]):
            name = json.loads(do("txn list --json"))[0]["transactionalId"]
            before = state()
            for line in CHANGES.replace("abort open", f"abort {name}").splitlines():
                assert "would" in do(line, "--dry-run"), line
            for line in REFUSED.splitlines():
                do(line, "--dry-run", code=1)
            assert state() == before


def test_a_dry_run_names_the_permission_that_the_real_run_lacks(broker_with):
    broker = broker_with(rights.PROTECTED)
    for line in ["topic create t -c strom.lake=iceberg", "topic create m -c strom.merge=last", "group reset g --create --topic t --to-earliest --execute",
                 "acl add --allow mover --operation describe --topic * --group * --cluster"]:
        rights.admin(broker, *line.split())
    for line, lack in [("group delete g", "DELETE on the group"), ("group offsets g --all-topics --delete", "DELETE on the group"),
                       ("group reset g --topic t --to-latest", "READ on the group"), ("topic resume m", "ALTER on the topic"),
                       ("topic reassign t --replicas 1", "ALTER on the cluster"), ("lake flush t", "READ on the topic"), ("lake settle t", "ALTER on the topic")]:
        for mode in ["--dry-run"], ["--execute"] * ("reset" in line):
            done = rights.run(broker, *line.split(), *mode, user="mover")
            assert done.returncode == 1 and lack in done.stderr, done


def test_commands_can_be_repeated_and_say_what_differs(broker):
    strom("topic", "create", "t", "-p", "2", "-c", "retention.ms=5000", broker=broker)
    assert strom("topic", "alter", "t", "-p", "2", broker=broker) == "t: changed\n"
    again = strom("topic", "create", "t", "-p", "3", "-c", "retention.ms=5s", "-c", "segment.ms=7", "--if-not-exists", broker=broker)
    assert again == "t: already exists; it has 2 partitions, not 3; segment.ms is not set (default: 604800000)\n"
    for line in 2 * ["user add a --password-file - --if-not-exists"] + 2 * ["user delete a --if-exists", "quota delete --user a producer_byte_rate --if-exists"]:
        strom(*line.split(), input=b"secret\n", broker=broker)


def test_an_error_is_json_too(broker):
    for line, code, words in [("topic describe none", 1, "does not exist"), ("topic delete none", 1, "does not exist"), ("topic create", 64, "names"), ("topik", 64, "no command")]:
        error = json.loads(strom(*line.split(), "--json", broker=broker, code=code).splitlines()[-1])
        assert words in error["error"] and error["exitCode"] == code and "advice" in error, error
