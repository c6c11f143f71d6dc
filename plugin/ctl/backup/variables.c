/* See variables.h. */
#include "plugin/ctl/backup/variables.h"

#include "plugin/binlog/values.h"

#include <inttypes.h>
#include <stdlib.h>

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
        char *name = bytes != NULL ? ls_ctl_format("%.*s", (int)size, bytes) : NULL;

        valid = name != NULL && add_assignment(sql, name, &r);
        free(name);
    }
    ls_ctl_buf_bytes(sql, "", 1);
    return valid && !r.failed;
}
