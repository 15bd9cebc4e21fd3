"""A provider of OpenID Connect on loopback: Django OAuth Toolkit, which requires PKCE. Its user is ann.

Django has one configuration for a process, so a process can have one provider.
"""
import contextlib
import secrets
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from tempfile import TemporaryDirectory

import django
from django.conf import settings
from django.core.management import call_command
from django.core.servers.basehttp import ThreadedWSGIServer, WSGIRequestHandler
from django.core.wsgi import get_wsgi_application
from django.urls import include, path
from jwcrypto import jwk, jwt

SECRET = "a secret: 100%+"
LOGIN_PAGE = '<form method="post">{% csrf_token %}{{ form }}<button>Continue</button></form>'
urlpatterns: list[object] = []


def configure(url: str, home: str) -> None:
    key = jwk.JWK.generate(kty="RSA", size=2048)

    def access_token(request) -> str:
        """With the scope `kafka` it is a JWT for the brokers; otherwise it is opaque."""
        if "kafka" not in request.scopes:
            return secrets.token_hex()
        now = int(time.time())
        claims = {"iss": url, "aud": "kafka", "sub": request.user.username, "iat": now, "exp": now + 3600}
        token = jwt.JWT({"alg": "RS256", "kid": key.thumbprint()}, claims | {"jti": secrets.token_hex()})
        token.make_signed_token(key)
        return token.serialize()

    apps = ["django.contrib.auth", "django.contrib.contenttypes", "django.contrib.sessions", "oauth2_provider"]
    loader = "django.template.loaders.locmem.Loader", {"registration/login.html": LOGIN_PAGE}
    settings.configure(
        SECRET_KEY=secrets.token_hex(), ALLOWED_HOSTS=["localhost"], ROOT_URLCONF=__name__, INSTALLED_APPS=apps,
        LOGGING_CONFIG=None, TIME_ZONE=None, MIGRATION_MODULES={app.split(".")[-1]: None for app in apps},
        DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": Path(home, "users")}},
        PASSWORD_HASHERS=["django.contrib.auth.hashers.MD5PasswordHasher"],
        MIDDLEWARE=["django.contrib.sessions.middleware.SessionMiddleware",
                    "django.contrib.auth.middleware.AuthenticationMiddleware"],
        TEMPLATES=[{"BACKEND": "django.template.backends.django.DjangoTemplates", "OPTIONS": {"loaders": [loader]}}],
        OAUTH2_PROVIDER={
            "OIDC_ENABLED": True, "PKCE_REQUIRED": True, "OIDC_ISS_ENDPOINT": url, "SCOPES": {"openid": "", "kafka": ""},
            "OIDC_RSA_PRIVATE_KEY": key.export_to_pem(True, None).decode(), "ACCESS_TOKEN_GENERATOR": access_token})
    django.setup()


def fill() -> None:
    """Makes the user, and the clients `confidential` and `public`; on loopback any port fits (RFC 8252)."""
    from django.contrib.auth.models import User
    from django.contrib.auth.views import LoginView
    from oauth2_provider.models import Application

    urlpatterns.extend([path("accounts/login/", LoginView.as_view()), path("", include("oauth2_provider.urls"))])
    call_command("migrate", run_syncdb=True, verbosity=0)
    User.objects.create_user("ann", password="ann-secret", id=4711)
    for kind in "confidential", "public":
        Application.objects.create(
            client_id=kind, client_type=kind, client_secret=SECRET, authorization_grant_type="authorization-code",
            algorithm="RS256", skip_authorization=True, redirect_uris="http://127.0.0.1/console/")


def rotate_key() -> None:
    """ID tokens get a new key at once, and the old one stays published."""
    from oauth2_provider.settings import oauth2_settings

    oauth2_settings.OIDC_RSA_PRIVATE_KEYS_INACTIVE.append(oauth2_settings.OIDC_RSA_PRIVATE_KEY)
    oauth2_settings.OIDC_RSA_PRIVATE_KEY = jwk.JWK.generate(kty="RSA", size=2048).export_to_pem(True, None).decode()


@contextlib.contextmanager
def provider() -> Iterator[str]:
    """Gives the issuer. For a browser, `localhost` is another site than the brokers' 127.0.0.1."""
    with TemporaryDirectory() as home, ThreadedWSGIServer(("127.0.0.1", 0), WSGIRequestHandler) as server:
        url = f"http://localhost:{server.server_port}"
        configure(url, home)
        # Django refuses to use its database on the thread of Playwright's event loop.
        with ThreadPoolExecutor(1) as pool:
            pool.submit(fill).result()
        server.set_app(get_wsgi_application())
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield url
        finally:
            server.shutdown()
