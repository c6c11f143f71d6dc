/* See fulltext.h. */
#include "plugin/provider/mariadb/server/schema/fulltext.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/schema/foreign_key_list.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- the ids of rows ---- */

/* Reads the ids from information_schema, which shows those of the table in innodb_ft_aux_table. */

constexpr size_t VALUE_SIZE = 8192; /* the names of an index's columns */
constexpr size_t QUERY_SIZE = VALUE_SIZE + 1024;
constexpr size_t PASSES_MAX = 100'000;

#define HIGHEST_DELETED "(SELECT MAX(DOC_ID) FROM information_schema.INNODB_FT_DELETED)"
#define FIRST_UNSYNCED                                                                             \
    "(SELECT VALUE + 0 FROM information_schema.INNODB_FT_CONFIG WHERE `KEY` = 'synced_doc_id')"
#define HIGHEST_UNSYNCED                                                                           \
    "(SELECT IFNULL(MAX(DOC_ID), 0) FROM information_schema.INNODB_FT_INDEX_CACHE)"

struct table {
    uint64_t id;
    char *path, *quoted;
};

struct tables {
    struct table *at;
    size_t count;
};

/* A series of queries, which ends with the first error. */
struct dialogue {
    unsigned error;
    char value[VALUE_SIZE]; /* the last one of the last result */
};

static void add_table(void *ctx, const struct ls_fulltext_table *table)
{
    struct tables *all = ctx;

    all->at = ls_resize_array(all->at, all->count + 1, sizeof(*all->at));
    all->at[all->count++] =
        (struct table){table->id, ls_strdup(table->path), ls_strdup(table->quoted)};
}

static void keep_value(void *ctx, const struct ls_own_row *row)
{
    const char *value = row->values[row->count - 1];

    ls_text_copy(((struct dialogue *)ctx)->value, VALUE_SIZE, value != NULL ? value : "");
}

__attribute__((format(printf, 2, 3))) static const char *ask(struct dialogue *d, const char *format,
                                                             ...)
{
    char query[QUERY_SIZE];
    va_list arguments;

    va_start(arguments, format);
    vsnprintf(query, sizeof(query), format, arguments);
    va_end(arguments);
    d->value[0] = '\0';
    if (d->error == 0) {
        const bool has_rows = strncmp(query, "SET ", strlen("SET ")) != 0;

        d->error = ls_local_sql_ask(query, LS_PATIENT, has_rows ? keep_value : NULL, d);
    }
    return d->value;
}

static bool has_unsynced_deletion(struct dialogue *d)
{
    return *ask(d, "SELECT " HIGHEST_DELETED " >= " FIRST_UNSYNCED) == '1';
}

/* The first search makes InnoDB read the rows that it had not synced. */
static bool has_no_later_row(struct dialogue *d, const struct table *t)
{
    const char *columns = ask(
        d,
        "SELECT GROUP_CONCAT('`', REPLACE(f.NAME, '`', '``'), '`') FROM "
        "information_schema.INNODB_SYS_FIELDS f JOIN information_schema.INNODB_SYS_INDEXES i "
        "USING (INDEX_ID) WHERE i.TABLE_ID = %" PRIu64 " AND i.TYPE & 32 GROUP BY INDEX_ID LIMIT 1",
        t->id);

    ask(d, "SELECT COUNT(*) FROM %s WHERE MATCH (%s) AGAINST ('lockstep')", t->quoted, columns);
    return *ask(d, "SELECT " HIGHEST_DELETED " > " HIGHEST_UNSYNCED) == '1';
}

/* Each pass takes a limited number of words, and the last one empties the list. The first also
 * syncs the index. */
static void optimize(struct dialogue *d, const struct table *t)
{
    char highest[32];

    ls_info(
        "Optimizing the full-text index of %s, whose newest rows were deleted before a crash or "
        "an SST. Searches would otherwise miss the next rows",
        t->quoted);
    ls_text_copy(highest, sizeof(highest), ask(d, "SELECT " HIGHEST_DELETED));
    ask(d, "SET GLOBAL innodb_optimize_fulltext_only = ON, GLOBAL innodb_ft_num_word_optimize = "
           "10000");
    for (int pass = 0; *ask(d, "SELECT " HIGHEST_DELETED " >= %s", highest) == '1'; pass++) {
        if (strcmp(ask(d, "OPTIMIZE LOCAL TABLE %s", t->quoted), "OK") != 0 || pass == PASSES_MAX ||
            ls_server_is_shutting_down()) {
            d->error = d->error != 0 ? d->error : LS_ER_UNKNOWN_ERROR;
        }
        ls_server_extend_start();
    }
}

static void free_up(const struct table *t)
{
    struct dialogue d = {};

    ask(&d, "SET GLOBAL innodb_ft_aux_table = '%s'", t->path);
    if (has_unsynced_deletion(&d) && has_no_later_row(&d, t)) {
        optimize(&d, t);
    }
    if (d.error != 0) {
        ls_warn("Cannot check the full-text index of %s (error %u). After a crash or an SST, "
                "searches on this node can miss its next rows. Rebuild the index: ALTER TABLE %s "
                "FORCE%s",
                t->quoted, d.error, t->quoted,
                d.error == LS_ER_UNKNOWN_TABLE
                    ? ". The check needs the plugins INNODB_FT_CONFIG, INNODB_FT_DELETED, "
                      "INNODB_FT_INDEX_CACHE and INNODB_SYS_FIELDS, so remove the options that "
                      "turn them off"
                    : "");
    }
}

void ls_fulltext_ids_free_up(void)
{
    struct tables all = {};
    struct dialogue before = {}, after = {};

    if (ls_server_has_tables() && ls_fulltext_tables_each(add_table, &all) == 0 && all.count > 0) {
        ask(&before,
            "SELECT CONCAT('innodb_optimize_fulltext_only = ', "
            "@@innodb_optimize_fulltext_only + 0, ', GLOBAL innodb_ft_num_word_optimize = ', "
            "@@innodb_ft_num_word_optimize)");
    }
    for (size_t i = 0; i < all.count; i++) {
        if (before.value[0] != '\0' && !ls_server_is_shutting_down()) {
            free_up(&all.at[i]);
        }
        free(all.at[i].path);
        free(all.at[i].quoted);
    }
    if (before.value[0] != '\0') {
        ask(&after, "SET GLOBAL %s, GLOBAL innodb_ft_aux_table = NULL", before.value);
    }
    free(all.at);
}

/* ---- the tables ---- */

/* Reads InnoDB's dictionary, and lets the server decode its names. */

#define DECODED(part)                                                                              \
    "REPLACE(CONVERT(CONVERT(BINARY SUBSTRING_INDEX(NAME, '/', " part ") USING filename) "         \
    "USING utf8mb4), '`', '``')"
#define QUOTED "CONCAT('`', " DECODED("1") ", '`.`', " DECODED("-1") ", '`')"
#define QUERY                                                                                      \
    "SELECT TABLE_ID, NAME, " QUOTED " FROM information_schema.INNODB_SYS_TABLES WHERE TABLE_ID "  \
    "IN (SELECT TABLE_ID FROM information_schema.INNODB_SYS_INDEXES WHERE TYPE & 32) ORDER BY "    \
    "NAME"

struct call {
    ls_fulltext_table_fn *fn;
    void *ctx;
};

static void pass_row(void *ctx, const struct ls_own_row *row)
{
    const struct call *c = ctx;

    if (row->count == 3 && row->values[0] != NULL && row->values[1] != NULL) {
        const struct ls_fulltext_table table = {.id = strtoull(row->values[0], NULL, 10),
                                                .name = ls_foreign_keys_name(row->values[1]),
                                                .path = row->values[1],
                                                .quoted =
                                                    row->values[row->values[2] != NULL ? 2 : 1]};
        c->fn(c->ctx, &table);
    }
}

unsigned ls_fulltext_tables_each(ls_fulltext_table_fn *fn, void *ctx)
{
    struct call c = {fn, ctx};

    return ls_local_sql_ask(QUERY, LS_HURRIED, pass_row, &c);
}
