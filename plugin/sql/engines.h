/* Rewords the definition of a MyISAM, Aria or MEMORY table for InnoDB. The text may be any bytes.
 * Pure functions. */
#ifndef LS_SQL_ENGINES_H
#define LS_SQL_ENGINES_H

#include "plugin/sql/lexer.h"

/* Returns "MyISAM", "Aria" or "MEMORY" for any name of these storage engines, or else NULL. */
const char *ls_engines_convertible(const char *name, size_t len);

struct ls_engines_conversion {
    char *text; /* for free(); NULL: the statement asks for none of the three */
    size_t len;
    const char *engine; /* the one that it asks for */
    bool is_like;       /* CREATE TABLE ... LIKE, which takes the engine of the other table */
};

/* For CREATE TABLE and ALTER TABLE, unless the table is created as temporary. Options that InnoDB
 * refuses or takes in another sense get their defaults. A new table loses USING HASH, and its
 * foreign keys become plain indexes, since the three engines ignore them. */
struct ls_engines_conversion ls_engines_convert(const struct ls_sql_text *text,
                                                const char *default_engine);

/* The clauses of an ALTER TABLE that converts an existing table likewise. */
#define LS_ENGINES_CLAUSES                                                                         \
    "ENGINE=InnoDB ROW_FORMAT=DEFAULT TRANSACTIONAL=DEFAULT PAGE_CHECKSUM=DEFAULT "                \
    "KEY_BLOCK_SIZE=0"

#endif
