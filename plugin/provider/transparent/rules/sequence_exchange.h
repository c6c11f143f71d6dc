/* The exchange by which the nodes agree on their sequences when cluster.transparent has been turned
 * on; see rule 67 (sequences). Pure. ranges.h defines *ceiling* and *reservation*. A node's *part*
 * is its own way through the steps below.
 *
 * Until then each node has raised its own row of a sequence, and a rollback has kept that from the
 * other nodes. So each voter with complete data takes these steps, and no value is drawn meanwhile:
 *
 *   SEND_ROWS     reports the ceiling of each of its rows
 *   SEND_LISTED   once those reports are ordered, says that they were all
 *   RAISE_ROWS    once all members have said so, orders a reservation for each row that is ahead
 *   SEND_READY    once those have passed, says so */
#ifndef LS_PROVIDER_TRANSPARENT_RULES_SEQUENCE_EXCHANGE_H
#define LS_PROVIDER_TRANSPARENT_RULES_SEQUENCE_EXCHANGE_H

#include "gcomm/core/config.h"
#include "plugin/records/reservation.h"

struct ls_exchange_member {
    struct ls_uuid id;
    uint64_t joined_index;
    char name[LS_NAME_SIZE];
    uint64_t rows; /* its reports of rows so far */
    bool has_listed, is_ready, has_left;
};

/* What the log says of the exchange. All zero at first. */
struct ls_sequence_exchange {
    int64_t since;   /* the view that began it; 0: none is running */
    uint64_t number; /* counts the exchanges that this process has seen */
    struct ls_exchange_member members[LS_MAX_MEMBERS];
    uint32_t count, self;
    bool is_part_due; /* this node is members[self], and has yet to begin its steps */
};

/* What the members have reported of one sequence. All zero at first. */
struct ls_reported_rows {
    uint64_t number;    /* of the exchange */
    uint64_t reporters; /* a bit for each of its members */
    struct ls_point lowest;
};

enum ls_exchange_step {
    LS_EXCHANGE_SEND_ROWS,
    LS_EXCHANGE_SEND_LISTED,
    LS_EXCHANGE_RAISE_ROWS,
    LS_EXCHANGE_SEND_READY,
    LS_EXCHANGE_END,
    LS_EXCHANGE_WAIT,
};

/* This node's own part in one exchange. */
struct ls_exchange_part {
    int64_t since;
    uint64_t number;
    enum ls_exchange_step next;
    uint64_t rows_sent; /* the caller counts them */
};

/* Stops waiting for the members that a view has removed. The view that turns the switch on begins
 * an exchange. */
void ls_exchange_note_view(struct ls_sequence_exchange *x, int64_t seqno, const struct ls_config *c,
                           const struct ls_uuid *self);
/* Records a member's report. `rows` belongs to the sequence of an LS_SEQUENCE_ROW, and is otherwise
 * unused. */
void ls_exchange_note_report(struct ls_sequence_exchange *x, const struct ls_uuid *origin,
                             const struct ls_sequence_report *r, struct ls_reported_rows *rows);
/* Ends the exchange, as when the primary component is lost. */
void ls_exchange_end(struct ls_sequence_exchange *x);

/* Returns a member that is not ready yet. NULL: values may be drawn. */
const struct ls_exchange_member *ls_exchange_awaited(const struct ls_sequence_exchange *x);

/* Begins this node's part, and returns true, if one is due. */
bool ls_exchange_take_part(struct ls_sequence_exchange *x, struct ls_exchange_part *part);
/* Whether the exchange of that part is still running. */
bool ls_exchange_has_part(const struct ls_sequence_exchange *x,
                          const struct ls_exchange_part *part);
/* Returns the next step, which the caller completes before it asks again. are_rows_final: the
 * server has applied that view, and has no draw left that began before it. */
enum ls_exchange_step ls_exchange_step(const struct ls_sequence_exchange *x,
                                       struct ls_exchange_part *part, bool are_rows_final);
/* Whether this node must order a reservation for its row with that ceiling: all members have the
 * sequence, and one of them has reported a lower ceiling. */
bool ls_exchange_must_raise(const struct ls_sequence_exchange *x,
                            const struct ls_reported_rows *rows, struct ls_point ceiling);

#endif
