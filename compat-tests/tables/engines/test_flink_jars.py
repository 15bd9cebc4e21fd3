"""The ways in which the connector comes into a Flink cluster, beside other copies of Kafka's classes."""

import shutil
import subprocess
import zipfile

import build
import pytest
from lib.cluster import until
from lib.records import create
from lib.rows import Topic, read, tuples

from .jvms import java
from .shells import HERE, LOGIN, access_of, connector, failure

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]


def job_jar(flink, *packed):
    """The jar of `Job` with its own kafka-clients and the contents of other jars, as Maven's shade plug-in makes it."""
    classes, jar = flink.home / "job", flink.home / f"job{len(packed)}.jar"
    build.compile_java([HERE / "job"], classes, [build.kafka(), *build.flink()])
    shutil.copy(build.kafka(), jar)
    with zipfile.ZipFile(jar, "a") as whole:
        for file in classes.iterdir():
            whole.write(file, file.name)
        for part in map(zipfile.ZipFile, packed):
            for name in part.namelist():
                whole.writestr(name, part.read(name))
    return jar


def writes_beside_its_own_kafka(flink, jar):
    """Submits the job as `flink run` does."""
    create(flink.api, "echoes")
    topic = Topic(flink.api, "written", {"n": "long"}, partitions=3)
    (broker, *_) = topic.describe()["listeners"][0]["brokers"]
    jaas = 'org.apache.kafka.common.security.scram.ScramLoginModule required username="{username}" password="{password}";'.format(**LOGIN)
    statements = [f"CREATE CATALOG strom WITH ('type' = 'strom', {access_of(flink)}, 'properties.partitioner.class' = 'Job$Last')",
                  f"INSERT INTO strom.strom.written SELECT echo(n + 1, '{broker['host']}:{broker['port']}', '{jaas}') FROM strom.strom.written"]
    topic.write([{"n": 1, "partition": 0}])
    for _ in range(2):
        command = java(flink.version, flink.home, "client", flink.jars, "org.apache.flink.client.cli.CliFrontend", "run", "-m", flink.servers.address(), "-c", "Job", jar, *statements)
        subprocess.run(command, cwd=flink.home, env={"FLINK_CONF_DIR": str(flink.home), "PATH": "/usr/bin"}, check=True)
    assert sorted(tuples(read(flink.api, "written", "n", "__partition"))) == [(1, 0), (2, 2), (2, 2), (3, 2)]
    assert sorted(tuples(read(flink.api, "echoes", "__value"))) == [(b"2",), (b"2",), (b"3",)]


def test_the_connector_in_lib_serves_a_job_with_its_own_kafka_and_plug_in(flink):
    writes_beside_its_own_kafka(flink, job_jar(flink))


def test_each_setting_of_the_producer_works_or_is_refused_in_the_plan(flink):
    flink.sql("CREATE TABLE packed (a STRING)")
    for compression in "gzip", "snappy", "lz4":
        flink.batch(f"INSERT INTO packed VALUES ('{compression}')", access={"properties.compression.type": compression})
    assert len(read(flink.api, "packed")) == 3
    for name, value, words in [
        ("compression.type", "zstd", "zstd-jni"), ("linger.ms", "soon", "linger.ms"), ("partitioner.class", "org.example.Missing", "org.example.Missing"),
        ("partitioner.class", "java.lang.String", "no such org.apache.kafka.clients.producer.Partitioner"), ("transactional.id", "mine", "sink.delivery-guarantee"),
        ("interceptor.classes", "org.example.Missing", "interceptor.classes"), ("delivery.timeout.ms", "10", "less than"),
        ("sasl.jaas.config", "a.B required password hunter2;", "one login module"), ("sasl.jaas.config", 'a.B required password="hunter2";', "a.B"),
    ]:
        found = failure(flink.sql, "EXPLAIN INSERT INTO packed VALUES ('x')", access={f"properties.{name}": value})
        assert words in found and "hunter2" not in found, found


def test_a_job_brings_the_connector_and_its_own_kafka_in_its_jar(bare_flink):
    writes_beside_its_own_kafka(bare_flink, job_jar(bare_flink, connector("flink")))


def test_jobs_that_add_the_jar_leave_no_classes_behind(bare_flink):
    def copies():
        """How often the TaskManagers have the connector's classes after a collection."""
        count = 0
        for process in bare_flink.servers.processes[1:]:
            subprocess.run(["jcmd", str(process.pid), "GC.run"], check=True, capture_output=True)
            count += subprocess.check_output(["jcmd", str(process.pid), "VM.class_hierarchy", "strom.client.Api"], text=True).count("strom.client.Api/")
        return count

    def run(statement):
        return bare_flink.batch(statement, jars=[connector("flink")], settings={"parallelism.default": "1"})

    run("CREATE TABLE added (n INT PRIMARY KEY NOT ENFORCED)")
    run("INSERT INTO added VALUES (0)")
    assert copies() > 0
    for _ in range(11):
        run("INSERT INTO added SELECT n + 1 FROM added")
    assert len(read(bare_flink.api, "added")) == 12
    # A few caches of the JDK keep the class that has used them last, whatever the number of jobs.
    until(lambda: copies() <= 6, "the unloading", 120, 1, ignored=())
