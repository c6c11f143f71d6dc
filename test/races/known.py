"""What the provider refuses because of a fault inside the server, and conflicts that it cannot rule out."""
import re

from . import catalog

HIDDEN_VALUE = "1213 beside a child whose value is unknown"
EXCLUDED = "1213 beside a stream whose keys can miss a conflict"
UPSERT = re.compile("^INSERT IGNORE|^REPLACE|ON DUPLICATE KEY")
TAKEN_BACK = "refused: a duplicate that could take its children along"
UNPATCHED = "refused: a node without patches could not keep the nodes equal"
PARTIAL_IMAGE = "refused: an update with a partial row image"


def matches_several(key, tables):
    return key.parent in tables and not any(
        each.is_unique and not (each.is_hash or each.has_period or each.prefixes) and {*each.columns} <= {*key.targets}
        for each in tables[key.parent].keys)


def may_take_back_parent(transaction, tables):
    """Under READ COMMITTED, the server writes a duplicate of a hash or a period first, and then deletes it again. If a
    child refers to its values, that fails or cascades on a single server, and the provider refuses it."""
    fragile = [name for name, table in tables.items() if any(key.is_hash or key.has_period for key in table.keys)
               and any(matches_several(key, tables) for key in catalog.references_to(tables, name))]
    return transaction.settings.get("tx_isolation") == "'READ-COMMITTED'" and any(
        f"INTO {name} " in sql and UPSERT.search(sql) for sql in transaction.statements for name in fragile)


def hides_value(child, removal, stage):
    """The first may add a child that locks no parent, and the provider cannot compare the values of the two."""
    keys = catalog.foreign_keys(stage.tables)
    added = {name for name, _ in stage.single.run([child]).touched()}
    removed = {name for name, _ in stage.single.run([removal]).touched()}
    gaps = {key.parent for key in keys if key.child in added and key.parent in removed
            and ("foreign_key_checks" in child.settings or matches_several(key, stage.tables))}
    cascaded = {key.child for key in keys if key.cascades() and key.parent in removed}
    moves_children = any(key.cascades() and {key.parent, key.child} <= added for key in keys)
    is_partial = any("binlog_row_image" in each.settings for each in (child, removal))
    return bool(gaps) and (is_partial or moves_children or bool(gaps & cascaded))


def refers_to_primary(key, tables):
    parent = tables.get(key.parent)
    return parent and not parent.is_versioned and any(
        each.kind == "PRIMARY" and each.columns == key.targets and not each.has_period for each in parent.keys)


def has_inexact_keys(table, tables):
    ends = table.foreign_keys + catalog.references_to(tables, table.name)
    has_primary = any(key.kind == "PRIMARY" for key in table.keys)
    return (any(key.is_hash or key.has_period or key.prefixes or table.writable(key.columns) != list(key.columns)
                for key in table.keys if key.is_unique)
            or not all(refers_to_primary(key, tables) for key in ends)
            or (not has_primary and (table.is_versioned or any(key.cascades() for key in table.foreign_keys))))


def stream_excludes(stream, later, stage):
    """The first is a stream, the two write the same or related tables, and the manual lists one of their writes."""
    tables = stage.tables
    theirs, own = (stage.single.run([each]).touched() for each in (stream, later))
    streamed, written = ({name for name, _ in rows} for rows in (theirs, own))

    def with_parents(names):
        return names | {key.parent for name in names for key in tables[name].foreign_keys}

    def has_unknown_text(transaction, rows):
        is_partial = transaction.settings.get("binlog_row_image") == "'MINIMAL'"
        return any(tables[name].columns[column].has_weights and (is_partial or not (value or "").isascii())
                   for name, values in rows for column, value in values)

    def moves_children(transaction, names):
        return any("UPDATE" in sql or "REPLACE" in sql for sql in transaction.statements) and any(
            "ON UPDATE" in key.actions and key.parent in names for name in names for key in tables[name].foreign_keys)

    return "wsrep_trx_fragment_size" in stream.settings and bool(with_parents(streamed) & with_parents(written)) and (
        "foreign_key_checks" in stream.settings or any(has_inexact_keys(tables[name], tables) for name in streamed)
        or has_unknown_text(stream, theirs) or has_unknown_text(later, own)
        or moves_children(stream, streamed) or moves_children(later, written))


def has_virtual_index(table):
    return " VIRTUAL" in table.definition or any(key.is_hash for key in table.keys)


def has_refused_image(run, tables, logs):
    """MariaDB 11.8 would corrupt an index, or an old version would lack its blobs, so the provider refuses the update.
    For a fragment, only a log says so."""
    said = " ".join([logs, *(client.message for client in run.clients if client.error == 1180)])
    return ("Repeat the transaction after SET SESSION binlog_row_image=FULL" in said
            and any(client.error and "binlog_row_image" in client.transaction.settings for client in run.clients)
            and any(has_virtual_index(table) or "SYSTEM VERSIONING" in table.definition for table in tables.values()))


def has_refusal_without_patches(run):
    return any(client.error == 1180 and "no node has changed. Without patches" in client.message
               for client in run.clients)


def has_refused_duplicate(run, tables):
    return any(client.error == 1180 and "under REPEATABLE READ" in client.message
               and may_take_back_parent(client.transaction, tables) for client in run.clients)
