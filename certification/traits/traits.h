/* Describes what a table has that matters to replication. Whatever decides between a fast and a
 * slow path asks this description, and lists the traits with which the fast one is safe. */
#ifndef LS_CERT_TRAITS_TRAITS_H
#define LS_CERT_TRAITS_TRAITS_H

#include "certification/traits/index_definition.h"
#include "certification/traits/links.h"
#include "certification/traits/weighted_text.h"

enum ls_trait {
    LS_TRAIT_INNODB = 1 << 0,      /* partitioned or not */
    LS_TRAIT_PRIMARY_KEY = 1 << 1, /* or a unique index that serves as one */
    LS_TRAIT_FULLTEXT = 1 << 2,
    LS_TRAIT_OWN_DOC_ID = 1 << 3, /* a column FTS_DOC_ID, whose values must arrive in order */
    LS_TRAIT_HASH_KEY = 1 << 4,   /* a unique index USING HASH */
    /* A unique index in which equal values may have different keys: on a prefix, a generated
     * column, or a type or collation that is not known to be exact. Also more texts than `texts`
     * can list. */
    LS_TRAIT_INEXACT_KEY = 1 << 5,
    LS_TRAIT_PERIOD = 1 << 6, /* of application time */
    LS_TRAIT_VERSIONED = 1 << 7,
    LS_TRAIT_BY_TRANSACTION = 1 << 8, /* it is versioned, and by transaction ids */
    LS_TRAIT_SEQUENCE = 1 << 9,
    LS_TRAIT_VIRTUAL_INDEX = 1 << 10,    /* any index on a generated column that is not stored */
    LS_TRAIT_UNKNOWN = 1 << 11,          /* its definition cannot be read, or has something new */
    LS_TRAIT_SPATIAL = 1 << 12,          /* a SPATIAL index */
    LS_TRAIT_STORED_COLUMN = 1 << 13,    /* a generated one */
    LS_TRAIT_ZONED_COLUMN = 1 << 14,     /* a generated one that may depend on the time zone */
    LS_TRAIT_DIVIDING_COLUMN = 1 << 15,  /* one that may depend on div_precision_increment */
    LS_TRAIT_SETTING_COLUMN = 1 << 16,   /* one that may depend on any other setting */
    LS_TRAIT_COLLATING_COLUMN = 1 << 17, /* one that names a character set */
    LS_TRAIT_DATED_COLUMN = 1 << 18,     /* one that reads a column with a date */
    LS_TRAIT_PARSING_COLUMN = 1 << 19,   /* one that may take a text or a number for a date */
};

/* The traits of generated columns that may depend on a setting other than the time zone. */
#define LS_TRAITS_OF_SETTINGS                                                                      \
    (LS_TRAIT_DIVIDING_COLUMN | LS_TRAIT_SETTING_COLUMN | LS_TRAIT_COLLATING_COLUMN)

/* The traits that describe the formulas of generated columns. */
#define LS_TRAITS_OF_FORMULAS                                                                      \
    (LS_TRAIT_STORED_COLUMN | LS_TRAIT_ZONED_COLUMN | LS_TRAIT_DATED_COLUMN |                      \
     LS_TRAIT_PARSING_COLUMN | LS_TRAITS_OF_SETTINGS)

/* All zero describes a table of which nothing is known. */
struct ls_table_traits {
    uint64_t name;            /* a hash of it, the same on all nodes */
    uint32_t has;             /* enum ls_trait */
    bool is_converted;        /* from another storage engine (plugin/sql/engines.h) */
    bool has_simple_defaults; /* they call only what a simple write may (plugin/sql/simple_write.h)
                               */
    uint64_t searched;        /* the set of columns that its full-text indexes have (links.h) */
    struct ls_table_links links;
    struct ls_weighted_columns texts;
};

/* Whether the table has at least one of these traits. */
static inline bool ls_table_has(const struct ls_table_traits *t, uint32_t any_of)
{
    return (t->has & any_of) != 0;
}

/* Whether equal values of this column are known to have equal keys, apart from the texts of
 * weighted_text.h. */
bool ls_index_part_is_exact(const struct ls_index_part *part);
/* Returns the traits that a table has because of this index's columns. */
uint32_t ls_traits_of_index(const struct ls_index *index);

/* Whether the table is *plain*: the server's keys name every row that a write to this table can
 * meet, apart from the children of a row that is removed (certification/order/order.h). */
bool ls_table_is_plain(const struct ls_table_traits *t);

#endif
