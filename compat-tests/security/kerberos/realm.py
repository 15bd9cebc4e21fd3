"""A KDC on loopback with two realms that trust each other, and the ways in which programs log in there."""
import os
import pathlib
import socket
import subprocess
import tempfile

from lib.cluster import free_ports, until
from lib.strom import binary

HOME, PARTNER = "STROM.TEST", "PARTNER.TEST"
BROKER = f"kafka/127.0.0.1@{HOME}"
MODULE = "com.sun.security.auth.module.Krb5LoginModule"
AUTHORIZER = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"


def run(*words, text="", **variables):
    return subprocess.run(words, input=text, capture_output=True, text=True, timeout=120, env=os.environ | variables)


def output(done):
    assert done.returncode == 0, done.stderr
    return done.stdout


def log(broker):
    return pathlib.Path(broker.home, "log").read_text()


class Kdc:
    def __init__(self, home):
        self.home, self.port = home, next(free_ports(1))
        address = f"127.0.0.1:{self.port}"
        realms = "".join(
            f"{name} = {{\nkdc = {address}\ndatabase_name = {home}/{name}\nkey_stash_file = {home}/{name}.key\n}}\n"
            for name in (HOME, PARTNER))
        self.configuration = self.file(
            f"[libdefaults]\ndefault_realm = {HOME}\ndns_lookup_kdc = false\ndns_lookup_realm = false\nrdns = false\n"
            'dns_canonicalize_hostname = false\nqualify_shortname = ""\nudp_preference_limit = 1\nclockskew = 3\n'
            f"[kdcdefaults]\nkdc_listen = {address}\nkdc_tcp_listen = {address}\n[realms]\n{realms}"
            f"[domain_realm]\n127.0.0.1 = {HOME}\n[logging]\ndefault = FILE:{home}/log\n")

    def file(self, text):
        with tempfile.NamedTemporaryFile("w", dir=self.home, delete=False) as file:
            file.write(text)
        return file.name

    def start(self):
        self.process = subprocess.Popen(["krb5kdc", "-n", "-r", HOME, "-r", PARTNER], stderr=subprocess.DEVNULL)
        until(lambda: socket.create_connection(("127.0.0.1", self.port)).close() is None, "the KDC listens")

    def stop(self):
        self.process.kill()
        self.process.wait()

    def admin(self, *words, realm=HOME):
        output(run("kadmin.local", "-r", realm, *words))

    def keytab(self, principal):
        """The keytab of a principal, which is made at the first call."""
        path, realm = f"{self.home}/{principal.replace('/', '_')}.keytab", principal.partition("@")[2] or HOME
        if not os.path.exists(path):
            self.admin("addprinc", "-randkey", principal, realm=realm)
            self.admin("ktadd", "-k", path, principal, realm=realm)
        return path

    def kinit(self, principal, *options):
        cache = self.file("")
        output(run("kinit", "-c", cache, *options, "-kt", self.keytab(principal), principal))
        return cache

    def module(self, principal=BROKER, keytab=None):
        keytab = keytab or self.keytab(principal)
        return f'{MODULE} required useKeyTab=true storeKey=true keyTab="{keytab}" principal="{principal}";'

    def listener(self, *more, **login):
        return ["listeners=SASL_PLAINTEXT://127.0.0.1:0", "sasl.enabled.mechanisms=GSSAPI",
                f"listener.name.sasl_plaintext.gssapi.sasl.jaas.config={self.module(**login)}", *more]

    def properties(self, *lines):
        return self.file("\n".join(["security.protocol=SASL_PLAINTEXT", "sasl.mechanism=GSSAPI", *lines]))

    def login(self, principal):
        return self.properties(f"sasl.jaas.config={self.module(principal)}")

    def strom(self, broker, *words, principal="admin", text=""):
        return run(binary(), *words, "-b", broker.bootstrap, "--command-config", self.login(principal), text=text)

    def kcat(self, broker, principal, *words, service="kafka", text=""):
        options = ["security.protocol=SASL_PLAINTEXT", "sasl.mechanism=GSSAPI", f"sasl.kerberos.service.name={service}",
                   "sasl.kerberos.min.time.before.relogin=0"]
        return run("kcat", "-b", broker.bootstrap, *(f"-X{option}" for option in options), *words, text=text,
                   KRB5CCNAME=self.kinit(principal))
