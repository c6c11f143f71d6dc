/* A handler begins with its virtual table, its TABLE_SHARE and its TABLE; a TABLE with that share
 * and its handler. The share's names are found by their shape: a key, which is "schema NUL name
 * NUL", and two texts that point into it. No pointer is followed before it has matched. */
#include "plugin/provider/mariadb/server/schema/open_table.h"

#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/server/constants.h"

#include <stdatomic.h>
#include <stdint.h>

#define NAME_WORDS 6
#define NAME_MAX_BYTES 256

static const struct ls_server_table *table_of(const struct ls_server_handler *h)
{
    return h->share != NULL && h->table != NULL && h->table->share == h->share ? h->table : NULL;
}

void *ls_open_table_handler(const void *handler)
{
    const struct ls_server_table *t = table_of(handler);

    return t != NULL ? t->handler : NULL;
}

static enum ls_open_table_kind kind_at(const uintptr_t w[NAME_WORDS])
{
    const uintptr_t key = w[0], key_len = w[1], schema_len = w[3], name_len = w[5];

    if (key == 0 || w[2] != key || schema_len == 0 || schema_len > NAME_MAX_BYTES ||
        name_len == 0 || name_len > NAME_MAX_BYTES || w[4] != key + schema_len + 1) {
        return LS_OPEN_TABLE_UNKNOWN;
    }
    const uintptr_t extra = key_len - (schema_len + name_len + 2);
    return extra == 0                        ? LS_OPEN_TABLE_PERMANENT
           : extra == LS_TMP_TABLE_KEY_EXTRA ? LS_OPEN_TABLE_TEMPORARY
                                             : LS_OPEN_TABLE_UNKNOWN;
}

enum ls_open_table_kind ls_open_table_name(const void *handler, struct ls_piece name[2])
{
    static _Atomic size_t found; /* the word of the key; 0: not yet */
    const struct ls_server_table *t = table_of(handler);
    const size_t known = atomic_load_explicit(&found, memory_order_relaxed);
    const size_t last = known != 0 ? known : LS_SHARE_NAMES_WITHIN - NAME_WORDS;

    for (size_t at = known; t != NULL && at <= last; at++) {
        const enum ls_open_table_kind kind = kind_at(t->share + at);

        if (kind != LS_OPEN_TABLE_UNKNOWN) {
            const char *const *texts = (const char *const *)(t->share + at);

            if (known == 0) {
                atomic_store(&found, at);
            }
            name[0] = (struct ls_piece){texts[2], t->share[at + 3]};
            name[1] = (struct ls_piece){texts[4], t->share[at + 5]};
            return kind;
        }
    }
    return LS_OPEN_TABLE_UNKNOWN;
}
