"""Any topic as an Arrow table, through the HTTP API."""

from __future__ import annotations

import importlib
import itertools
import json
import re
import urllib.parse
import warnings
from typing import Any, Dict, Iterator, List, Mapping, Optional, Sequence, Tuple

from strom._api import ApiError, call

#: These say why a row is in an answer, and are read only if they are named.
_OF_ANSWERS = ("__change", "__change_offset", "__change_timestamp", "__lookup")


def read(url: str, topic: str, *, columns: Optional[Sequence[str]] = None, filter: str = "", stream: bool = False,
         all_records: bool = False, bad_records: str = "fail", headers: Optional[Mapping[str, str]] = None,
         timeout: float = 60.0) -> Any:
    """The committed rows that a topic has now, as a `pyarrow.Table`, or with `stream` as a `pyarrow.RecordBatchReader`.

    A compacted topic has the current row of each key, unless `all_records` asks for a row for each record. `filter` is a
    condition in SQL, such as `amount > 10 and item is not null`. A record that cannot be decoded raises `ApiError`, unless
    `bad_records` is `skip`, which warns of their number, or `keep`.

    `url` is that of any broker's admin listener, and `headers` may have an `Authorization`.
    """
    if isinstance(columns, str):
        raise TypeError("columns takes a list of names")
    reader = _Reader(url, topic, bad_records, headers or {}, timeout)
    if columns is None:
        columns = [each["name"] for each in reader.table["columns"] if not each["masked"] and each["name"] not in _OF_ANSWERS]
    pages = reader.rows(list(columns), filter, bool(reader.table["key"]) and not all_records)
    # A schema that is registered meanwhile can widen a column, or add fields to a struct.
    if not stream:
        return reader.arrow.concat_tables(pages, promote_options="permissive")
    first = next(pages)
    batches = (batch for page in itertools.chain([first], pages) for batch in _fitting(page, first.schema).to_batches())
    return reader.arrow.RecordBatchReader.from_batches(first.schema, (batch for batch in batches if batch.num_rows))


def _spelled(name: str) -> str:
    """Puts a name into quotes if a list of columns would otherwise split or trim it."""
    return '"' + name.replace('"', '""') + '"' if re.search(r'[,"]|^[\0- ]|[\0- ]$|^$', name) else name


def _fitting(page: Any, schema: Any) -> Any:
    if page.schema != schema:
        raise ApiError(409, "the type of a column has changed while the topic was read. Read it again.")
    return page


class _Reader:
    """Reads the partitions of a topic up to the ends that they had at its creation."""

    def __init__(self, url: str, topic: str, bad_records: str, headers: Mapping[str, str], timeout: float) -> None:
        try:
            self.arrow: Any = importlib.import_module("pyarrow")
        except ImportError:
            raise ImportError("strom.read needs pyarrow: pip install pyarrow") from None
        base = re.sub("(/api/v1)?/*$", "", url if "://" in url else f"http://{url}")
        self._url: str = f"{base}/api/v1/topics/{urllib.parse.quote(topic, safe='')}"
        self._bad_records: str = bad_records
        self._headers: Mapping[str, str] = headers
        self._timeout: float = timeout
        self.table: Dict[str, Any] = self._describe()

    def _describe(self) -> Any:
        return json.loads(call(f"{self._url}/table", {}, None, self._headers, self._timeout)[0])

    def rows(self, columns: List[str], condition: str, only_current: bool) -> Iterator[Any]:
        """Yields at least one table for each partition."""
        reads_twice = only_current and not self.table["changes"]
        skipped = 0
        for partition in self.table["partitions"]:
            query = {"filter": condition, "columns": self._listed(columns + ["__offset"] * reads_twice)}
            if only_current and not reads_twice:
                query["snapshotOffset"] = partition["endOffset"]
            current = self._current_offsets(partition) if reads_twice else None
            for page, count in self._pages(partition, query):
                skipped += count
                if current is not None and page.num_rows:
                    page = page.filter([offset in current for offset in page["__offset"].to_pylist()])
                yield page.select(columns)
        for before, now in zip(self.table["partitions"], self._describe()["partitions"] if reads_twice else []):
            if now["compactedOffset"] > before["endOffset"]:
                raise ApiError(410, "compaction may have removed rows while they were read. Read the topic again, or give it strom.changes=true.")
        if skipped:
            warnings.warn(f"{skipped} records of {self.table['topic']} cannot be decoded, and were skipped", stacklevel=3)

    def _listed(self, names: List[str]) -> str:
        """If the names would not fit into a URL, it asks for all columns of the value."""
        of_value = {each["name"] for each in self.table["columns"] if each["part"] == "value"}
        is_long = len(urllib.parse.quote(",".join(names))) > 6000
        return ",".join(dict.fromkeys("*" if is_long and name in of_value else _spelled(name) for name in names))

    def _current_offsets(self, partition: Mapping[str, int]) -> frozenset[int]:
        """Reads all keys of a partition whose broker does not know which records are replaced."""
        names = list(dict.fromkeys(["__offset", "__change", "__key", *self.table["key"]]))
        last: Dict[object, int] = {}
        for page, _ in self._pages(partition, {"columns": ",".join(names), "badRecords": "keep"}):
            for offset, change, raw, *fields in zip(*(column.to_pylist() for column in page.columns)):
                # Nothing replaces a record without a key.
                key = repr(fields) if any(field is not None for field in fields) else offset if raw is None else raw
                last[key] = -1 if change == "-D" else offset
        return frozenset(last.values())

    def _pages(self, partition: Mapping[str, int], wanted: Mapping[str, object]) -> Iterator[Tuple[Any, int]]:
        """Yields each page with the number of rows that it has skipped."""
        query = {"topicId": self.table["topicId"], "from": partition["startOffset"], "to": partition["endOffset"],
                 "badRecords": self._bad_records, "maxWaitMs": 500, **wanted}
        while True:
            body, told = call(f"{self._url}/partitions/{partition['partition']}/rows", query, None, self._headers, self._timeout)
            yield self.arrow.ipc.open_stream(body).read_all(), int(told["Strom-Skipped-Rows"])
            query.update({"from": int(told["Strom-Next-Offset"]), "logVersion": told["Strom-Log-Version"]})
            if query["from"] >= query["to"]:
                return
