/* Finds the functions and variables in a default, as the server prints it; see defaults.h. */
#include "plugin/ctl/alter/defaults.h"

#include "plugin/ctl/alter/exact.h"
#include "wsrep/base/text.h"

#include <stdio.h>
#include <string.h>

enum { UNREPEATABLE = 1, TIME = 2, FRACTION = 4, SESSION = 8 };

static const struct {
    const char *names;
    unsigned traits;
} functions[] = {
    {"abs ascii bin binary cast ceiling char char_length coalesce concat concat_ws conv convert "
     "crc32 datetime dayofmonth decimal floor from_base64 greatest hex if ifnull inet6_aton "
     "inet_aton json_array json_extract json_object json_unquote json_value lcase least left lpad "
     "ltrim md5 month nullif octet_length pi point pow repeat replace reverse right round rpad "
     "rtrim sha sha2 space st_geometryfromtext substr substring_index time to_base64 trim truncate "
     "ucase unhex year",
     0},
    {"curdate current_timestamp curtime unix_timestamp utc_date utc_time utc_timestamp", TIME},
    {"date_format dayname from_unixtime monthname", SESSION},
    {"connection_id current_role current_user database last_insert_id session_user user week",
     SESSION | UNREPEATABLE},
};

/* `call` is a name of that size, and its opening parenthesis. */
static unsigned traits_of_call(const char *call, size_t size)
{
    char name[LS_ALTER_NAME_SIZE];

    snprintf(name, sizeof(name), "%.*s", (int)size, call);
    if (strcmp(name, "unix_timestamp") == 0 && call[size + 1] != ')') {
        return 0; /* it only converts its argument */
    }
    for (size_t i = 0; i < sizeof(functions) / sizeof(functions[0]); i++) {
        if (ls_alter_is_among(name, functions[i].names)) {
            bool precise = functions[i].traits == TIME && call[size + 1] != ')';
            return functions[i].traits | (precise ? FRACTION : 0);
        }
    }
    return UNREPEATABLE;
}

/* The server puts an expression that begins with a string in parentheses. A string inside an
 * expression is read like the rest, which can only add traits. */
static unsigned traits_of(const struct ls_alter_column *c)
{
    unsigned traits = 0;
    size_t word = 0;

    if (c->source != NULL || c->generated || c->fallback[0] == '\'') {
        return 0;
    }
    for (const char *at = c->fallback; *at != '\0'; at++) {
        if (*at == '@') {
            traits |= SESSION | UNREPEATABLE;
        } else if (*at == '/') {
            traits |= SESSION; /* div_precision_increment */
        } else if (*at == '(' && word > 0) {
            traits |= traits_of_call(at - word, word);
        }
        word = ls_text_is_word(*at, "_") ? word + 1 : 0;
    }
    return traits;
}

bool ls_alter_is_unrepeatable(const struct ls_alter_column *c)
{
    return (traits_of(c) & UNREPEATABLE) != 0;
}

bool ls_alter_takes_time(const struct ls_alter_column *c)
{
    return (traits_of(c) & TIME) != 0;
}

bool ls_alter_takes_fraction(const struct ls_alter_column *c)
{
    return (traits_of(c) & FRACTION) != 0;
}

bool ls_alter_takes_session(const struct ls_alter_column *c)
{
    return (traits_of(c) & SESSION) != 0;
}
