"""The address of a broker's HTTP API and the login for it, from arguments or from a profile of the command line."""

from __future__ import annotations

import base64
import os
import re
import ssl
import urllib.parse
from pathlib import Path
from typing import Dict, Mapping, NamedTuple, Optional, Tuple


class Access(NamedTuple):
    """`url` has no login and no path of the API, so an error may quote it."""

    url: str
    headers: Dict[str, str]
    context: Optional[ssl.SSLContext]


def access(url: Optional[str], user: Optional[str], password: Optional[str], profile: Optional[str], headers: Mapping[str, str]) -> Access:
    """A login among the arguments wins over one in the URL, and that over the profile's."""
    if (user is None) != (password is None):
        raise TypeError("user and password need each other")
    properties = {} if profile is None else _profile(profile)
    url = url or properties.get("schema.registry.url", "").split(",")[0].strip()
    if not url:
        raise ValueError("give the url of a broker's HTTP listener, or a profile that has it as schema.registry.url")
    scheme, _, rest = url.partition("://") if re.match(r"(?i)https?://", url) else ("http", "", url)
    named, _, place = rest.rpartition("@")
    login = f"{user}:{password}" if user is not None else urllib.parse.unquote(named) or _login(properties)
    found = dict(headers)
    if login and (user is not None or "authorization" not in map(str.lower, found)):
        found["Authorization"] = "Basic " + base64.b64encode(login.encode()).decode()
    # Python's own complaint would quote the value.
    for name, value in found.items():
        if re.search(r"[\r\n]", value):
            raise ValueError(f"the header {name} has a line break")
    return Access(f"{scheme}://" + re.sub("(/api/v1)?/*$", "", place), found, _context(properties) if scheme.lower() == "https" else None)


def _profile(name: str) -> Dict[str, str]:
    configured = os.environ.get("XDG_CONFIG_HOME", "")
    path = Path(configured if configured.startswith("/") else Path.home() / ".config", "strom/profiles", f"{name}.properties")
    if "/" in name or not path.is_file():
        raise ValueError(f"there is no profile {name}; `strom profile list` shows all")
    text = re.sub(r"(?m)^[ \t]*[#!].*$", "", path.read_text(encoding="utf-8-sig", errors="replace"))
    lines = re.sub(r"\\(\n[ \t]*|.)", lambda found: "" if found[1][0] == "\n" else found[0], text)
    return {key: _unescaped(value) for key, value in re.findall(r"(?m)^[ \t]*([\w.-]+)[ \t]*[=:]?[ \t]*(.*)$", lines)}


def _unescaped(text: str) -> str:
    """Undoes the escapes of Java's properties and of JAAS."""
    letters = {"n": "\n", "r": "\r", "t": "\t", "f": "\f"}
    units = re.sub(r"\\(u[0-9a-fA-F]{4}|.)", lambda found: chr(int(found[1][1:], 16)) if found[1][1:] else letters.get(found[1], found[1]), text)
    return units.encode("utf-16", "surrogatepass").decode("utf-16")


def _login(properties: Mapping[str, str]) -> str:
    """`user:password` as librdkafka or Java names them; empty if there is none."""
    pairs = re.findall(r"""(\w+)\s*=\s*(?:"((?:\\.|[^"\\])*)"|'((?:\\.|[^'\\])*)'|([^\s;]+))""", properties.get("sasl.jaas.config", ""))
    jaas = {name: _unescaped("".join(spellings)) for name, *spellings in pairs}
    both: Tuple[Optional[str], ...] = tuple(properties.get(f"sasl.{part}", jaas.get(part)) for part in ("username", "password"))
    return f"{both[0]}:{both[1]}" if all(both) else ""


def _context(properties: Mapping[str, str]) -> Optional[ssl.SSLContext]:
    """The profile's certificates, which must be in PEM."""
    trusted = properties.get("ssl.ca.location") or properties.get("ssl.truststore.location")
    own = properties.get("ssl.certificate.location") or properties.get("ssl.keystore.location")
    if not trusted and not own:
        return None
    try:
        context = ssl.create_default_context(cafile=trusted)
        if own:
            context.load_cert_chain(own, properties.get("ssl.key.location"), properties.get("ssl.key.password", ""))
    except OSError as error:
        raise ValueError(f"Python cannot use the profile's certificates, which must be files in PEM: {error}") from None
    return context
