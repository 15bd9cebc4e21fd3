"""The broker on which a history happens, with its commands, its registry, its restarts and its backups."""

import contextlib
import json
import shutil
import signal
import tempfile
from pathlib import Path

from lib.cluster import until
from lib.commands import run
from lib.features import fresh
from lib.records import request, served

#: Few internal partitions make a start cheap. The retention removes at once all rows that no setting of their table keeps.
SETTINGS = ["transaction.state.log.num.partitions=1", "offsets.topic.num.partitions=1", "log.retention.ms=1", "log.retention.check.interval.ms=300"]
DISKLESS = ["log.diskless.enable=true", "strom.tier.catalog.interval.ms=100", "diskless.append.commit.interval.ms=1"]


class Refused(Exception):
    """An orderly refusal, with its message."""


@contextlib.contextmanager
def new_site(is_diskless):
    with tempfile.TemporaryDirectory() as folder:
        bucket = f"file://{folder}" if is_diskless else None
        with served(*SETTINGS, *[f"strom.tier={bucket}", *DISKLESS] * is_diskless) as api:
            yield Site(api, bucket)


class Site:
    """With a `bucket`, all topics are diskless."""

    def __init__(self, api, bucket=None):
        self.api, self.broker, self.bucket = api, api.broker, bucket
        lakes = [line.partition("file://")[2] for line in self.broker.settings if line.startswith("strom.lake.store=")]
        self.folders = {folder: f"{self.broker.home}/backup{number}" for number, folder in enumerate([self.broker.data, *lakes])}

    @property
    def python(self):
        """The arguments with which the Python package finds the broker."""
        return {"url": f"http://{self.broker.admin}", "headers": self.api.headers}

    def call(self, method, path, body=None, **query):
        status, answer = self.api.send(method, path, body, **query)
        if status in (400, 404, 409, 422):
            raise Refused(f"{answer['error']['message']} {answer['error']['advice']}")
        assert status in (200, 201, 204), f"{method} {path}: {status} {answer}"
        return answer

    def registry(self, path, body=None, **query):
        with request(self.api, path, body and json.dumps(body), **query) as answer:
            found = json.load(answer)
        if answer.status == 409:
            raise Refused(found["message"])
        assert answer.status == 200, f"{path}: {found}"
        return found

    def command(self, *words, text=""):
        done = run(*words, text=text, environment={"STROM_BOOTSTRAP": self.broker.bootstrap, "STROM_REGISTRY": self.api.url})
        if done.returncode == 1:
            raise Refused(done.stderr)
        assert done.returncode == 0, done
        return done.stdout

    def crash(self):
        self.broker.restart(signal.SIGKILL)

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
