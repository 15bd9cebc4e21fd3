"""Any topic as an Arrow table, through the HTTP API."""

from __future__ import annotations

import itertools
import json
import operator
import re
import urllib.parse
import warnings
from datetime import datetime, timezone
from typing import Any, Dict, Iterator, Mapping, Optional, Sequence, Tuple, Union

from strom._access import Access, access
from strom._api import ApiError, call, require

#: Where a read begins or ends.
Bound = Union[None, datetime, int, Mapping[int, int]]

#: These say why a row is in an answer, and are read only if they are named.
_OF_ANSWERS = ("__change", "__change_offset", "__change_timestamp", "__lookup")
#: A longer filter goes into the body of a call, because a URL may not hold it.
_MAX_FILTER_IN_URL = 4096


def read(url: Optional[str] = None, topic: str = "", *, columns: Optional[Sequence[str]] = None, filter: str = "", stream: bool = False,
         all_records: bool = False, bad_records: str = "fail", headers: Optional[Mapping[str, str]] = None,
         timeout: float = 60.0, user: Optional[str] = None, password: Optional[str] = None, profile: Optional[str] = None,
         start: Bound = None, end: Bound = None, variants: str = "binary") -> Any:
    """The committed rows that a topic has now, as a `pyarrow.Table`, or with `stream` as a `pyarrow.RecordBatchReader`.

    It has every write that was acknowledged before the call, or raises `ApiError`. If rows of a table without a primary key
    are deleted or replaced meanwhile, the error has the status 410.

    A compacted topic has the current row of each key, unless `all_records` asks for a row for each record. `filter` is a
    condition in SQL, such as `amount > 10 and item is not null`. A record that cannot be decoded raises `ApiError`, unless
    `bad_records` is `skip`, which warns of their number, or `keep`. It also warns if the broker knows that rows may be missing
    or repeated.

    `start` and `end` limit the read to the records from the one and before the other. Each is a `datetime`, an offset for all
    partitions, or a dictionary of offsets by partition. A compacted topic then has the rows that were current at the offset
    `end`; with a time, it has those of its present rows that were written then.

    A Variant is a struct of two binary fields, or with `variants="json"` the text of its JSON, which `strom.write` takes too.

    `url` is that of any broker's admin listener. The login is `user` and `password`, that of a `profile` of the command line,
    or an `Authorization` among the `headers`. A profile also gives its certificates, and its registry as the default `url`.
    """
    if isinstance(columns, str):
        raise TypeError("columns takes a list of names")
    if not topic:
        raise TypeError("read needs a topic")
    reader = _Reader(access(url, user, password, profile, headers or {}), topic, bad_records, timeout, start, variants)
    if columns is None and stream:
        columns = [each["name"] for each in reader.table["columns"] if not each["masked"] and each["name"] not in _OF_ANSWERS]
    pages = reader.rows(columns, _within(filter, start, end), bool(reader.table["key"]) and not all_records, end)
    # A schema that the broker meets meanwhile can add a column or widen one, or add fields to a struct.
    if not stream:
        tables = list(pages)
        whole = reader.arrow.concat_tables(tables, promote_options="permissive")
        return whole.select(list(dict.fromkeys(tables[-1].column_names + whole.column_names)))
    first = next(pages)
    batches = (batch for page in itertools.chain([first], pages) for batch in _fitting(page, first.schema).to_batches())
    return reader.arrow.RecordBatchReader.from_batches(first.schema, (batch for batch in batches if batch.num_rows))


def places(broker: Access, topic: str, condition: str, timeout: float) -> Any:
    """The partitions and offsets of the current rows of a keyed table that meet a condition."""
    reader: _Reader = _Reader(broker, topic, "fail", timeout, None, "binary")
    return reader.arrow.concat_tables(reader.rows(["__partition", "__offset"], condition, True, None))


def _within(condition: str, start: Bound, end: Bound) -> str:
    """Times need not rise with the offsets, so the broker compares that of each row."""
    times = [f"__timestamp {sign} '{bound.astimezone(timezone.utc).isoformat()}'" for sign, bound in ((">=", start), ("<", end)) if isinstance(bound, datetime)]
    return " and ".join([f"({condition})"] * bool(condition.strip()) + times) if times else condition


def _offset(bound: Bound, partition: int, default: int) -> int:
    found = bound.get(partition) if isinstance(bound, Mapping) else bound
    if found is None or isinstance(found, datetime):
        return default
    if operator.index(found) < 0:
        raise ValueError("an offset cannot be negative")
    return found


def _spelled(name: str) -> str:
    """Puts a name into quotes if a list of columns would otherwise split or trim it."""
    return '"' + name.replace('"', '""') + '"' if re.search(r'[,"]|^[\0- ]|[\0- ]$|^$', name) else name


def _fitting(page: Any, schema: Any) -> Any:
    if page.schema != schema:
        raise ApiError(409, "the type of a column has changed while the topic was read. Read it again.")
    return page


class _Reader:
    """Reads the partitions of a topic up to the ends that they had at its creation."""

    def __init__(self, broker: Access, topic: str, bad_records: str, timeout: float, start: Bound, variants: str) -> None:
        self.arrow: Any = require("pyarrow", "strom.read")
        self._broker: Access = broker
        self._url: str = f"{broker.url}/api/v1/topics/{urllib.parse.quote(topic, safe='')}"
        self._bad_records: str = bad_records
        # An older broker does not know the parameter.
        self._variants: Dict[str, str] = {} if variants == "binary" else {"variants": variants}
        self._timeout: float = timeout
        self._start: Bound = start
        query = {"time": max(0, int(start.timestamp() * 1000))} if isinstance(start, datetime) else {}
        self.table: Dict[str, Any] = json.loads(self._call("table", query)[0])
        self._warnings: Dict[str, None] = dict.fromkeys(self.table.get("warnings", []))

    def _call(self, path: str, query: Mapping[str, object], body: Optional[bytes] = None) -> Tuple[bytes, Mapping[str, str]]:
        headers: Mapping[str, str] = {**self._broker.headers, "Content-Type": "application/json"} if body else self._broker.headers
        return call(f"{self._url}/{path}", query, body, headers, self._timeout, context=self._broker.context)

    def rows(self, columns: Optional[Sequence[str]], condition: str, only_current: bool, end: Bound) -> Iterator[Any]:
        """Yields at least one table for each partition; without `columns`, each has all that the broker knows by then."""
        body: Optional[bytes] = json.dumps({"filter": condition}).encode() if len(condition.encode()) > _MAX_FILTER_IN_URL else None
        query: Dict[str, object] = {} if body else {"filter": condition}
        if columns is not None:
            query["columns"] = self._listed(columns)
        numbers = [each["partition"] for each in self.table["partitions"]]
        for bound in self._start, end:
            if isinstance(bound, Mapping) and not all(number in numbers for number in bound):
                raise ValueError(f"the keys of {bound!r} must be among the partitions 0 to {numbers[-1]}")
        skipped = 0
        for partition in self.table["partitions"]:
            number = partition["partition"]
            last = min(_offset(end, number, partition["endOffset"]), partition["endOffset"])
            first = _offset(self._start, number, max(partition["startOffset"], partition["offsetAtTime"] or 0))
            # An empty range is read at the log's end, where it is no error, for the types of its columns.
            first, last = (first, last) if first < last else (partition["endOffset"],) * 2
            wanted = {**query, "from": first, "to": last, **({"snapshotOffset": last} if only_current else {})}
            # A caller who goes by offsets may continue at the end, and would never get what the read has passed over.
            if all(bound is None or isinstance(bound, datetime) for bound in (self._start, end)):
                names = ["logVersion"] if self.table["key"] else ["logVersion", "origin"]
                wanted.update({name: partition[name] for name in names if partition.get(name)})
            for page, count in self._pages(number, wanted, body):
                skipped += count
                yield page.select([name for name in page.column_names if name not in _OF_ANSWERS] if columns is None else list(columns))
        if skipped:
            self._warnings[f"{skipped} records of {self.table['topic']} cannot be decoded, and were skipped"] = None
        for text in self._warnings:
            warnings.warn(text, stacklevel=3)

    def _listed(self, names: Sequence[str]) -> str:
        """If the names would not fit into a URL, it asks for all columns of the value."""
        of_value = {each["name"] for each in self.table["columns"] if each["part"] == "value"}
        is_long = len(urllib.parse.quote(",".join(names))) > 6000
        return ",".join(dict.fromkeys("*" if is_long and name in of_value else _spelled(name) for name in names))

    def _pages(self, partition: int, wanted: Mapping[str, object], body: Optional[bytes]) -> Iterator[Tuple[Any, int]]:
        """Yields each page with the number of rows that it has skipped."""
        query = {"topicId": self.table["topicId"], "badRecords": self._bad_records, "maxWaitMs": 500, **self._variants, **wanted}
        if "deletions" in self.table:
            query["revision"] = self.table["deletions"]["revision"]
        while True:
            page, told = self._call(f"partitions/{partition}/rows", query, body)
            if told.get("Strom-Warning"):
                self._warnings[told["Strom-Warning"]] = None
            yield self.arrow.ipc.open_stream(page).read_all(), int(told["Strom-Skipped-Rows"])
            query.update({"from": int(told["Strom-Next-Offset"]), "logVersion": told["Strom-Log-Version"]})
            if query["from"] >= query["to"]:
                return
