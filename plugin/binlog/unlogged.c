/* See unlogged.h. */
#include "plugin/binlog/unlogged.h"

#include "plugin/binlog/events.h"

#define FLAG_FORCED_ROTATE 0x2

void ls_unlogged_mark(void *events, size_t size)
{
    if (size >= LS_EVENT_HEADER) {
        ((uint8_t *)events)[LS_EVENT_FLAGS_AT] |= FLAG_FORCED_ROTATE;
    }
}

bool ls_unlogged_is_marked(const void *events, size_t size)
{
    return size >= LS_EVENT_HEADER &&
           (((const uint8_t *)events)[LS_EVENT_FLAGS_AT] & FLAG_FORCED_ROTATE) != 0;
}
