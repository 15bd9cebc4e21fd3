"""The CPU that a million orders take from record batches to a Parquet file, beside pyarrow.

An order has eight fields and a key. Both write the same columns with zstd 1 on one thread, in turns. Strom starts from
batches in memory and decodes each value. pyarrow starts from a finished table, except that it reads JSON too.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,import-untyped"
import io
import os
import random
import statistics
import time
from typing import Any

import pyarrow as pa
import pyarrow.json
import pyarrow.parquet as pq
from lib.lake_tables.table import Record, Writer, frame

from ..orders import FORMATS, Order, order
from . import Figures

# The most that Strom may take for each second of pyarrow.
GOALS = {"bytes": 1.5, "avro": 2, "protobuf": 2, "json": 1}


def pyarrow_seconds(table: Any, lines: bytes, path: str) -> float:
    start = time.process_time()
    if lines:
        pyarrow.json.read_json(io.BytesIO(lines), pyarrow.json.ReadOptions(use_threads=False))
    pq.write_table(table, path, compression="zstd", compression_level=1)
    return time.process_time() - start


def compare(writer: Any, orders: list[Order], name: str, samples: int) -> Figures:
    encode, kind, schema = FORMATS[name]
    payloads, prefix = [encode(o) for o in orders], frame(1) if schema else b""
    writer.store([Record(prefix + payload, b"%d" % o.id, (), o.created) for o, payload in zip(orders, payloads)])
    lines, theirs = b"\n".join(payloads) if name == "json" else b"", f"{writer.file}.pyarrow"
    table = None
    for _ in range(samples):
        answer = writer.convert(kind, [schema] if schema else [])
        if table is None:
            table = pq.ParquetFile(writer.file).read(use_threads=False).combine_chunks()
        assert (answer["bad"], len(table)) == (0, len(orders)) and (not schema or table["id"][0].as_py() == 10**9)
        strom, arrow = answer["seconds"], pyarrow_seconds(table, lines, theirs)
        yield "Strom, CPU-s", strom * 1e6 / len(orders)
        yield f"pyarrow {pa.__version__}, CPU-s", arrow * 1e6 / len(orders)
        yield f"their ratio (goal: {GOALS[name]})", strom / arrow
    yield "bytes of a value", statistics.fmean(map(len, payloads))
    yield "Strom's file, MB", os.path.getsize(writer.file) / len(orders)
    yield "pyarrow's file, MB", os.path.getsize(theirs) / len(orders)


def measure(run: Any, given: Any) -> Figures:
    pa.set_cpu_count(1)
    rng = random.Random(1)
    with Writer() as writer:
        yield from compare(writer, [order(rng, number) for number in range(given.orders)], given.format, given.samples)
