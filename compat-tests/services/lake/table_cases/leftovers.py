"""Searches a folder for bytes that must be gone."""

import contextlib
import pathlib
from typing import Any

import fastavro
import pyarrow.parquet
from lib.cluster import until


def holders(folder: str, *secrets: bytes) -> list[str]:
    """The files that have one of the secrets, also inside compressed pages and blocks."""
    def plain(value: Any) -> bytes:
        if isinstance(value, dict | list | tuple):
            return b" ".join(map(plain, value.values() if isinstance(value, dict) else value))
        return value if isinstance(value, bytes) else str(value).encode()

    found = []
    for path in pathlib.Path(folder).rglob("*"):
        with contextlib.suppress(FileNotFoundError, IsADirectoryError):
            content = path.read_bytes()
            if content.startswith(b"PAR1") and content.endswith(b"PAR1"):
                content += plain(pyarrow.parquet.ParquetFile(pyarrow.BufferReader(content)).read().to_pylist())
            elif content.startswith(b"Obj\1"):
                content += plain(list(fastavro.reader(pyarrow.BufferReader(content))))
            if any(secret in content + bytes(path) for secret in secrets):
                found.append(str(path.relative_to(folder)))
    return found


def await_none(folder: str, *secrets: bytes) -> None:
    def is_clean() -> bool:
        assert not (found := holders(folder, *secrets)), found
        return True

    until(is_clean, "the bytes are gone", 120, pause=0.3)
