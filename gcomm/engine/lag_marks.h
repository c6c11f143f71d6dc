/* A replica's record of where the cluster was at which time (rule 51). A pure structure.
 *
 * A mark says that no commit before a time, by the replica's own clock, has a higher seqno. Once
 * that seqno is applied, the data is current as of that time. */
#ifndef LS_ENGINE_LAG_MARKS_H
#define LS_ENGINE_LAG_MARKS_H

#include <stddef.h>
#include <stdint.h>

#define LS_LAG_MARKS 128

struct ls_lag_mark {
    int64_t time_us, seqno;
};

/* Zero-initialise. */
struct ls_lag_marks {
    struct ls_lag_mark open[LS_LAG_MARKS]; /* not applied yet, oldest first */
    size_t count;
    int64_t current_us; /* the data has all commits before this time; 0: none is known */
};

/* A mark that is not newer than the others is ignored. When there are too many, one is dropped,
 * which can only overstate the lag. */
void ls_lag_marks_add(struct ls_lag_marks *m, struct ls_lag_mark mark);
void ls_lag_marks_applied(struct ls_lag_marks *m, int64_t seqno);

#endif
