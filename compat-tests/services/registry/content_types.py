"""The media types of the registry's requests and answers."""

import json
from contextlib import closing
from http.client import HTTPConnection

from .rest import address

USUAL = "application/vnd.schemaregistry.v1+json"


def negotiates(broker):
    """An answer has the type that `Accept` asks for, and refusals have Confluent's words."""
    for headers, expected in [
        ({}, (200, USUAL, None)),
        ({"Accept": "application/json"}, (200, "application/json", None)),
        ({"Accept": "text/html"}, (406, USUAL, "HTTP 406 Not Acceptable")),
        ({"Content-Type": "text/html"}, (415, USUAL, "HTTP 415 Unsupported Media Type")),
    ]:
        with closing(HTTPConnection(address(broker), timeout=30)) as connection:
            connection.request("POST", "/", "{}", headers)
            answer = connection.getresponse()
            message = json.loads(answer.read()).get("message")
        assert (answer.status, answer.headers["Content-Type"], message) == expected, headers
