/* See statement_context.h. */
#include "plugin/ctl/archive/rebuild/statement_context.h"

#include "plugin/binlog/values.h"
#include "plugin/sql/lexer.h"
#include "wsrep/writeset/writeset.h"

#include <inttypes.h>

enum { INTVAR_LAST_INSERT_ID = 1, INTVAR_INSERT_ID = 2 };
enum { RESULT_STRING = 0, RESULT_REAL = 1, RESULT_INTEGER = 2, RESULT_DECIMAL = 4 };

/* For a number, of which `value` has the bytes. A DECIMAL begins with its digits and scale. */
static bool add_number(struct ls_ctl_buf *sql, uint8_t type, struct ls_reader value,
                       bool is_unsigned)
{
    struct ls_column c = {.type = type == RESULT_REAL ? LS_TYPE_DOUBLE : LS_TYPE_LONGLONG,
                          .size = 8};
    bool valid = type == RESULT_REAL || type == RESULT_INTEGER;
    char text[LS_VALUE_TEXT_SIZE];

    if (type == RESULT_DECIMAL) {
        valid = ls_column_read_decimal(&value, &c);
    }
    const uint8_t *bytes = valid ? ls_get_view(&value, c.size) : NULL;
    if (bytes == NULL) {
        return false;
    }
    ls_value_format(&c, &(struct ls_value){LS_VALUE_SET, bytes, c.size}, is_unsigned, text);
    if (type == RESULT_DECIMAL) {
        ls_ctl_buf_add(sql, "%s%s", text, c.scale == 0 ? "." : "");
    } else {
        ls_ctl_buf_sql(sql, "CAST('%s' AS %s)", text,
                       type == RESULT_REAL ? "DOUBLE"
                       : is_unsigned       ? "UNSIGNED"
                                           : "SIGNED");
    }
    return true;
}

static bool add_assignment(struct ls_ctl_buf *sql, const char *name, struct ls_reader *r)
{
    if (ls_get_u8(r) != 0) {
        ls_ctl_buf_sql(sql, "SET @`%s` = NULL", name);
        return true;
    }
    uint8_t type = ls_get_u8(r);
    uint32_t collation = ls_get_u32(r), size = ls_get_u32(r);
    const uint8_t *bytes = ls_get_view(r, size);
    bool is_unsigned = ls_reader_left(r) > 0 && ls_get_u8(r) == 1;

    if (r->failed) {
        return false;
    }
    if (type != RESULT_STRING) {
        ls_ctl_buf_sql(sql, "SET @`%s` = ", name);
        return add_number(sql, type, ls_reader_init(bytes, size), is_unsigned);
    }
    ls_ctl_buf_add(sql, "SET collation_connection = %" PRIu32, collation);
    ls_ctl_buf_bytes(sql, "", 1);
    ls_ctl_buf_sql(sql, "SET @`%s` = CAST(", name);
    ls_ctl_buf_hex(sql, bytes, size);
    ls_ctl_buf_add(sql, " AS CHAR)");
    return true;
}

bool ls_variables_add(struct ls_ctl_buf *sql, const struct ls_binlog_event *e)
{
    struct ls_reader r = ls_reader_init(e->bytes + LS_EVENT_HEADER, e->size - LS_EVENT_HEADER);
    bool valid = false;

    if (e->type == LS_EVENT_INTVAR) {
        uint8_t kind = ls_get_u8(&r);

        ls_ctl_buf_add(sql, "SET %s = %" PRIu64,
                       kind == INTVAR_INSERT_ID ? "insert_id" : "last_insert_id", ls_get_u64(&r));
        valid = kind == INTVAR_INSERT_ID || kind == INTVAR_LAST_INSERT_ID;
    } else if (e->type == LS_EVENT_RAND) {
        ls_ctl_buf_add(sql, "SET rand_seed1 = %" PRIu64, ls_get_u64(&r));
        ls_ctl_buf_add(sql, ", rand_seed2 = %" PRIu64, ls_get_u64(&r));
        valid = true;
    } else if (e->type == LS_EVENT_USER_VAR) {
        uint32_t size = ls_get_u32(&r);
        const char *bytes = (const char *)ls_get_view(&r, size);
        LS_AUTO char *name = bytes != NULL ? ls_ctl_format("%.*s", (int)size, bytes) : NULL;

        valid = name != NULL && add_assignment(sql, name, &r);
    }
    ls_ctl_buf_bytes(sql, "", 1);
    return valid && !r.failed;
}

/* ---- variables that the log lacks ---- */

bool ls_variables_are_due(const struct ls_transaction *t, const struct ls_rulings *rulings)
{
    return (t->flags & LS_WS_ISOLATION) == 0 && !ls_rulings_accept(rulings, t);
}

/* *whole: no quote is left open. */
static bool find_variable(const struct ls_sql_text *text, bool *whole)
{
    bool found = false;

    for (struct ls_lexer s = ls_lexer_begin(text); s.size > 0; ls_lexer_next(&s)) {
        found |= !ls_lexer_skip(&s, "@ @") && ls_lexer_is_mark(&s, '@');
        *whole = !s.unclosed;
    }
    return found;
}

bool ls_variables_are_in(const char *text, size_t size)
{
    bool whole = true, found = find_variable(&(struct ls_sql_text){text, size, 0}, &whole);

    return whole ? found
                 : find_variable(&(struct ls_sql_text){text, size, LS_MODE_NO_BACKSLASH_ESCAPES},
                                 &whole);
}

enum ls_rc ls_variables_refuse(const struct ls_transaction *t, const char *reader,
                               struct ls_error *err)
{
    return ls_error_set(
        err, LS_E_PROTO,
        "seqno %" PRId64 " was replicated as a statement, and %.150s uses a user "
        "variable whose value the log lacks. Restore a later backup, or add --accept "
        "%" PRId64 " to take it as NULL, as the other nodes did",
        t->seqno, reader, t->seqno);
}

static bool is_named(const json_t *program, const json_t *reached, const struct ls_logged_sql *sql)
{
    const char *called = ls_ctl_json_get(program, "called");
    bool named = ls_words_may_name(sql, called);

    for (size_t i = 0; !named && i < json_array_size(reached); i++) {
        const char *body = ls_ctl_json_get(json_array_get(reached, i), "body");

        named = ls_words_may_name(&(struct ls_logged_sql){body, strlen(body), ""}, called);
    }
    return named;
}

enum ls_rc ls_variables_check_programs(struct ls_ctl_node *n, const struct ls_transaction *t,
                                       const struct ls_logged_sql *sql, struct ls_error *err)
{
    json_auto_t *programs = ls_ctl_rows(
        n,
        "SELECT CONCAT('the trigger ', TRIGGER_NAME) AS name, EVENT_OBJECT_TABLE AS called,"
        " ACTION_STATEMENT AS body FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA <> 'sys'"
        " UNION ALL SELECT CONCAT('the routine ', name), name, CONVERT(body_utf8 USING utf8mb4)"
        " FROM mysql.proc WHERE db <> 'sys'");
    enum ls_rc rc = ls_check_query(programs != NULL, n, err);
    json_auto_t *reached = json_array();

    for (size_t i = 0; rc == LS_OK && i < json_array_size(programs);) {
        json_t *program = json_array_get(programs, i++);
        const char *body = ls_ctl_json_get(program, "body");

        if (!is_named(program, reached, sql)) {
            continue;
        }
        if (ls_variables_are_in(body, strlen(body))) {
            rc = ls_variables_refuse(t, ls_ctl_json_get(program, "name"), err);
        }
        json_array_append(reached, program);
        json_array_remove(programs, i - 1);
        i = 0; /* it may lead to one that was passed */
    }
    return rc;
}
