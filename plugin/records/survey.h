/* A survey: before an ALTER TABLE whose result depends on each node's own copy of the table, its
 * origin has all nodes run one query on that copy (docs/internals/ddl.md). Cluster format 7.
 *
 * Payload of an LS_ENTRY_RECORD: u8 record kind (5), u8 kind, u64 id, i64 seqno, string schema,
 * string table, u8 is_local, u8 needs_backup, u32 error, string value, and the query with its NUL.
 * A statement's note may end with the same bytes (note.h). */
#ifndef LS_RECORDS_SURVEY_H
#define LS_RECORDS_SURVEY_H

#include <stddef.h>
#include <stdint.h>

#define LS_SURVEY_NAME_SIZE 193 /* 64 characters of three bytes */
#define LS_SURVEY_VALUE_SIZE 112

enum ls_survey_kind {
    LS_SURVEY_ASK,     /* run the query once `seqno` is applied; repeated while the origin waits */
    LS_SURVEY_ANSWER,  /* its sender's reading */
    LS_SURVEY_CLOSE,   /* the statement is over */
    LS_SURVEY_PREMISE, /* in a note: the statement is right only where the query has this value */
    LS_SURVEY_KINDS,
};

struct ls_survey_reading {
    uint32_t error; /* the server's; 0: the query has returned the value */
    char value[LS_SURVEY_VALUE_SIZE];
};

struct ls_survey_table {
    char db[LS_SURVEY_NAME_SIZE], name[LS_SURVEY_NAME_SIZE];
    bool is_local; /* writes to it need not be replicated */
};

/* Fields that a kind does not need are zero or empty. */
struct ls_survey {
    enum ls_survey_kind kind;
    uint64_t id;
    int64_t seqno;
    struct ls_survey_table table;
    bool needs_backup; /* of a premise: an earlier backup and the log may well give another value */
    struct ls_survey_reading reading;
    const char *query; /* UTF-8; after decoding, a view of the payload */
};

/* For free(). */
void *ls_survey_encode(const struct ls_survey *s, size_t *size);
/* False for any other bytes. */
bool ls_survey_decode(const void *data, size_t size, struct ls_survey *out);

#endif
