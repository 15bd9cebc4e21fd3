"""schemathesis sends valid and invalid calls to each operation of the OpenAPI description that a broker serves."""

import os
import pathlib
import subprocess
import sys

import pytest
from lib.api import SERVED, Api

from .administration_cases.tools import create, fill, reset

pytestmark = pytest.mark.release
CHECKS = "not_a_server_error,status_code_conformance,content_type_conformance,response_schema_conformance"
AUTHORIZER = ["authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
              "super.users=User:ANONYMOUS"]
# Names that exist let calls get past 404. A live view would never end.
CONFIGURATION = """
[parameters]
"query.follow" = "false"

[[operations]]
exclude-method = "DELETE"
parameters = { "path.topic" = "orders", "path.group" = "billing", "path.broker" = "1", "query.follow" = "false" }
"""
# Valid calls that would only make the later ones slow: thousands of partitions, and a quota for the caller.
# A revision of deleted rows that the broker has not reached means that it lags, for which 503 is the right answer.
# A URL beyond the listener's limit of 32 KiB is no call of the API: libmicrohttpd refuses it by itself.
HOOKS = """
import schemathesis

@schemathesis.hook
def before_call(context, case, kwargs):
    body = case.body if isinstance(case.body, dict) else {}
    if isinstance(body.get("partitions"), int) and 20 < body["partitions"] <= 10001:
        body["partitions"] = 20
    if isinstance(body.get("entity"), dict):
        body["entity"] = {kind: "other" if name is None else name for kind, name in body["entity"].items()}
    if isinstance((case.query or {}).get("revision"), int):
        case.query["revision"] = min(case.query["revision"], 0)
    if 3 * len(repr(case.query).encode()) > 30_000:
        case.query = {name: value[:500] if isinstance(value, str) else value for name, value in case.query.items()}
"""


@pytest.mark.timeout(1200)
def test_no_call_gets_a_server_error_and_each_answer_is_as_described(broker_with, seed):
    broker = broker_with([*SERVED, *AUTHORIZER])
    api, home = Api(broker), pathlib.Path(broker.home)
    create(api, "orders", partitions=2, configs={"strom.index": "key"})
    fill(api, "orders", 5)
    reset(api, "billing", "orders")
    (home / "schemathesis.toml").write_text(CONFIGURATION)
    (home / "hooks.py").write_text(HOOKS)
    done = subprocess.run(
        [pathlib.Path(sys.executable).with_name("schemathesis"), "run",
         f"http://{broker.admin}/api/v1/openapi.json", "--url", f"http://{broker.admin}", "--checks", CHECKS,
         "--phases", "fuzzing", "--seed", str(seed), "--max-examples", "20", "--no-shrink",
         "--generation-database", "none", "--suppress-health-check", "all", "--warnings", "off",
         "--request-timeout", "60", "--max-redirects", "0", "--no-color"],
        cwd=home, env=os.environ | {"SCHEMATHESIS_HOOKS": "hooks"})
    assert broker.process.poll() is None, broker.last_words()
    assert done.returncode == 0
