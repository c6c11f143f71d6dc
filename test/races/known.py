"""Faults inside the server that Galera shares. Each has its input in known/, and is counted apart."""
from collections import Counter

OLD_BLOBS = "known: noblob_history"


def loses_old_blobs(transactions):
    """With NOBLOB, the row event for the old version of an updated row lacks the blobs that the update has not set."""
    return any(each.settings.get("binlog_row_image") == "'NOBLOB'" for each in transactions)


def without_old_blobs(tables, history):
    """The blobs of the current rows are still compared, with those rows."""
    return Counter((name, tuple((column, value) for column, value in values if not tables[name].is_blob(column)))
                   for name, values in history.elements())
