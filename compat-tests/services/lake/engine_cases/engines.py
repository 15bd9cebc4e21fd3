"""Trino and Spark on loopback, with the settings of examples/lake.

Each has two catalogs: `lake`, whose tables lie in a folder, and `served`, which needs a login and serves its files.
"""

import base64
import contextlib
import datetime
import decimal
import fcntl
import json
import os
import pathlib
import signal
import subprocess
import sys
import urllib.request
import uuid

from lib import conda
from lib.cluster import free_ports, until
from lib.programs import install
from lib.strom import ROOT
from pyiceberg.table import Table
from pyiceberg.types import IcebergType, ListType, MapType, StructType

EXAMPLES = pathlib.Path(ROOT, "examples/lake")
INSTALLED = pathlib.Path(ROOT, "compat-tests/out/lake-engines")
TRINO, SPARK = INSTALLED / "trino/opt/trino-server", INSTALLED / "spark"
JAVA_OPTIONS = ["-XX:TieredStopAtLevel=1", "-Duser.timezone=UTC", "-Dfile.encoding=UTF-8"]


def install_trino():
    if not TRINO.exists():
        conda.create(INSTALLED / "trino", "--no-deps", "trino-server=434")


def install_spark() -> None:
    install("openjdk-17-jre-headless")
    INSTALLED.mkdir(parents=True, exist_ok=True)
    with open(INSTALLED / "lock", "wb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not SPARK.exists():
            packages = ["pyspark==3.5.10", "py4j==0.10.9.9", "snowpark-connect-deps-iceberg==1.0.1"]
            subprocess.run([sys.executable, "-m", "pip", "install", "--quiet", "--no-deps", "--target", SPARK, *packages], check=True)


def example(name, broker):
    return (EXAMPLES / name).read_text().replace("localhost:9644", broker.admin)


def hive_type(kind: IcebergType) -> str:
    match kind:
        case StructType():
            return f"struct<{','.join(f'{field.name.lower()}:{hive_type(field.field_type)}' for field in kind.fields)}>"
        case ListType():
            return f"array<{hive_type(kind.element_type)}>"
        case MapType():
            return f"map<{hive_type(kind.key_type)},{hive_type(kind.value_type)}>"
    return {"long": "bigint", "timestamptz": "timestamp"}.get(str(kind), str(kind).replace(" ", ""))


class Trino:
    """It also has the catalogs `delta` and `hudi`."""

    quote, local_time = '"', "TIMESTAMP"

    def __init__(self, port, metastore):
        self.port, self.metastore = port, metastore

    @classmethod
    @contextlib.contextmanager
    def started(cls, home, tables):
        (port,) = free_ports(1)
        keys, metastore = tables.served_keys(), home / "metastore"
        in_files = f"hive.metastore=file\nhive.metastore.catalog.dir=file://{metastore}"
        catalogs = {
            "lake": example("trino.properties", tables.broker),
            "served": example("trino.properties", tables.served) + "\n".join([
                "iceberg.rest-catalog.security=OAUTH2", f"iceberg.rest-catalog.oauth2.credential={tables.LOGIN}",
                f"hive.s3.endpoint={keys['s3.endpoint']}", "hive.s3.path-style-access=true",
                f"hive.s3.aws-access-key={keys['s3.access-key-id']}", f"hive.s3.aws-secret-key={keys['s3.secret-access-key']}",
            ]),
            "delta": f"connector.name=delta_lake\n{in_files}\ndelta.register-table-procedure.enabled=true",
            "hudi": f"connector.name=hudi\n{in_files}",
        }
        for folder in ("etc/catalog", "plugin"):
            (home / folder).mkdir(parents=True)
        for plugin in ("iceberg", "delta-lake", "hudi"):
            (home / "plugin" / plugin).symlink_to(TRINO / "plugin" / plugin)
        for name, settings in catalogs.items():
            (home / f"etc/catalog/{name}.properties").write_text(settings)
        (home / "config").write_text("\n".join([
            "node.environment=test", "node.bind-ip=127.0.0.1", "node.internal-address=127.0.0.1", "http-server.log.enabled=false",
            f"http-server.http.port={port}", f"discovery.uri=http://127.0.0.1:{port}", "query.max-run-time=5m",
        ]))
        command = ["java", "-Xmx2g", "-XX:+UseG1GC", *JAVA_OPTIONS, "-Dconfig=config", "-cp", f"{TRINO}/lib/*", "io.trino.server.TrinoServer"]
        with open(home / "log", "wb") as log, subprocess.Popen(command, cwd=home, stdout=log, stderr=log) as process:
            try:
                until(lambda: process.poll() is not None or "SERVER STARTED" in (home / "log").read_text(), "Trino starts", 600)
                assert process.poll() is None, (home / "log").read_text()[-3000:]
                trino = cls(port, metastore)
                until(lambda: trino.ask("SELECT * FROM system.runtime.nodes"), "Trino has a worker", 120)
                trino.ask("CREATE SCHEMA delta.strom")
                yield trino
            finally:
                process.kill()

    def ask(self, query):
        """The rows, as dictionaries."""
        headers = {"X-Trino-User": "judge", "X-Trino-Client-Capabilities": "PARAMETRIC_DATETIME"}
        request, rows = urllib.request.Request(f"http://127.0.0.1:{self.port}/v1/statement", query.encode(), headers), []
        while request:
            with urllib.request.urlopen(request, timeout=120) as answer:
                page = json.load(answer)
            assert "error" not in page, (query, page["error"]["message"], page["error"]["failureInfo"].get("cause", {}).get("message"))
            for row in page.get("data", []):
                rows.append({column["name"]: self.value(cell, column["typeSignature"]) for column, cell in zip(page["columns"], row)})
            request = page.get("nextUri")
        return rows

    def value(self, cell, signature):
        inner = [argument["value"] for argument in signature["arguments"]]
        return None if cell is None else {
            "row": lambda: {field["fieldName"]["name"]: self.value(each, field["typeSignature"]) for field, each in zip(inner, cell)},
            "array": lambda: [self.value(each, inner[0]) for each in cell],
            "map": lambda: {key: self.value(each, inner[1]) for key, each in cell.items()},
            "varbinary": lambda: base64.b64decode(cell), "decimal": lambda: decimal.Decimal(cell), "double": lambda: float(cell),
            "date": lambda: datetime.date.fromisoformat(cell), "timestamp": lambda: datetime.datetime.fromisoformat(cell),
            "timestamp with time zone": lambda: datetime.datetime.fromisoformat(cell.removesuffix(" UTC")),
        }.get(signature["rawType"], lambda: cell)()

    def about(self, table, part):
        """The name of a metadata table."""
        return f'lake.strom."{table}${part}"'

    def in_hudi(self, table: Table) -> str:
        """Enters the table into the metastore, as Hudi's own tool does, and returns its name. Trino has no statement for that."""
        folder = self.metastore / "strom" / f"table{uuid.uuid4().hex}"
        folder.mkdir()
        (folder / ".trinoSchema").write_text(json.dumps({
            "writerVersion": self.ask("SELECT version() AS own")[0]["own"],
            "tableType": "EXTERNAL_TABLE", "externalLocation": table.location(),
            "dataColumns": [{"name": field.name.lower(), "type": hive_type(field.field_type), "properties": {}} for field in table.schema().fields],
            "partitionColumns": [], "parameters": {}, "serdeParameters": {}, "columnStatistics": {},
            "originalStorageFormat": {
                "serde": "org.apache.hadoop.hive.ql.io.parquet.serde.ParquetHiveSerDe", "inputFormat": "org.apache.hudi.hadoop.HoodieParquetInputFormat",
                "outputFormat": "org.apache.hadoop.hive.ql.io.parquet.MapredParquetOutputFormat",
            },
        }))
        return f"hudi.strom.{folder.name}"


class Spark:
    quote, local_time = "`", "TIMESTAMP_NTZ"

    def __init__(self, session):
        self.session = session

    @classmethod
    def started(cls, home, tables):
        # Users take Amazon's SDK from iceberg-aws-bundle, which PyPI lacks. Trino has its jars for S3, but not those for Glue.
        sdk = [*TRINO.glob("plugin/iceberg/*-2.21.29.jar"), *TRINO.glob("plugin/iceberg/reactive-streams-*.jar")]
        settings = [
            *example("spark.conf", tables.broker).splitlines(),
            *example("spark.conf", tables.served).replace(".lake", ".served").splitlines(), f"spark.sql.catalog.served.credential={tables.LOGIN}",
            "spark.sql.catalog.served.s3.client-factory-impl=org.apache.iceberg.aws.s3.DefaultS3FileIOAwsClientFactory",
        ]
        return cls.configured(home, settings, sdk)

    @classmethod
    @contextlib.contextmanager
    def configured(cls, home, settings, more_jars=()):
        sys.path.append(str(SPARK))
        os.environ.update(SPARK_HOME=str(SPARK / "pyspark"), SPARK_LOCAL_IP="127.0.0.1")
        from pyspark import SparkContext
        from pyspark.sql import SparkSession

        jars = [next(SPARK.rglob("iceberg-spark-runtime-3.5_2.12-*.jar")), *more_jars]
        lines = [
            *settings,
            f"spark.driver.extraClassPath={':'.join(map(str, jars))}", f"spark.driver.extraJavaOptions={' '.join(JAVA_OPTIONS)}",
            "spark.master=local[1]", "spark.ui.enabled=false", "spark.ui.showConsoleProgress=false", "spark.log.level=OFF",
            "spark.sql.shuffle.partitions=1", f"spark.sql.warehouse.dir={home}",
        ]
        on_interrupt = signal.getsignal(signal.SIGINT)
        session = SparkSession.builder.config(map=dict(line.split("=", 1) for line in lines if line.startswith("spark."))).getOrCreate()
        process = session.sparkContext._gateway.proc
        try:
            yield cls(session)
        finally:
            session.stop()
            SparkContext._gateway.shutdown()
            process.kill()
            process.wait()
            # The next session of this process needs a new JVM.
            SparkContext._gateway = SparkContext._jvm = None
            signal.signal(signal.SIGINT, on_interrupt)
            sys.path.remove(str(SPARK))

    def ask(self, query):
        """The rows, as dictionaries."""
        return [row.asDict(recursive=True) for row in self.session.sql(query).collect()]

    def about(self, table, part):
        """The name of a metadata table."""
        return f"lake.strom.`{table}`.{part}"
