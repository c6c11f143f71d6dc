"""Applies one Django migration to the database t. If the server refuses a statement, that goes to standard output.

    django_steps.py SOCKET STEP
"""
import os
import sys

import django
import pymysql
from django.conf import settings
from django.db import DatabaseError, connection, migrations, models
from django.db.migrations.state import ProjectState
from django.db.models.functions import Now

UUID = models.Func(function="UUID", output_field=models.CharField())
STEPS = {
    "create": [
        migrations.CreateModel("Item", [("id", models.BigAutoField(primary_key=True)), ("n", models.IntegerField()),
                                        ("url", models.URLField(max_length=1000, unique=True, null=True))]),
        # A table from before Django, which has no key.
        migrations.SeparateDatabaseAndState([migrations.RunSQL("CREATE TABLE django_link (n INT NOT NULL)")],
                                            [migrations.CreateModel("Link", [("n", models.IntegerField())])]),
    ],
    "time": [migrations.AddField("Item", "created", models.DateTimeField(db_default=Now()))],
    "uuid": [migrations.AddField("Item", "token", models.CharField(max_length=36, db_default=UUID))],
    "uuid_in_steps": [
        migrations.AddField("Item", "code", models.CharField(max_length=36, null=True)),
        migrations.RunPython(lambda apps, editor: apps.get_model("django", "Item").objects.update(code=UUID)),
        migrations.AlterField("Item", "code", models.CharField(max_length=36, null=True, db_default=UUID)),
    ],
    "key": [migrations.AddField("Link", "id", models.BigAutoField(primary_key=True), preserve_default=False)],
}


def show_refused(execute, sql, params, many, context):
    try:
        return execute(sql, params, many, context)
    except DatabaseError:
        print(sql)
        raise


def main():
    # conda-forge's mysqlclient lacks mysql_native_password. Django checks the driver's version as if it were that one.
    pymysql.version_info = (2, 2, 1, "final", 0)
    pymysql.install_as_MySQLdb()
    settings.configure(DATABASES={"default": {"ENGINE": "django.db.backends.mysql", "NAME": "t", "USER": "root",
                                              "PASSWORD": os.getenv("MYSQL_PWD", ""), "HOST": sys.argv[1]}})
    django.setup()
    state = ProjectState()
    for name, operations in STEPS.items():
        migration = migrations.Migration(name, "django")
        migration.operations = operations
        if name == sys.argv[2]:
            with connection.execute_wrapper(show_refused), connection.schema_editor() as editor:
                migration.apply(state, editor)
            return
        state = migration.mutate_state(state)
    sys.exit("no such step")


if __name__ == "__main__":
    main()
