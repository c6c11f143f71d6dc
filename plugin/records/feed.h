/* What lockstepctl sends to the provider of a restore's temporary server, and the answers
 * (docs/internals/restore.md). Nothing of it is stored, and both sides are of one release. */
#ifndef LS_RECORDS_FEED_H
#define LS_RECORDS_FEED_H

#include "wsrep/base/uuid.h"

/* The whole of wsrep_provider_options. The number changes with this format. */
#define LS_FEED_OPTION "restore.feed=3"
/* lockstepctl listens there, in wsrep_data_home_dir. */
#define LS_FEED_SOCKET "feed"
/* The seqno of the new cluster after LS_FEED_FINISH. */
#define LS_FEED_NEW_SEQNO 2

/* The storage engines that act only in the data directory, as a list for SQL. The provider gives
 * any other one a stand-in. */
#define LS_FEED_LOCAL_ENGINES                                                                      \
    "'InnoDB','Aria','MyISAM','MRG_MyISAM','MEMORY','CSV','ARCHIVE','BLACKHOLE','ROCKSDB',"        \
    "'Mroonga','OQGRAPH','SEQUENCE','SQL_SEQUENCE','PERFORMANCE_SCHEMA','partition','binlog',"     \
    "'wsrep','online_alter_log'"

#define LS_FEED_ITEM_SIZE 40
#define LS_FEED_OVERLAP_MAX 64
#define LS_FEED_TEXT_SIZE 400
#define LS_FEED_ANSWER_SIZE (21 + LS_FEED_TEXT_SIZE)

enum ls_feed_kind {
    LS_FEED_APPLY = 1, /* the events of a write-set follow. A TOI statement is answered */
    LS_FEED_DRAIN,     /* it is answered when all earlier items are applied */
    LS_FEED_FINISH,    /* the same, and the database then belongs to the cluster `uuid` */
};

struct ls_feed_item {
    enum ls_feed_kind kind;
    bool replaces;    /* the database may have the table of this CREATE TABLE ... SELECT */
    bool has_failed;  /* this statement, in the cluster. The stand-ins then refuse it */
    bool goes_alone;  /* it must not share a transaction with other items */
    uint32_t flags;   /* of the write-set */
    uint32_t overlap; /* how many of the items just before it may still be in flight */
    uint32_t size;    /* of the events */
    int64_t seqno;    /* in the log; all fragments have that of their commit */
    struct ls_uuid uuid;
};

/* Rows are answered only if they fail. That ends the feed. */
struct ls_feed_answer {
    int64_t seqno;
    uint64_t vote;  /* the failure, as a node would vote on it; LS_VOTE_SUCCESS: none */
    uint32_t error; /* of a statement, which may have cleared it and succeeded; 0: none was seen */
    bool refused;   /* by a stand-in, because of has_failed */
    /* The failure. If DRAIN or FINISH succeeds: the tables without a primary key whose rows the
     * backup may have had already (plugin/provider/apply/other_engines.h). */
    char text[LS_FEED_TEXT_SIZE];
};

void ls_feed_item_encode(const struct ls_feed_item *item, uint8_t out[LS_FEED_ITEM_SIZE]);
/* Decodes an item. Returns false if its kind, flags or size is invalid. */
bool ls_feed_item_decode(const uint8_t bytes[LS_FEED_ITEM_SIZE], struct ls_feed_item *out);
void ls_feed_answer_encode(const struct ls_feed_answer *a, uint8_t out[LS_FEED_ANSWER_SIZE]);
void ls_feed_answer_decode(const uint8_t bytes[LS_FEED_ANSWER_SIZE], struct ls_feed_answer *out);

#endif
