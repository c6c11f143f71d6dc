/* See timelines.h. */
#include "plugin/ctl/archive/store/timelines.h"

#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cli/text.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <stdlib.h>

#define TIMELINES_MAX 100000

int ls_timeline_newest(const char *dir)
{
    LS_AUTO char *logs = ls_ctl_format("%s/log", dir);
    char *end;
    LS_AUTO_BY(ls_file_list_free) struct ls_file_list list = {};
    long newest = 0;

    (void)ls_file_list_dir(logs, "", "", &list, NULL);
    for (size_t i = 0; i < list.count; i++) {
        long number = strtol(list.names[i], &end, 10);

        newest = *end == '\0' && number > newest && number < TIMELINES_MAX ? number : newest;
    }
    return (int)newest;
}

char *ls_timeline_dir(const char *dir, int number)
{
    return ls_ctl_format("%s/log/%d", dir, number);
}

int64_t ls_timeline_reported_end(const char *dir, int number)
{
    json_auto_t *state = ls_store_archiver_state(dir);

    return ls_ctl_json_number(state, "timeline", 0) == number
               ? ls_ctl_json_number(state, "seqno", 0)
               : 0;
}

enum ls_rc ls_timeline_check_newest(const char *dir, struct ls_error *err)
{
    json_auto_t *state = ls_store_archiver_state(dir);
    int64_t number = ls_ctl_json_number(state, "timeline", 0);

    return number <= ls_timeline_newest(dir)
               ? LS_OK
               : ls_error_set(err, LS_E_CORRUPT,
                              "the archived log in %s/log/%" PRId64 " is missing", dir, number);
}

enum ls_rc ls_timeline_check_end(const struct ls_history *h, int64_t reported, struct ls_error *err)
{
    /* While an outcome is open, only the scout has come to the end. */
    int64_t end = h->open != 0 ? ls_log_reader_pos(h->scout).seqno : h->seqno;

    if (end < reported) {
        return ls_error_set(err, LS_E_CORRUPT,
                            "the log in %s is corrupt: it ends at seqno %" PRId64
                            ", but was archived up to %" PRId64,
                            h->files.dir, end, reported);
    }
    return LS_OK;
}

enum ls_rc ls_timeline_position(const struct ls_log_files *log, uint64_t index,
                                struct ls_log_pos *out, struct ls_error *err)
{
    struct ls_log_reader *r = ls_log_reader_create(log);

    if (r == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory to read the log");
    }
    enum ls_rc rc = ls_log_reader_seek_index(r, index, err);
    *out = ls_log_reader_pos(r);
    ls_log_reader_destroy(r);
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

enum ls_rc ls_timeline_end(const struct ls_log_files *log, struct ls_log_pos *out,
                           struct ls_error *err)
{
    return ls_timeline_position(log, UINT64_MAX, out, err);
}

enum ls_rc ls_timeline_relate(const struct ls_log_files *log, const struct ls_log_pos *pos,
                              enum ls_relation *out, struct ls_error *err)
{
    struct ls_log_pos found = {};

    *out = LS_RELATION_BEGINS_AFTER;
    if (log->parts[0].index > pos->index) {
        return LS_OK;
    }
    enum ls_rc rc = ls_timeline_position(log, pos->index, &found, err);
    *out = found.index < pos->index                    ? LS_RELATION_ENDS_BEFORE
           : ls_hash128_equal(found.chain, pos->chain) ? LS_RELATION_CONTAINS
                                                       : LS_RELATION_DIFFERS;
    return rc;
}
