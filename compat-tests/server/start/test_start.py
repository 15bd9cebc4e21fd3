"""How a broker starts with what people give it: empty variables, files from Windows, agents that change the environment, lost data."""

import json
import os
import shutil
import signal
import subprocess
from pathlib import Path
from unittest import mock

import pytest
from lib.cluster import until
from lib.commands import run
from lib.strom import Broker, NotReady, binary

pytestmark = pytest.mark.smoke


@pytest.fixture
def home(tmp_path):
    return str(tmp_path)


def produce(broker, topic="kept"):
    subprocess.run([binary(), "produce", topic, "-b", broker.bootstrap], input=b"x\n", check=True, timeout=30)


def test_a_cluster_id_that_starts_once_starts_again(home):
    for number, value in enumerate(("", " ", "MkU3OEVBNTcwNTJENDM2Qk\r", "mine ")):
        os.mkdir(f"{home}/{number}")
        with mock.patch.dict(os.environ, CLUSTER_ID=value), Broker(keep=f"{home}/{number}") as broker:
            produce(broker)
            first = broker.cluster
            assert broker.restart().cluster == first and first.strip() == first, (value, first)
        with Broker(keep=f"{home}/{number}") as broker:
            assert broker.cluster == first


def test_arguments_survive_a_library_that_changes_the_environment(home):
    with open(f"{home}/set.c", "w", encoding="ascii") as file:
        file.write('#include <stdlib.h>\n__attribute__((constructor)) static void begin(void) { setenv("ADDED", "yes", 1); }\n')
    compiler = shutil.which("cc") or shutil.which("clang")
    subprocess.run([compiler, "-shared", "-fPIC", "-o", f"{home}/set.so", f"{home}/set.c"], check=True)
    with mock.patch.dict(os.environ, LD_PRELOAD=f"{home}/set.so"), Broker(keep=home) as broker:
        produce(broker)


def test_hanging_up_reads_the_log_level_again(home):
    path = f"{home}/server.properties"

    def write(level):
        with open(path, "w", encoding="utf-16") as file:
            file.write(f"listeners=PLAINTEXT://127.0.0.1:0\r\nstrom.log.level={level}\r\n")

    write("error")
    command = [binary(), "serve", "--config", path, "--data-dir", f"{home}/data"]
    with open(f"{home}/log", "w+", encoding="utf-8") as log:
        process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=log, text=True)
        assert process.stdout.readline().startswith("strom ready")
        assert os.path.getsize(log.name) == 0
        write("info")
        process.send_signal(signal.SIGHUP)
        until(lambda: "read the log level again" in open(log.name, encoding="utf-8").read(), "the level is read again", 10, ignored=())
        write("loud")
        process.send_signal(signal.SIGHUP)
        until(lambda: f"{path}:2: Invalid value loud" in open(log.name, encoding="utf-8").read(), "the wrong level is refused", 10, ignored=())
        # Kafka answers SIGQUIT with a list of threads, and goes on.
        for number in (signal.SIGQUIT, signal.SIGUSR1, signal.SIGUSR2):
            process.send_signal(number)
        process.send_signal(signal.SIGTERM)
        assert process.wait(10) == 0
        process.stdout.close()


def test_a_missing_data_directory_is_noticed(home):
    with Broker(keep=home) as broker:
        produce(broker)
        broker.restart()

        def text_of_log():
            with open(f"{home}/log", encoding="utf-8") as log:
                return log.read()
        # The last line comes after the ready line.
        until(lambda: text_of_log().count("INFO broker: serving ") == 2, "both starts are in the log", 10, ignored=())
        text = text_of_log()
        assert text.count(f"created a new data directory cluster={broker.cluster} data={broker.data}\n") == 1, text
        assert text.count(f" data={broker.data} ") == 2, "each start names the directory"
        cluster = broker.cluster
    os.remove(f"{broker.data}/meta.properties")
    assert "meta.properties is missing" in refusal(home)
    with mock.patch.dict(os.environ, CLUSTER_ID=cluster), Broker(keep=home) as broker:
        assert broker.cluster == cluster
    os.rename(broker.data, f"{home}/elsewhere")
    with mock.patch.dict(os.environ, STROM_REQUIRE_DATA="true"):
        assert f"{broker.data} has no data" in refusal(home)
    assert not os.path.exists(broker.data)


def test_a_broker_without_the_disk_of_its_marker_does_not_start(home):
    marker, data = f"{home}/elsewhere/directories", f"{home}/data"
    # The first start is one without the marker.
    Broker(keep=home).start().end()
    with mock.patch.dict(os.environ, STROM_DATA_MARKER=marker):
        Broker(keep=home).start().end()
        os.rename(data, f"{home}/disk")
        os.mkdir(data)
        assert "is not the one that this node had before" in refusal(home)
        assert "is not the one" in run("serve", "--port", "0", "--data-dir", f"{home}/./data/", "--override", f"strom.data.marker={marker}", seconds=30).stderr
        assert not os.listdir(data), "nothing is written to the mount point"
        Broker(["strom.data.marker="], keep=home).start().end()
        assert "is not the one that this node had before" in refusal(home)
        shutil.rmtree(data)
        os.rename(f"{home}/disk", data)
        Broker(keep=home).start().end()
        shutil.rmtree(data)
        os.remove(marker)
        Broker(keep=home).start().end()
    with mock.patch.dict(os.environ, STROM_DATA_MARKER=f"{marker}/below-a-file"):
        assert "of strom.data.marker cannot be used" in refusal(home)


def test_the_doctor_lists_all_that_a_start_would_refuse(home):
    def doctor(*lines):
        Path(home, "settings").write_text("\n".join([f"log.dirs={home}/data", f"strom.data.marker={home}/marker", *lines]))
        done = run("doctor", "--settings", "--config", f"{home}/settings", "--json")
        failed = [each["finding"] for each in json.loads(done.stdout) if each["verdict"] == "failed"]
        assert done.returncode == bool(failed)
        return failed

    with Broker([f"strom.data.marker={home}/marker"], keep=home):
        assert not doctor("strom.api.masked.tables=refuse")
    shutil.rmtree(f"{home}/data")
    lines = ["strom.admin.users=a:${ENV:A}", "num.partitions=0", "create.topic.policy.class.name=a.Policy", "super.users=User:a"]
    found = doctor(*lines)
    assert len(found) == 5 and all(any(line.split("=")[0] in each for each in found) for line in lines), found
    assert "is not the one that this node had before" in found[-1] and not os.path.exists(f"{home}/data")


def refusal(home):
    """The words of a broker that does not start."""
    try:
        Broker(keep=home).start().end()
    except NotReady as problem:
        return str(problem)
    raise AssertionError("it starts")


def test_no_advice_turns_hours_into_milliseconds(home):
    for unit in "hrs", "mins", "h", "secs":
        done = run("doctor", "--settings", "--data-dir", home, "--override", f"log.retention.{unit}=168")
        assert done.returncode == 1 and "did you mean log.retention.ms" not in done.stdout, done.stdout
