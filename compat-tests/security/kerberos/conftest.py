"""A KDC for the tests of each file."""

import os
import tempfile
from unittest import mock

import pytest

from security.kerberos.realm import HOME, PARTNER, Kdc, output, run


@pytest.fixture(scope="module")
def kdc():
    with tempfile.TemporaryDirectory(prefix="strom-kdc-") as home:
        kdc = Kdc(home)
        with mock.patch.dict(os.environ, KRB5_CONFIG=kdc.configuration, KRB5_KDC_PROFILE=kdc.configuration,
                             KRB5CCNAME=f"{home}/no-tickets", PATH=f"{os.environ['PATH']}:/usr/sbin"):
            for realm in HOME, PARTNER:
                output(run("kdb5_util", "-r", realm, "-P", "master", "create", "-s"))
                kdc.admin("addprinc", "-pw", "trust", f"krbtgt/{HOME}@{PARTNER}", realm=realm)
            kdc.start()
            try:
                yield kdc
            finally:
                kdc.stop()
