/* The transactions of a write-set log, in the order of their commits. It also reads the settings
 * that a cluster keeps there. */
#ifndef LS_CTL_ARCHIVE_LOG_HISTORY_H
#define LS_CTL_ARCHIVE_LOG_HISTORY_H

#include "gcomm/core/config.h"
#include "gcomm/core/engine_policy.h"
#include "gcomm/log/reader.h"
#include "plugin/ctl/archive/log/outcome.h"
#include "plugin/ctl/cli/text.h"

#include <jansson.h>

/* Events that a ROLLBACK TO SAVEPOINT has taken back, by their numbers in the transaction. */
struct ls_event_span {
    uint64_t first, last;
};

struct ls_transaction {
    int64_t seqno;  /* of its commit */
    int64_t time_s; /* when its last statement began, by its origin's clock */
    char node[LS_NAME_SIZE];
    uint64_t connection; /* the id of its session on that node */
    uint32_t flags;      /* of its last write-set */
    char *replacement;   /* not NULL: the statement that took effect in place of the ordered one */
    struct ls_ctl_buf note;              /* of a TOI statement (plugin/records/note.h) */
    char *premise_query, *premise_value; /* not NULL: the statement needs this result first */
    bool premise_is_unsure;              /* the log may not suffice to give it */
    enum ls_fate fate;       /* COMMITTED; for a TOI statement also EXECUTED or FAILED */
    bool has_statement;      /* it is a TOI statement, or CREATE TABLE ... SELECT */
    bool deletes_history;    /* one of its statements is DELETE HISTORY */
    bool is_opaque;          /* only a server can tell which savepoint it rolls back to */
    struct ls_ending ending; /* of a TOI statement; its view is 0 if a recovery would repeat it */
    /* For an online or fenced change (rule 39), which counts as a TOI statement at its end: */
    int64_t begun;    /* the seqno of its beginning; 0: the log lacks that, or its statement */
    bool orphaned;    /* the log does not say whether it was made */
    bool unconfirmed; /* the log lacks its certification or outcome; see ls_log_files */
    bool incomplete;  /* it was streamed, and began before the log does; it has no events */

    struct ls_log_place *parts;
    size_t part_count;
    struct ls_event_span *dropped;
    size_t dropped_count;
};

struct ls_history {
    struct ls_log_files files;
    int64_t upto;            /* no seqno above this is read. Starts as INT64_MAX */
    bool waits;              /* rows at the end of the log wait for the commit cut too */
    bool skips_rows;         /* only TOI statements are returned */
    bool only_discarded;     /* only rows that a vote has discarded are, with the fate FAILED */
    int64_t seqno;           /* every transaction up to this one has been returned or skipped */
    int64_t open;            /* not 0: the log ends before it shows the outcome of this seqno */
    struct ls_config config; /* in force there; its count is 0 if the log has none yet */
    struct ls_transaction transaction;

    struct ls_log_reader *reader, *scout, *payloads;
    struct ls_fates fates;
    struct ls_history_stream *streams;
    size_t stream_count;
    int64_t change_begun; /* the seqno of the open schema change; 0: none was seen */
    struct ls_log_place change;
    size_t first_part; /* where the readers began */
    int64_t time_s;    /* of the last transaction */
    struct ls_history_held *held;
};

/* Starts at the beginning of the log. Close it in any case. */
enum ls_rc ls_history_open(struct ls_history *h, const char *dir, const char *key_file,
                           struct ls_error *err);
void ls_history_close(struct ls_history *h);

/* The next transaction is the first above this seqno. An error if the log begins later. */
enum ls_rc ls_history_seek(struct ls_history *h, int64_t after, struct ls_error *err);
/* The next transaction is not later than the first that was ordered at this time. */
enum ls_rc ls_history_seek_time(struct ls_history *h, int64_t time_s, struct ls_error *err);

/* Sets h->config to the one in force at this seqno. Seek again before the next transaction. */
enum ls_rc ls_history_read_config(struct ls_history *h, int64_t seqno, struct ls_error *err);

/* Fills h->transaction, whose payloads have been checked. LS_E_NOTFOUND: there is none, or none
 * yet; see h->seqno and h->open. */
enum ls_rc ls_history_next(struct ls_history *h, struct ls_error *err);
/* The same for a command that ends with the log: it waits a few seconds for an open outcome, or
 * for h->upto if that is set, and checks that the end is no corruption. */
enum ls_rc ls_history_next_patiently(struct ls_history *h, struct ls_error *err);

/* Reads a good way beyond the last transaction, for what h->fates learns late. */
enum ls_rc ls_history_look_ahead(struct ls_history *h, struct ls_error *err);

/* ---- the cluster's settings ---- */

/* The settings that a cluster keeps in its log, and that its data depend on. A backup records them
 * too, for a restore that reads no log. */

enum ls_cluster_switch {
    LS_SWITCH_UNKNOWN = 0,
    LS_SWITCH_ABSENT, /* the cluster format had no such setting */
    LS_SWITCH_OFF,
    LS_SWITCH_ON,
};

struct ls_cluster_settings {
    enum ls_cluster_switch transparent;
    enum ls_engine_policy other_engines; /* known whenever that is */
};

/* Returns the settings in a configuration. They are unknown if it has no members. */
struct ls_cluster_settings ls_cluster_settings_of(const struct ls_config *c);
/* Adds the settings to a backup's record. */
void ls_cluster_settings_record(const struct ls_cluster_settings *s, json_t *record);
/* Returns the settings in a backup's record. Release 0.6.0 and earlier have recorded none. */
struct ls_cluster_settings ls_cluster_settings_recorded(const json_t *record);

#endif
