/* The list of the discarded commits that no operator has dismissed, and the text of its file. The
 * caller locks. */
#ifndef LS_PROVIDER_APPLY_DISCARDED_LIST_H
#define LS_PROVIDER_APPLY_DISCARDED_LIST_H

#include "plugin/provider/apply/discarded_rows.h"

enum ls_rows_state { LS_ROWS_DUE, LS_ROWS_SAVED, LS_ROWS_MISSING /* from this node's log */ };

struct ls_discarded_record {
    struct ls_uuid cluster;
    struct ls_discarded_commit commit;
    int64_t time_s; /* when this node learned of it */
    enum ls_rows_state rows;
    /* These are not stored. */
    bool announced; /* in the error log and the status */
    bool failed;    /* an attempt to save the rows, which was logged */
    int64_t announce_us, save_us;
};

/* All zero: empty. */
struct ls_discarded_list {
    struct ls_discarded_record *at; /* by seqno */
    size_t count;
    struct ls_gtid dismissed; /* that cluster's commits up to this seqno */
};

/* Frees the records, and leaves the list empty. */
void ls_discarded_list_clear(struct ls_discarded_list *l);
/* Whether an operator has dismissed that cluster's commits up to this seqno, or further. */
bool ls_discarded_list_is_dismissed(const struct ls_discarded_list *l,
                                    const struct ls_uuid *cluster, int64_t seqno);
/* Returns the record of that commit, or NULL. The pointer lasts until the list changes. */
struct ls_discarded_record *ls_discarded_list_find(const struct ls_discarded_list *l,
                                                   const struct ls_uuid *cluster, int64_t seqno);
/* Adds a copy of the record. Returns false if the list has it already, or it was dismissed. */
bool ls_discarded_list_add(struct ls_discarded_list *l, const struct ls_discarded_record *r);
void ls_discarded_list_remove(struct ls_discarded_list *l, struct ls_discarded_record *r);
/* Removes the cluster's records up to the seqno, also future ones. Returns false if they were
 * dismissed already. */
bool ls_discarded_list_dismiss(struct ls_discarded_list *l, const struct ls_gtid *upto);

/* Returns the text of the file, for free(), or NULL if memory is short. */
char *ls_discarded_list_encode(const struct ls_discarded_list *l);
/* Adds what the text has, which may be any bytes. False: some or all of it is corrupt. */
bool ls_discarded_list_decode(struct ls_discarded_list *l, const char *text, size_t size);

#endif
