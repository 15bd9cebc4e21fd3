"""Writes a frame to a table in one transaction, through the HTTP API."""

from __future__ import annotations

import contextlib
import json
import re
import urllib.parse
import warnings
from concurrent.futures import Future, ThreadPoolExecutor
from typing import TYPE_CHECKING, Any, Dict, List, Mapping, Optional, Sequence, Union

from strom._access import Access, access
from strom._api import ApiError, call, require

if TYPE_CHECKING:
    from strom._frames import Frame

#: `strom.read` adds these to the columns of a row.
_OF_RECORDS = ("__partition", "__leader_epoch", "__offset", "__timestamp", "__key", "__key_decoded", "__headers", "__value",
               "__schema_id", "__error", "__schema_name")
#: A call may have 16 MiB, of which its transaction needs a little.
_MAX_ROW_BYTES = 15 << 20
#: Parsing these for each row would keep the broker waiting for the next call.
_WRITTEN = re.compile(rb'(?:\{"partition":\d+,"offset":\d+,"written":true,"error":null\},)+')


def write(url: Optional[str] = None, topic: str = "", rows: Any = None, *, primary_key: Union[None, str, Sequence[str]] = None,
          delete: Any = None, partitions: Optional[int] = None, configs: Optional[Mapping[str, str]] = None,
          headers: Optional[Mapping[str, str]] = None, timeout: float = 60.0, user: Optional[str] = None,
          password: Optional[str] = None, profile: Optional[str] = None, add_to_sums: bool = False) -> int:
    """Writes all `rows` to a table or none, and returns the number of changes.

    `rows` is a frame of pandas or polars, a table or reader of Arrow, a list of dictionaries, or the path of a Parquet file.
    A missing table is created with their columns, and with `primary_key`, `partitions` and the topic's settings in `configs`.
    It is deleted again if the write fails.

    In a table with a primary key, a row replaces the row of its key. `delete` has the keys of rows to delete first, in any form
    that `rows` can have. A merged table that has sums and rows takes further rows only with `add_to_sums`.

    In a table that Strom has created, the columns that `rows` lacks keep their values.

    A value that does not fit its column raises `ApiError`, which names the column and the row, counted from 0. `url` and the
    login are those of `strom.read`, and `timeout` limits each call.
    """
    if not topic or (rows is None and delete is None):
        raise TypeError("write needs a topic, and rows or delete")
    require("pyarrow", "strom.write")
    from strom._frames import frame_of

    frames = {verb: frame_of(given) for verb, given in (("delete", delete), ("insert", rows)) if given is not None}
    for frame in frames.values():
        if len(set(frame.schema.names)) < len(frame.schema.names):
            raise ValueError(f"two columns have the name {max(frame.schema.names, key=frame.schema.names.count)}")
    key = [primary_key] if isinstance(primary_key, str) else list(primary_key or ())
    writer = _Import(access(url, user, password, profile, headers or {}), topic, timeout)
    try:
        writer.open_table(frames.get("insert"), key, {"partitions": partitions, "configs": configs and dict(configs)})
        if rows is not None and frames["insert"].schema.names and not add_to_sums:
            writer.check_sums()
        count = sum(writer.send(frame, verb, delete is not None) for verb, frame in frames.items())
        writer.commit()
    except BaseException:
        writer.undo()
        raise
    for text in writer.warnings:
        warnings.warn(text, stacklevel=2)
    return count


class _Import:
    """An open transaction on one table."""

    def __init__(self, broker: Access, topic: str, timeout: float) -> None:
        self.warnings: Dict[str, None] = {}
        self._broker, self._topic, self._timeout = broker, topic, timeout
        self._path = f"/api/v1/topics/{urllib.parse.quote(topic, safe='')}"
        self._table: Dict[str, Any] = {}
        # Empty unless this import has created the table.
        self._subjects: List[str] = []
        self._may_be_committed = False
        self._transaction: str = self._ask("POST", "/api/v1/imports", {}, timeoutMs="max")["transaction"]

    def _call(self, method: str, path: str, body: Optional[bytes], **query: object) -> bytes:
        headers = {**self._broker.headers, "Content-Type": "application/json"}
        return call(self._broker.url + path, query, body, headers, self._timeout, context=self._broker.context, method=method)[0]

    def _ask(self, method: str, path: str, body: object = None, **query: object) -> Any:
        return self._noted(self._call(method, path, None if body is None else json.dumps(body).encode(), **query))

    def _noted(self, body: bytes) -> Any:
        answer = json.loads(body or b"{}")
        if answer.get("warning"):
            self.warnings[answer["warning"]] = None
        return answer

    def open_table(self, frame: Optional[Frame], key: List[str], options: Mapping[str, object]) -> None:
        from strom._json import column_of, plain_name

        try:
            self._table = self._ask("GET", f"{self._path}/table")
        except ApiError as error:
            if error.status != 404 or frame is None:
                raise
        names = [name for name in frame.schema.names if name not in _OF_RECORDS] if frame else []
        if frame and (not self._table or (names and self._is_blank())):
            if not names:
                raise ValueError(f"the table {self._topic} does not exist, and the rows have no columns with which to create it")
            self._create({"columns": [{**frame.declared(name), "name": plain_name(name)} for name in names], "key": list(map(plain_name, key)),
                          **{name: value for name, value in options.items() if value}})
            self.warnings.update({f"the column {name} is named {plain_name(name)} in the table": None for name in names if plain_name(name) != name})
        own = [name.replace("__key_decoded.", "", 1) for name in self._table["key"]]
        if key and sorted(column_of(name, self._table["columns"])[0] for name in key) != sorted(own):
            raise ValueError(f"the table {self._topic} exists with {'the primary key ' + ', '.join(own) if own else 'no primary key'}")

    def check_sums(self) -> None:
        """Rows that were read from the table, or written before, would double its sums."""
        sums = self._table.get("sums")
        if sums and any(each["endOffset"] for each in self._table["partitions"]):
            raise ValueError(f"the table {self._topic} has rows, and would add these to its sums of {', '.join(sums)}; "
                             "if the sums do not include them yet, pass add_to_sums=True")

    def _is_blank(self) -> bool:
        """Whether the topic has neither a schema nor records."""
        return (all(column["part"] != "value" for column in self._table["columns"])
                and all(each["startOffset"] == each["endOffset"] for each in self._table["partitions"]))

    def _create(self, definition: Mapping[str, object]) -> None:
        try:
            self._ask("PUT", f"{self._path}/table", {**definition, "adopt": bool(self._table)})
            if not self._table:
                self._subjects = [f"{self._topic}-value"] + [f"{self._topic}-key"] * bool(definition["key"])
        except ApiError as error:
            # Another writer may have been faster.
            if "TOPIC_ALREADY_EXISTS" not in str(error):
                raise
        self._table = self._ask("GET", f"{self._path}/table")

    def send(self, frame: Frame, verb: str, has_deletes: bool) -> int:
        """Makes the JSON of a page while the broker writes the page before it."""
        from strom._json import listed, pages

        columns, key = self._table["columns"], self._table["key"]
        has_schema = any(column["part"] == "value" for column in columns)
        kept = (key or ["__key"]) + ([] if has_schema else ["__value"])
        names = [name for name in frame.schema.names if name in kept or name not in _OF_RECORDS]
        if not names and any(len(batch) for batch in frame.batches):
            raise ValueError(f"the rows have no column of the table {self._topic}")
        partial = self._partial(names, has_deletes) if verb == "insert" else None
        count = 0
        in_flight: Optional[Future[None]] = None
        with ThreadPoolExecutor(1) as sender:
            for page in pages(frame.batches, names, columns, verb):
                text = listed(page)
                if in_flight:
                    in_flight.result()
                in_flight = sender.submit(self._send_page, page, text, partial, count, " of delete" * (verb == "delete"))
                count += len(page)
            if in_flight:
                in_flight.result()
        return count

    def _partial(self, names: List[str], has_deletes: bool) -> Optional[List[str]]:
        """The `columns` of POST /rows, if the table keeps the values of its others."""
        from strom._json import column_of

        if not self._table.get("keepsColumns") or not names:
            return None
        found = [column_of(name, self._table["columns"]) for name in names]
        if not has_deletes:
            return [spelling for spelling, _ in found]
        # The calls of a transaction do not see each other, so a deleted row would give its values to the new one.
        given = {column.get("name") for _, column in found}
        if lacking := [column["name"] for column in self._table["columns"] if column["part"] == "value" and column["name"] not in given]:
            raise ValueError(f"the rows lack the columns {', '.join(lacking)}, so they cannot be written together with delete; "
                             "add those columns, or delete in a call of its own")
        return None

    def _send_page(self, page: Any, text: bytes, partial: Optional[List[str]], first: int, origin: str) -> None:
        if len(text) > _MAX_ROW_BYTES:
            raise ApiError(413, f"row {first}{origin}: it has {len(text)} bytes in JSON, and at most {_MAX_ROW_BYTES} can be sent")
        members = {"transaction": self._transaction, **({"columns": partial} if partial else {})}
        body = b'{"rows":[%b],%b' % (text, json.dumps(members)[1:].encode())
        try:
            answer = self._noted(_WRITTEN.sub(b"", self._call("POST", f"{self._path}/rows", body, topicId=self._table["topicId"])))
        except ApiError as error:
            named = re.match(r"rows\[(\d+)\]: ", str(error))
            if not named and error.status != 422:
                raise
            number, reason = (int(named[1]), str(error)[named.end():]) if named else (self._first_refused(page), str(error))
            raise ApiError(error.status, f"row {first + number}{origin}: {re.sub('^field ', 'column ', reason)}") from None
        self._transaction = answer.get("transaction", self._transaction)
        for record in answer["records"]:
            if not record["written"]:
                raise ApiError(207, f"the rows {first} to {first + len(page) - 1}{origin} could not all be written: {record['error']}")

    def _first_refused(self, page: Any) -> int:
        """The broker's error for a bad key names no row."""
        from strom._json import listed

        good, bad = 0, len(page)
        while bad - good > 1:
            middle = (good + bad) // 2
            try:
                self._call("POST", f"{self._path}/rows/preview", b'{"rows":[%b]}' % listed(page[good:middle]))
                good = middle
            except ApiError as error:
                if error.status != 422:
                    raise
                # The broker checks all keys before the first value.
                good, bad = (middle, bad) if str(error).startswith("rows[") else (good, middle)
        return good

    def commit(self) -> None:
        self._may_be_committed = True
        try:
            self._ask("POST", "/api/v1/imports/end", {"transaction": self._transaction, "commit": True})
        except ApiError as error:
            if self._abort():
                raise
            raise ApiError(error.status, f"{error}. All rows are committed or none, so read the table before you write them again") from None

    def _abort(self) -> bool:
        """Whether the transaction is known not to be committed. If the call fails, the transaction's timeout aborts it."""
        with contextlib.suppress(ApiError):
            self._ask("POST", "/api/v1/imports/end", {"transaction": self._transaction, "commit": False})
            self._may_be_committed = False
        return not self._may_be_committed

    def undo(self) -> None:
        if self._abort() and self._subjects:
            try:
                self._ask("DELETE", self._path)
                # PUT /table refuses a name whose subjects exist.
                for subject in self._subjects:
                    self._call("DELETE", f"/subjects/{subject}", None)
            except ApiError as error:
                warnings.warn(f"the new table {self._topic} or its schemas could not be deleted again: {error}", stacklevel=3)
