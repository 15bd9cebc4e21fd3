"""The processors for which the tests compile."""

import pytest
from lib.programs import install

from system.platforms.compiler import ARM, NATIVE


@pytest.fixture(params=["native", pytest.param("arm", marks=[pytest.mark.long, pytest.mark.timeout(1800)])])
def target(request):
    if request.param == "native":
        return NATIVE
    install("qemu-user", "libstdc++-12-dev-arm64-cross")
    return ARM
