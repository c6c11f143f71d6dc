/* Rewords the definition of a MyISAM, Aria or MEMORY table for InnoDB. The text may be any bytes.
 * Pure functions. */
#ifndef LS_SQL_ENGINES_H
#define LS_SQL_ENGINES_H

#include "plugin/sql/lexer.h"

/* Returns "MyISAM", "Aria" or "MEMORY" for any name of these storage engines, or else NULL. */
const char *ls_engines_convertible(const char *name, size_t len);

/* The *label* is the table option by which a converted table is known. InnoDB ignores it, and no
 * real row is that long. As part of the definition it follows the table into every copy, dump and
 * binary log. */
#define LS_ENGINES_LABEL_NUMBER 1266000000U
#define LS_ENGINES_LABEL_TEXT "1266000000"
#define LS_ENGINES_LABEL "AVG_ROW_LENGTH=" LS_ENGINES_LABEL_TEXT
#define LS_ENGINES_NO_LABEL "AVG_ROW_LENGTH=0"

#define LS_ENGINES_NAME_SIZE 32

struct ls_engines_conversion {
    char *text; /* for free(); NULL: the statement asks for none of the three */
    size_t len;
    const char *engine;       /* the one that it asks for */
    bool is_like;             /* CREATE TABLE ... LIKE, which takes the engine of the other table */
    struct ls_sql_name model; /* that table */
    bool needs_rewording;     /* InnoDB needs more changes than the name of the table's engine */
    /* The engine that it asks for, or its start, if that is neither InnoDB nor one of the three. */
    char other[LS_ENGINES_NAME_SIZE];
};

/* Rewords a CREATE TABLE or ALTER TABLE for InnoDB, unless the table is created as temporary.
 * Options that InnoDB refuses or takes in another sense get their defaults. The table gets the
 * label, and a new one loses USING HASH. Foreign keys are left to ignored_keys.h. */
struct ls_engines_conversion ls_engines_convert(const struct ls_sql_text *text,
                                                const char *default_engine);

/* The clauses of an ALTER TABLE that converts an existing table likewise. */
#define LS_ENGINES_CLAUSES                                                                         \
    "ENGINE=InnoDB ROW_FORMAT=DEFAULT TRANSACTIONAL=DEFAULT PAGE_CHECKSUM=DEFAULT "                \
    "KEY_BLOCK_SIZE=0 " LS_ENGINES_LABEL

/* Whether a stored program's variable may give its type to a column of CREATE TABLE ... SELECT. The
 * server has put the variable's present value into the text, and that has another type. */
bool ls_engines_selects_variable(const struct ls_sql_text *text);

#endif
