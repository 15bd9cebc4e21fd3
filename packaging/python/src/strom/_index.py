"""Look-ups in a topic with `strom.index`, through the HTTP API."""

from __future__ import annotations

import base64
import datetime
import decimal
import json
import urllib.parse
import uuid
import warnings
from typing import Any, Dict, Iterable, Iterator, List, Mapping, Optional, Tuple, Union

from strom._access import access
from strom._api import ApiError, call

Record = Dict[str, Any]
Key = Union[str, bytes, int, uuid.UUID]
Offsets = Optional[Mapping[int, int]]
MOST_KEYS = 1000


class LookupFailed(ApiError):
    """The broker has refused a look-up. `status` is that of HTTP, or 0 if no answer came."""


class Index:
    """The current records of a topic. A record is the API's JSON: `key`, `value`, `partition`, `offset` and more.

    `url` is that of any broker's admin listener, and `headers` may have an `Authorization`. Keys are text or bytes. With
    `key_schema` they are values of the topic's schema for keys. `key_format` is `int`, `long`, `uuid`, `binary-uuid` or `hex`;
    without it, text, an `int` and a `UUID` go by the topic's `strom.key.format`.

    A call waits up to `timeout` seconds for an index that is being built, a leader or a quota, and for the records in
    `wait_for`, which maps partitions to offsets. With `partial` it leaves out partitions without a leader and records that
    cannot be decoded, and warns of them.
    """

    def __init__(self, url: str, topic: str, *, headers: Optional[Mapping[str, str]] = None, key_schema: bool = False,
                 key_format: Optional[str] = None, timeout: float = 60.0, partial: bool = False) -> None:
        if key_schema and key_format:
            raise ValueError("give either key_schema or key_format")
        broker = access(url, None, None, None, headers or {})
        self._url: str = f"{broker.url}/api/v1/topics/{urllib.parse.quote(topic, safe='')}/keys"
        self._headers: Dict[str, str] = {"Content-Type": "application/json", **broker.headers}
        self._key_schema: bool = key_schema
        self._key_format: Optional[str] = key_format
        self._timeout: float = timeout
        self._options: Dict[str, str] = {"partial": "true"} if partial else {}

    def get(self, key: Any, *, wait_for: Offsets = None) -> Optional[Record]:
        """None if the key is unknown or deleted."""
        return self.get_many([key], wait_for=wait_for)[0]

    def get_many(self, keys: Iterable[Any], *, wait_for: Offsets = None) -> List[Optional[Record]]:
        """A record or None for each key, in their order."""
        if isinstance(keys, (str, bytes)):
            raise TypeError("get_many takes a list of keys")
        given, query = (list(keys), {"keyFormat": "schema"}) if self._key_schema else self._spell(list(keys))
        query.update(_waiting(wait_for))
        return [record for start in range(0, len(given), MOST_KEYS)
                for record in self._ask(query, json.dumps({"keys": given[start:start + MOST_KEYS]}).encode())["records"]]

    def scan(self, prefix: Union[str, bytes] = "", *, wait_for: Offsets = None) -> Iterator[Record]:
        """The records whose keys begin with a prefix, in the order of the keys' bytes."""
        (given,), query = self._spell([prefix])
        return self._pages({**query, "prefix": given}, wait_for)

    def range(self, first: Optional[Key] = None, last: Optional[Key] = None, *, wait_for: Offsets = None) -> Iterator[Record]:
        """The records from one key to another, both included; numbers come in their numeric order."""
        bounds = {name: key for name, key in (("from", first), ("to", last)) if key is not None}
        given, query = self._spell(list(bounds.values()))
        if not query and any(isinstance(key, int) for key in given):
            self.get_many(given)  # fails unless the topic's keys are numbers, which a URL could not tell from text
        return self._pages({**query, **dict(zip(bounds, given))}, wait_for)

    def find(self, field: str, value: Union[Key, float, decimal.Decimal, datetime.date, datetime.time], *,
             wait_for: Offsets = None) -> Iterator[Record]:
        """The records with a value in an indexed field, such as `value.customer_id`."""
        if isinstance(value, (datetime.date, datetime.time)):
            value = value.isoformat()
        elif isinstance(value, (decimal.Decimal, uuid.UUID)):
            value = str(value)
        elif isinstance(value, (int, float)):
            value = json.dumps(value)
        shown = {"keyEncoding": self._key_format} if self._key_format else {}
        return self._pages({**shown, "field": field, "value": _base64(value), "keyFormat": "base64"}, wait_for)

    def _spell(self, keys: List[Any]) -> Tuple[List[Any], Dict[str, str]]:
        """The keys as the API takes them, and the parameter that says so."""
        # Text that might not survive a URL travels as bytes.
        if any(not isinstance(key, (str, int, uuid.UUID)) or "\ufffd" in str(key) or not str(key).isprintable() for key in keys):
            return [_base64(key) for key in keys], {"keyFormat": "base64"}
        given = [key if isinstance(key, int) else str(key) for key in keys]
        return given, {"keyFormat": self._key_format} if self._key_format else {}

    def _pages(self, query: Mapping[str, str], wait_for: Offsets) -> Iterator[Record]:
        cursor: Optional[str] = ""
        while cursor is not None:
            page = self._ask({**query, **_waiting(wait_for), "limit": "500", "cursor": cursor})
            if page.get("undecodable") and not cursor:
                problem = f"records that cannot be decoded: {page['undecodable']} or more"
                if not self._options:
                    raise LookupFailed(422, f"the search could miss {problem}. Replace or delete them, or open the index with partial=True")
                warnings.warn(f"the search has left out {problem}", stacklevel=2)
            yield from page["records"]
            cursor = page["cursor"]

    def _ask(self, query: Mapping[str, str], body: Optional[bytes] = None) -> Any:
        answer = json.loads(call(self._url, {**query, **self._options}, body, self._headers, self._timeout, LookupFailed)[0])
        if "missingPartitions" in answer:
            warnings.warn(f"records may be missing or outdated, because these partitions have no leader: {answer['missingPartitions']}",
                          stacklevel=3)
        return answer


def _waiting(offsets: Offsets) -> Dict[str, str]:
    return {"waitFor": ",".join(f"{partition}:{offset}" for partition, offset in offsets.items())} if offsets else {}


def _base64(key: Union[str, bytes]) -> str:
    if not isinstance(key, (str, bytes)):
        raise TypeError(f"expected str or bytes, not {type(key).__name__}")
    return base64.b64encode(key.encode() if isinstance(key, str) else key).decode()
