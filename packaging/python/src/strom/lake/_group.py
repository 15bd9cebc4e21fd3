"""A consumer group whose offsets show how far a table is copied. Nothing reads them back."""

from __future__ import annotations

import json
import urllib.parse
import warnings
from typing import Any, Mapping, Optional

from strom._api import reason_in
from strom.lake._catalog import LakeError, Source
from strom.lake._following import history_order

# A token that has expired, a busy broker, and a coordinator that moves. The next commit makes up for a lost one.
PASSING_STATUSES = (401, 419, 429, 500, 502, 503, 504)


def commit_offsets(source: Source, table: Any, group: str, offsets: Optional[Mapping[int, int]] = None) -> None:
    """Without `offsets`, it commits those at which the table ends, which lie behind markers and aborted records too."""
    topic = source.topic.rpartition("__")[0] if history_order(table) else source.topic
    ends = json.loads(table.properties.get("strom.offsets", "{}")) if offsets is None else offsets
    body = {"offsets": [{"topic": topic, "partition": int(partition), "offset": offset} for partition, offset in ends.items()]}
    if not ends:
        return
    try:
        answer = source.post(f"/api/v1/groups/-/offsets?name={urllib.parse.quote(group, safe='')}", body)
    except OSError:
        warnings.warn(f"The group {group} lacks its newest offsets, because the broker does not answer.", stacklevel=1)
        return
    if answer.status_code in PASSING_STATUSES:
        warnings.warn(f"The group {group} lacks its newest offsets: {reason_in(answer.content)}", stacklevel=1)
    elif not answer.ok:
        raise LakeError(
            f"Cannot commit the offsets of the group {group} ({reason_in(answer.content)}). "
            "--group needs api in strom.admin.services, and READ on a group without members.")
