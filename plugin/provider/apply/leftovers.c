/* See leftovers.h. */
#include "plugin/provider/apply/leftovers.h"

#include "plugin/provider/mariadb/server/schema/changed_tables.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/node/node.h"

#include "plugin/binlog/ctas.h"
#include "plugin/binlog/events.h"
#include "plugin/sql/rewrite.h"
#include "plugin/sql/statement.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- the table of a CREATE TABLE ... SELECT ---- */

/* Takes the table's name from the CREATE TABLE, which the server has written in UTF-8. */

static bool find_name(struct ls_piece events, struct ls_table_name *out)
{
    struct ls_reader r = ls_reader_init(events.data, events.len);
    struct ls_binlog_event e;
    struct ls_query q;
    bool found = false;

    while (!found && ls_events_next(&r, &e)) {
        found = ls_events_query(&e, &q) && ls_statement_created_name(q.text, q.len, out);
        if (found && out->db[0] == '\0') {
            snprintf(out->db, sizeof(out->db), "%.*s", (int)q.db_len, q.db);
        }
        free(q.inflated);
    }
    return found;
}

bool ls_leftover_table_drop(struct ls_piece events)
{
    static const char verb[] = "DROP TABLE IF EXISTS ";
    struct ls_table_name name;
    char text[sizeof(verb) + 2 * sizeof(name) + sizeof("``.``")];

    if (!ls_ctas_is_in(events.data, events.len)) {
        return true;
    }
    if (!find_name(events, &name)) {
        return false;
    }
    char *at = ls_sql_quote(stpcpy(text, verb), name.db, strlen(name.db));
    *at++ = '.';
    *ls_sql_quote(at, name.table, strlen(name.table)) = '\0';
    return ls_local_sql_ask(text, LS_PATIENT, NULL, NULL) == 0;
}

void ls_leftover_table_note(struct ls_piece events)
{
    struct ls_table_name name;

    if (ls_ctas_is_in(events.data, events.len) && find_name(events, &name)) {
        ls_changed_tables_note_named(name.db, name.table);
    }
}

/* ---- the server's copy ---- */

/* The file's name has the id of the server's thread, and the seqno. */

constexpr size_t SUFFIX_SIZE = 32;

static bool encrypts_log(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    const bool encrypts = p->settings.log_key_file[0] != '\0' && p->settings.log_encrypt;
    ls_mutex_unlock(&p->lock);
    return encrypts;
}

void ls_failure_copy_discard(struct ls_provider *p, int64_t seqno)
{
    char suffix[SUFFIX_SIZE], path[PATH_MAX];
    struct ls_file_list copies;
    struct ls_error err = {};

    snprintf(suffix, sizeof(suffix), "_%lld_v2.log", (long long)seqno);
    if (ls_file_list_dir(p->server.data_dir, "GRA_", suffix, &copies, NULL) != LS_OK) {
        return;
    }
    for (size_t i = 0; i < copies.count; i++) {
        snprintf(path, sizeof(path), "%s/%s", p->server.data_dir, copies.names[i]);
        if (ls_file_unlink(path, &err) != LS_OK) {
            ls_warn("A file with rows in clear stays: %s", err.text);
        }
    }
    ls_file_list_free(&copies);
}

void ls_failure_copy_remove(struct ls_provider *p, int64_t seqno)
{
    if (encrypts_log(p)) {
        ls_failure_copy_discard(p, seqno);
    }
}
