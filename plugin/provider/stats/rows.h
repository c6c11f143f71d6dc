/* Lists in the status: one variable for each row, with a JSON object as its value. The server cuts
 * a value at 2,048 bytes, so a list cannot be one variable. */
#ifndef LS_PROVIDER_STATS_ROWS_H
#define LS_PROVIDER_STATS_ROWS_H

#include <jansson.h>
#include <stdint.h>

constexpr size_t LS_ROW_BYTES_MAX = 2000;

struct ls_status_rows {
    void (*fn)(void *ctx, const char *name, const char *value);
    void *ctx;
    const char *prefix; /* of the names, which end in the row's number */
    unsigned count;
};

/* Passes the row on as ASCII, and takes its reference. If it is too long, its longest strings are
 * left out. */
void ls_rows_add(struct ls_status_rows *rows, json_t *row);
/* Writes the row as ASCII, after it has removed its longest strings until it fits; "" if it never
 * does. */
void ls_rows_dump(json_t *row, char *out, size_t size);

/* A JSON string of any bytes. Those that are not UTF-8 are read as Latin-1. */
json_t *ls_rows_string(const char *text);

/* These leave out what is unknown: an empty text, a negative number. */
void ls_rows_set_text(json_t *row, const char *field, const char *text);
void ls_rows_set_number(json_t *row, const char *field, int64_t number);

#endif
