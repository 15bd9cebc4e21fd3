"""Flink and Spark with Strom's connectors, in JVMs on loopback, and brokers for them."""

import atexit
import contextlib
import datetime
import decimal
import functools
import json
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path
from urllib.parse import quote

import build
from lib.api import Api
from lib.cluster import Cluster, Node, free_ports, until
from lib.commands import strom
from lib.rows import EAGER, EVERY_TYPE, read_lake
from lib.strom import ROOT

from .jvms import SessionCluster, java

HERE = Path(__file__).parent
RELEASED = "d503ab91"
#: The user of the connectors and of the tests' HTTP calls. The tests' own producers use a listener without logins.
LOGIN = {"username": "ann", "password": "se=cret;7"}
# Flink's settings for a delta join and a regular one, and its hint for a scan that ends.
FORCE = {"table.optimizer.delta-join.strategy": "FORCE"}
REGULAR = {"table.optimizer.delta-join.strategy": "NONE"}
BOUNDED = "/*+ OPTIONS('scan.bounded' = 'true') */"


class EngineError(Exception):
    """What a statement has thrown, with its causes."""


def failure(action, *arguments, **options):
    """The text of the error that an action must raise."""
    try:
        action(*arguments, **options)
    except EngineError as error:
        return str(error)
    raise AssertionError(f"no error for {arguments}")


def access_of(flink):
    """The options with which a temporary table reaches the brokers."""
    return ", ".join(f"'{name}' = '{value}'" for name, value in ({"url": flink.api.broker.admin} | LOGIN).items())


def plain(value):
    """A value of pyarrow as the shells print it."""
    if isinstance(value, (list, tuple, dict)):
        return [plain(each) for each in (value.values() if isinstance(value, dict) else value)]
    if isinstance(value, datetime.datetime):
        return (value.replace(tzinfo=None) - datetime.datetime(1970, 1, 1)) // datetime.timedelta(microseconds=1)
    return value.hex() if isinstance(value, bytes) else str(value) if isinstance(value, (datetime.date, decimal.Decimal)) else value


def rows_of_lake(api, topic):
    return plain(read_lake(api, topic).select(["id", *EVERY_TYPE]).to_pylist())


@contextlib.contextmanager
def brokers(count, has_logins=False, program=None, settings=()):
    """Brokers that keep their addresses over a restart, and advertise them. `program` is another build than the one under test."""
    ports = list(free_ports(count))
    voters = ",".join(f"{number}@127.0.0.1:{port}" for number, port in enumerate(ports, 1))
    shared = [*EAGER, f"controller.quorum.voters={voters}", "strom.admin.services=all", "log.retention.ms=-1", "num.partitions=3",
              f"default.replication.factor={count}", "transaction.abort.timed.out.transaction.cleanup.interval.ms=200", *settings]

    def node(lake, number, port, http, sasl):
        guarded = [f"listeners=PLAINTEXT://127.0.0.1:{port},SASL_PLAINTEXT://127.0.0.1:{sasl}", "sasl.enabled.mechanisms=SCRAM-SHA-512"]
        return Node([*shared, *guarded * has_logins, f"strom.lake.store=file://{lake}", f"node.id={number}", f"strom.admin.listener=HTTP://127.0.0.1:{http}",
                     f"strom.admin.advertised.url=http://127.0.0.1:{http}"], port=port)

    with tempfile.TemporaryDirectory() as lake, Cluster([
        node(lake, number, *own) for number, own in enumerate(zip(ports, free_ports(count), free_ports(count)), 1)
    ]) as cluster:
        for each in cluster.nodes:
            each.program = program
        cluster.start()
        if has_logins:
            (secret := Path(cluster.nodes[0].home, "secret")).write_text(LOGIN["password"])
            strom(cluster.nodes[0], "user", "add", LOGIN["username"], "--password-file", str(secret))
            until(lambda: all(Api(each, ":".join(LOGIN.values())).get("/topics") for each in cluster.nodes), "the login")
        yield cluster


@functools.cache
def compiled(engine, version):
    """A folder with the classes of the engine's shell, which works without the connector."""
    folder = scratch()
    for name in "Json.java", "StromException.java":
        shutil.copy(build.HERE / "common/src/main/java/strom/client" / name, folder)
    build.compile_java([HERE / "shell", HERE / engine, folder], folder, getattr(build, engine)(version))
    return folder


@functools.cache
def connector(engine):
    return build.build(engine, scratch())


@functools.cache
def released_connector(engine="flink", commit=RELEASED):
    """The jar of a release."""
    folder = scratch()
    subprocess.run(["tar", "-x"], input=subprocess.check_output(["git", "archive", commit, "connectors"], cwd=ROOT), cwd=folder, check=True)
    (folder / "connectors/.jars").symlink_to(build.HERE / ".jars")
    subprocess.run([folder / "connectors/build.py", folder, engine], check=True)
    return folder / f"strom-{engine}.jar"


def scratch():
    """A folder that lasts as long as this process."""
    atexit.register(shutil.rmtree, folder := Path(tempfile.mkdtemp(prefix="strom-engines-")), ignore_errors=True)
    return folder


class Shell(contextlib.AbstractContextManager):
    """The JVM starts with the first request, and again after it was killed. The brokers must have logins."""

    def __init__(self, cluster, engine, version, properties, has_connector=True, jar=None):
        self.cluster, self.version, self.process = cluster, version, None
        self.api = Api(cluster.nodes[0], ":".join(LOGIN.values()))
        self.home = Path(tempfile.mkdtemp(dir=cluster.nodes[0].home))
        self.jars = [*[jar or connector(engine)] * has_connector, compiled(engine, version), *getattr(build, engine)(version)]
        self.command = java(version, self.home, "shell", self.jars, *(f"-D{name}={value}" for name, value in properties.items()), f"{engine.title()}Shell")

    def ask(self, **request):
        self.process = self.process or subprocess.Popen(self.command, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                                        encoding="utf-8", cwd=self.home, env=os.environ | {"SPARK_LOCAL_IP": "127.0.0.1"})
        try:
            print(json.dumps(request), file=self.process.stdin, flush=True)
            answer = json.loads(self.process.stdout.readline())
        except BaseException:
            self.kill()
            raise
        if "error" in answer:
            raise EngineError(answer["error"])
        return answer["result"]

    def warnings(self, process="*"):
        """What the connector has logged in all JVMs, or in the `shell`."""
        return [line for path in self.home.glob(f"{process}.warnings") for line in path.read_text().splitlines()]

    def kill(self):
        if process := self.process:
            process.kill()
            process.wait()
        self.process = None

    def __exit__(self, *_):
        self.kill()


class Flink(Shell):
    """A client of a session cluster. Each request has a session and a catalog of its own."""

    SETTINGS = {"parallelism.default": "2", "restart-strategy.type": "none", "table.local-time-zone": "Asia/Kolkata", "execution.target": "remote"}

    def __init__(self, cluster, version, **options):
        super().__init__(cluster, "flink", version, {}, **options)
        self.servers = SessionCluster(version, self.home, self.jars)

    def kill(self):
        super().kill()
        self.servers.kill()

    def run(self, verb, statements, settings=None, access=None, jars=()):
        options = {"type": "strom", "url": f"http://{self.api.broker.admin}"} | LOGIN | (access or {})
        catalog = ", ".join(f"'{name}' = '{value}'" for name, value in options.items())
        opening = [*(f"ADD JAR '{jar}'" for jar in jars), f"CREATE CATALOG strom WITH ({catalog})", "USE CATALOG strom"]
        host, port = self.servers.address().split(":")
        return self.ask(verb=verb, statements=[*opening, *statements], settings=self.SETTINGS | {"rest.address": host, "rest.port": port} | (settings or {}))

    def sql(self, *statements, **options):
        """The rows of the last statement, in streaming mode."""
        return self.run("sql", statements, **options)

    def batch(self, *statements, settings=None, **options):
        return self.sql(*statements, settings={"execution.runtime-mode": "batch"} | (settings or {}), **options)

    def plan(self, statement, settings=None):
        return self.sql(f"EXPLAIN {statement}", settings=settings)[0][0].split("== Optimized Execution Plan ==")[1]

    def start(self, *statements, settings=None, restored=None, has_checkpoints=True, **options):
        """Starts a job, from the folder `restored` if there is one."""
        own = {"execution.checkpointing.dir": f"file://{self.home}", **({"execution.checkpointing.interval": "1 s"} if has_checkpoints else {}),
               **({"execution.state-recovery.path": str(restored)} if restored else {})}
        return Job(self, self.run("start", statements, own | (settings or {}), **options))


class Job(contextlib.AbstractContextManager):
    def __init__(self, flink, name):
        self.flink, self.name = flink, name

    def until(self, condition, what, seconds=120, pause=0.2):
        """Raises the job's error if it fails meanwhile."""
        return until(lambda: self.flink.ask(verb="check", job=self.name) and condition(), what, seconds, pause, ignored=())

    def checkpoint(self):
        """The folder of the newest complete checkpoint."""
        folders = [each.parent for each in (self.flink.home / self.name).glob("chk-*/_metadata")]
        return max(folders, key=lambda folder: int(folder.name[4:]), default=None)

    def metric(self, name):
        """The sum of a metric over all subtasks and operators; None while none has it."""
        found = []
        for vertex in self.flink.servers.get(f"/jobs/{self.name}")["vertices"]:
            path = f"/jobs/{self.name}/vertices/{vertex['id']}/metrics"
            if ids := [each["id"] for each in self.flink.servers.get(path) if re.search(rf"{name}$", each["id"])]:
                found += [float(each["value"]) for each in self.flink.servers.get(f"{path}?get={quote(','.join(ids))}")]
        return sum(found) if found else None

    def save(self):
        """Returns a new savepoint."""
        return self.flink.ask(verb="save", job=self.name, folder=f"file://{self.flink.home}")

    def stop(self):
        """Ends it, and returns its savepoint."""
        return self.flink.ask(verb="stop", job=self.name, folder=f"file://{self.flink.home}")

    def __exit__(self, *_):
        # It may have ended already.
        with contextlib.suppress(EngineError):
            self.flink.ask(verb="cancel", job=self.name)


class Spark(Shell):
    def __init__(self, cluster, version, **options):
        self.access = {"url": cluster.nodes[0].admin} | LOGIN
        super().__init__(cluster, "spark", version, {
            "spark.master": "local[2]", "spark.ui.enabled": "false", "spark.sql.shuffle.partitions": 2, "spark.log.level": "WARN",
            "spark.driver.host": "127.0.0.1", "spark.sql.datetime.java8API.enabled": "true",
            "spark.sql.catalog.strom": "strom.spark.StromCatalog", **{f"spark.sql.catalog.strom.{name}": value for name, value in self.access.items()}}, **options)

    def sql(self, statement):
        return self.ask(statement=statement)

    def batch(self, *statements):
        """The rows of the last statement. As in Flink, the names of tables need no catalog."""
        return [self.sql(each) for each in ("USE strom", *statements)][-1]

    def stream(self, table, columns, target, options, writing=None):
        """Copies what is new into a table or a folder, and returns the number of rows in each micro-batch."""
        # Before Spark 4.2, a stream has metadata columns only if they are declared.
        if self.version < "4.2" and (named := [name for name in ("__change STRING", "__partition INT") if any(name.split()[0] in each for each in columns)]):
            declared = ", ".join([f"{name} {kind}" for name, kind, _ in self.sql(f"DESCRIBE {table}") if name and name[0] != "#"] + named)
            options, columns = options | self.access | {"topic": table.removeprefix("strom."), "schema": declared}, [each for each in columns if each != "__change"]
        return self.ask(table=table, columns=columns, target=str(target), options=options, writing=writing or {}, checkpoint=str(self.checkpoint(target)))

    def checkpoint(self, target):
        return self.home / "checkpoints" / Path(target).name

    def load(self, topic, schema, **options):
        """The rows of `format("strom")` with declared columns."""
        return self.ask(schema=schema, options=self.access | {"topic": topic} | options)

    def save(self, query, topic, **options):
        """Writes the rows of a query with `format("strom")`."""
        self.ask(query=query, options=self.access | {"topic": topic} | options)

    def overwrite(self, table, query, condition=None):
        """Replaces the rows that meet a condition by those of a query, or without one their partitions."""
        self.ask(overwritten=f"strom.{table}", query=query, condition=condition)
