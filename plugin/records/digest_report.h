/* What a node has read of some definitions. Cluster format 5.
 *
 * Payload of an LS_ENTRY_RECORD: u8 record kind (4), i64 the last dismissed seqno, string node, and
 * then for each object: u8 kind, string scope, string name, i64 seqno, u64 digest, i64 from, i64
 * to, u8 differs, u8 asks. */
#ifndef LS_RECORDS_DIGEST_REPORT_H
#define LS_RECORDS_DIGEST_REPORT_H

#include "gcomm/core/config.h"
#include "plugin/records/object.h"
#include "wsrep/base/cursor.h"

#define LS_DIGEST_REPORT_SIZE_MAX 32768

/* A node reads while it goes on applying, so it cannot name one position. */
struct ls_reading {
    int64_t seqno; /* it had applied the last statement on the object that it knew of: this one */
    uint64_t digest;
    int64_t from, to; /* the object had the digest at these seqnos; none yet if from > to */
    bool differs;     /* by the node's own last verdict */
    bool asks;        /* the node lacks a member's reading, so all are to repeat theirs */
};

struct ls_digest_report {
    int64_t dismissed_upto;
    char node[LS_NAME_SIZE];
    struct ls_reader readings; /* a view of the payload */
};

void ls_digest_report_begin(struct ls_writer *w, int64_t dismissed_upto, const char *node);
/* False: it does not fit, and the writer is as before. */
bool ls_digest_report_add(struct ls_writer *w, const struct ls_object *o,
                          const struct ls_reading *r);

/* False for any other bytes. */
bool ls_digest_report_decode(const void *data, size_t size, struct ls_digest_report *out);
/* False at the end. */
bool ls_digest_report_next(struct ls_digest_report *report, struct ls_object *o,
                           struct ls_reading *r);

#endif
