"""Any topic as an Arrow table, through the HTTP API."""

from __future__ import annotations

import importlib
import itertools
import json
import re
import urllib.parse
import warnings
from typing import Any, Dict, Iterator, Mapping, Optional, Sequence, Tuple

from strom._api import ApiError, call

#: These say why a row is in an answer, and are read only if they are named.
_OF_ANSWERS = ("__change", "__change_offset", "__change_timestamp", "__lookup")


def read(url: str, topic: str, *, columns: Optional[Sequence[str]] = None, filter: str = "", stream: bool = False,
         all_records: bool = False, bad_records: str = "fail", headers: Optional[Mapping[str, str]] = None,
         timeout: float = 60.0) -> Any:
    """The committed rows that a topic has now, as a `pyarrow.Table`, or with `stream` as a `pyarrow.RecordBatchReader`.

    A compacted topic has the current row of each key, unless `all_records` asks for a row for each record. `filter` is a
    condition in SQL, such as `amount > 10 and item is not null`. A record that cannot be decoded raises `ApiError`, unless
    `bad_records` is `skip`, which warns of their number, or `keep`. It also warns if the broker knows that rows may be missing
    or repeated.

    `url` is that of any broker's admin listener, and `headers` may have an `Authorization`.
    """
    if isinstance(columns, str):
        raise TypeError("columns takes a list of names")
    reader = _Reader(url, topic, bad_records, headers or {}, timeout)
    if columns is None and stream:
        columns = [each["name"] for each in reader.table["columns"] if not each["masked"] and each["name"] not in _OF_ANSWERS]
    pages = reader.rows(columns, filter, bool(reader.table["key"]) and not all_records)
    # A schema that the broker meets meanwhile can add a column or widen one, or add fields to a struct.
    if not stream:
        tables = list(pages)
        whole = reader.arrow.concat_tables(tables, promote_options="permissive")
        return whole.select(list(dict.fromkeys(tables[-1].column_names + whole.column_names)))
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
        self.table: Dict[str, Any] = json.loads(call(f"{self._url}/table", {}, None, headers, timeout)[0])
        self._warnings: Dict[str, None] = dict.fromkeys(self.table.get("warnings", []))

    def rows(self, columns: Optional[Sequence[str]], condition: str, only_current: bool) -> Iterator[Any]:
        """Yields at least one table for each partition; without `columns`, each has all that the broker knows by then."""
        if only_current and not (self.table.get("snapshots") or self.table["changes"]):
            raise ApiError(409, "the current rows of a topic without strom.changes=true need brokers of version 0.4.0")
        query: Dict[str, object] = {"filter": condition} if columns is None else {"filter": condition, "columns": self._listed(columns)}
        skipped = 0
        for partition in self.table["partitions"]:
            for page, count in self._pages(partition, {**query, "snapshotOffset": partition["endOffset"]} if only_current else query):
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

    def _pages(self, partition: Mapping[str, int], wanted: Mapping[str, object]) -> Iterator[Tuple[Any, int]]:
        """Yields each page with the number of rows that it has skipped."""
        query = {"topicId": self.table["topicId"], "from": partition["startOffset"], "to": partition["endOffset"],
                 "badRecords": self._bad_records, "maxWaitMs": 500, **wanted}
        while True:
            body, told = call(f"{self._url}/partitions/{partition['partition']}/rows", query, None, self._headers, self._timeout)
            if told.get("Strom-Warning"):
                self._warnings[told["Strom-Warning"]] = None
            yield self.arrow.ipc.open_stream(body).read_all(), int(told["Strom-Skipped-Rows"])
            query.update({"from": int(told["Strom-Next-Offset"]), "logVersion": told["Strom-Log-Version"]})
            if query["from"] >= query["to"]:
                return
