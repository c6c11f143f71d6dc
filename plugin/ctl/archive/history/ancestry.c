/* See ancestry.h. */
#include "plugin/ctl/archive/history/ancestry.h"

#include "plugin/ctl/archive/store/catalog.h"
#include "plugin/ctl/archive/store/piece_index.h"
#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cli/interrupt.h"

#include <inttypes.h>
#include <stdlib.h>

constexpr int64_t WATCH_US = 6'000'000; /* three rounds of an archiver */

/* The cluster state UUID of a log; "" if that cannot be read. The first segment of a cluster has no
 * configuration before its first entry. */
static void read_cluster(const char *log_dir, const char *key_file, char out[LS_UUID_STR_SIZE])
{
    struct ls_error ignored;
    LS_AUTO_BY(ls_history_close) struct ls_history h = {};

    out[0] = '\0';
    if (ls_history_open(&h, log_dir, key_file, &ignored) == LS_OK &&
        ls_history_seek(&h, h.files.parts[h.files.count - 1].seqno, &ignored) == LS_OK) {
        h.upto = h.seqno + 1;
        if (h.config.count == 0) {
            (void)ls_history_next(&h, &ignored);
        }
        if (h.config.count > 0) {
            ls_uuid_format(&h.config.group, out);
        }
    }
}

enum ls_rc ls_ancestry_admit(const struct ls_source *log, const struct ls_policy *p,
                             const char *store, struct ls_error *err)
{
    char cluster[LS_UUID_STR_SIZE];

    read_cluster(log->dir, log->key_file, cluster);
    return ls_policy_admit(p, store, cluster, err);
}

enum ls_rc ls_ancestry_open(struct ls_ancestry *own, const char *log_dir, const char *key_file,
                            struct ls_error *err)
{
    *own = (struct ls_ancestry){};
    LS_TRY(ls_log_files_list(log_dir, key_file, &own->files, err));
    LS_TRY(ls_timeline_position(&own->files, own->files.parts[0].index, &own->first, err));
    LS_TRY(ls_timeline_end(&own->files, &own->last, err));
    if (own->last.index == 0) {
        return ls_error_set(err, LS_E_NOTFOUND, "the log in %s is empty", log_dir);
    }
    own->has_log = true;
    read_cluster(log_dir, key_file, own->cluster);
    return LS_OK;
}

void ls_ancestry_close(struct ls_ancestry *own)
{
    ls_log_files_free(&own->files);
    own->has_log = false;
}

/* ---- one timeline of either kind ---- */

struct timeline {
    struct ls_bucket *bucket;
    int number;
    struct ls_pieces pieces;
    bool is_borrowed;
    struct ls_log_files files;
    struct ls_log_pos first;
};

/* LS_E_NOTFOUND: it is empty, or was pruned. Close it in any case. */
static enum ls_rc open_timeline(struct timeline *t, const struct ls_timelines *archive, int number,
                                struct ls_error *err)
{
    *t = (struct timeline){.bucket = archive->bucket, .number = number};
    if (t->bucket == NULL) {
        LS_AUTO char *dir = ls_timeline_dir(archive->dir, number);

        LS_TRY(ls_log_files_list(dir, archive->key_file, &t->files, err));
        return ls_timeline_position(&t->files, t->files.parts[0].index, &t->first, err);
    }
    const struct ls_mirror *m = archive->mirror;
    if ((t->is_borrowed = m != NULL && m->timeline == number && m->pieces.items != NULL)) {
        t->pieces = m->pieces;
    } else {
        LS_TRY(ls_chapters_outline(t->bucket, number, &t->pieces, err));
    }
    if (t->pieces.count == 0) {
        return LS_E_NOTFOUND;
    }
    t->first.index = t->pieces.items[0].base_index;
    t->first.chain = t->pieces.items[0].base_chain;
    return LS_OK;
}

static void close_timeline(struct timeline *t)
{
    free(t->is_borrowed ? NULL : t->pieces.items);
    ls_log_files_free(&t->files);
}

static enum ls_rc contains(const struct timeline *t, const struct ls_log_pos *pos, bool *out,
                           struct ls_error *err)
{
    enum ls_relation relation = LS_RELATION_DIFFERS;

    if (t->bucket != NULL) {
        return ls_chapters_contain(t->bucket, t->number, &t->pieces, pos, out, err);
    }
    enum ls_rc rc = ls_timeline_relate(&t->files, pos, &relation, err);
    *out = rc == LS_OK && relation == LS_RELATION_CONTAINS;
    return rc;
}

/* A timeline that cannot be read proves nothing. */
static enum ls_rc unless_damage(enum ls_rc rc)
{
    return rc == LS_E_NOTFOUND || rc == LS_E_CORRUPT ? LS_OK : rc;
}

/* ---- the proof ---- */

/* pos precedes the node's log. Each timeline that has the oldest proven position proves its own
 * beginning in turn, until one reaches back to pos. */
static enum ls_rc trace_back(const struct ls_ancestry *own, const struct ls_timelines *archive,
                             int timeline, const struct ls_log_pos *pos, enum ls_kinship *out,
                             struct ls_error *err)
{
    struct ls_log_pos proven = own->first;
    enum ls_rc rc = LS_OK;

    for (int number = archive->newest; rc == LS_OK && *out == LS_KIN_UNPROVEN && number > 0;
         number--) {
        bool joins = false, has = number == timeline;
        LS_AUTO_BY(close_timeline) struct timeline t = {};

        rc = open_timeline(&t, archive, number, err);
        rc = rc != LS_OK ? rc : contains(&t, &proven, &joins, err);
        if (rc == LS_OK && joins && t.first.index > pos->index) {
            proven = t.first;
        } else if (rc == LS_OK && joins) {
            rc = has ? LS_OK : contains(&t, pos, &has, err);
            *out = has ? LS_KIN_OWN : LS_KIN_UNPROVEN;
        }
        rc = unless_damage(rc);
    }
    return rc;
}

enum ls_rc ls_ancestry_relate(const struct ls_ancestry *own, const struct ls_timelines *archive,
                              int timeline, const struct ls_log_pos *pos, enum ls_kinship *out,
                              struct ls_error *err)
{
    LS_AUTO_BY(close_timeline) struct timeline t = {};
    enum ls_relation relation;
    bool continues = false;

    *out = LS_KIN_UNPROVEN;
    LS_TRY(ls_timeline_relate(&own->files, pos, &relation, err));
    if (relation == LS_RELATION_BEGINS_AFTER) {
        return trace_back(own, archive, timeline, pos, out, err);
    }
    if (relation != LS_RELATION_ENDS_BEFORE) {
        *out = relation == LS_RELATION_CONTAINS ? LS_KIN_OWN : LS_KIN_OTHER;
        return LS_OK;
    }
    enum ls_rc rc = timeline != 0 ? open_timeline(&t, archive, timeline, err) : LS_E_NOTFOUND;
    rc = rc != LS_OK ? rc : contains(&t, &own->last, &continues, err);
    *out = continues ? LS_KIN_OWN : LS_KIN_UNPROVEN;
    return unless_damage(rc);
}

/* ---- the archive's end ---- */

/* Of the newest timeline, from *end on. Its index stays 0 if there is none. */
static enum ls_rc find_end(const struct ls_timelines *archive, struct ls_log_pos *end,
                           struct ls_error *err)
{
    struct ls_piece_id last = {};
    LS_AUTO_BY(close_timeline) struct timeline t = {};
    enum ls_rc rc;

    if (archive->bucket != NULL) {
        rc = ls_pieces_find_last(archive->bucket, archive->newest, end->index, &last, err);
        *end = (struct ls_log_pos){
            .index = last.end_index, .seqno = last.end_seqno, .chain = last.end_chain};
        return rc;
    }
    rc = open_timeline(&t, archive, archive->newest, err);
    rc = rc != LS_OK ? rc : ls_timeline_end(&t.files, end, err);
    return unless_damage(rc);
}

static struct ls_timelines timelines_of(const struct ls_archive *a, const struct ls_source *source)
{
    struct ls_timelines archive = {a->store, source->key_file, a->bucket, 0, NULL};
    struct ls_error why;

    if (a->bucket == NULL) {
        archive.newest = ls_timeline_newest(a->store);
    } else {
        (void)ls_pieces_newest_timeline(a->bucket, &archive.newest, &why);
    }
    return archive;
}

bool ls_ancestry_has_new_base(const struct ls_archive *a, const struct ls_ctl_node *n)
{
    LS_AUTO_BY(ls_source_free) struct ls_source source = ls_source_find(n);
    struct ls_timelines archive = timelines_of(a, &source);
    const struct ls_backup *b = ls_catalog_newest(&a->backups);
    LS_AUTO_BY(ls_ancestry_close) struct ls_ancestry own = {};
    LS_AUTO_BY(close_timeline) struct timeline t = {};
    enum ls_relation relation;
    struct ls_error why;
    bool is_archived;

    return b != NULL && ls_ancestry_open(&own, source.dir, source.key_file, &why) == LS_OK &&
           ls_timeline_relate(&own.files, &b->pos, &relation, &why) == LS_OK &&
           relation == LS_RELATION_CONTAINS &&
           open_timeline(&t, &archive, archive.newest, &why) == LS_OK &&
           contains(&t, &b->pos, &is_archived, &why) == LS_OK && !is_archived;
}

/* A log that cannot be read shows no fork, and must not keep a backup from being taken. */
bool ls_ancestry_has_forked(const struct ls_archive *a, const struct ls_ctl_node *n,
                            int64_t *grown_to)
{
    LS_AUTO_BY(ls_source_free) struct ls_source source = ls_source_find(n);
    struct ls_timelines archive = timelines_of(a, &source);
    enum ls_kinship kinship = LS_KIN_OWN;
    struct ls_log_pos end = {};
    LS_AUTO_BY(ls_ancestry_close) struct ls_ancestry own = {};
    struct ls_error why;

    bool forked =
        ls_ancestry_open(&own, source.dir, source.key_file, &why) == LS_OK && archive.newest > 0 &&
        find_end(&archive, &end, &why) == LS_OK && end.index > 0 && end.index >= own.first.index &&
        ls_ancestry_relate(&own, &archive, archive.newest, &end, &kinship, &why) == LS_OK &&
        kinship != LS_KIN_OWN;
    struct ls_log_pos later = end;
    if (forked && grown_to != NULL && ls_ctl_sleep(WATCH_US) &&
        find_end(&archive, &later, &why) == LS_OK && later.seqno > end.seqno) {
        *grown_to = later.seqno;
    }
    return forked;
}

enum ls_rc ls_ancestry_check_rival(const struct ls_archive *a, const struct ls_ctl_node *n,
                                   struct ls_error *err)
{
    int64_t seqno = 0;

    if (!ls_ancestry_has_forked(a, n, &seqno) || seqno == 0) {
        return LS_OK;
    }
    return ls_error_set(err, LS_E_EXISTS,
                        "another cluster with the same state UUID is writing to the archive, and "
                        "is at seqno %" PRId64 ". If this one replaces it, stop that one, or run "
                        "'lockstepctl backup --take-over'. If this is a copy, run 'lockstepctl "
                        "backup setup --off'",
                        seqno);
}
