"""Look-ups in a topic with `strom.index`, through the HTTP API."""

from __future__ import annotations

import base64
import http.client
import json
import time
import urllib.error
import urllib.parse
import urllib.request
from typing import Any, Dict, Iterable, Iterator, List, Mapping, Optional, Union

Record = Dict[str, Any]
MOST_KEYS = 1000


class LookupFailed(Exception):
    """The broker has refused a look-up. `status` is that of HTTP, or 0 if no answer came."""

    def __init__(self, status: int, message: str) -> None:
        super().__init__(message)
        self.status: int = status


class Index:
    """The current records of a topic. A record is the API's JSON: `key`, `value`, `partition`, `offset` and more.

    `url` is that of any broker's admin listener, and `headers` may have an `Authorization`. Keys are text or bytes; with
    `key_schema` they are values of the topic's newest schema for keys. A call waits up to `timeout` seconds for an index
    that is being built, a leader or a quota.
    """

    def __init__(self, url: str, topic: str, *, headers: Optional[Mapping[str, str]] = None, key_schema: bool = False,
                 timeout: float = 60.0) -> None:
        self._url: str = f"{url.rstrip('/')}/api/v1/topics/{urllib.parse.quote(topic, safe='')}/keys"
        self._headers: Dict[str, str] = {"Content-Type": "application/json", **(headers or {})}
        self._key_schema: bool = key_schema
        self._timeout: float = timeout

    def get(self, key: Any) -> Optional[Record]:
        """None if the key is unknown or deleted."""
        return self.get_many([key])[0]

    def get_many(self, keys: Iterable[Any]) -> List[Optional[Record]]:
        """A record or None for each key, in their order."""
        if isinstance(keys, (str, bytes)):
            raise TypeError("get_many takes a list of keys")
        given = [key if self._key_schema else _base64(key) for key in keys]
        query = {"keyFormat": "schema" if self._key_schema else "base64"}
        return [record for start in range(0, len(given), MOST_KEYS)
                for record in self._ask(query, json.dumps({"keys": given[start:start + MOST_KEYS]}).encode())["records"]]

    def scan(self, prefix: Union[str, bytes] = "") -> Iterator[Record]:
        """The records whose keys begin with a prefix, in the order of the keys' bytes."""
        return self._pages({"prefix": _base64(prefix)})

    def find(self, field: str, value: Union[str, bytes, int]) -> Iterator[Record]:
        """The records with a value in an indexed field, such as `value.customer_id`."""
        return self._pages({"field": field, "value": _base64(json.dumps(value) if isinstance(value, int) else value)})

    def _pages(self, query: Mapping[str, str]) -> Iterator[Record]:
        cursor: Optional[str] = ""
        while cursor is not None:
            page = self._ask({**query, "keyFormat": "base64", "limit": "500", "cursor": cursor})
            yield from page["records"]
            cursor = page["cursor"]

    def _ask(self, query: Mapping[str, str], body: Optional[bytes] = None) -> Any:
        request = urllib.request.Request(f"{self._url}?{urllib.parse.urlencode(query)}", body, self._headers)
        deadline = time.monotonic() + self._timeout
        while True:
            try:
                with urllib.request.urlopen(request, timeout=self._timeout) as answer:
                    return json.load(answer)
            except urllib.error.HTTPError as error:
                with error:
                    if error.code not in (429, 503) or time.monotonic() >= deadline:
                        raise LookupFailed(error.code, _reason(error.read())) from None
            except (OSError, http.client.HTTPException) as error:
                raise LookupFailed(0, f"{self._url} does not answer: {error}") from error
            time.sleep(0.25)


def _base64(key: Union[str, bytes]) -> str:
    if not isinstance(key, (str, bytes)):
        raise TypeError(f"expected str or bytes, not {type(key).__name__}")
    return base64.b64encode(key.encode() if isinstance(key, str) else key).decode()


def _reason(body: bytes) -> str:
    try:
        error = json.loads(body)["error"]
        return ". ".join(filter(None, (error["message"], error["advice"])))
    except (ValueError, KeyError, TypeError):
        return body[:300].decode(errors="replace")
