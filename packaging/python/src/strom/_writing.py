"""Writes a frame to a table in one transaction, and drops tables, through the HTTP API."""

from __future__ import annotations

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
    from strom._json import Column

#: `strom.read` adds these to the columns of a row.
_OF_RECORDS = ("__partition", "__leader_epoch", "__offset", "__timestamp", "__key", "__key_decoded", "__headers", "__value",
               "__schema_id", "__error", "__schema_name")
#: A call may have 16 MiB, of which its transaction needs a little.
_MAX_ROW_BYTES = 15 << 20
#: The broker reads the record of each row that a call deletes.
_MAX_PLACES: int = 1000


def write(url: Optional[str] = None, topic: str = "", rows: Any = None, *, primary_key: Union[None, str, Sequence[str]] = None,
          replace: bool = False, widen: bool = False,
          delete: Any = None, partitions: Optional[int] = None, configs: Optional[Mapping[str, str]] = None,
          headers: Optional[Mapping[str, str]] = None, timeout: float = 60.0, user: Optional[str] = None,
          password: Optional[str] = None, profile: Optional[str] = None, add_to_sums: bool = False,
          last_row_wins: bool = False) -> int:
    """Writes all `rows` to a table or none, and returns the number of changes.

    `rows` is a frame of pandas or polars, a table or reader of Arrow, a list of dictionaries, or the path of a Parquet file.
    A missing table is created with their columns, and with `primary_key`, `partitions` and the topic's settings in `configs`.
    It is deleted again if the write fails.

    In a table with a primary key, a row replaces the row of its key. `delete` has the keys of rows to delete first, in any form
    that `rows` can have. A merged table that has sums and rows takes further rows only with `add_to_sums`. Unless the table
    merges, `rows` may repeat a key only with `last_row_wins`.

    In a table that Strom has created, the columns that `rows` lacks keep their values.

    With `widen`, the table first gets the columns that it lacks, and wider types where the rows need them. With `replace`, it gets
    the columns of `rows` and only those rows; its key, partitions and settings stay unless you name others. If that fails, the
    old rows or the new ones still exist, and the same call finishes it.

    A value that does not fit its column raises `ApiError`, which names the column and the row, counted from 0. `url` and the
    login are those of `strom.read`, and `timeout` limits each call.
    """
    if not topic or (rows is None and delete is None):
        raise TypeError("write needs a topic, and rows or delete")
    if replace and delete is not None:
        raise TypeError("replace removes all old rows, so it takes no delete")
    require("pyarrow", "strom.write")
    key = [primary_key] if isinstance(primary_key, str) else list(primary_key or ())
    options = topic_options(partitions, configs)
    with Import(access(url, user, password, profile, headers or {}), topic, timeout) as writer:
        columns: Sequence[Column] = [] if replace else writer.find_columns()
        frames = {verb: checked_frame(given, columns) for verb, given in (("delete", delete), ("insert", rows)) if given is not None}
        if not (replace and writer.open_stage(frames["insert"], None if primary_key is None else key, options)):
            writer.open_table(frames.get("insert"), key, options)
            if replace and not writer.has_created:
                raise ApiError(409, f"{topic} was created just now, or the broker is too old to replace it; "
                                    "repeat the call, once all brokers are upgraded")
        if rows is not None and frames["insert"].schema.names and not add_to_sums:
            writer.check_sums()
        if rows is not None and not last_row_wins:
            frames["insert"] = writer.refusing_repeats(frames["insert"])
        # Wider columns stay, so they come after the deletes, which may fail.
        count = sum(writer.send(writer.widen(frame) if widen and verb == "insert" else frame, verb, delete is not None)
                    for verb, frame in frames.items())
        writer.commit()
    writer.replace()
    for text in writer.warnings:
        warnings.warn(text, stacklevel=2)
    return count


def drop(url: Optional[str] = None, topic: str = "", keep_lake: bool = False, *, headers: Optional[Mapping[str, str]] = None,
         timeout: float = 60.0, user: Optional[str] = None, password: Optional[str] = None, profile: Optional[str] = None) -> None:
    """Deletes a table with its topic and its schemas, and with its lake table unless `keep_lake` is true.

    Repeating it finishes an interrupted call. If nothing of the table exists, it raises `ApiError` with the status 404.
    """
    if not topic:
        raise TypeError("drop needs a topic")
    broker = access(url, user, password, profile, headers or {})
    call(f"{broker.url}{topic_path(topic)}/table", {"lake": "keep" if keep_lake else "drop"}, None, broker.headers, timeout,
         context=broker.context, method="DELETE")


def checked_frame(rows: Any, columns: Sequence[Column]) -> Frame:
    from strom._frames import frame_of
    from strom._variants import with_variants_as_texts

    frame: Frame = frame_of(rows, lambda name, values: with_variants_as_texts(columns, name, values))
    if len(set(frame.schema.names)) < len(frame.schema.names):
        raise ValueError(f"two columns have the name {max(frame.schema.names, key=frame.schema.names.count)}")
    return frame


def topic_options(partitions: Optional[int], configs: Optional[Mapping[str, str]]) -> Dict[str, object]:
    return {name: value for name, value in (("partitions", partitions), ("configs", configs and dict(configs))) if value}


def topic_path(topic: str) -> str:
    return f"/api/v1/topics/{urllib.parse.quote(topic, safe='')}"


def _names(frame: Frame) -> List[str]:
    return [name for name in frame.schema.names if name not in _OF_RECORDS]


class Import:
    """An open transaction on one table. A `with` block that raises aborts it."""

    def __init__(self, broker: Access, topic: str, timeout: float) -> None:
        self.warnings: Dict[str, None] = {}
        self._broker, self._topic, self._timeout = broker, topic, timeout
        # The rows of a table that is replaced go to a temporary topic first.
        self._stage: Optional[str] = None
        self._path = topic_path(topic)
        self._table: Dict[str, Any] = {}
        # The id of the topic, if this import has created it.
        self._created: Optional[str] = None
        self._may_be_committed = False
        # The body of POST /deletions for the rows that this import replaces.
        self._replaced: Dict[str, object] = {}
        self._transaction: str = self._ask("POST", "/api/v1/imports", {}, timeoutMs="max")["transaction"]

    def __enter__(self) -> Import:
        return self

    def __exit__(self, _: object, error: Optional[BaseException], __: object) -> None:
        if error:
            self._undo(error)

    @property
    def has_created(self) -> bool:
        return self._created is not None

    def _call(self, method: str, path: str, body: Optional[bytes], **query: object) -> bytes:
        # Parsing an outcome for each row would keep the broker waiting for the next call.
        headers = {**self._broker.headers, "Content-Type": "application/json", "Prefer": "return=minimal"}
        return call(self._broker.url + path, query, body, headers, self._timeout, context=self._broker.context, method=method)[0]

    def _ask(self, method: str, path: str, body: object = None, **query: object) -> Any:
        return self._noted(self._call(method, path, None if body is None else json.dumps(body).encode(), **query))

    def _noted(self, body: bytes) -> Any:
        answer = json.loads(body or b"{}")
        if answer.get("warning"):
            self.warnings[answer["warning"]] = None
        return answer

    def find_columns(self, must_exist: bool = False) -> Sequence[Column]:
        """The columns of the table, or none if it is missing."""
        try:
            self._table = self._table or self._ask("GET", f"{self._path}/table")
        except ApiError as error:
            if error.status != 404 or must_exist:
                raise
        return list(self._table.get("columns", ()))

    def open_table(self, frame: Optional[Frame], key: List[str], options: Mapping[str, object]) -> None:
        from strom._json import column_of

        self.find_columns(must_exist=frame is None)
        if frame and (not self._table or (_names(frame) and self._is_blank())):
            self._create({**self._definition(frame, key), **options})
        own = [name.replace("__key_decoded.", "", 1) for name in self._table["key"]]
        if key and sorted(column_of(name, self._table["columns"])[0] for name in key) != sorted(own):
            raise ValueError(f"the table {self._topic} exists with {'the primary key ' + ', '.join(own) if own else 'no primary key'}")

    def open_stage(self, frame: Frame, key: Optional[List[str]], options: Mapping[str, object]) -> bool:
        """Creates the temporary table; false if there is no table to replace."""
        try:
            stage = self._ask("PUT", f"{self._path}/replacement", {**self._definition(frame, key), **options})
        except ApiError as error:
            if error.status != 404:
                raise
            return False
        self._stage, self._path, self._created = stage["topic"], topic_path(stage["topic"]), stage["topicId"]
        self._table = self._ask("GET", f"{self._path}/table")
        return True

    def _definition(self, frame: Frame, key: Optional[List[str]]) -> Dict[str, object]:
        from strom._json import plain_name

        if not (names := _names(frame)):
            raise ValueError(f"the rows have no columns with which to create the table {self._topic}")
        self.warnings.update({f"the column {name} is named {plain_name(name)} in the table": None for name in names if plain_name(name) != name})
        return {"columns": [{**frame.declared(name), "name": plain_name(name)} for name in names],
                **({} if key is None else {"key": list(map(plain_name, key))})}

    def overwrite(self, selection: Mapping[str, object]) -> None:
        """Lets the commit delete these rows, and raises now if the broker would refuse that."""
        self._replaced = dict(selection)
        self._ask("POST", f"{self._path}/deletions", {**selection, "dryRun": True}, topicId=self._table["topicId"])

    def delete_records(self, table: Mapping[str, Any], places: Any) -> None:
        """Deletes the rows of a keyed table that were read from these records, unless one has changed since."""
        for batch in places.to_batches(_MAX_PLACES):
            rows: List[object] = [{"delete": {}, "partition": row["__partition"], "offset": row["__offset"]} for row in batch.to_pylist()]
            if rows:
                body: Dict[str, object] = {"rows": rows, "transaction": self._transaction}
                self._note_written(self._ask("POST", f"{self._path}/rows", body, topicId=table["topicId"]), "the deletes")

    def widen(self, frame: Frame) -> Frame:
        """Gives the table the columns that a frame needs."""
        from strom._widening import widening

        if self._created:
            return frame
        frame, wanted, trial = widening(frame, _names(frame), self._table["columns"])
        if wanted:
            # Wider columns cannot be taken back, so the broker first checks what they would not mend.
            if trial:
                self.send(trial, "insert", has_deletes=False, is_trial=True)
            self._ask("PATCH", f"{self._path}/table", {"widen": wanted}, topicId=self._table["topicId"])
            self._table = self._ask("GET", f"{self._path}/table")
        return frame

    def check_sums(self) -> None:
        """Rows that were read from the table, or written before, would double its sums."""
        sums = self._table.get("sums")
        if sums and any(each["endOffset"] for each in self._table["partitions"]):
            raise ValueError(f"the table {self._topic} has rows, and would add these to its sums of {', '.join(sums)}; "
                             "if the sums do not include them yet, pass add_to_sums=True")

    def refusing_repeats(self, frame: Frame) -> Frame:
        from strom._keys import with_unique_keys

        return frame._replace(batches=with_unique_keys(frame.batches, frame.schema.names, self._table))

    def _is_blank(self) -> bool:
        """Whether the topic has neither a schema nor records."""
        return (all(column["part"] != "value" for column in self._table["columns"])
                and all(each["startOffset"] == each["endOffset"] for each in self._table["partitions"]))

    def _create(self, definition: Mapping[str, object]) -> None:
        try:
            created = self._ask("PUT", f"{self._path}/table", {**definition, "adopt": bool(self._table)})
            if not self._table:
                self._created = created.get("topicId")
        except ApiError as error:
            # Another writer may have been faster.
            if "TOPIC_ALREADY_EXISTS" not in str(error):
                raise
        self._table = self._ask("GET", f"{self._path}/table")

    def send(self, frame: Frame, verb: str, has_deletes: bool, is_trial: bool = False) -> int:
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
                in_flight = sender.submit(self._send_page, page, text, partial, count, " of delete" * (verb == "delete"), is_trial)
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

    def _send_page(self, page: Any, text: bytes, partial: Optional[List[str]], first: int, origin: str, is_trial: bool) -> None:
        if len(text) > _MAX_ROW_BYTES:
            raise ApiError(413, f"row {first}{origin}: it has {len(text)} bytes in JSON, and at most {_MAX_ROW_BYTES} can be sent")
        members = {"transaction": self._transaction, **({"columns": partial} if partial else {})}
        body = b'{"rows":[%b],%b' % (text, json.dumps(members)[1:].encode())
        # The broker then names a row that does not meet the filter.
        query: Dict[str, object] = {name: value for name, value in self._replaced.items() if name == "filter"}
        try:
            if is_trial:
                self._call("POST", f"{self._path}/rows/preview", b'{"rows":[%b]}' % text)
                return
            answer = self._noted(self._call("POST", f"{self._path}/rows", body, topicId=self._table["topicId"], **query))
        except ApiError as error:
            named = re.match(r"rows\[(\d+)\]: ", str(error))
            if not named and error.status != 422:
                raise
            number, reason = (int(named[1]), str(error)[named.end():]) if named else (self._first_refused(page), str(error))
            raise ApiError(error.status, f"row {first + number}{origin}: {re.sub('^field ', 'column ', reason)}") from None
        self._note_written(answer, f"the rows {first} to {first + len(page) - 1}{origin}")

    def _note_written(self, answer: Mapping[str, Any], what: str) -> None:
        self._transaction = answer.get("transaction", self._transaction)
        for record in answer.get("records", ()):
            if not record["written"]:
                raise ApiError(207, f"{what} could not all be written: {record['error']}")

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
        if self._replaced:
            self._ask("POST", f"{self._path}/deletions", {**self._replaced, "transaction": self._transaction}, topicId=self._table["topicId"])
            return
        self._ask("POST", "/api/v1/imports/end", {"transaction": self._transaction, "commit": True})

    def replace(self) -> None:
        """Has the broker make the table anew, if the rows are in a temporary topic."""
        if not self._stage:
            return
        position = None
        try:
            while position := self._ask("POST", f"{topic_path(self._topic)}/replacement", {"from": self._stage, "next": position})["next"]:
                pass
        except ApiError as error:
            raise ApiError(error.status, f"{error}. The new rows are in the topic {self._stage}, unless the table has them. "
                                         "Repeat the call to finish the replacement") from None

    def _undo(self, cause: BaseException) -> None:
        """Aborts the transaction, and drops a table that it has created; if the abort fails, it raises what is left."""
        try:
            self._ask("POST", "/api/v1/imports/end", {"transaction": self._transaction, "commit": False})
        except ApiError as error:
            if not isinstance(cause, ApiError):
                return
            name = self._transaction.partition(".")[0]
            left = ("All rows are committed or none, so read the table before you write them again" if self._may_be_committed and not self._stage
                    else "The table has none of the rows")
            if error.status != 409:
                left += f". The transaction may be open, and hold up consumers; `strom txn abort {name}` ends it"
            raise ApiError(cause.status, f"{cause}. {left}") from None
        if self._created:
            try:
                self._ask("DELETE", f"{self._path}/table", lake="drop", topicId=self._created)
            except ApiError as error:
                warnings.warn(f"the new table {self._stage or self._topic} could not be deleted again: {error}", stacklevel=3)
