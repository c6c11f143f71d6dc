/* The part of the log that `log` and `log export` read. It is always one unbroken run of seqnos,
 * although the times of transactions need not rise with them. */
#ifndef LS_CTL_CMD_LOG_RANGE_H
#define LS_CTL_CMD_LOG_RANGE_H

#include "plugin/ctl/archive/history/source.h"

struct ls_range_choice {
    const char *since, *until, *seqnos;
    bool discarded;
};
extern struct ls_range_choice ls_range_choice;

#define LS_RANGE_OPTIONS                                                                           \
    {"since", "TIME",                                                                              \
     "Begin with the first transaction of this time or later. A future time of day means "         \
     "yesterday.",                                                                                 \
     .text = &ls_range_choice.since},                                                              \
        {"until", "TIME", "End before the first transaction of a later time.",                     \
         .text = &ls_range_choice.until},                                                          \
        {"discarded", NULL, "Take the transactions that a vote has discarded instead.",            \
         .flag = &ls_range_choice.discarded},                                                      \
    {                                                                                              \
        "seqno", "RANGE", "Only these seqnos: `N`, `FIRST-LAST` or `FIRST-`.",                     \
            .text = &ls_range_choice.seqnos                                                        \
    }

struct ls_range {
    struct ls_source source;
    struct ls_history history;
    int64_t since_s, until_s;
    bool follow; /* wait for new transactions */
    bool begun;
};

/* Prints what is wrong. n may be NULL. Close it in any case. */
enum ls_ctl_exit ls_range_open(struct ls_range *r, const struct ls_ctl_node *n, bool follow);
void ls_range_close(struct ls_range *r);
/* True: r->history.transaction is the next one. False: return *code; any reason was printed. */
bool ls_range_next(struct ls_range *r, enum ls_ctl_exit *code);

#endif
