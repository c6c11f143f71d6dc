/* Changes InnoDB's setting in place; see flush_timer.h. */
#include "plugin/provider/mariadb/server/durability/flush_timer.h"

#include "plugin/provider/mariadb/server/abi/server.h"

#include <stdatomic.h>
#include <stddef.h>

#define SHORT_SECONDS 1

static atomic_uint configured; /* 0: it is not shortened */

void ls_flush_timer_shorten(const struct ls_innodb *innodb)
{
    volatile unsigned *timeout = (volatile unsigned *)innodb->flush_timeout;
    unsigned seconds = ls_innodb_flush_timeout(innodb);

    if (timeout != NULL && seconds > SHORT_SECONDS && ls_server_has_binlog() &&
        __sync_bool_compare_and_swap(timeout, seconds, SHORT_SECONDS)) {
        atomic_store(&configured, seconds);
    }
}

void ls_flush_timer_restore(const struct ls_innodb *innodb)
{
    unsigned seconds = atomic_exchange(&configured, 0);

    if (seconds != 0) {
        __sync_bool_compare_and_swap((volatile unsigned *)innodb->flush_timeout, SHORT_SECONDS,
                                     seconds);
    }
}
