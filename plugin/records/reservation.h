/* What nodes tell each other about a sequence under cluster.transparent (rule 67, sequences), from
 * cluster format 8 on. plugin/provider/transparent/rules/ranges.h defines *reservation* and
 * *ceiling*. */
#ifndef LS_RECORDS_RESERVATION_H
#define LS_RECORDS_RESERVATION_H

#include "wsrep/base/hash.h"

/* A point in a sequence. Points rise with its values whatever its direction and type:
 * `at` is the value, mapped onto unsigned numbers in that order. */
struct ls_point {
    uint64_t round; /* the number of completed cycles */
    uint64_t at;
};

static inline bool ls_point_is_before(struct ls_point a, struct ls_point b)
{
    return a.round != b.round ? a.round < b.round : a.at < b.at;
}

/* Returns the later of two points. */
static inline struct ls_point ls_point_later(struct ls_point a, struct ls_point b)
{
    return ls_point_is_before(a, b) ? b : a;
}

/* The unordered data of a write-set whose only row event raises the sequence's row to `until`. */
struct ls_reservation {
    struct ls_hash128 name; /* of the name, seeded with the hash of the schema */
    struct ls_point until;
    struct ls_point floor; /* of a SETVAL: no node hands out a value before it any more */
};

#define LS_RESERVATION_SIZE 52

void ls_reservation_encode(const struct ls_reservation *r, uint8_t out[LS_RESERVATION_SIZE]);
/* Decodes a write-set's unordered data. Returns false if they are no reservation. */
bool ls_reservation_decode(const void *data, size_t size, struct ls_reservation *out);

/* The payload of an LS_ENTRY_RECORD with which the members compare their sequences' rows when the
 * switch has been turned on. Each sends its rows, then LISTED, then READY. */
#define LS_SEQUENCE_REPORT_SIZE 42

enum ls_sequence_report_kind { LS_SEQUENCE_ROW = 1, LS_SEQUENCES_LISTED, LS_SEQUENCES_READY };

struct ls_sequence_report {
    enum ls_sequence_report_kind kind;
    int64_t since;          /* the seqno of the view that turned it on */
    struct ls_hash128 name; /* of a row, like the next */
    struct ls_point ceiling;
};

void ls_sequence_report_encode(const struct ls_sequence_report *r,
                               uint8_t out[LS_SEQUENCE_REPORT_SIZE]);
/* Decodes a report. Returns false for any other bytes. */
bool ls_sequence_report_decode(const void *data, size_t size, struct ls_sequence_report *out);

#endif
