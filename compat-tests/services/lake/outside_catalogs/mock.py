"""A REST catalog in memory. pyiceberg checks its requirements, applies its updates, and numbers the fields of new tables."""

import json
import tempfile
import urllib.parse

from pyiceberg.catalog.rest import CreateTableRequest
from pyiceberg.exceptions import CommitFailedException
from pyiceberg.partitioning import UNPARTITIONED_PARTITION_SPEC
from pyiceberg.table import CommitTableRequest
from pyiceberg.table.metadata import new_table_metadata
from pyiceberg.table.sorting import UNSORTED_SORT_ORDER
from pyiceberg.table.update import update_table_metadata


def refusal(status, kind):
    return status, json.dumps({"error": {"message": kind, "type": f"{kind}Exception", "code": status}}).encode()


class Mock:
    """Its tables lie in a folder unless `store` names a place, and its paths have a prefix."""

    def __init__(self, store=None):
        self.home, self.namespaces, self.tables = tempfile.TemporaryDirectory(), set(), {}
        self.store = store or f"file://{self.home.name}"
        self.settings = [f"strom.lake.store={self.store}", "strom.lake.catalog.warehouse=a b"]
        self.properties = {"warehouse": "a b"}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.home.cleanup()

    def rename(self, source: dict, destination: dict) -> tuple[int, bytes]:
        if source["name"].startswith("as_in_glue"):
            return refusal(406, "UnsupportedOperation")
        tables = self.tables["%1F".join(source["namespace"])]
        assert destination["name"] not in tables, destination
        tables[destination["name"]] = tables.pop(source["name"])
        return 204, b""

    def answer(self, method, path, body):
        """The status and the bytes with which the catalog answers."""
        if urllib.parse.unquote_plus(path) == "/v1/config?warehouse=a b":
            return 200, b'{"defaults": {}, "overrides": {"prefix": "the%3Ahouse"}}'
        if path == "/v1/the%3Ahouse/tables/rename":
            return self.rename(**json.loads(body))
        assert path.startswith("/v1/the%3Ahouse/namespaces"), path
        request, parts = json.loads(body or "{}"), path.partition("?")[0].split("/")[4:]
        if not parts:
            self.namespaces.add("%1F".join(request["namespace"]))
            return 200, body
        if parts[0] not in self.namespaces:
            return refusal(404, "NoSuchNamespace")
        if len(parts) == 1:
            return 200, json.dumps({"namespace": parts, "properties": {}}).encode()
        tables = self.tables.setdefault(parts[0], {})
        name = parts[2] if parts[2:] else request["name"]
        if not parts[2:]:
            if name in tables:
                return refusal(409, "AlreadyExists")
            new = CreateTableRequest.model_validate({"location": None, "write-order": None, **request})
            if "stage-create" not in request or name == "as_in_glue" and not new.location:
                return refusal(400, "InvalidInput")
            location, properties = new.location or f"{self.store}/{parts[0]}/{name}", {"format-version": "1", **new.properties}
            tables[name] = new_table_metadata(new.table_schema, UNPARTITIONED_PARTITION_SPEC, UNSORTED_SORT_ORDER, location, properties)
        elif name not in tables:
            return refusal(404, "NoSuchTable")
        elif method == "POST":
            commit = CommitTableRequest.model_validate({**request, "identifier": {"namespace": parts[:1], "name": name}})
            try:
                for requirement in commit.requirements:
                    requirement.validate(tables[name])
            except CommitFailedException:
                return refusal(409, "CommitFailed")
            tables[name] = update_table_metadata(tables[name], commit.updates)
        table = tables[name]
        if name == "as_in_nessie":
            only = [snapshot.model_copy(update={"parent_snapshot_id": None}) for snapshot in table.snapshots[-1:]]
            table = table.model_copy(update={"snapshots": only, "snapshot_log": [], "properties": table.properties | {"gc.enabled": "false"}})
        return 200, f'{{"metadata-location": "{table.location}/metadata/v.metadata.json", "metadata": {table.model_dump_json()}}}'.encode()
