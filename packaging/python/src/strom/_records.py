"""Plain records, as the commands `produce` and `consume` take and give them."""

from __future__ import annotations

import base64
import json
from typing import Any, Dict, List, Mapping, NamedTuple, Optional, Sequence, Tuple, Union

#: Bytes and None stay as they are, a text is UTF-8, and anything else is written as JSON.
Content = Any
Headers = Union[Mapping[str, Content], Sequence[Tuple[str, Content]]]


class Record(NamedTuple):
    """A record of a topic. `timestamp` is in milliseconds since 1970."""

    key: Optional[bytes]
    value: Optional[bytes]
    headers: List[Tuple[str, Optional[bytes]]]
    partition: int
    offset: int
    timestamp: int

    @property
    def text(self) -> Optional[str]:
        """The value as UTF-8; None for a tombstone."""
        return None if self.value is None else self.value.decode()

    @property
    def json(self) -> Any:
        """The value as parsed JSON; None for a tombstone."""
        return None if self.value is None else json.loads(self.value)


def line_of(value: Content, key: Content, headers: Headers, partition: Optional[int], timestamp: Optional[int]) -> str:
    """A line for `strom produce --records`."""
    pairs: Sequence[Tuple[str, Content]] = list(headers.items()) if isinstance(headers, Mapping) else headers
    fields: Dict[str, Any] = {**_field("key", key), **_field("value", value), "partition": partition, "timestamp": timestamp,
                              "headers": [{"name": name, **_field("value", content)} for name, content in pairs]}
    return json.dumps({name: field for name, field in fields.items() if field is not None or name == "value"}) + "\n"


def record_of(line: Mapping[str, Any]) -> Record:
    """Reads a line of `strom consume --json`."""
    headers: List[Tuple[str, Optional[bytes]]] = [(header["name"], _bytes(header, "value")) for header in line["headers"]]
    return Record(_bytes(line, "key"), _bytes(line, "value"), headers, line["partition"], line["offset"], line["timestamp"])


def _field(name: str, content: Content) -> Dict[str, Optional[str]]:
    if content is None:
        return {name: None}
    if not isinstance(content, (bytes, bytearray, memoryview)):
        text: str = content if isinstance(content, str) else json.dumps(content, separators=(",", ":"), ensure_ascii=False, allow_nan=False)
        content = text.encode()
    return {f"{name}64": base64.b64encode(content).decode()}


def _bytes(line: Mapping[str, Any], name: str) -> Optional[bytes]:
    if line.get(f"{name}64") is not None:
        return base64.b64decode(line[f"{name}64"])
    if f"{name}Schema" in line:
        return json.dumps(line[name], separators=(",", ":"), ensure_ascii=False).encode()
    return None if line.get(name) is None else str(line[name]).encode()
