/* See disk_space.h. */
#include "plugin/provider/disk_space.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/durability/recover.h"
#include "plugin/provider/node/node.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"
#include "wsrep/os/thread.h"

#include <inttypes.h>

#define START_MIB 48 /* for ibtmp1 and two segments of the log; also in start-mariadb */
constexpr int64_t POLL_US = 200'000;
#define POLLS_PER_WARNING 300

enum ls_rc ls_disk_space_await(const char *data_dir, struct ls_error *err)
{
    uint64_t bytes;
    unsigned polls = 0;

    if (!ls_recover_server_is_starting() || ls_recover_storage_is_open()) {
        return LS_OK;
    }
    while (ls_file_free_bytes(data_dir, &bytes, NULL) == LS_OK && bytes >> 20 < START_MIB) {
        if (ls_server_is_shutting_down()) {
            return ls_error_set(err, LS_E_NOSPC,
                                "the server was stopped while it waited for disk space");
        }
        if (polls++ % POLLS_PER_WARNING == 0) {
            ls_warn("The disk of %s is full (%" PRIu64 " KiB free): this node waits for disk space "
                    "before it recovers from its crash. Free space on it, or enlarge it; the start "
                    "continues by itself at %d MiB",
                    data_dir, bytes >> 10, START_MIB);
            ls_server_notify_manager("Waiting for free space on the disk of the data directory");
        }
        ls_server_extend_start();
        ls_thread_sleep(POLL_US);
    }
    if (polls > 0) {
        ls_info("There is enough disk space again. Continuing the start");
        ls_server_notify_manager("Starting");
    }
    return LS_OK;
}

bool ls_disk_space_binlog_dir(void *ctx, char *out, size_t size)
{
    struct ls_provider *p = ctx;

    return atomic_load(&p->state.storage_up) && ls_server_binlog_dir(out, size);
}
