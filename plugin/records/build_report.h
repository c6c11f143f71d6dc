/* What a node says each second about its build of a table, by rule 62 (long DDL is built ahead). No
 * report decides what a node executes: reports time the last step, hold writers back, and show
 * progress. Cluster format 7.
 *
 * Payload of an LS_ENTRY_RECORD: u8 record kind (6), u8 part, i64 seqno, u8 locks, u8 percent, u64
 * rows, u32 error, u32 seconds, string text, and to its end the statement's note (note.h). */
#ifndef LS_RECORDS_BUILD_REPORT_H
#define LS_RECORDS_BUILD_REPORT_H

#include <stddef.h>
#include <stdint.h>

#define LS_BUILD_TEXT_SIZE 160

/* The numbers are those of the payload. */
enum ls_build_part {
    LS_PART_QUEUED, /* the node has not come to the statement yet */
    LS_PART_WORKING,
    LS_PART_READY,
    LS_PART_FINISHING,
    LS_PART_PLAIN, /* it builds nothing, and executes the statement at its second seqno */
    LS_PART_FAILED,
    LS_PART_BLOCKS, /* from an origin: there is no build, for the reason in `text` */
    LS_PARTS,
};

/* Whose writers wait during a build. */
enum ls_build_locks {
    LS_BUILD_LOCKS_TABLE = 1,
    LS_BUILD_LOCKS_PARENTS = 2, /* the other tables of the note */
};

struct ls_build_progress {
    enum ls_build_part part;
    uint8_t percent; /* of a change in place */
    uint64_t rows;   /* of a copy */
    uint32_t error;  /* the server's, with LS_PART_FAILED */
};

struct ls_build_report {
    int64_t seqno; /* the statement's first */
    struct ls_build_progress progress;
    /* The rest is zero or empty, unless the origin sends it. But with LS_PART_FAILED, `text` may
     * have the error's message, which 0.5.0 neither sends nor reads. */
    uint8_t locks;
    uint32_t seconds;
    char text[LS_BUILD_TEXT_SIZE]; /* "ALTER TABLE" */
    const void *note;              /* after decoding, a view of the payload */
    size_t note_size;
};

/* Encodes a report, and returns the payload for free(). */
void *ls_build_report_encode(const struct ls_build_report *r, size_t *size);
/* Decodes a report. Returns false for any other bytes. */
bool ls_build_report_decode(const void *data, size_t size, struct ls_build_report *out);

#endif
