"""Calls of the HTTP API."""

from __future__ import annotations

import http.client
import importlib
import ipaddress
import json
import ssl
import time
import urllib.error
import urllib.parse
import urllib.request
from typing import Any, Mapping, Optional, Tuple, Type


class ApiError(Exception):
    """The broker has refused a call. `status` is that of HTTP, or 0 if no answer came."""

    def __init__(self, status: int, message: str) -> None:
        super().__init__(message)
        self.status: int = status


def call(url: str, query: Mapping[str, object], body: Optional[bytes], headers: Mapping[str, str], timeout: float,
         failure: Type[ApiError] = ApiError, context: Optional[ssl.SSLContext] = None,
         method: Optional[str] = None) -> Tuple[bytes, Mapping[str, str]]:
    """The body and the headers of an answer. It asks again for up to `timeout` seconds while the broker is busy.

    The time does not count while the broker gets on with a search for rows to delete.
    """
    request = urllib.request.Request(f"{url}?{urllib.parse.urlencode(query, quote_via=urllib.parse.quote)}", body, dict(headers), method=method)
    proxies: urllib.request.ProxyHandler = urllib.request.ProxyHandler({} if is_loopback(url) else None)
    opener: urllib.request.OpenerDirector = urllib.request.build_opener(proxies, urllib.request.HTTPSHandler(context=context))
    deadline = time.monotonic() + timeout
    while True:
        try:
            with opener.open(request, timeout=timeout) as answer:
                return answer.read(), answer.headers
        except urllib.error.HTTPError as error:
            with error:
                reason: str = reason_in(error.read())
            if error.code in (414, 431):
                reason = "the filter or the list of columns is too long for a URL, which has at most 32 KiB"
            if error.code == 503 and "is being searched" in reason:
                deadline = time.monotonic() + timeout
            elif error.code not in (429, 503) or time.monotonic() >= deadline:
                raise failure(error.code, reason) from None
        except (OSError, http.client.HTTPException) as error:
            raise failure(0, f"{url} does not answer: {error}") from error
        time.sleep(0.25)


def is_loopback(url: str) -> bool:
    """Whether a URL names this machine. A proxy could not reach it, and must not get its login."""
    host: str = (urllib.parse.urlsplit(url).hostname or "").rstrip(".")
    try:
        address: Any = ipaddress.ip_address(host)
    except ValueError:
        return host == "localhost" or host.endswith(".localhost")
    return bool((getattr(address, "ipv4_mapped", None) or address).is_loopback or address.is_unspecified)


def require(package: str, user: str) -> Any:
    """Imports an optional package, or says how to install it."""
    try:
        return importlib.import_module(package)
    except ImportError:
        raise ImportError(f"{user} needs {package}: pip install {package}") from None


def reason_in(body: bytes) -> str:
    try:
        error = json.loads(body)["error"]
        return ". ".join(filter(None, (error["message"], error["advice"]))).replace("badRecords=skip", 'bad_records="skip"')
    except (ValueError, KeyError, TypeError):
        return body[:300].decode(errors="replace")
