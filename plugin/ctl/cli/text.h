/* Strings for lockstepctl. Allocation never fails here: the program aborts instead. */
#ifndef LS_CTL_CLI_TEXT_H
#define LS_CTL_CLI_TEXT_H

#include "plugin/ctl/cli/scope.h"

#include <jansson.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#define LS_CTL_PRINTF(fmt, first) __attribute__((format(printf, fmt, first)))

char *ls_ctl_format(const char *fmt, ...) LS_CTL_PRINTF(1, 2); /* for free() */

/* A growing string; {0} is empty. text is NULL until the first addition. */
struct ls_ctl_buf {
    char *text;
    size_t size, capacity;
};
void ls_ctl_buf_add(struct ls_ctl_buf *b, const char *fmt, ...) LS_CTL_PRINTF(2, 3);
void ls_ctl_buf_vadd(struct ls_ctl_buf *b, const char *fmt, va_list args) LS_CTL_PRINTF(2, 0);
void ls_ctl_buf_bytes(struct ls_ctl_buf *b, const void *bytes, size_t size);
const char *ls_ctl_buf_text(const struct ls_ctl_buf *b); /* "" if empty */
void ls_ctl_buf_free(struct ls_ctl_buf *b);              /* it is empty and usable afterwards */
#define LS_AUTO_BUF LS_AUTO_BY(ls_ctl_buf_free)

/* Adds SQL. A %s between backticks in fmt is escaped as an identifier, and one between single
 * quotes as a literal: "SELECT * FROM `%s`.`%s` WHERE a = '%s'". Any other %s is SQL, and is copied
 * as it is. The other conversions are printf's, without '*'. Literals need an sql_mode without
 * NO_BACKSLASH_ESCAPES, which every connection of ours starts with. */
void ls_ctl_buf_sql(struct ls_ctl_buf *b, const char *fmt, ...) LS_CTL_PRINTF(2, 3);
void ls_ctl_buf_vsql(struct ls_ctl_buf *b, const char *fmt, va_list args) LS_CTL_PRINTF(2, 0);
/* Adds the binary literal X'...'. */
void ls_ctl_buf_hex(struct ls_ctl_buf *b, const void *bytes, size_t size);
/* Adds one word for a shell command that is printed, in quotes if it needs them. */
void ls_ctl_buf_shell(struct ls_ctl_buf *b, const char *word);

/* Adds text as it may reach a terminal: control characters, bidirectional overrides and bytes that
 * are not UTF-8 become \xNN. */
void ls_ctl_buf_safe(struct ls_ctl_buf *b, const char *text, size_t size);
/* Terminal columns that valid UTF-8 takes. */
size_t ls_ctl_text_width(const char *text);

/* A JSON string of any bytes: those that are not UTF-8 become \xNN. JSON null for NULL. Use it in
 * place of json_string() and of json_pack()'s "s", which fail on such bytes. */
json_t *ls_ctl_json_text(const char *text);
/* A member of an object; "" if it is missing or no string. */
const char *ls_ctl_json_get(const json_t *object, const char *key);
bool ls_ctl_json_is(const json_t *object, const char *key, const char *value);
bool ls_ctl_json_true(const json_t *object, const char *key);
/* A member that is a number or a string of digits; otherwise the fallback. */
int64_t ls_ctl_json_number(const json_t *object, const char *key, int64_t fallback);

/* A loop over an array, which may be NULL. It declares ITEM and ITEM_index; the outer loop runs
 * once, and is only the scope of that index. */
#define LS_EACH_JSON(item, array)                                                                  \
    for (size_t item##_index = 0, item##_once = 1; item##_once; item##_once = 0)                   \
        for (json_t * (item); ((item) = json_array_get(array, item##_index)) != NULL;              \
             item##_index++)

/* For people: "1.5 GiB"; "250 ms", "42 s", "3 min 5 s". Use as ls_ctl_bytes(n).text. */
struct ls_ctl_short {
    char text[32];
};
struct ls_ctl_short ls_ctl_bytes(int64_t bytes);
struct ls_ctl_short ls_ctl_duration(int64_t us);

#endif
