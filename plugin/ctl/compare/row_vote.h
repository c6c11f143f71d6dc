/* Reads the same rows from all nodes, and decides for each which node has it right.
 *
 * A row is identified by its unique key. Where there is none, or where versions share it, it is
 * identified by all its values: a changed row is then one that is missing and one too many. */
#ifndef LS_CTL_COMPARE_ROW_VOTE_H
#define LS_CTL_COMPARE_ROW_VOTE_H

#include "plugin/ctl/compare/peers.h"
#include "plugin/ctl/compare/source_choice.h"
#include "plugin/ctl/schema/row_events.h"

constexpr size_t LS_REPAIR_HASH_SIZE = 33;

struct ls_repair_id {
    char *where;                    /* the condition on the key's columns */
    char hash[LS_REPAIR_HASH_SIZE]; /* "" if that identifies the row */
};
int ls_repair_id_order(const struct ls_repair_id *a, const struct ls_repair_id *b);

struct ls_repair_row {
    struct ls_repair_id id;
    char *key; /* for people; NULL if the table has none */
    char hash[LS_REPAIR_HASH_SIZE];
    int64_t bytes;
    char **values; /* NULL unless they were read */
    unsigned long *sizes;
    size_t condition; /* that has selected it */
};

/* One node's rows, in the order of their ids. */
struct ls_repair_rows {
    struct ls_repair_row *at;
    size_t count;
    MYSQL_RES **results; /* hold the values */
    size_t result_count;
};

/* t is a fine layout. */
bool ls_repair_has_key(const struct ls_ctl_layout *t);
void ls_repair_add_hash(struct ls_ctl_buf *sql, const struct ls_ctl_layout *t);
/* Reads the rows that any of the conditions selects, each once. With a shape, it reads the values
 * too. *out is {0}, or is freed first. False: see n->error. */
bool ls_repair_rows_read(struct ls_ctl_node *n, const struct ls_ctl_layout *t,
                         const struct ls_repair_shape *shape,
                         const struct ls_repair_pieces *conditions, struct ls_repair_rows *out);
void ls_repair_rows_free(struct ls_repair_rows *rows);
/* Adds their images. False: a value does not fit its column. */
bool ls_repair_add_images(struct ls_repair_pieces *images, const struct ls_repair_shape *shape,
                          const struct ls_repair_row *rows, size_t count);

/* What a node has of one id: no row, one, or without a key several equal ones. */
struct ls_repair_copy {
    const struct ls_repair_row *at;
    size_t count;
};
bool ls_repair_copies_agree(const struct ls_repair_copy *a, const struct ls_repair_copy *b);

struct ls_repair_voters {
    size_t peers, cluster_size;
    size_t source;   /* --from; LS_REPAIR_NO_PEER: the majority of the cluster decides */
    size_t replicas; /* the last of the peers; they have no vote, and are not in cluster_size */
};

/* An id on which the nodes differ. */
struct ls_repair_case {
    const struct ls_repair_row *row;     /* any node's */
    const struct ls_repair_copy *copies; /* one for each peer */
    size_t right;                        /* a peer; LS_REPAIR_NO_PEER: there is no majority */
};

/* rows has those of each peer. */
void ls_repair_each_case(const struct ls_repair_voters *voters, const struct ls_repair_rows *rows,
                         void (*fn)(void *ctx, const struct ls_repair_case *c), void *ctx);

#endif
