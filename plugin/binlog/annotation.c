/* See annotation.h. */
#include "plugin/binlog/annotation.h"

#include "plugin/binlog/rows.h"

#include <string.h>

static bool is_named(struct ls_piece name, const char *wanted)
{
    return name.len == strlen(wanted) && memcmp(name.data, wanted, name.len) == 0;
}

struct ls_piece ls_annotation_of(const void *events, size_t size, const char *db, const char *table)
{
    struct ls_reader r = ls_reader_init(events, size);
    struct ls_piece text = {"", 0}, names[2];
    struct ls_binlog_event e;

    while (ls_events_next(&r, &e)) {
        if (e.type == LS_EVENT_ANNOTATE) {
            text = (struct ls_piece){e.bytes + LS_EVENT_HEADER, e.size - LS_EVENT_HEADER};
        } else if (ls_table_map_names(&e, names) &&
                   (table[0] == '\0' || (is_named(names[0], db) && is_named(names[1], table)))) {
            return text;
        }
    }
    return (struct ls_piece){"", 0};
}
