"""Another writer of a table in the mock. It adds what pyiceberg cannot write, and spells locations as Hadoop does."""

import json
import os
import time
import uuid
import zlib
from typing import Any

import fastavro
import pyarrow
import pyarrow.parquet
from pyiceberg.table.update import AddSnapshotUpdate, SetSnapshotRefUpdate, update_table_metadata
from pyroaring import BitMap

from .gate import Gate

Record = dict[str, Any]
PATH, POSITION = 2147483546, 2147483545


def read(location: str) -> tuple[list[Record], Record]:
    with open(location.removeprefix("file:"), "rb") as file:
        reader = fastavro.reader(file)
        return list(reader), reader.metadata


class Writer:
    def __init__(self, gate: Gate, name: str) -> None:
        self.gate, self.tables, self.name = gate, gate.catalog.tables["strom"], name

    @property
    def metadata(self) -> Any:
        return self.tables[self.name]

    def files(self, content: int = 0) -> list[Record]:
        """The live files of a kind, the oldest first."""
        manifests, _ = read(self.metadata.current_snapshot().manifest_list)
        entries = [(entry["sequence_number"] or each["sequence_number"], entry["data_file"])
                   for each in manifests for entry in read(each["manifest_path"])[0] if entry["status"] != 2]
        return [file for _, file in sorted(entries, key=lambda pair: pair[0]) if file["content"] == content]

    def new_path(self, ending: str) -> str:
        return f"{self.gate.catalog.home.name}/{uuid.uuid4()}.{ending}"

    def delete_positions(self, rows: list[tuple[Record, int]], **options: Any) -> None:
        paths = [file["file_path"] for file, _ in rows]
        bounds = {name: [{"key": PATH, "value": pick(paths).encode()}] for name, pick in (("lower_bounds", min), ("upper_bounds", max))}
        path = self.parquet({("file_path", PATH): paths, ("pos", POSITION): [position for _, position in rows]}, **options)
        self.add(path, content=1, record_count=len(rows), **bounds)

    def delete_values(self, values: list[str], **options: Any) -> None:
        field = self.metadata.schema().find_field("value").field_id
        self.add(self.parquet({("value", field): values}, **options), content=2, record_count=len(values), equality_ids=[field])

    def delete_by_vector(self, file: Record, positions: range) -> None:
        bitmap, path = BitMap(positions), self.new_path("puffin")
        bitmap.run_optimize()
        data = bytes.fromhex("d1d33964") + (1).to_bytes(12, "little") + bitmap.serialize()
        blob = len(data).to_bytes(4, "big") + data + zlib.crc32(data).to_bytes(4, "big")
        properties = {"referenced-data-file": file["file_path"], "cardinality": str(len(positions))}
        footer = json.dumps({"blobs": [{"type": "deletion-vector-v1", "fields": [], "snapshot-id": -1, "sequence-number": -1,
                                        "offset": 4, "length": len(blob), "properties": properties}]}).encode()
        with open(path, "wb") as puffin:
            puffin.write(b"PFA1" + blob + b"PFA1" + footer + len(footer).to_bytes(8, "little") + b"PFA1")
        self.add(path, content=1, file_format="PUFFIN", record_count=len(positions), referenced_data_file=file["file_path"],
                 content_offset=4, content_size_in_bytes=len(blob))

    def parquet(self, columns: dict[tuple[str, int], list[Any]], **options: Any) -> str:
        arrays, path = [pyarrow.array(values) for values in columns.values()], self.new_path("parquet")
        fields = [pyarrow.field(name, array.type, metadata={"PARQUET:field_id": str(field)}) for (name, field), array in zip(columns, arrays)]
        pyarrow.parquet.write_table(pyarrow.table(arrays, schema=pyarrow.schema(fields)), path, **options)
        return path

    def avro(self, records: list[Record], header: Record, schema: Record) -> str:
        path = self.new_path("avro")
        with open(path, "wb") as file:
            fastavro.writer(file, schema, records, metadata={key: text for key, text in header.items() if not key.startswith("avro.")})
        return path

    def add(self, path: str, **facts: Any) -> None:
        """Commits a file to a table without partitions."""
        with self.gate.lock:
            last, number = self.metadata.current_snapshot(), self.metadata.last_sequence_number + 1
            manifests, list_header = read(last.manifest_list)
            model = next(each for each in manifests if each["content"] == 0)
            header = {**read(model["manifest_path"])[1], "content": "deletes" if facts["content"] else "data"}
            schema = json.loads(header["avro.schema"])
            for field, name, kind in (143, "referenced_data_file", "string"), (144, "content_offset", "long"), (145, "content_size_in_bytes", "long"):
                schema["fields"][-1]["type"]["fields"] += [{"name": name, "type": ["null", kind], "field-id": field}] * (name in facts)
            file = {"file_path": path, "file_format": "PARQUET", "partition": {}, "file_size_in_bytes": os.path.getsize(path), **facts}
            written = self.avro([{"status": 1, "snapshot_id": number, "data_file": file}], header, schema)
            manifests.append({
                **model, **{name: 0 for name in model if name.endswith("_count")}, "manifest_path": f"file:{written}",
                "manifest_length": os.path.getsize(written), "content": min(facts["content"], 1), "added_snapshot_id": number, "first_row_id": None,
                "sequence_number": number, "min_sequence_number": number, "added_files_count": 1, "added_rows_count": facts["record_count"]})
            snapshot = {"snapshot-id": number, "parent-snapshot-id": last.snapshot_id, "sequence-number": number, "schema-id": last.schema_id,
                        "timestamp-ms": int(time.time() * 1000), "summary": {"operation": "overwrite"},
                        "manifest-list": "file:" + self.avro(manifests, list_header, json.loads(list_header["avro.schema"]))}
            if self.metadata.format_version == 3:
                snapshot |= {"first-row-id": self.metadata.next_row_id, "added-rows": 0}
            updates = AddSnapshotUpdate(snapshot=snapshot), SetSnapshotRefUpdate(ref_name="main", type="branch", snapshot_id=number)
            self.tables[self.name] = update_table_metadata(self.metadata, updates)
