/* See unlogged.h. */
#include "plugin/binlog/unlogged.h"

#include "plugin/binlog/events.h"

void ls_unlogged_set_flag(void *events, size_t size)
{
    if (size >= LS_EVENT_HEADER) {
        ((uint8_t *)events)[LS_EVENT_FLAGS_AT] |= LS_LOG_EVENT_FORCED_ROTATE_F;
    }
}

bool ls_unlogged_has_flag(const void *events, size_t size)
{
    return size >= LS_EVENT_HEADER &&
           (((const uint8_t *)events)[LS_EVENT_FLAGS_AT] & LS_LOG_EVENT_FORCED_ROTATE_F) != 0;
}
