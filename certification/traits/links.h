/* Classifies a foreign key by what it refers to, and sums up those of a table in both directions.
 * A *link* is a foreign key in that classified form. */
#ifndef LS_CERT_TRAITS_LINKS_H
#define LS_CERT_TRAITS_LINKS_H

#include "certification/traits/index_definition.h"

/* What a foreign key refers to. The higher the value, the less the server's certification keys tell
 * about the parent row. */
enum ls_link_kind {
    LS_LINK_NONE,
    LS_LINK_TO_PRIMARY, /* the whole primary key: the child's key names its parent */
    LS_LINK_TO_UNIQUE,  /* at most one row matches, so the child at least locks its parent */
    LS_LINK_TO_MANY,    /* several rows may match, and the child locks only the first */
};

/* Sets of columns and of indexes have a bit for each, from 0. The last bit stands for all further
 * ones. */
#define LS_SET_ALL UINT64_MAX

/* Returns the set that has only this column or index. */
static inline uint64_t ls_set_of_number(size_t number)
{
    return UINT64_C(1) << (number < 63 ? number : 63);
}

struct ls_fk_link {
    enum ls_link_kind kind;
    uint64_t columns; /* of the parent: a change of one can concern the children */
    uint64_t indexes; /* its secondary ones, among which InnoDB has chosen */
    uint64_t exact;   /* those of them for which a reference has the bytes of the row's key */
};

/* A foreign key whose parent cannot be read. */
#define LS_FK_LINK_UNKNOWN ((struct ls_fk_link){LS_LINK_TO_MANY, LS_SET_ALL, LS_SET_ALL, 0})

struct ls_table_links {
    bool known;
    enum ls_link_kind to_parents, from_children; /* the highest kind of each direction */
    uint64_t columns, indexes, exact;            /* the sum of its children's links */
    uint32_t reached; /* enum ls_trait: the sum of all tables that its cascades can reach */
};

struct ls_link_columns {
    size_t count;
    uint16_t numbers[LS_INDEX_PARTS_MAX]; /* from 1 */
    bool is_unique;                       /* an index, and not one USING HASH or on a prefix */
    bool has_generated;                   /* the columns that a foreign key refers to */
};

struct ls_link_parent {
    uint32_t traits;  /* enum ls_trait */
    uint16_t row_end; /* of a versioned table: that column, from 1; else 0 */
    unsigned index_count;
    struct ls_link_columns indexes[LS_INDEXES_MAX];
};

/* Returns the columns of an index, and whether it keeps their whole values unique. */
struct ls_link_columns ls_link_columns_of(const struct ls_index *index);
/* Classifies a foreign key that refers to these columns of the parent. */
struct ls_fk_link ls_fk_link_of(const struct ls_link_parent *parent,
                                const struct ls_link_columns *referenced);

/* Adds a foreign key to the links of the table that is its child. */
void ls_links_add_parent(struct ls_table_links *links, const struct ls_fk_link *link);
/* Adds a foreign key to the links of the table that is its parent. */
void ls_links_add_child(struct ls_table_links *links, const struct ls_fk_link *link);

/* Whether a reference to the table's secondary index of this number can only be the key of its own
 * parent row. InnoDB numbers indexes in an order of its own, and makes a reference from all but the
 * last column of an index record, so any other may equal the key of an unrelated row. */
bool ls_links_name_parent(const struct ls_table_links *links, unsigned index_number);

#endif
