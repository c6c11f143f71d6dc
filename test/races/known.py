"""Faults inside the server that Galera shares. Each has its input in known/, and is counted apart."""
import re
from collections import Counter

from . import catalog

OLD_BLOBS = "known: noblob_history"
IGNORED_DUPLICATE = "known: ignored_duplicate"
UPSERT = re.compile("^INSERT IGNORE|^REPLACE|ON DUPLICATE KEY")
PARTIAL_IMAGE = "refused: an update with a partial row image"


def loses_old_blobs(transactions):
    """With NOBLOB, the row event for the old version of an updated row lacks the blobs that the update has not set."""
    return any(each.settings.get("binlog_row_image") == "'NOBLOB'" for each in transactions)


def without_old_blobs(tables, history):
    """The blobs of the current rows are still compared, with those rows."""
    return Counter((name, tuple((column, value) for column, value in values if not tables[name].is_blob(column)))
                   for name, values in history.elements())


def keeps_ignored_duplicate(clients, tables):
    """Under READ COMMITTED, the server writes a duplicate of a hash or a period first, and then deletes it again. If a
    child refers to its values, that fails or cascades. It logs neither."""
    fragile = [name for name, table in tables.items()
               if catalog.references_to(tables, name) and any(key.is_hash or key.has_period for key in table.keys)]
    return any(f"INTO {name} " in sql and UPSERT.search(sql)
               for client in clients for sql in client.transaction.statements for name in fragile
               if not client.error and client.transaction.settings.get("tx_isolation") == "'READ-COMMITTED'")


def has_virtual_index(table):
    return " VIRTUAL" in table.definition or any(key.is_hash for key in table.keys)


def has_refused_image(run, tables, logs):
    """MariaDB 11.8 would corrupt an index, so the provider refuses the update. For a fragment, only a log says so."""
    said = " ".join([logs, *(client.message for client in run.clients if client.error == 1180)])
    return ("Repeat the transaction after SET SESSION binlog_row_image=FULL" in said
            and any(client.error and "binlog_row_image" in client.transaction.settings for client in run.clients)
            and any(map(has_virtual_index, tables.values())))
