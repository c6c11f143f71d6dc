"""Faults inside the server that Galera shares. Each has its input in known/, and is counted apart."""
from collections import Counter

OLD_BLOBS = "known: noblob_history"
VIRTUAL_HISTORY = "known: virtual_history"


def loses_old_blobs(transactions):
    """With NOBLOB, the row event for the old version of an updated row lacks the blobs that the update has not set."""
    return any(each.settings.get("binlog_row_image") == "'NOBLOB'" for each in transactions)


def without_old_blobs(tables, history):
    """The blobs of the current rows are still compared, with those rows."""
    return Counter((name, tuple((column, value) for column, value in values if not tables[name].is_blob(column)))
                   for name, values in history.elements())


def is_virtual_history(finding, stage):
    """An applier crashes when a cascade writes the history of a table that has an index on a virtual column."""
    is_applier = finding.kind == "crash" and "got signal 11" in finding.summary and "rows_log_event" in finding.details
    return is_applier and any(table.is_versioned and any(key.cascades() for key in table.foreign_keys)
                              and (" VIRTUAL" in table.definition or any(key.is_hash for key in table.keys))
                              for table in stage.tables.values())
