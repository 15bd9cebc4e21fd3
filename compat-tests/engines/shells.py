"""Flink and Spark with Strom's connectors, in JVMs on loopback, and a cluster for them."""

import contextlib
import datetime
import decimal
import json
import os
import subprocess
import tempfile
from pathlib import Path

import build
from api.row_cases import EAGER, EVERY_TYPE, read_lake
from lib.api import Api
from lib.cluster import Cluster, Node, free_ports, until

HERE = Path(__file__).parent
OPENED = "java.lang java.lang.invoke java.net java.nio java.util java.util.concurrent.atomic sun.nio.ch sun.util.calendar sun.security.action"
JAVA = ["java", "-Xmx3g", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Duser.timezone=UTC", "-Dfile.encoding=UTF-8",
        *(f"--add-opens=java.base/{name}=ALL-UNNAMED" for name in OPENED.split())]
# Flink's settings for a delta join and a regular one, and its hint for a scan that ends.
FORCE = {"table.optimizer.delta-join.strategy": "FORCE"}
REGULAR = {"table.optimizer.delta-join.strategy": "NONE"}
BOUNDED = "/*+ OPTIONS('scan.bounded' = 'true') */"
# The connectors' warnings go to a file in the shell's folder.
LOGGING = """
appender.err.type = Console
appender.err.name = err
appender.err.target = SYSTEM_ERR
appender.file.type = File
appender.file.name = file
appender.file.fileName = warnings.log
rootLogger.level = error
rootLogger.appenderRef.err.ref = err
logger.strom.name = strom.client
logger.strom.level = warn
logger.strom.appenderRef.file.ref = file
"""


class EngineError(Exception):
    """What a statement has thrown, with its causes."""


def failure(action, *arguments, **options):
    """The text of the error that an action must raise."""
    try:
        action(*arguments, **options)
    except EngineError as error:
        return str(error)
    raise AssertionError(f"no error for {arguments}")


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
def brokers(count):
    """Brokers that keep their HTTP addresses over a restart, and advertise them."""
    ports = list(free_ports(count))
    voters = ",".join(f"{number}@127.0.0.1:{port}" for number, port in enumerate(ports, 1))
    shared = [*EAGER, f"controller.quorum.voters={voters}", "strom.admin.services=all", "log.retention.ms=-1", "num.partitions=3",
              f"default.replication.factor={count}", "transaction.abort.timed.out.transaction.cleanup.interval.ms=200"]
    with tempfile.TemporaryDirectory() as lake, Cluster([
        Node([*shared, f"strom.lake.store=file://{lake}", f"node.id={number}", f"strom.admin.listener=HTTP://127.0.0.1:{http}", f"strom.admin.advertised.url=http://127.0.0.1:{http}"], port=port)
        for number, (port, http) in enumerate(zip(ports, free_ports(count)), 1)
    ]) as cluster:
        cluster.start()
        yield cluster


def compiled(engine, folder):
    jar = build.build(engine, folder)
    build.compile_java([HERE / "shell", HERE / engine], folder / engine, [jar, *getattr(build, engine)()])
    return [jar, folder / engine]


class Shell(contextlib.AbstractContextManager):
    """The JVM starts with the first request, and again after it was killed."""

    def __init__(self, cluster, engine, jars, properties):
        self.cluster, self.api, self.process = cluster, Api(cluster.nodes[0]), None
        self.home = Path(tempfile.mkdtemp(dir=cluster.nodes[0].home))
        (self.home / "log4j2.properties").write_text(LOGGING)
        self.command = [*JAVA, f"-Djava.io.tmpdir={self.home}", "-Dlog4j.configurationFile=log4j2.properties", *(f"-D{name}={value}" for name, value in properties.items()),
                        "-cp", build.class_path(compiled(engine, self.home) + jars), f"{engine.title()}Shell"]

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

    def warnings(self):
        return (self.home / "warnings.log").read_text().splitlines()

    def kill(self):
        if process := self.process:
            process.kill()
            process.wait()
        self.process = None

    def __exit__(self, *_):
        self.kill()


class Flink(Shell):
    """Each request has a session and a catalog of its own, and each job a cluster."""

    SETTINGS = {"parallelism.default": "2", "rest.bind-port": "0", "heartbeat.timeout": "10 min", "pekko.ask.timeout": "5 min",
                "restart-strategy.type": "none", "table.local-time-zone": "Asia/Kolkata", "taskmanager.memory.managed.size": "512m",
                "taskmanager.memory.network.min": "128m", "taskmanager.memory.network.max": "128m",
                **dict.fromkeys(["rest.bind-address", "jobmanager.bind-host", "taskmanager.bind-host"], "127.0.0.1")}

    def __init__(self, cluster, version):
        super().__init__(cluster, "flink", build.flink(version), {})
        self.version = version

    def run(self, verb, statements, settings=None, access=None):
        options = {"type": "strom", "url": f"http://{self.api.broker.admin}"} | (access or {})
        catalog = ", ".join(f"'{name}' = '{value}'" for name, value in options.items())
        return self.ask(verb=verb, statements=[f"CREATE CATALOG strom WITH ({catalog})", "USE CATALOG strom", *statements], settings=self.SETTINGS | (settings or {}))

    def sql(self, *statements, **options):
        """The rows of the last statement, in streaming mode."""
        return self.run("sql", statements, **options)

    def batch(self, *statements, settings=None, **options):
        return self.sql(*statements, settings={"execution.runtime-mode": "batch"} | (settings or {}), **options)

    def plan(self, statement, settings=None):
        return self.sql(f"EXPLAIN {statement}", settings=settings)[0][0].split("== Optimized Execution Plan ==")[1]

    def start(self, *statements, settings=None, restored=None, **options):
        """Starts a job that makes checkpoints, from the folder `restored` if there is one."""
        own = {"execution.checkpointing.interval": "1 s", "execution.checkpointing.dir": f"file://{self.home}",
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
    def __init__(self, cluster):
        super().__init__(cluster, "spark", build.spark(), {
            "spark.master": "local[2]", "spark.ui.enabled": "false", "spark.sql.shuffle.partitions": 2, "spark.log.level": "WARN",
            "spark.driver.host": "127.0.0.1", "spark.sql.datetime.java8API.enabled": "true",
            "spark.sql.catalog.strom": "strom.spark.StromCatalog", "spark.sql.catalog.strom.url": cluster.nodes[0].admin})

    def sql(self, statement):
        return self.ask(statement=statement)

    def batch(self, *statements):
        """The rows of the last statement. As in Flink, the names of tables need no catalog."""
        return [self.sql(each) for each in ("USE strom", *statements)][-1]

    def stream(self, table, columns, target, options):
        """Copies what is new into a table or a folder, and returns the number of rows in each micro-batch."""
        return self.ask(table=table, columns=columns, target=str(target), options=options, checkpoint=f"{self.home}/checkpoints/{Path(target).name}")
