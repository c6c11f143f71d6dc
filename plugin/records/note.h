/* The note of a TOI statement.
 *
 * A write-set has only hashes of its keys. The note, its unordered data, gives every node the
 * names: u8 version (1), u8 enum ls_ddl_repeat, then "schema\0table\0" for each. Older releases
 * write none, and ignore it. From cluster format 7 on, a NUL and a premise (survey.h) may follow
 * the names. */
#ifndef LS_RECORDS_NOTE_H
#define LS_RECORDS_NOTE_H

#include "plugin/records/survey.h"
#include "wsrep/api/wsrep_api.h"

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
/* False: the bytes are no note, or it does not end after a name. */
bool ls_note_each(const void *note, size_t size,
                  void (*fn)(void *ctx, const char *schema, const char *table), void *ctx);
/* False: it has none. */
bool ls_note_premise(const void *note, size_t size, struct ls_survey *out);
/* Which tables a statement names, seen from one. Bytes that are no note may name any. */
struct ls_note_names {
    bool table, others;
};

struct ls_note_names ls_note_names(const void *note, size_t size, const char *schema,
                                   const char *table);

#endif
