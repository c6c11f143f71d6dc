/* What keeps an ALTER TABLE from giving the same rows on all nodes, and the statements that remove
 * that. Nodes have equal rows and definitions, but each has its own AUTO_INCREMENT counters, its
 * own random numbers, and its own order of the rows of a table without a key. Of a table
 * that is not InnoDB, it even has its own rows. Pure functions; all texts are UTF-8. */
#ifndef LS_PROVIDER_DDL_RULES_EXISTING_ROWS_H
#define LS_PROVIDER_DDL_RULES_EXISTING_ROWS_H

#include "plugin/sql/clauses.h"
#include "plugin/sql/statement.h"

/* A virtual column that a table has while it is being sorted. */
#define LS_EXISTING_ROWS_SORT_COLUMN "lockstep_sort"

struct ls_column_facts {
    char name[LS_TABLE_NAME_SIZE];
    char type[16]; /* its first word, such as "int" */
    bool generated, counts;
};

struct ls_table_facts {
    struct ls_table_name name;
    bool is_innodb;       /* false also if it does not exist */
    bool is_local;        /* it has another storage engine */
    bool enforces_innodb; /* the session takes any ENGINE for InnoDB */
    bool is_versioned;
    bool hides_period; /* it is versioned by row_start and row_end, which are not among the columns
                        */
    bool has_key;      /* primary, or a unique one that InnoDB stores the rows by */
    uint64_t counter;  /* this node's next AUTO_INCREMENT value */
    struct ls_column_facts *columns;
    size_t column_count;
};

/* NULL: it has none of that name. */
const struct ls_column_facts *ls_existing_rows_column(const struct ls_table_facts *t,
                                                      const char *name);

/* All but the first matter only if the table has rows. */
struct ls_needs {
    bool rows;        /* equal rows, which replication does not ensure: the table becomes InnoDB */
    bool takes_start; /* it numbers rows, and does not say from where */
    bool counter;     /* the table option AUTO_INCREMENT */
    bool seeds;       /* for RAND(), and ALGORITHM=COPY */
    bool order;       /* one order of the rows, */
    char gaps[LS_TABLE_NAME_SIZE];     /* or, unless "", only if this column has zeros or NULLs */
    char numbered[LS_TABLE_NAME_SIZE]; /* an existing column that gets AUTO_INCREMENT, or "" */
    const char *source;                /* nothing helps: a default calls this; NULL: none does */
    bool source_is_time;
    char column[LS_TABLE_NAME_SIZE]; /* that of `source`, or else of `seeds` */
};

/* False if the statement needs nothing, whatever its table is like. shares_time: appliers adopt
 * the statement's time. */
bool ls_existing_rows_may_need(const struct ls_sql_text *text, bool shares_time);
struct ls_needs ls_existing_rows_needs(const struct ls_sql_text *text,
                                       const struct ls_table_facts *t, bool shares_time);

/* The statement with the counter and the seeds that it needs, for free(). It may be in any
 * character set. What it says itself overrides them. */
char *ls_existing_rows_complete(const struct ls_sql_text *text, const struct ls_needs *needs,
                                uint64_t counter, uint64_t random, size_t *len);

/* These are for free(), and mean the same under any sql_mode. */
/* The two statements that sort a table without a key, and leave its definition as it is. */
char *ls_existing_rows_sort_begin(const struct ls_table_facts *t);
char *ls_existing_rows_sort_end(const struct ls_table_facts *t, const struct ls_needs *needs);
/* Takes the first of them back. */
char *ls_existing_rows_sort_undo(const struct ls_table_name *n);
/* Returns one row if the table has any; unless gaps is "", any that would be numbered there. */
char *ls_existing_rows_rows_query(const struct ls_table_facts *t, const char *gaps);
char *ls_existing_rows_columns_query(const struct ls_table_name *n);

/* How the nodes' copies of a table compare, the gravest last. */
enum ls_copies { LS_COPIES_EQUAL, LS_COPIES_OTHER_ORDER, LS_COPIES_OTHER_ROWS, LS_COPIES_UNKNOWN };

/* The query below is this and a SELECT. */
#define LS_EXISTING_ROWS_SETTINGS                                                                  \
    "SET STATEMENT sql_mode=0, sql_big_selects=1, sql_buffer_result=0 FOR "

struct ls_copies_question {
    struct ls_table_name table;
    bool is_replicated;
    /* For free(). It returns "COUNT/ROWS:ORDER", with a digest of each that the statement needs. */
    char *query;
};

struct ls_copies_question ls_existing_rows_question(const struct ls_table_facts *t,
                                                    const struct ls_needs *needs);
/* Of two values of that query. */
enum ls_copies ls_existing_rows_compare(const char *a, const char *b);

/* Whether it is the statement of ls_existing_rows_sort_end(). The text may be any bytes. */
bool ls_existing_rows_is_sort(const char *text, size_t len);

#endif
