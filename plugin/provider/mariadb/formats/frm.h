/* Reads a table's traits, and an index's name and column types, from its .frm file. The file needs
 * no lock of the server, and its layout is the same in every release. It may be any bytes. */
#ifndef LS_PROVIDER_MARIADB_FORMATS_FRM_H
#define LS_PROVIDER_MARIADB_FORMATS_FRM_H

#include "plugin/server/constants.h"

#include "certification/traits/links.h"
#include "certification/traits/traits.h"
#include "wsrep/base/hash.h"

/* A table's AUTO_INCREMENT column. */
struct ls_id_column {
    uint8_t type;     /* the server's number; 0: the table has none */
    uint16_t offset;  /* in a row of the server */
    bool is_unique;   /* by an index on nothing else, apart from the end of a row's version */
    bool is_in_index; /* the one that was asked for */
};

struct ls_frm {
    bool has_unique; /* without a unique index the server also makes a key of each row's digest */
    bool has_index;  /* the one that was asked for, which is then `index` */
    /* DISABLE KEYS asks the storage engine to turn an index off: one that is not unique, and is
     * not the first to begin with the AUTO_INCREMENT column. */
    bool has_optional_index;
    bool has_innodb_partitions;
    uint8_t engine;              /* LS_DB_TYPE_..., also of its partitions */
    bool has_local_row_files;    /* MyISAM, Aria or CSV: its rows are local, and can be deleted */
    bool has_no_rollback;        /* those, MEMORY, MERGE or ARCHIVE */
    uint32_t traits;             /* enum ls_trait */
    unsigned row_end;            /* of a versioned table: that column, from 0 */
    uint16_t row_end_offset;     /* and its place in a row of the server */
    bool has_history_by_size;    /* PARTITION BY SYSTEM_TIME LIMIT */
    bool has_varying_default;    /* a default such as UUID(), which each node evaluates itself */
    unsigned of_defaults;        /* the LS_FN_ traits of all that its defaults call */
    uint64_t stamped;            /* the set of TIMESTAMP columns with DEFAULT NOW() or ON UPDATE */
    uint64_t restamped;          /* those of them with ON UPDATE */
    uint32_t average_row_length; /* the table option */
    uint32_t release;            /* of the server that has written the file, such as 101119 */
    unsigned index_count;
    unsigned virtual_indexes; /* those on a virtual column, or USING HASH */
    uint64_t indexed;         /* the set of stored columns that an index has (links.h) */
    uint64_t searched;        /* those that a full-text index has */
    uint64_t dated;           /* the set of columns with a date that a generated column reads */
    unsigned hash_keys;
    uint8_t
        generated[LS_COLUMNS_MAX / 8]; /* a bit for each generated column, and each key's hash */
    struct ls_index index;
    struct ls_id_column id;
    struct ls_weighted_columns texts;
};

/* Whether the bytes define a table, partitioned or not, of another storage engine than InnoDB. */
bool ls_frm_is_of_other_engine(const void *bytes, size_t size);
/* False: these bytes are no table's definition. */
bool ls_frm_parse(const void *bytes, size_t size, unsigned index_number, struct ls_frm *out);
/* Classifies a foreign key that refers to these columns of the table. Returns false if the bytes
 * are no table's definition, or if a column is missing. */
bool ls_frm_link(const void *bytes, size_t size, char *const *names, size_t count,
                 struct ls_fk_link *out);
/* Gets the number, type and collation of each named column. Returns false if the bytes are no
 * table's definition, or if a column is missing. */
bool ls_frm_columns(const void *bytes, size_t size, char *const *names, size_t count,
                    struct ls_index_part *out);

/* A member of an ENUM or SET, the default of a CHAR or VARCHAR, or the formula of a default. */
struct ls_frm_value {
    struct ls_piece bytes;
    struct ls_piece column; /* its name */
    unsigned collation;
    bool is_member;
    bool is_hex; /* a flag says that the member is stored in hexadecimal digits */
};

typedef bool ls_frm_value_test(void *ctx, const struct ls_frm_value *v);

/* Whether the bytes define a table, and each such value of it passes the test. */
bool ls_frm_all_values(const void *bytes, size_t size, ls_frm_value_test *test, void *ctx);

typedef bool ls_frm_name_test(void *ctx, struct ls_piece name);

/* Whether the bytes define a table, and the test holds for the name of one of its columns. */
bool ls_frm_any_column(const void *bytes, size_t size, ls_frm_name_test *test, void *ctx);

/* Returns the query of a view in UTF-8, for free(). NULL: the bytes define none. */
char *ls_frm_view_query(const void *bytes, size_t size);

/* Returns those of LS_TRAITS_OF_SETTINGS that a generated column with this formula has. */
uint32_t ls_frm_settings_read_by(const char *text, size_t len);

#endif
