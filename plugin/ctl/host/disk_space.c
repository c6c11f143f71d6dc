/* See disk_space.h. */
#include "plugin/ctl/host/disk_space.h"

#include "plugin/ctl/cli/text.h"
#include "wsrep/os/file.h"

constexpr uint64_t RESERVE_BYTES = 1 << 30;

enum ls_rc ls_disk_check_space(const char *dir, uint64_t bytes, struct ls_error *err)
{
    uint64_t free_bytes = 0, total = 0;
    enum ls_rc rc = ls_file_space(dir, &free_bytes, &total, err);
    uint64_t needed = bytes + (total / 4 < RESERVE_BYTES ? total / 4 : RESERVE_BYTES);

    if (rc == LS_OK && free_bytes < needed) {
        return ls_error_set(err, LS_E_NOSPC,
                            "the disk of %s is low on space: %s must be free. Run 'lockstepctl "
                            "backup prune', or enlarge it",
                            dir, ls_ctl_bytes((int64_t)needed).text);
    }
    return rc;
}
