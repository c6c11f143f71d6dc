/* Decides from which node a family of tables gets its rows, or why it stays as it is. A family is
 * one table, or those that differ and that foreign keys tie together. It gets the rows of one node,
 * so that the result is one that a node has really had. */
#ifndef LS_CTL_COMPARE_SOURCE_CHOICE_H
#define LS_CTL_COMPARE_SOURCE_CHOICE_H

#include <stddef.h>
#include <stdint.h>

#define LS_REPAIR_NO_PEER SIZE_MAX
#define LS_REPAIR_COUNTED 10000 /* rows of a table beyond which their number decides nothing */

/* What a node would have to do in a table, by the majority of each row or by --from. */
struct ls_repair_tally {
    int64_t inserted, updated, deleted;
};

struct ls_repair_facts {
    const struct ls_repair_tally *tallies; /* one for each peer */
    int64_t right_rows;                    /* that the table would have, up to LS_REPAIR_COUNTED */
    size_t undecided;                      /* rows without a majority */
    bool is_asked;                         /* the command line covers it */
    bool needs_name;                       /* ... but that is not enough for this table */
    bool is_replicated;
    bool has_accounts;
    bool is_compared; /* all of it, or it does not matter */
    bool is_writable;
    bool is_mixed; /* a repair has not finished, and its source would now be overruled */
};

enum [[nodiscard]] ls_repair_verdict {
    LS_REPAIR_GOES_AHEAD,
    LS_REPAIR_NOT_ASKED,
    LS_REPAIR_NOT_NAMED,
    LS_REPAIR_NOT_REPLICATED,
    LS_REPAIR_ACCOUNTS, /* the outvoted node may be the one where root has revoked something */
    LS_REPAIR_NOT_COMPARED,
    LS_REPAIR_UNFINISHED,
    LS_REPAIR_NO_MAJORITY,
    LS_REPAIR_NO_SOURCE, /* each node is outvoted in some row */
    LS_REPAIR_ONLY_COPY,
    LS_REPAIR_NOT_WRITABLE,
};

struct ls_repair_choice {
    enum ls_repair_verdict verdict;
    size_t table;  /* the reason of a refusal, among the facts */
    size_t source; /* LS_REPAIR_NO_PEER: there is none */
};

/* The first `voters` peers have a vote. from is LS_REPAIR_NO_PEER without --from. */
struct ls_repair_choice ls_repair_choose(const struct ls_repair_facts *family, size_t count,
                                         size_t peers, size_t voters, size_t from);

/* Every row is decided, and none changes on this peer. */
bool ls_repair_is_right(const struct ls_repair_facts *f, size_t peer);
/* The peer that would lose most rows, if those are all or much of a table; or LS_REPAIR_NO_PEER. */
size_t ls_repair_heavy_loser(const struct ls_repair_facts *table, size_t peers);

#endif
