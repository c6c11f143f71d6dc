/* The file's name has the id of the server's thread, and the seqno. */
#include "plugin/provider/apply/failure_copy.h"

#include "plugin/provider/node/node.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"

#include <limits.h>
#include <stdio.h>

#define SUFFIX_SIZE 32

static bool encrypts_log(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    const bool encrypts = p->settings.log_key_file[0] != '\0' && p->settings.log_encrypt;
    ls_mutex_unlock(&p->lock);
    return encrypts;
}

void ls_failure_copy_discard(struct ls_provider *p, int64_t seqno)
{
    char suffix[SUFFIX_SIZE], path[PATH_MAX];
    struct ls_file_list copies;
    struct ls_error err = {};

    snprintf(suffix, sizeof(suffix), "_%lld_v2.log", (long long)seqno);
    if (ls_file_list_dir(p->server.data_dir, "GRA_", suffix, &copies, NULL) != LS_OK) {
        return;
    }
    for (size_t i = 0; i < copies.count; i++) {
        snprintf(path, sizeof(path), "%s/%s", p->server.data_dir, copies.names[i]);
        if (ls_file_unlink(path, &err) != LS_OK) {
            ls_warn("A file with rows in clear stays: %s", err.text);
        }
    }
    ls_file_list_free(&copies);
}

void ls_failure_copy_remove(struct ls_provider *p, int64_t seqno)
{
    if (encrypts_log(p)) {
        ls_failure_copy_discard(p, seqno);
    }
}
