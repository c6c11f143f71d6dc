/* See roll.h. */
#include "gcomm/log/roll.h"

#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"

#include <stdlib.h>

/* An eighth is left so that the batch that crosses the line rarely makes the file longer. */
bool ls_log_is_segment_due(const struct ls_log *log, uint64_t used)
{
    return used >= log->segment_bytes - log->segment_bytes / 8;
}

void *ls_log_ask_context(struct ls_log *log, size_t *size)
{
    void *context = malloc(log->context_max + 1);

    *size = 0;
    if (context != NULL && log->context != NULL) {
        *size = log->context(log->context_ctx, context, log->context_max);
        LS_ASSERT(*size <= log->context_max);
        if (*size == 0) {
            free(context);
            return NULL;
        }
    }
    return context;
}

static const char *advice_for(enum ls_rc rc)
{
    switch (rc) {
    case LS_E_NOSPC:
        return "This node disconnects if the next segment cannot be allocated. Free disk space";
    case LS_E_NOFILES:
        return "The present segment grows until a file can be opened. Raise open_files_limit, or "
               "LimitNOFILE under systemd";
    default:
        return "This node tries again. Check the directory and the machine's memory";
    }
}

enum ls_rc ls_log_roll(struct ls_log *log, const void *context, size_t size, struct ls_error *err)
{
    struct ls_segment_header h = {.number = ls_log_active(log)->number + 1,
                                  .base = log->last,
                                  .context_size = (uint32_t)size};
    struct ls_segment *s;
    struct ls_error why;
    enum ls_rc rc = ls_log_segment_create(log, &h, context, &s, &why);

    if (rc == LS_E_NOSPC || rc == LS_E_NOFILES || rc == LS_E_NOMEM) {
        return LS_OK; /* nothing is lost: the active segment continues while it can grow */
    }
    if (rc == LS_OK) {
        rc = ls_log_table_push(log, s, &why);
        if (rc != LS_OK) {
            ls_segment_unref(s);
        }
    }
    if (rc != LS_OK) {
        return ls_log_fail(log, &why, err);
    }
    /* As long as purge yields no spare one, reserve it here: a full disk shows a segment early. */
    if (ls_log_table_bytes(log) < log->max_bytes && ls_log_spare_prepare(log, &why) != LS_OK) {
        ls_warn("write-set log: cannot reserve a spare segment: %s. %s", why.text,
                advice_for(why.code));
    }
    return LS_OK;
}
