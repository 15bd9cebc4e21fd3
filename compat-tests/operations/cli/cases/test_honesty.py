"""Commands say what happened, and go on as long as there is hope."""
import contextlib
import json
import os
import pty
import socket
import struct
import subprocess
import threading
import time

from lib import transactions
from lib.command_line import lines, run, strom, told
from lib.mirror import rights
from lib.strom import Broker, binary


def test_a_large_record_costs_no_other(broker):
    text = b"".join(b"%05d%s\n" % (i, b"x" * 120) for i in range(1800)) + b"B" * 950000 + b"\ntail\n"
    strom("produce", "large", input=text, broker=broker)
    assert strom("consume", "large", broker=broker).encode() == text
    failed = strom("produce", "larger", input=b"1\n2\n" + b"B" * 1100000 + b"\n4\n", broker=broker, code=1)
    assert "line 3" in failed and "max.message.bytes" in failed and "2 records" in failed, failed
    assert lines(strom("consume", "larger", broker=broker)) == ["1", "2"]


def test_an_invalid_record_is_named(broker):
    strom("topic", "create", "compacted", "-c", "cleanup.policy=compact", broker=broker)
    failed = strom("produce", "compacted", "-K", ":", input=b"a:1\nb:2\nno key\nc:3\n", broker=broker, code=1)
    assert "line 3" in failed and "2 records were written" in failed, failed
    assert lines(strom("consume", "compacted", broker=broker)) == ["1", "2"]


def test_a_line_that_nobody_takes_is_not_kept_in_memory(broker):
    script = f"head -c 300000000 /dev/zero | tr '\\0' x | {binary()} produce huge -b {broker.bootstrap}"
    measured = f"import resource, subprocess; code = subprocess.run(['bash', '-c', {script!r}]).returncode; " \
        "print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss, code)"
    done = subprocess.run(["python3", "-c", measured], capture_output=True, timeout=60)
    kibibytes, code = map(int, done.stdout.split())
    assert code == 1 and b"line 1 is longer" in done.stderr and kibibytes < 100_000, (kibibytes, done)


def test_a_follower_sees_partitions_that_are_added(broker):
    strom("topic", "create", "growing", "-p", "1", broker=broker)
    command = [binary(), "consume", "growing", "-f", "-c", "1", "-b", broker.bootstrap]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as follower:
        time.sleep(0.5)
        strom("topic", "alter", "growing", "-p", "2", broker=broker)
        strom("produce", "growing", "-p", "1", input=b"new\n", broker=broker)
        assert follower.communicate(timeout=20)[0] == b"new\n"


def test_a_short_partition_ends_no_reader(broker):
    strom("topic", "create", "uneven", "-p", "2", broker=broker)
    for partition, count in (("0", 10), ("1", 100)):
        text = "".join(f"{i}\n" for i in range(count)).encode()
        strom("produce", "uneven", "-p", partition, input=text, broker=broker)
    for more, count in ((("--to", "50"), 30), ((), 80)):
        done = run("consume", "uneven", "--from", "20", *more, broker=broker)
        assert done.returncode == 0 and len(done.stdout.splitlines()) == count
        assert b"partition 0 of uneven ends at offset 10" in done.stderr, done.stderr
    done = run("consume", "uneven", "--from", "200", broker=broker)
    assert (done.returncode, done.stdout) == (0, b"") and b"; 2 partitions end before it" in done.stderr
    assert "OFFSET_OUT_OF_RANGE" in strom("consume", "uneven", "--from", "200", "--to", "300", broker=broker, code=1)


def test_a_setting_that_does_not_exist_is_not_reset(broker):
    strom("topic", "create", "typo", "-c", "retention.ms=5000", broker=broker)
    for target in (("--topic", "typo"), ("--broker", "1"), ("--broker", "all"), ("--group", "g")):
        failed = strom("config", "delete", *target, "retntion.ms", broker=broker, code=1)
        assert "no setting retntion.ms" in failed, failed
    assert "Did you mean retention.ms?" in strom("config", "delete", "--topic", "typo", "retntion.ms", broker=broker, code=1)
    strom("topic", "alter", "typo", "--unset", "retntion.ms", broker=broker, code=1)
    strom("config", "delete", "--topic", "typo", "retention.ms", broker=broker)
    assert told("topic", "describe", "typo", broker=broker)[0]["configs"] == {}


def test_several_names_are_tried_and_each_is_reported(broker):
    strom("topic", "create", "second", broker=broker)
    done = run("topic", "create", "first", "second", "third", broker=broker)
    assert done.returncode == 1 and done.stdout == b"first: created\nthird: created\n"
    assert b"topic second" in done.stderr and b"ALREADY_EXISTS" in done.stderr
    done = run("topic", "delete", "first", "nowhere", "third", "--json", broker=broker)
    assert done.returncode == 1 and json.loads(done.stdout) == ["first", "third"] and b"nowhere" in done.stderr
    done = run("topic", "describe", "nowhere", "second", "--json", broker=broker)
    assert done.returncode == 1 and [t["topic"] for t in json.loads(done.stdout)] == ["second"]


def test_a_closed_or_full_output_is_a_failure(broker):
    strom("produce", "printed", input=b"x\n", broker=broker)
    for arguments in (("consume", "printed"), ("topic", "list"), ("--help",), ("--version",)):
        with open("/dev/full", "wb") as full:
            done = run(*arguments, broker=broker, stdout=full)
        assert done.returncode == 1 and b"No space left" in done.stderr, (arguments, done)
        script = 'exec "$0" "$@" >&-'
        done = subprocess.run(["bash", "-c", script, binary(), *arguments, "-b", broker.bootstrap][:None if arguments[0][0] != "-" else -2],
                              capture_output=True, timeout=60)
        assert done.returncode == 1 and b"closed" in done.stderr, (arguments, done)


def test_a_record_does_not_change_the_terminal(broker):
    strom("produce", "colours", input=b"\x1b[31mred\x9b\n", broker=broker)
    assert run("consume", "colours", broker=broker).stdout == b"\x1b[31mred\x9b\n"
    shown = on_terminal("consume", "colours", "-b", broker.bootstrap)
    assert shown == b"\\x1b[31mred\\x9b\r\n", shown
    names = on_terminal("topic", "list", "-b", broker.bootstrap)
    assert names.startswith(b"TOPIC") and b"GROUPS" in names and b"colours" in names, names
    strom("produce", "colours", "-p", "\x1b[31m", broker=broker, code=64)
    assert b"\x1b" not in run("topic", "describe", "a\x1b[31m", broker=broker).stderr


def on_terminal(*arguments):
    """What a command shows on a terminal."""
    primary, secondary = pty.openpty()
    process = subprocess.Popen([binary(), *arguments], stdout=secondary, stderr=subprocess.DEVNULL)
    os.close(secondary)
    shown = b""
    while True:
        try:
            piece = os.read(primary, 4096)
        except OSError:  # the other side is closed
            piece = b""
        if not piece:
            break
        shown += piece
    os.close(primary)
    assert process.wait(20) == 0
    return shown


def test_arguments_keep_their_bytes(broker):
    path = os.path.join(broker.home, "caf").encode() + b"\xe9"
    with open(path, "wb") as file:
        file.write(b"k\xe9v\n")
    strom("produce", "latin", "--file", path, "-K", b"\xe9", "-H", b"h=\xe9", broker=broker)
    record = told("consume", "latin", broker=broker)
    assert (record["key"], record["value"], record["headers"]) == ("k", "v", [{"name": "h", "value64": "6Q=="}])
    assert "not valid UTF-8" in strom("topic", "create", b"caf\xe9", broker=broker, code=64)
    assert "not valid UTF-8" in strom("serve", "--data-dir", path, code=64)
    os.mkdir(path + b"-0")
    strom("log", "dump", path + b"-0")


def test_a_dump_of_damaged_files_fails(broker):
    for text in (b"1\n", b"2\n"):
        strom("produce", "broken", input=text, broker=broker)
    broker.end()
    segment = f"{broker.data}/broken-0/00000000000000000000.log"
    strom("log", "dump", segment)
    with open(segment, "r+b") as file:
        file.seek(65)
        file.write(b"\xff")
    done = run("log", "dump", segment)
    assert done.returncode == 1 and b"WRONG CHECKSUM" in done.stdout and b"1 entry is damaged" in done.stderr
    assert b"offsets 1 to 1" in done.stdout, "it goes on after the damage"
    broker.start()


class Forgetful(threading.Thread):
    """A proxy that loses the first answer to requests of one API."""

    def __init__(self, api):
        super().__init__(daemon=True)
        self.api, self.lost = api, False
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]

    def run(self):
        with self.listener, contextlib.suppress(OSError):
            while True:
                client, _ = self.listener.accept()
                threading.Thread(target=self.serve, args=(client,), daemon=True).start()

    def close(self):
        self.listener.shutdown(socket.SHUT_RDWR)

    def serve(self, client):
        with client, socket.create_connection(("127.0.0.1", self.target)) as server:
            while (request := frame(client)) is not None:
                server.sendall(request)
                answer = frame(server)
                if struct.unpack(">h", request[4:6])[0] == self.api and not self.lost:
                    self.lost = True
                    return
                client.sendall(answer)


def frame(connection):
    """The next message with its size; None at the end."""
    data = b""
    while len(data) < 4 or len(data) < 4 + struct.unpack(">i", data[:4])[0]:
        piece = connection.recv(65536)
        if not piece:
            return None
        data += piece
    return data


def test_a_lost_answer_is_no_failure():
    create = ("topic", "create", "lost")
    commit = ("group", "reset", "--create", "g", "--topic", "lost", "--to-latest", "--execute")
    for api, before, command in (
            (19, (), create), (37, (create,), ("topic", "alter", "lost", "-p", "3")),
            (20, (create,), ("topic", "delete", "lost")), (42, (create, commit), ("group", "delete", "g"))):
        proxy = Forgetful(api)
        with contextlib.closing(proxy), Broker([f"advertised.listeners=PLAINTEXT://127.0.0.1:{proxy.port}"]) as broker:
            proxy.target = broker.port
            proxy.start()
            through = ("-b", f"127.0.0.1:{proxy.port}")
            for earlier in before:
                strom(*earlier, *through)
            strom(*command, *through)
            assert proxy.lost, command


def test_a_record_whose_acknowledgement_is_lost_is_stored_once():
    for acks in ("all", "1"):
        proxy = Forgetful(0)
        with contextlib.closing(proxy), Broker([f"advertised.listeners=PLAINTEXT://127.0.0.1:{proxy.port}"]) as broker:
            proxy.target = broker.port
            proxy.start()
            strom("produce", "once", "--acks", acks, "-b", f"127.0.0.1:{proxy.port}", input=b"1\n2\n")
            assert proxy.lost and lines(strom("consume", "once", broker=broker)) == ["1", "2"], acks


def test_a_quota_slows_a_producer_down_and_ends_nothing(broker):
    strom("quota", "set", "--default-client", "producer_byte_rate=8000", broker=broker)
    try:
        text = b"x" * 99 + b"\n"
        done = run("produce", "slow", "--batch-bytes", "60000", "--timeout", "2", input=text * 1500, broker=broker)
    finally:
        strom("quota", "delete", "--default-client", broker=broker)
    assert done.returncode == 0 and b"a quota slows this client down" in done.stderr, done
    assert b"trying again" not in done.stderr and len(lines(strom("consume", "slow", broker=broker))) == 1500


def test_a_transaction_that_is_not_open_is_not_aborted(broker):
    transactions.leave(broker.bootstrap, "ended")
    assert "aborted" in strom("txn", "abort", "ended", broker=broker)
    before, = told("txn", "describe", "ended", broker=broker)
    assert "nothing to do" in strom("txn", "abort", "ended", broker=broker)
    after, = told("txn", "describe", "ended", broker=broker)
    assert before["producerEpoch"] == after["producerEpoch"], "its producer is fenced"


def test_a_drain_is_refused_if_it_would_leave_out_hidden_topics(broker_with):
    broker = broker_with(rights.PROTECTED)
    rights.admin(broker, "produce", "hidden", text="x\n")
    for resource, words in ("cluster", "needs DESCRIBE on all topics"), ("topics", "cannot leave broker 1"):
        rights.admin(broker, "acl", "add", "--allow", "mover", "--operation", "describe", *rights.RESOURCES[resource])
        done = rights.run(broker, "cluster", "drain", "1", user="mover")
        assert done.returncode == 1 and words in done.stderr, done
