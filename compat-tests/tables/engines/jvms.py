"""The JVMs of the engines: their command lines, and Flink's JobManager with its TaskManagers."""

import fcntl
import json
import re
import subprocess
import urllib.request
from pathlib import Path

import build
from lib import conda
from lib.cluster import until
from lib.strom import ROOT

OPENED = "java.lang java.lang.invoke java.net java.nio java.util java.util.concurrent.atomic sun.nio.ch sun.util.calendar sun.security.action"
OPTIONS = ["-Xmx3g", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Duser.timezone=UTC", "-Dfile.encoding=UTF-8",
           *(f"--add-opens=java.base/{name}=ALL-UNNAMED" for name in OPENED.split())]
# The connectors' warnings go to one file for each JVM, and the addresses at which it listens to another.
LOGGING = """
appender.err.type = Console
appender.err.name = err
appender.err.target = SYSTEM_ERR
appender.warnings.type = File
appender.warnings.name = warnings
appender.warnings.fileName = ${sys:role}.warnings
appender.ready.type = File
appender.ready.name = ready
appender.ready.fileName = ${sys:role}.ready
rootLogger.level = error
rootLogger.appenderRef.err.ref = err
logger.strom.name = strom
logger.strom.level = warn
logger.strom.appenderRef.file.ref = warnings
""" + "".join(f"""
logger.{short}.name = org.apache.flink.runtime.{name}
logger.{short}.level = info
logger.{short}.additivity = false
logger.{short}.appenderRef.file.ref = ready
""" for short, name in {"rpc": "rpc.pekko.PekkoRpcServiceUtils", "rest": "dispatcher.DispatcherRestEndpoint"}.items())


def java_for(version):
    """The oldest version of each engine runs on Java 11, and the others on the machine's Java."""
    if version not in (build.FLINK_VERSIONS[0], build.SPARK_VERSIONS[0]):
        return "java"
    place = Path(ROOT, "compat-tests/out/openjdk-11")
    with open(__file__, "rb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (place / "bin/java").exists():
            conda.create(place, "openjdk=11")
    return place / "bin/java"


def java(version, home, role, jars, *words):
    """The command of a JVM for this version of an engine, which runs in the folder `home`."""
    (home / "log4j2.properties").write_text(LOGGING)
    return [java_for(version), *OPTIONS, f"-Djava.io.tmpdir={home}", f"-Drole={role}", "-Dlog4j.configurationFile=log4j2.properties",
            "-cp", build.class_path(jars), *words]


class SessionCluster:
    """A JobManager and two TaskManagers, with these jars in their `lib`. They start when their address is needed."""

    SETTINGS = {
        "rest.bind-port": 0, "heartbeat.timeout": "10 min", "pekko.ask.timeout": "5 min", "metrics.fetcher.update-interval": "200 ms",
        "taskmanager.numberOfTaskSlots": 4, "taskmanager.cpu.cores": 1,
        **dict.fromkeys(["rest.address", "rest.bind-address", "jobmanager.rpc.address", "jobmanager.bind-host", "taskmanager.host", "taskmanager.bind-host"], "127.0.0.1"),
        # Flink's scripts would compute these.
        **{f"taskmanager.memory.{part}": f"{size}m" for part, size in {
            "task.heap.size": 1024, "task.off-heap.size": 0, "framework.heap.size": 128, "framework.off-heap.size": 128, "managed.size": 2048,
            "network.min": 256, "network.max": 256, "jvm-metaspace.size": 256, "jvm-overhead.min": 192, "jvm-overhead.max": 192}.items()},
    }

    # Flink's caches of generated code hold a job's classes softly, which would hide whether anything else holds them.
    COLLECTS_CACHES = "-XX:SoftRefLRUPolicyMSPerMB=0"

    task_managers = 2

    def __init__(self, version, home, jars):
        self.version, self.home, self.jars, self.processes, self.rest = version, home, jars, [], None

    def _start(self, role, main, port):
        (self.home / "config.yaml").write_text("".join(f"{name}: {value}\n" for name, value in (self.SETTINGS | {"jobmanager.rpc.port": port}).items()))
        (self.home / f"{role}.ready").write_text("")
        command = java(self.version, self.home, role, self.jars, self.COLLECTS_CACHES, f"org.apache.flink.runtime.{main}", "--configDir", str(self.home))
        self.processes.append(subprocess.Popen(command, cwd=self.home, stdin=subprocess.DEVNULL))

    def _await(self, pattern):
        def found():
            assert self.processes[0].poll() is None, "the JobManager has ended"
            return re.search(pattern, (self.home / "manager.ready").read_text())

        return until(found, "the JobManager", 300, 0.1, ignored=())[1]

    def address(self):
        """That of the REST API."""
        if not self.processes:
            self._start("manager", "entrypoint.StandaloneSessionClusterEntrypoint", 0)
            port = self._await(r"started at pekko\S*flink@\S*:(\d+)")
            for number in range(self.task_managers):
                self._start(f"tasks{number}", "taskexecutor.TaskManagerRunner", port)
            self.rest = self._await(r"listening at (\S+:\d+)")
            until(lambda: self.get("/overview")["taskmanagers"] == self.task_managers, "the TaskManagers", 300, 0.2)
        return self.rest

    def get(self, path):
        with urllib.request.urlopen(f"http://{self.rest}{path}", timeout=120) as answer:
            return json.load(answer)

    def kill(self):
        for process in self.processes:
            process.kill()
            process.wait()
        self.processes = []
