"""Uses the packages in dist in roots that are made of conda-forge's libraries, and in a fresh Debian.

It also checks the wheel's tag, and that pip installs from a git URL.
"""

import functools
import os
import platform
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest
from lib import conda
from lib.programs import passes
from lib.strom import ROOT

pytestmark = [pytest.mark.long, pytest.mark.timeout(3600)]
HERE = Path(__file__).resolve().parent
SYSROOT = {"x86_64": "sysroot_linux-64", "aarch64": "sysroot_linux-aarch64"}[platform.machine()]
GLIBC = re.compile(r"(libc|libm|libdl|librt|libpthread|libresolv|libutil|ld-linux.*)\.so\.\d+")
#: The versions of RHEL 9.0.
OLDEST = f"{SYSROOT}=2.34", "libgcc-ng=11"
NEWEST = f"{SYSROOT}>=2.39", "libgcc"
THREE = "libssl.so.3", "libcurl.so.4", "libgssapi_krb5.so.2"
PROGRAMS = {"tarball": "/opt/strom/bin/strom", "wheel": "/opt/wheel/strom/bin/strom"}


def run(*command: str | Path, **variables: str) -> str:
    done = subprocess.run(command, env=os.environ | variables, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    assert done.returncode == 0, done.stdout
    return done.stdout


class Systems:
    def __init__(self, packages: Path, home: Path) -> None:
        self.home = home
        (self.tarball,), (self.wheel,) = packages.glob("strom-*.tar.gz"), packages.glob("strom-*.whl")
        (self.symbols,) = packages.glob("strom-*.debug")
        self.tools = home / "venv/bin"
        run(sys.executable, "-m", "venv", home / "venv")
        run(self.tools / "pip", "install", "auditwheel")
        self.opt = home / "opt"
        (self.opt / "strom").mkdir(parents=True)
        run("tar", "--strip-components=1", "-xf", self.tarball, "-C", self.opt / "strom")
        run(self.tools / "pip", "install", "--target", self.opt / "wheel", self.wheel)

    @functools.cache
    def installed(self, *packages: str) -> Path:
        place = Path(tempfile.mkdtemp(dir=self.home), "conda")
        conda.create(place, *packages)
        versions = [file.name.rpartition("-")[0] for file in sorted(place.glob("conda-meta/*.json"))]
        names = {re.split("[=<>]", package)[0] for package in packages}
        print("with", ", ".join(version for version in versions if version.rpartition("-")[0] in names), flush=True)
        return place

    def root(self, base: tuple[str, ...], packages: tuple[str, ...] = (), *libraries: str) -> Path:
        """A root with glibc, libgcc, Strom's packages, and these libraries with what they need."""
        root = Path(tempfile.mkdtemp(dir=self.home))
        shutil.copytree(self.opt, root / "opt", copy_function=os.link)
        for folder in "etc", "lib64":
            (root / folder).mkdir()
        (root / "lib").symlink_to("lib64")
        (root / "etc/hosts").write_text("127.0.0.1 localhost\n")
        files = []
        for library in libraries:
            file = min(self.installed(*packages).glob(f"lib/{library}"))
            needs = map(Path, re.findall(r"=> (/\S+)", run("ldd", file)))
            files += [file, *(need for need in needs if need.is_relative_to(self.home))]
        files += [file for file in self.installed(*base).glob("*/sysroot/lib64/*") if GLIBC.fullmatch(file.name)]
        for file in [*files, self.installed(*base) / "lib/libgcc_s.so.1"]:
            shutil.copy(file, root / "lib64")
        return root

    def use(self, root: Path, package: str, *lacking: str) -> None:
        place = {"ROOT": str(root), "PROGRAM": PROGRAMS[package], "TMPDIR": tempfile.mkdtemp(dir=self.home)}
        run(sys.executable, "-m", "packages.features", "gconv", *lacking, STROM=str(HERE / "in-root"), **place)


@pytest.fixture(scope="module")
def systems():
    assert list(Path(ROOT).glob("dist/strom-*.whl")), "there are no packages: run `make package`"
    with tempfile.TemporaryDirectory() as home:
        yield Systems(Path(ROOT, "dist"), Path(home).resolve())


@pytest.mark.parametrize("package", PROGRAMS)
def test_a_package_needs_only_glibc_and_libgcc(systems: Systems, package: str) -> None:
    systems.use(systems.root(OLDEST), package, "openssl", "curl", "kerberos")


@pytest.mark.parametrize("package", PROGRAMS)
def test_a_package_uses_the_oldest_openssl_with_curl_and_kerberos(systems: Systems, package: str) -> None:
    systems.use(systems.root(OLDEST, ("openssl=3.0", "libcurl", "krb5"), *THREE), package)


def test_the_newest_libraries(systems: Systems) -> None:
    """First with the private libraries, and then with the newest RocksDB and libmicrohttpd in their place."""
    packages = "openssl<4", "libcurl", "krb5", "rocksdb=*=*default", "libmicrohttpd"
    root = systems.root(NEWEST, packages, *THREE, "librocksdb.so.*", "libmicrohttpd.so.12")
    systems.use(root, "tarball")
    shutil.rmtree(root / "opt/strom/lib/strom")
    systems.use(root, "tarball")


def test_openssl_4(systems: Systems) -> None:
    systems.use(systems.root(NEWEST, ("openssl=4",), "libssl.so.4"), "tarball", "curl", "kerberos")


def test_a_rocksdb_with_jemalloc(systems: Systems) -> None:
    """The private RocksDB is one with jemalloc, which the broker must pass over for the system's."""
    root = systems.root(OLDEST, ("rocksdb=9.10.0=*jemalloc",), "librocksdb.so.9")
    private = root / "opt/strom/lib/strom/libstrom-rocksdb.so"
    (root / "lib64/librocksdb.so.9").rename(private)
    shutil.copy(systems.installed("rocksdb=9.10.0=*default") / "lib/librocksdb.so.9", root / "lib64")
    systems.use(root, "tarball", "openssl", "curl", "kerberos")


def test_auditwheel_confirms_the_tag(systems: Systems) -> None:
    tag = f"manylinux_2_34_{platform.machine()}"
    report = " ".join(run(systems.tools / "auditwheel", "show", systems.wheel).split())
    assert f'consistent with the following platform tag: "{tag}"' in report, report
    assert systems.wheel.name.endswith(f"-{tag}.whl"), systems.wheel


def test_pip_installs_from_a_git_url(systems: Systems) -> None:
    url = f"git+{HERE.parent.parent.as_uri()}#subdirectory=packaging/python"
    run(systems.tools / "pip", "install", url, STROM=str(systems.opt / "strom/bin/strom"))
    run(sys.executable, "-m", "packages.features", STROM=str(systems.tools / "strom"))
    assert list(systems.tools.parent.glob("lib/*/site-packages/strom/lib/strom/libstrom-rocksdb.so"))


def test_each_library_has_its_license(systems: Systems) -> None:
    for prefix in systems.opt / "strom", systems.opt / "wheel/strom":
        documents = prefix / "share/doc/strom/libraries"
        packages = dict(re.findall(r"(?m)^(libstrom-\S+): (\S+)", (documents / "README").read_text()))
        assert set(packages) == {file.name for file in prefix.glob("lib/strom/*")}
        for package in packages.values():
            assert [file for file in (documents / package).iterdir() if file.name != "recipe.tar.gz"], package
        assert (documents / "gnutls/recipe.tar.gz").exists()
        # The folder in which the libraries were installed for packaging must not be a source of settings.
        assert b"\0/etc/gnutls/config\0" in (prefix / "lib/strom/libstrom-gnutls.so").read_bytes()


def test_the_symbols_explain_a_crash_of_the_stripped_program(systems: Systems) -> None:
    run(sys.executable, "-m", "pytest", HERE.parent / "libraries/test_crashes.py",
        SYMBOLS=str(systems.symbols), STROM=str(systems.opt / "strom/bin/strom"))


@pytest.mark.root
@pytest.mark.parametrize("suite", ["bookworm", "trixie"])
def test_a_fresh_debian_boots_with_the_package(suite: str) -> None:
    passes(HERE / "debian", "dist", suite)
