/* See note.h. */
#include "plugin/records/note.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/cursor.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define VERSION 1
constexpr size_t HEAD_SIZE = 2;
constexpr size_t NAME_MAX_BYTES = 192; /* 64 characters of three bytes */
#define ASCII_NAME_MAX 64

struct name {
    const char *schema, *table;
};

static size_t length_of(const wsrep_buf_t *part)
{
    return part->len > 0 ? strnlen(part->ptr, part->len) : 0;
}

void *ls_note_make(const wsrep_key_t *keys, size_t count, uint8_t repeat, size_t *size)
{
    size_t room = HEAD_SIZE;

    for (size_t i = 0; i < count; i++) {
        for (size_t k = 0; k < keys[i].key_parts_num; k++) {
            room += keys[i].key_parts[k].len + 1;
        }
    }
    uint8_t *note = ls_alloc_raw(room);
    struct ls_writer w = ls_writer_init(note, room);
    ls_put_u8(&w, VERSION);
    ls_put_u8(&w, repeat);
    for (size_t i = 0; i < count; i++) {
        const wsrep_buf_t *part = keys[i].key_parts;
        if (keys[i].key_parts_num < 2 || length_of(&part[0]) == 0 || length_of(&part[1]) == 0) {
            continue;
        }
        for (size_t k = 0; k < 2; k++) {
            ls_put_bytes(&w, part[k].ptr, length_of(&part[k]));
            ls_put_u8(&w, 0);
        }
    }
    *size = (size_t)(w.pos - note);
    return note;
}

static bool is_note(const uint8_t *note, size_t size)
{
    return size >= HEAD_SIZE && note[0] == VERSION;
}

uint8_t ls_note_repeat(const void *note, size_t size)
{
    return is_note(note, size) ? ((const uint8_t *)note)[1] : 0;
}

static const char *next_text(struct ls_reader *r)
{
    size_t len = strnlen((const char *)r->pos, ls_reader_left(r));

    return len <= NAME_MAX_BYTES ? (const char *)ls_get_view(r, len + 1) : NULL;
}

static bool next_name(struct ls_reader *r, struct name *out)
{
    out->schema = next_text(r);
    out->table = out->schema != NULL ? next_text(r) : NULL;
    return out->table != NULL;
}

static struct ls_reader names_of(const void *note, size_t size)
{
    return ls_reader_init((const uint8_t *)note + HEAD_SIZE, size - HEAD_SIZE);
}

/* No schema has an empty name. */
static bool has_name(const struct ls_reader *r)
{
    return ls_reader_left(r) > 0 && *r->pos != '\0';
}

static bool is_plain(const char *name)
{
    for (const char *c = name; *c != '\0'; c++) {
        if (*c < ' ' || *c > '~' || *c == '`' || c - name >= ASCII_NAME_MAX) {
            return false;
        }
    }
    return true;
}

bool ls_note_drop_text(const void *note, size_t size, char out[LS_DROP_TEXT_SIZE])
{
    struct name n;

    if (!is_note(note, size)) {
        return false;
    }
    struct ls_reader r = names_of(note, size);
    if (!next_name(&r, &n) || !is_plain(n.schema) || !is_plain(n.table)) {
        return false;
    }
    snprintf(out, LS_DROP_TEXT_SIZE, "DROP TABLE IF EXISTS `%s`.`%s`", n.schema, n.table);
    return true;
}

bool ls_note_each(const void *note, size_t size,
                  void (*fn)(void *ctx, const char *schema, const char *table), void *ctx)
{
    struct name n;

    if (!is_note(note, size)) {
        return false;
    }
    for (struct ls_reader r = names_of(note, size); has_name(&r);) {
        if (!next_name(&r, &n)) {
            return false;
        }
        fn(ctx, n.schema, n.table);
    }
    return true;
}

bool ls_note_premise(const void *note, size_t size, struct ls_survey *out)
{
    struct name n;

    if (!is_note(note, size)) {
        return false;
    }
    struct ls_reader r = names_of(note, size);
    while (has_name(&r)) {
        if (!next_name(&r, &n)) {
            return false;
        }
    }
    return ls_reader_left(&r) > 0 && ls_survey_decode(r.pos + 1, ls_reader_left(&r) - 1, out) &&
           out->kind == LS_SURVEY_PREMISE;
}

struct ls_note_names ls_note_names(const void *note, size_t size, const char *schema,
                                   const char *table)
{
    const struct ls_note_names any = {true, true};
    struct ls_note_names found = {false, false};
    struct name n;

    if (!is_note(note, size)) {
        return any;
    }
    struct ls_reader r = names_of(note, size);
    while (has_name(&r)) {
        if (!next_name(&r, &n)) {
            return any;
        }
        bool same = strcmp(n.schema, schema) == 0 && strcmp(n.table, table) == 0;
        found.table = found.table || same;
        found.others = found.others || !same;
    }
    return found;
}
