"""Which skipped cases are no failure."""

import os
import platform
import re

#: As our own programs, pytest, the conformance cases, the clients' features and Swift Testing tell of a skipped case.
SKIP = re.compile(r"\s*(skipped\b|SKIP(PED)? |ABSENT |➜ .* skipped)")


def is_expected_skip(line: str) -> bool:
    """Whether a case is skipped for something that a sound machine may lack."""
    reasons = ["needs IPv6", "needs a control group", "needs micromamba or conda"]
    if os.geteuid():
        reasons.append("needs root")
    # Debian has every package that a test needs.
    if os.geteuid() or platform.freedesktop_os_release()["ID"] != "debian":
        reasons.append("needs the package")
    return any(reason in line for reason in reasons)
