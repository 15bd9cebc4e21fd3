"""The brokers on which a history happens, with their commands, their registry, their restarts and their backups."""

import contextlib
import json
import shutil
import signal
import tempfile
from pathlib import Path

import pyarrow
from lib.api import SERVED, Api
from lib.cluster import Cluster, until
from lib.commands import run
from lib.features import fresh
from lib.records import request, served

#: Few internal partitions make a start cheap. The retention removes at once all rows that no setting of their table keeps.
SETTINGS = ["transaction.state.log.num.partitions=1", "offsets.topic.num.partitions=1", "log.retention.ms=1", "log.retention.check.interval.ms=300"]
DISKLESS = ["log.diskless.enable=true", "strom.tier.catalog.interval.ms=100", "diskless.append.commit.interval.ms=1"]


class Refused(Exception):
    """An orderly refusal, with its message."""


def patiently(call):
    """Repeats a call while its answer begins with the status 503, as it does during an election."""
    answers = []
    with contextlib.suppress(AssertionError):
        until(lambda: answers.append(call()) or answers[-1][0] != 503, "an answer", 60, 0.1, ignored=())
    return answers[-1]


@contextlib.contextmanager
def new_site(is_diskless, is_cluster):
    with tempfile.TemporaryDirectory() as folder:
        if is_cluster:
            with Cluster.configured(3, [*SERVED, *SETTINGS, "default.replication.factor=3", f"strom.lake.store=file://{folder}"]) as cluster:
                yield Site(Api(cluster.nodes[0]), cluster=cluster)
            return
        bucket = f"file://{folder}" if is_diskless else None
        with served(*SETTINGS, *[f"strom.tier={bucket}", *DISKLESS] * is_diskless) as api:
            yield Site(api, bucket)


class Site:
    """With a `bucket`, all topics are diskless. In a `cluster`, the calls go to one broker, and after an outage to another."""

    def __init__(self, api, bucket=None, cluster=None):
        self.api, self.bucket, self.cluster = api, bucket, cluster
        lakes = [line.partition("file://")[2] for line in self.broker.settings if line.startswith("strom.lake.store=")]
        self.folders = {folder: f"{self.broker.home}/backup{number}" for number, folder in enumerate([self.broker.data, *lakes])}

    @property
    def broker(self):
        return self.api.broker

    @property
    def python(self):
        """The arguments with which the Python package finds the broker."""
        return {"url": f"http://{self.broker.admin}", "headers": self.api.headers}

    def call(self, method, path, body=None, **query):
        status, answer = patiently(lambda: self.api.send(method, path, body, **query))
        if status in (400, 404, 409, 422):
            raise Refused(f"{answer['error']['message']} {answer['error']['advice']}")
        assert status in (200, 201, 204), f"{method} {path}: {status} {answer}"
        return answer

    def fetch(self, path, body, **query):
        """The status, the headers and the bytes of an answer."""
        with request(self.api, path, body, **query) as answer:
            return answer.status, answer.headers, answer.read()

    def page(self, path, body, **query):
        """The rows of an answer in Arrow, and its next offset."""
        status, headers, data = patiently(lambda: self.fetch(f"/api/v1{path}", body, **query))
        assert status == 200, f"{path}: {status} {data[:500]}"
        (rows := pyarrow.ipc.open_stream(data).read_all()).validate(full=True)
        return rows, int(headers.get("Strom-Next-Offset", -1))

    def registry(self, path, body=None, **query):
        status, _, data = patiently(lambda: self.fetch(path, body and json.dumps(body), **query))
        found = json.loads(data)
        if status == 409:
            raise Refused(found["message"])
        assert status == 200, f"{path}: {found}"
        return found

    def command(self, *words, text=""):
        done = run(*words, text=text, environment={"STROM_BOOTSTRAP": self.broker.bootstrap, "STROM_REGISTRY": self.api.url})
        if done.returncode == 1:
            raise Refused(done.stderr)
        assert done.returncode == 0, done
        return done.stdout

    def crash(self, dice, topic, before=lambda: None):
        with self.outage(dice, topic, before):
            pass

    @contextlib.contextmanager
    def outage(self, dice, topic, before=lambda: None):
        """Kills the broker that takes the calls, or a leader of the topic, right after `before`. It is back after the block."""
        victim = self.broker
        if self.cluster:
            leaders = [self.cluster.node(each["leader"]) for each in self.call("GET", f"/topics/{topic}")["partitions"]]
            victim = dice.choice([victim, *leaders])
        before()
        victim.end(signal.SIGKILL)
        if self.cluster:
            self.api = Api(dice.choice(self.cluster.others(victim.node)))
        yield
        victim.start()
        if self.cluster:
            until(lambda: run("cluster", "status", "--check", "-b", self.broker.bootstrap).returncode == 0, "a healthy cluster", 120, 0.2)

    def back_up(self):
        self.copy(self.folders.items())
        self.broker.start()

    def restore(self):
        self.copy(map(reversed, self.folders.items()))
        run("storage", "restored", "--data-dir", self.broker.data, code=0)
        self.broker.start()

    def restore_from_bucket(self):
        """Makes a new cluster. A catalog that has the newest topic has all earlier changes too."""
        self.call("POST", "/topics", {"topic": (newest := fresh("newest"))})
        restore = ["cluster", "restore", "--from", self.bucket]
        until(lambda: newest in run(*restore, "--dry-run").stdout, "the catalog", 60, 0.1)
        self.broker.end(signal.SIGKILL)
        shutil.rmtree(self.broker.data)
        run(*restore, "--data-dir", self.broker.data, code=0)
        self.broker.start()

    def copy(self, pairs):
        self.broker.end()
        for source, target in pairs:
            if Path(target).exists():
                shutil.rmtree(target)
            shutil.copytree(source, target)
