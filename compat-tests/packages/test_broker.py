"""The Python package as its users see it: the fixture `strom` comes from the installed wheel."""

import json
import os
import re
import signal
import subprocess
import sys
import threading
import time
import urllib.request

import pytest
from strom import Broker, BrokerError, Index, lake


@pytest.fixture(autouse=True)
def time_out():
    """Every wait of a test ends after two minutes."""

    def give_up(*_):
        pytest.fail("no end after 120 s")

    signal.signal(signal.SIGALRM, give_up)
    signal.alarm(120)
    yield
    signal.alarm(0)


def command(broker, *arguments, text=""):
    """The output of a command that connects to the broker."""
    environment = {**os.environ, "STROM_BOOTSTRAP": broker.bootstrap}
    return subprocess.run(
        [os.path.join(os.path.dirname(sys.executable), "strom"), *arguments],
        input=text, env=environment, stdout=subprocess.PIPE, check=True, universal_newlines=True,
    ).stdout


def runs(pid):
    """Whether the process exists and is no zombie."""
    try:
        with open(f"/proc/{pid}/stat", encoding="ascii") as file:
            return file.read().rpartition(")")[2].split()[0] not in "ZX"
    except OSError:
        return False


def eventually(condition):
    deadline = time.monotonic() + 30
    while not condition() and time.monotonic() < deadline:
        time.sleep(0.02)
    return condition()


def test_a_record_comes_back(strom):
    command(strom, "produce", "fruits", text="apple\n")
    assert command(strom, "consume", "fruits") == "apple\n"


def test_the_next_test_has_a_fresh_broker(strom):
    assert "fruits" not in command(strom, "topic", "list")


def test_keyword_arguments_are_settings(strom):
    broker = strom(num_partitions=3, auto_create_topics_enable=True)
    command(broker, "produce", "fruits", text="apple\n")
    assert '"partitions":3' in command(broker, "topic", "list", "--json").replace(" ", "")


def test_several_brokers_share_nothing(strom):
    other = strom()
    command(strom, "topic", "create", "fruits")
    assert other.bootstrap != strom.bootstrap
    assert "fruits" not in command(other, "topic", "list")


def test_brokers_form_a_cluster(strom):
    second = strom(join=strom)
    command(second, "topic", "create", "fruits")
    assert "fruits" in command(strom, "topic", "list")


def test_three_brokers_survive_the_first_at_once(strom):
    second, third = strom(join=strom), strom(join=strom)
    strom.kill()
    command(second, "topic", "create", "fruits", "--replicas", "2")
    assert "fruits" in command(third, "topic", "list")


def test_a_cluster_has_settings_and_starts_again_one_by_one(strom):
    cluster = strom(brokers=3, num_partitions=2)
    assert len(set(cluster.bootstrap.split(","))) == len(cluster) == 3
    command(cluster, "produce", "fruits", text="apple\n")
    assert '"partitions":2' in command(cluster, "topic", "list", "--json")
    cluster.kill()
    for broker in reversed(cluster):
        broker.start()
    assert command(cluster, "consume", "fruits") == "apple\n"


def test_brokers_that_cannot_vote_are_not_waited_for(strom):
    assert len(strom(brokers=3, strom_quorum_growth_enable=False)) == 3


def test_a_restart_keeps_records_and_address(strom):
    command(strom, "produce", "fruits", text="apple\n")
    address = strom.bootstrap
    strom.kill()
    assert strom.pid is None
    strom.start()
    assert strom.bootstrap == address
    assert command(strom, "consume", "fruits") == "apple\n"
    strom.stop()
    assert "stopped" in strom.log


def test_the_registry_keeps_its_schemas_and_its_url(strom):
    broker = strom(http=True)
    url = broker.url
    urllib.request.urlopen(urllib.request.Request(
        f"{url}/subjects/a/versions", b'{"schema": "\\"int\\""}', {"Content-Type": "application/json"})).close()
    broker.stop()
    broker.start()
    with urllib.request.urlopen(f"{url}/subjects") as answer:
        assert answer.read() == b'["a"]' and broker.url == url
    with pytest.raises(BrokerError, match="http=True"):
        _ = strom.url


def test_http_and_look_ups_use_the_libraries_of_the_wheel(strom):
    broker = strom(http=True)
    command(broker, "topic", "create", "orders", "--config", "strom.index=key")
    command(broker, "produce", "orders", "-K", ":", text="a:tea\n")
    assert Index(broker.url, "orders").get("a")["value"] == "tea"
    with open(f"/proc/{broker.pid}/maps") as file:
        maps = file.read()
    assert all(f"/libstrom-{name}.so" in maps for name in ("rocksdb", "stdc++", "microhttpd", "gnutls"))
    assert not any(f"/lib{name}.so" in maps for name in ("rocksdb", "stdc++", "microhttpd", "gnutls"))


def test_variables_of_the_test_run_are_no_settings(monkeypatch):
    monkeypatch.setenv("KAFKA_LISTENERS", "PLAINTEXT://:1")
    monkeypatch.setenv("STROM_NUM_PARTITIONS", "none")
    with Broker() as broker:
        home = broker.home
        assert broker.bootstrap.startswith("127.0.0.1:")
    assert not home.exists()


def test_a_wrong_setting_is_reported():
    with pytest.raises(BrokerError, match="num.partitions"):
        Broker(num_partitions="many").start()


def test_a_failed_test_shows_the_log(tmp_path):
    (tmp_path / "test_it.py").write_text("def test_it(strom):\n    assert strom.bootstrap == 'elsewhere'\n")
    run = subprocess.run(
        [sys.executable, "-m", "pytest", "-p", "no:cacheprovider", str(tmp_path)],
        stdout=subprocess.PIPE, universal_newlines=True,
    )
    assert run.returncode == 1
    assert "Log of the broker 127.0.0.1:" in run.stdout
    assert "INFO broker: serving" in run.stdout


# Brokers of the main thread, of a thread that has ended; a process that was forked lives on.
FORGETFUL = """
import os, signal, threading, time, strom
# A shell has its background jobs ignore SIGINT, and they pass that on.
signal.signal(signal.SIGINT, signal.default_int_handler)
brokers = [strom.Broker().start()]
thread = threading.Thread(target=lambda: brokers.append(strom.Broker().start()))
thread.start()
thread.join()
child = os.fork()
if child:
    print(child, *[broker.pid for broker in brokers], brokers[0].home.parent, flush=True)
time.sleep(600)
"""


@pytest.mark.parametrize("how", [signal.SIGKILL, signal.SIGTERM, signal.SIGINT])
def test_no_broker_outlives_a_run_that_is_killed(how):
    run = subprocess.Popen([sys.executable, "-c", FORGETFUL], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
    child, first, second, folder = run.stdout.readline().split()
    try:
        time.sleep(0.1)
        assert runs(int(first)) and runs(int(second))
        run.send_signal(how)
        run.wait(30)
        assert eventually(lambda: not runs(int(first)) and not runs(int(second)))
        assert eventually(lambda: not os.path.exists(folder))
        assert runs(int(child)), "a process that was forked is no reason to wait"
    finally:
        os.kill(int(child), signal.SIGKILL)
        run.kill()
        run.stdout.close()


def test_threads_may_start_brokers_at_the_same_time():
    brokers = [Broker() for _ in range(4)]
    threads = [threading.Thread(target=broker.start) for broker in brokers]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert len({broker.bootstrap for broker in brokers}) == 4
    for broker in brokers:
        broker.delete()


def test_tables_name_the_package_that_they_lack(strom, tmp_path):
    url = strom(http=True).url
    with pytest.raises(ImportError, match="pip install pyarrow"):
        lake.read(url, "orders")
    command = [sys.executable, "-m", "strom.lake", "lance", url, "orders", tmp_path]
    done = subprocess.run(command, capture_output=True, text=True)
    assert done.returncode == 1 and done.stderr.endswith("pip install pylance\n"), done


def test_a_keyword_that_is_no_setting_gives_a_warning(strom, recwarn):
    strom(auto_create_topics_enable=False)
    assert not recwarn.list
    with pytest.warns(UserWarning, match="did you mean auto.create.topics.enable"):
        strom(auto_create_topic_enable=False)


def test_all_listeners_keep_their_ports(strom):
    broker = strom(listeners="C://127.0.0.1:0,A://127.0.0.1:0,B://127.0.0.1:0", controller_listener_names="C",
                   listener_security_protocol_map="A:PLAINTEXT,B:PLAINTEXT,C:PLAINTEXT",
                   inter_broker_listener_name="B", strom_admin_listener="HTTP://127.0.0.1:0", strom_admin_services="registry")
    assert eventually(lambda: "serving HTTP" in broker.log)
    broker.kill()
    broker.start()
    assert eventually(lambda: broker.log.count("serving HTTP") == 2)
    for pattern in r"kafka=\S+", r"url=\S+":
        first, second = re.findall(pattern, broker.log)
        assert first == second


def test_a_cluster_begins_with_its_topics_and_users(strom):
    topics = {"orders": 2, "prices": {"partitions": 3, "cleanup_policy": "compact"}}
    cluster = strom(brokers=3, topics=topics, users={"ann": "a, secret]"})
    login = ["security.protocol=SASL_PLAINTEXT", "sasl.mechanism=SCRAM-SHA-256", "sasl.username=ann", "sasl.password=a, secret]"]
    cluster[2].kill()
    cluster[2].start()
    orders, prices = json.loads(command(cluster[2], "topic", "describe", *topics, "--json", *(f"-X={line}" for line in login)))
    assert [len(each["replicas"]) for each in orders["partitions"]] == [3, 3]
    assert len(prices["partitions"]) == 3 and prices["configs"] == {"cleanup.policy": "compact"}
    with pytest.raises(subprocess.CalledProcessError):
        command(cluster, "topic", "list")
    assert command(strom(topics=["a", "b"]), "topic", "list").split() == ["a", "b"]
    with pytest.raises(BrokerError, match="no.such"):
        strom(topics={"a": {"no_such": 1}})


def test_the_wheel_has_the_alerts():
    assert os.path.exists(os.path.join(os.path.dirname(lake.__file__), "../share/strom/examples/monitoring/alerts.yaml"))
