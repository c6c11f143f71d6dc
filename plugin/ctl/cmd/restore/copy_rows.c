/* See copy_rows.h. */
#include "plugin/ctl/cmd/restore/copy_rows.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cmd/restore/versions.h"
#include "wsrep/base/alloc.h"

#include <stdlib.h>
#include <string.h>

constexpr size_t BATCH_BYTES = 512 << 10;
#define BATCH_ROWS 1000
#define LARGE_PIECES 4

/* How a column is read, and what encloses its value in an INSERT, so that no bit changes. */
struct form {
    const char *cast, *opening, *closing;
};

static struct form form_of(const struct ls_table_column *c)
{
    if (ls_is_among(c->type, "enum set bit")) {
        return (struct form){"UNSIGNED", "", ""};
    }
    if (c->charset[0] != '\0' ||
        ls_is_among(c->type,
                    "binary varbinary tinyblob blob mediumblob longblob vector" LS_CTL_SHAPES)) {
        return (struct form){"BINARY", "_binary'", "'"};
    }
    return (struct form){ls_is_among(c->type, "float double") ? "DOUBLE" : "CHAR", "'", "'"};
}

struct transfer {
    struct ls_ctl_node *to;
    struct form *forms;
    size_t count;
    const char *current_end; /* not NULL: the last column ends a version's period */
    struct ls_ctl_buf select, insert, batch, row;
    int64_t sent, batched;
};

static void add_column(struct transfer *t, const char *name, struct form form)
{
    const char *comma = t->count > 0 ? ", " : "";

    t->forms[t->count++] = form;
    ls_ctl_buf_sql(&t->select, "%sCAST(`%s` AS %s)", comma, name, form.cast);
    ls_ctl_buf_sql(&t->insert, "%s`%s`", comma, name);
}

static void prepare(struct transfer *t, const struct ls_ctl_layout *table, const char *db,
                    const char *name)
{
    t->forms = ls_alloc((table->columns.count + 2) * sizeof(*t->forms));
    ls_ctl_buf_add(&t->select, "SELECT ");
    ls_ctl_buf_sql(&t->insert, "INSERT INTO `%s`.`%s` (", db, name);
    LS_EACH_COLUMN(c, &table->columns)
    {
        if (!c->generated) {
            add_column(t, c->name, form_of(c));
        }
    }
    if (table->row_start != NULL) {
        add_column(t, table->row_start, (struct form){"CHAR", "'", "'"});
        add_column(t, table->row_end, (struct form){"CHAR", "'", "'"});
    }
    ls_ctl_chunk_rows(&t->select, table, NULL, NULL);
    ls_ctl_buf_add(&t->insert, ") VALUES ");
}

/* The client library ends each value with a NUL. */
static void add_escaped(struct ls_ctl_buf *sql, const char *at, const char *end)
{
    while (at < end) {
        size_t plain = strcspn(at, "'\\");

        plain = plain < (size_t)(end - at) ? plain : (size_t)(end - at);
        ls_ctl_buf_bytes(sql, at, plain);
        at += plain;
        if (at < end) {
            ls_ctl_buf_bytes(sql, (char[]){'\\', *at == '\0' ? '0' : *at}, 2);
            at++;
        }
    }
}

static bool flush(struct transfer *t)
{
    bool sent = t->batched == 0 || ls_ctl_exec(t->to, "%s%s", t->insert.text, t->batch.text);

    t->sent += t->batched;
    t->batched = 0;
    t->batch.size = 0;
    return sent;
}

/* Escapes can double a value, which would then exceed a max_allowed_packet that it fits. */
static bool set_variable(struct transfer *t, size_t column, const char *value, size_t size)
{
    bool sent = ls_ctl_exec(t->to, "SET @v%zu = _binary''", column);
    size_t piece = size / LARGE_PIECES + 1;
    LS_AUTO_BUF struct ls_ctl_buf text = {};

    for (size_t at = 0; sent && at < size; at += piece) {
        text.size = 0;
        add_escaped(&text, value + at, value + (size - at < piece ? size : at + piece));
        sent = ls_ctl_exec(t->to, "SET @v%zu = CONCAT(@v%zu, _binary%s%s%s)", column, column, "'",
                           text.text, "'");
    }
    return sent;
}

static bool add_row(struct transfer *t, MYSQL_ROW row, const unsigned long *sizes)
{
    bool has_variables = false;

    t->row.size = 0;
    for (size_t i = 0; i < t->count; i++) {
        if (i + 1 == t->count && t->current_end != NULL && ls_versions_is_current_end(row[i])) {
            ls_ctl_buf_add(&t->row, ",'%s'", t->current_end);
            continue;
        }
        if (sizes[i] > BATCH_BYTES && strcmp(t->forms[i].cast, "BINARY") == 0) {
            ls_ctl_buf_add(&t->row, "%s@v%zu", i > 0 ? "," : "", i);
            has_variables = true;
            if (!set_variable(t, i, row[i], sizes[i])) {
                return false;
            }
            continue;
        }
        ls_ctl_buf_add(&t->row, "%s%s", i > 0 ? "," : "",
                       row[i] != NULL ? t->forms[i].opening : "NULL");
        if (row[i] != NULL) {
            add_escaped(&t->row, row[i], row[i] + sizes[i]);
            ls_ctl_buf_add(&t->row, "%s", t->forms[i].closing);
        }
    }
    if ((t->batched == BATCH_ROWS || t->batch.size + t->row.size > BATCH_BYTES) && !flush(t)) {
        return false;
    }
    ls_ctl_buf_add(&t->batch, "%s(%s)", t->batched++ > 0 ? "," : "", ls_ctl_buf_text(&t->row));
    return !has_variables || flush(t);
}

/* The rows are streamed, so that memory does not grow with the table. */
static enum ls_rc send_rows(struct transfer *t, struct ls_ctl_node *from, const char *name,
                            int64_t total, struct ls_error *err)
{
    LS_AUTO_RESULT MYSQL_RES *result =
        mysql_real_query(from->mysql, t->select.text, t->select.size) == 0
            ? mysql_use_result(from->mysql)
            : NULL;
    bool sent = true;
    MYSQL_ROW row;

    while (sent && result != NULL && !ls_ctl_interrupted() &&
           (row = mysql_fetch_row(result)) != NULL) {
        sent = add_row(t, row, mysql_fetch_lengths(result));
        ls_ctl_progress(t->sent, total, "rows", "Copying %s", name);
    }
    ls_ctl_progress_end();
    enum ls_rc rc = LS_OK;
    if (ls_ctl_interrupted()) {
        rc = ls_error_set(err, LS_E_INTERRUPTED, "interrupted");
    } else if (mysql_errno(from->mysql) != 0) {
        rc = ls_error_set(err, LS_E_IO, "cannot read the restored %s: %.300s", name,
                          mysql_error(from->mysql));
    } else if (!sent || !flush(t)) {
        rc = ls_error_set(err, LS_E_IO, "cannot insert the rows of %s: %.300s", name, t->to->error);
    }
    if (rc != LS_OK) {
        mariadb_cancel(from->mysql); /* or freeing the result would read all the rest */
    }
    return rc;
}

enum ls_rc ls_transfer_rows(struct ls_ctl_node *from, const struct ls_ctl_layout *table,
                            struct ls_ctl_node *to, const char *db, const char *name, int64_t *rows,
                            struct ls_error *err)
{
    LS_AUTO_BY(ls_ctl_layout_free) struct ls_ctl_layout copy = {};
    struct ls_ctl_sum wanted, found;
    struct transfer t = {.to = to};

    if (!ls_ctl_chunk_sum(from, table, NULL, NULL, &wanted)) {
        return ls_error_set(err, LS_E_IO, "cannot read the restored %s: %.300s", table->name,
                            from->error);
    }
    if (table->row_start != NULL) {
        t.current_end = ls_versions_current_end(to);
        LS_TRY(ls_check_query(t.current_end != NULL, to, err));
    }
    *rows = wanted.rows;
    prepare(&t, table, db, name);
    enum ls_rc rc = send_rows(&t, from, table->name, wanted.rows, err);
    if (rc == LS_OK && (!ls_versions_layout(to, db, name, &copy, NULL) ||
                        !ls_ctl_chunk_sum(to, &copy, NULL, NULL, &found))) {
        rc = ls_error_set(err, LS_E_IO, "cannot check the copy of %s: %.300s", table->name,
                          to->error);
    } else if (rc == LS_OK && !ls_ctl_sum_same(&wanted, &found)) {
        rc = ls_error_set(err, LS_E_CORRUPT,
                          "the copy of %s has other values, as when a generated column depends on "
                          "the time zone. Restore with --datadir",
                          table->name);
    }
    ls_ctl_buf_free(&t.select);
    ls_ctl_buf_free(&t.insert);
    ls_ctl_buf_free(&t.batch);
    ls_ctl_buf_free(&t.row);
    free(t.forms);
    return rc;
}
