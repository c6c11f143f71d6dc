"""Faults inside the server that Galera shares. Each has its input in known/, and is counted apart."""
import re
from collections import Counter

from . import catalog
from .case import DATABASES

OLD_BLOBS = "known: noblob_history"
IGNORED_DUPLICATE = "known: ignored_duplicate"
PURGED_INDEX = "known: purged_index"
PARTIAL_IMAGE = "refused: an update with a partial row image"


def loses_old_blobs(transactions):
    """With NOBLOB, the row event for the old version of an updated row lacks the blobs that the update has not set."""
    return any(each.settings.get("binlog_row_image") == "'NOBLOB'" for each in transactions)


def without_old_blobs(tables, history):
    """The blobs of the current rows are still compared, with those rows."""
    return Counter((name, tuple((column, value) for column, value in values if not tables[name].is_blob(column)))
                   for name, values in history.elements())


def keeps_ignored_duplicate(clients, tables, rows):
    """Under READ COMMITTED, INSERT IGNORE writes a duplicate of a hash or a period first. If a child refers to its
    values, the server cannot delete it again, and does not log it. `rows` are those that some nodes lack."""
    ignored = " ".join(sql for client in clients for sql in client.transaction.statements
                       if not client.error and client.transaction.settings.get("tx_isolation") == "'READ-COMMITTED'"
                       and sql.startswith("INSERT IGNORE"))
    return all(f"INTO {name} " in ignored and catalog.references_to(tables, name)
               and any(key.is_hash or key.has_period for key in tables[name].keys) for name, _ in rows)


def has_virtual_index(table):
    return " VIRTUAL" in table.definition or any(key.is_hash for key in table.keys)


def has_purged_index(stage):
    """A cascade that updates a row leaves its indexed virtual columns out of the undo log, so the purge goes wrong."""
    logs = "\n".join(log for _, log in stage.health.logs())
    flagged = {name if database == DATABASES[0] else f"{database}.{name}"
               for database, name in re.findall(r"Flagged corruption of \S+ in table `(\w+)`\.`(\w+)` in purge", logs)}
    tables = [stage.tables.get(name) for name in flagged]
    return bool(tables) and all(table and has_virtual_index(table) and any(
        "SET NULL" in key.actions or "UPDATE CASCADE" in key.actions for key in table.foreign_keys) for table in tables)


def has_refused_image(run, tables, logs):
    """MariaDB 11.8 would corrupt an index, so the provider refuses the update. For a fragment, only a log says so."""
    said = " ".join([logs, *(client.message for client in run.clients if client.error == 1180)])
    return ("Repeat the transaction after SET SESSION binlog_row_image=FULL" in said
            and any(client.error and "binlog_row_image" in client.transaction.settings for client in run.clients)
            and any(map(has_virtual_index, tables.values())))
