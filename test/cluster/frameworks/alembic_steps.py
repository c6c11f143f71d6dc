"""Applies one Alembic migration to t.m, through the load balancer on this machine.

    alembic_steps.py index|column
"""

import os
import sys

import sqlalchemy as sa
from alembic.migration import MigrationContext
from alembic.operations import Operations


def index(op: Operations) -> None:
    op.create_index("by_angle", "m", ["v"])


def column(op: Operations) -> None:
    op.alter_column("m", "n", type_=sa.BigInteger(), existing_nullable=False)


def main() -> None:
    url = sa.engine.URL.create("mysql+pymysql", "app", os.environ.get("MYSQL_PWD"), "127.0.0.1", 3306, "t")
    with sa.create_engine(url).begin() as connection:
        {"index": index, "column": column}[sys.argv[1]](Operations(MigrationContext.configure(connection)))


if __name__ == "__main__":
    main()
