"""Deletes and replaces the rows of a table, through the HTTP API."""

from __future__ import annotations

import json
import warnings
from typing import TYPE_CHECKING, Any, Dict, Iterable, Mapping, Optional

from strom._access import Access, access
from strom._api import call, require
from strom._rows import places
from strom._writing import Import, checked_frame, topic_options, topic_path

if TYPE_CHECKING:
    from strom._frames import Frame


def overwrite(url: Optional[str] = None, topic: str = "", rows: Any = None, filter: Optional[str] = None, *, widen: bool = False,
              partitions: Optional[int] = None, configs: Optional[Mapping[str, str]] = None,
              headers: Optional[Mapping[str, str]] = None, timeout: float = 60.0, user: Optional[str] = None,
              password: Optional[str] = None, profile: Optional[str] = None) -> int:
    """Puts `rows` in the place of the rows that meet `filter`, or of all rows, and returns their number.

    `filter` is a condition in SQL, such as `day = '2026-12-01'`. If one of `rows` does not meet it, the call raises `ApiError`
    and changes no row. Readers get the old rows or the new ones, so you can repeat a call that has failed.

    The table keeps its columns, and must have no primary key. The other arguments are those of `strom.write`, which also says
    how a missing table is created.
    """
    if not topic or rows is None:
        raise TypeError("overwrite needs a topic and rows")
    selection: Dict[str, object] = {"all": True} if filter is None else _selection(filter)
    require("pyarrow", "strom.overwrite")
    with Import(access(url, user, password, profile, headers or {}), topic, timeout) as writer:
        frame: Frame = checked_frame(rows, writer.find_columns())
        writer.open_table(frame, [], topic_options(partitions, configs))
        writer.overwrite(selection)
        count: int = writer.send(writer.widen(frame) if widen else frame, "insert", has_deletes=False)
        writer.commit()
    _warn(writer.warnings)
    return count


def delete(url: Optional[str] = None, topic: str = "", filter: str = "", *, headers: Optional[Mapping[str, str]] = None,
           timeout: float = 60.0, user: Optional[str] = None, password: Optional[str] = None, profile: Optional[str] = None) -> int:
    """Deletes all rows that meet `filter`, a condition in SQL, or none. It returns their number.

    In a table with a primary key it writes tombstones, and raises `ApiError` if another writer changes one of the rows meanwhile.
    Any other table keeps its records for consumers. `url` and the login are those of `strom.read`.
    """
    if not topic:
        raise TypeError("delete needs a topic")
    answer: Dict[str, Any] = _remove(access(url, user, password, profile, headers or {}), topic, timeout, "deletions", _selection(filter))
    _warn([answer["warning"]])
    return int(answer["deleted"])


def truncate(url: Optional[str] = None, topic: str = "", *, headers: Optional[Mapping[str, str]] = None, timeout: float = 60.0,
             user: Optional[str] = None, password: Optional[str] = None, profile: Optional[str] = None) -> None:
    """Deletes all rows of a table, and keeps its columns.

    In a table with a primary key it writes tombstones, as `strom.delete` does. Any other table also loses its records for consumers.
    """
    if not topic:
        raise TypeError("truncate needs a topic")
    _warn([_remove(access(url, user, password, profile, headers or {}), topic, timeout, "truncate", {})["warning"]])


def _selection(condition: object) -> Dict[str, object]:
    """An empty condition is more often a mistake than a wish to lose all rows."""
    if not isinstance(condition, str):
        raise TypeError(f"filter takes a condition in SQL as a text, not {type(condition).__name__}")
    if not condition.strip():
        raise ValueError("the filter is empty; strom.truncate deletes all rows, and strom.overwrite without a filter replaces them")
    return {"filter": condition}


def _remove(broker: Access, topic: str, timeout: float, verb: str, body: Mapping[str, object]) -> Dict[str, Any]:
    """Returns the answer of the call that `verb` names, or its like for a keyed table."""
    def ask(path: str, data: Optional[bytes], **query: object) -> Any:
        headers: Dict[str, str] = {**broker.headers, "Content-Type": "application/json"}
        return json.loads(call(f"{broker.url}{topic_path(topic)}/{path}", query, data, headers, timeout, context=broker.context)[0])

    table: Dict[str, Any] = ask("table", None)
    if not table["key"]:
        return dict(ask(verb, json.dumps(body).encode(), topicId=table["topicId"]))
    found: Any = places(broker, topic, str(body.get("filter", "")), timeout)
    with Import(broker, topic, timeout) as writer:
        writer.delete_records(table, found)
        writer.commit()
    return {"deleted": len(found), "warning": " ".join(writer.warnings)}


def _warn(texts: Iterable[Optional[str]]) -> None:
    for text in texts:
        if text:
            warnings.warn(text, stacklevel=3)
