/* Turns the rows of a list into status variables that are always valid JSON. */
#include "plugin/provider/stats/rows.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

json_t *ls_rows_string(const char *text)
{
    json_t *string = json_string(text);
    char *utf8 = string == NULL ? malloc(2 * strlen(text) + 1) : NULL;
    size_t len = 0;

    if (utf8 == NULL) {
        return string;
    }
    for (const unsigned char *c = (const unsigned char *)text; *c != '\0'; c++) {
        if (*c >= 0x80) {
            utf8[len++] = (char)(0xc0 | *c >> 6);
        }
        utf8[len++] = (char)(*c >= 0x80 ? 0x80 | (*c & 0x3f) : *c);
    }
    string = json_stringn(utf8, len);
    free(utf8);
    return string;
}

void ls_rows_set_text(json_t *row, const char *field, const char *text)
{
    if (text[0] != '\0') {
        json_object_set_new(row, field, ls_rows_string(text));
    }
}

void ls_rows_set_number(json_t *row, const char *field, int64_t number)
{
    if (number >= 0) {
        json_object_set_new(row, field, json_integer(number));
    }
}

static bool drop_longest(json_t *row)
{
    const char *field, *longest = NULL;
    size_t most = 0;
    json_t *value;

    json_object_foreach(row, field, value)
    {
        if (json_string_length(value) > most) {
            most = json_string_length(value);
            longest = field;
        }
    }
    return longest != NULL && json_object_del(row, longest) == 0;
}

void ls_rows_dump(json_t *row, char *out, size_t size)
{
    const size_t flags = JSON_COMPACT | JSON_ENSURE_ASCII | JSON_REAL_PRECISION(6);
    size_t len;

    do {
        len = json_dumpb(row, out, size - 1, flags);
    } while (len >= size && drop_longest(row));
    out[len < size ? len : 0] = '\0';
}

void ls_rows_add(struct ls_status_rows *rows, json_t *row)
{
    char name[48], text[LS_ROW_BYTES_MAX + 1];

    ls_rows_dump(row, text, sizeof(text));
    json_decref(row);
    if (text[0] != '\0') {
        snprintf(name, sizeof(name), "%s_%02u", rows->prefix, rows->count++);
        rows->fn(rows->ctx, name, text);
    }
}
