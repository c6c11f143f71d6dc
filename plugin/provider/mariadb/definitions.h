/* The note of a TOI statement, and the definition files of the objects that it names.
 *
 * A write-set has only hashes of its keys. The note, its unordered data, gives every node the
 * names: u8 version (1), u8 enum ls_ddl_repeat, then "schema\0table\0" for each. Older releases
 * write none, and ignore it. */
#ifndef LS_PROVIDER_MARIADB_DEFINITIONS_H
#define LS_PROVIDER_MARIADB_DEFINITIONS_H

#include "wsrep/api/wsrep_api.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define LS_DROP_TEXT_SIZE 320

/* For free(). */
void *ls_note_make(const wsrep_key_t *keys, size_t count, uint8_t repeat, size_t *size);
/* 0 for bytes that are no note. */
uint8_t ls_note_repeat(const void *note, size_t size);
/* The statement that drops the first table. False if its name is not plain ASCII, which the
 * character set of the statement's client might misread. */
bool ls_note_drop_text(const void *note, size_t size, char out[LS_DROP_TEXT_SIZE]);
void ls_note_each(const void *note, size_t size,
                  void (*fn)(void *ctx, const char *schema, const char *table), void *ctx);
/* Which tables a statement names, seen from one. Bytes that are no note may name any. */
struct ls_note_names {
    bool table, others;
};

struct ls_note_names ls_note_names(const void *note, size_t size, const char *schema,
                                   const char *table);

/* Every CREATE and ALTER writes a new random id into the .frm file, so equal hashes mean that no
 * such statement came between. */
struct ls_definitions {
    bool known;          /* each file was read, or does not exist */
    bool first_exists;   /* the first table */
    bool uses_sequences; /* a column's default may */
    uint64_t first, others;
};

void ls_definitions_read(const char *data_dir, const void *note, size_t size,
                         struct ls_definitions *out);
/* Never 0, unless they are not known. */
uint64_t ls_definitions_fingerprint(const struct ls_definitions *d);

#endif
