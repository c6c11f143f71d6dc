/* The file has a line "name=value value ..." for each attribute, with one value for each trigger.
 * A text stands in single quotes, and a backslash escapes a quote, a line's end or itself. */
#include "plugin/provider/mariadb/formats/trigger_file.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

static char *values_of(char *file, const char *label)
{
    char *line = strstr(file, label);

    return line != NULL ? line + strlen(label) : NULL;
}

/* Unescapes the text at *at in its place, and moves past it. */
static bool take_text(char **at, struct ls_sql_text *out)
{
    char *from = *at + (**at == ' '), *to = from;

    *out = (struct ls_sql_text){.at = to};
    if (*from++ != '\'') {
        return false;
    }
    for (; *from != '\''; from++) {
        const bool is_escaped = *from == '\\';

        from += is_escaped;
        if (*from == '\0') {
            return false;
        }
        *to++ = is_escaped && *from == 'n' ? '\n' : *from;
    }
    out->len = (size_t)(to - out->at);
    *at = from + 1;
    return true;
}

static bool is_utf8(const struct ls_sql_text *text, const struct ls_sql_text *charset)
{
    size_t ascii = 0;

    while (ascii < text->len && isascii((unsigned char)text->at[ascii])) {
        ascii++;
    }
    return ascii == text->len || (charset->len >= 4 && memcmp(charset->at, "utf8", 4) == 0);
}

bool ls_trigger_file_all(char *file, ls_trigger_test *test, void *ctx)
{
    char *texts = values_of(file, "\ntriggers="), *modes = values_of(file, "\nsql_modes="),
         *charsets = values_of(file, "\nclient_cs_names=");
    struct ls_sql_text text, charset;

    if (texts == NULL || modes == NULL || charsets == NULL) {
        return false;
    }
    while (*texts != '\n') {
        const char *mode = modes;

        if (!take_text(&texts, &text) || !take_text(&charsets, &charset)) {
            return false;
        }
        text.sql_mode = strtoull(mode, &modes, 10);
        if (modes == mode || !is_utf8(&text, &charset) || !test(ctx, &text)) {
            return false;
        }
    }
    return true;
}
