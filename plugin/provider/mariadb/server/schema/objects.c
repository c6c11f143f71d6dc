/* See objects.h. */
#include "plugin/provider/mariadb/server/schema/objects.h"

#include "plugin/binlog/events.h"
#include "plugin/provider/mariadb/formats/summary.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/definitions.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"

#include <stdio.h>
#include <stdlib.h>

/* The text in the server's own character set, for free(). NULL: it is to be read as it is. */
static char *convert(const char *text, size_t *len, unsigned collation)
{
    const struct ls_symbols *s = &ls_symbols;
    bool ascii = true;
    unsigned errors = 0;

    for (size_t i = 0; i < *len && ascii; i++) {
        ascii = (text[i] & 0x80) == 0;
    }
    const void *charset = ascii || s->charset == NULL ? NULL : s->charset(collation, 0);
    if (charset == NULL || *len > UINT32_MAX / LS_UTF8MB3_BYTES || s->convert == NULL ||
        s->utf8mb3 == NULL) {
        return NULL;
    }
    char *copy = ls_alloc_raw(LS_UTF8MB3_BYTES * *len);
    *len = s->convert(copy, (unsigned)(LS_UTF8MB3_BYTES * *len), s->utf8mb3, text, (unsigned)*len,
                      charset, &errors);
    return copy;
}

void ls_objects_of_events(const void *events, size_t size, const void *note, size_t note_size,
                          ls_object_fn *fn, void *ctx)
{
    struct ls_query_session session;
    char db[UINT8_MAX + 1];
    struct ls_query q;

    if (!ls_summary_statement(events, size, &q, &session)) {
        return;
    }
    snprintf(db, sizeof(db), "%.*s", (int)q.db_len, q.db);
    char *converted = convert(q.text, &q.len, session.client);
    ls_objects_of_text(&(struct ls_object_source){converted != NULL ? converted : q.text, q.len, db,
                                                  session.user, session.host, note, note_size},
                       fn, ctx);
    free(converted);
    free(q.inflated);
}
