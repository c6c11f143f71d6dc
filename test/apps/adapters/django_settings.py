"""Points Django's own tests at the server under test."""

import os

SERVER = {"ENGINE": "django.db.backends.mysql", "HOST": os.environ["APPS_HOST"], "USER": "app",
          "PASSWORD": os.environ["APPS_PASSWORD"]}
DATABASES = {alias: {**SERVER, "NAME": f"django_{alias}", "TEST": {"CHARSET": "utf8"}}
             for alias in ("default", "other")}
SECRET_KEY = "for tests"
PASSWORD_HASHERS = ["django.contrib.auth.hashers.MD5PasswordHasher"]
DEFAULT_AUTO_FIELD = "django.db.models.AutoField"
TEST_RUNNER = "django_results.Runner"
