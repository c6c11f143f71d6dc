/* The server's structures that Lockstep reads or writes, or their beginnings. They are the same in
 * all known series. test/series compares each field with the server's source, except those whose
 * names begin with "unused". */
#ifndef LS_PROVIDER_MARIADB_SERVER_ABI_STRUCTS_H
#define LS_PROVIDER_MARIADB_SERVER_ABI_STRUCTS_H

#include "plugin/server/constants.h"

#include <stddef.h>
#include <stdint.h>

/* ---- values ---- */

/* A LEX_CSTRING */
struct ls_server_text {
    const char *str;
    size_t length;
};

/* A String */
struct ls_server_string {
    const void *charset;
    char *bytes;
    uint32_t length, capacity, extra;
    bool is_owned, is_of_thread;
};

/* A LEX_USER */
struct ls_server_account {
    struct ls_server_text user, host;
    void *login;
};

/* A MYSQL_SOCKET */
struct ls_server_socket {
    int fd;
    char is_unix, is_extra_port;
    unsigned short family;
    void *instrument;
};

/* An rpl_gtid */
struct ls_server_gtid {
    unsigned domain, server;
    unsigned long long number;
};

/* A PSI_stage_info */
struct ls_server_stage {
    unsigned key;
    const char *name;
    int flags;
};

/* A MYSQL_XID */
struct ls_server_xid {
    long format, global_size, branch_size;
    char data[128];
};

/* Space for an MDL_request. Only the server reads it. */
struct ls_server_request {
    void *unused[LS_MDL_REQUEST_WORDS_MAX];
};

/* The beginning of an MY_UCA_INFO. Each page has 256 characters with `lengths` weights each. */
struct ls_uca {
    unsigned long last_character;
    const uint8_t *lengths;
    const uint16_t *const *pages;
};

/* ---- plugins ---- */

/* The beginning of each st_mysql_sys_var */
struct ls_server_variable {
    int flags;
    const char *name;
    const void *unused[2];
    void (*update)(void *connection, void *variable, void *storage, const void *value);
};

/* A plugin's global variable */
struct ls_server_global {
    struct ls_server_variable variable;
    volatile void *value; /* SET GLOBAL changes it at any time */
};

/* A plugin's unsigned variable for each connection */
struct ls_server_setting {
    struct ls_server_variable variable;
    int offset;
    unsigned unused[4];
    unsigned *(*of)(void *connection, int offset);
};

/* A plugin's boolean for each connection */
struct ls_server_switch {
    struct ls_server_variable variable;
    int offset;
    char unused;
    char *(*of)(void *connection, int offset);
};

struct ls_server_shown;
typedef int ls_server_show(void *connection, struct ls_server_shown *out, void *buffer,
                           void *counters, int scope);

/* A SHOW_VAR, which is a status variable. A list ends with one that has no name. */
struct ls_server_shown {
    const char *name;
    union {
        const volatile void *value;
        const struct ls_server_shown *list;
        ls_server_show *function;
    };
    int type;
};

/* A SHOW_VAR that names a counter of the session */
struct ls_server_status {
    const char *name;
    size_t offset;
    int type;
};

/* An st_maria_plugin */
struct ls_server_declaration {
    int type;
    void *info;
    const char *name;
    const char *unused_texts[2];
    int unused_license;
    int (*init)(void *engine);
    void *deinit;
    unsigned unused_version;
    const struct ls_server_shown *status_variables;
    struct ls_server_variable **variables;
    const char *unused_text;
    unsigned unused_maturity;
};

/* The beginning of an st_mysql_auth */
struct ls_server_authentication {
    int version;
    void *unused[2];
    int (*hash)(const char *password, size_t len, char *hash, size_t *hash_len);
};

/* An st_mariadb_password_validation */
struct ls_server_validation {
    int version;
    int (*validate)(const struct ls_server_text *user, const struct ls_server_text *password,
                    const struct ls_server_text *host);
};

/* The beginning of an st_plugin_int */
struct ls_server_plugin {
    struct ls_server_text name;
    const struct ls_server_declaration *declaration;
    void *unused[2];
    unsigned unused_counts[4];
    void **engine;
};

/* The beginning of the encryption service of the plugin interface */
struct ls_server_encryption {
    unsigned (*latest_version)(unsigned id);
    unsigned (*get_key)(unsigned id, unsigned version, unsigned char *key, unsigned *size);
    unsigned (*context_size)(unsigned id, unsigned version);
    int (*init)(void *context, const unsigned char *key, unsigned key_size, const unsigned char *iv,
                unsigned iv_size, int flags, unsigned id, unsigned version);
    int (*update)(void *context, const unsigned char *in, unsigned size, unsigned char *out,
                  unsigned *out_size);
    int (*finish)(void *context, unsigned char *out, unsigned *out_size);
};

/* The beginning of the SQL service. Later releases only append to it. */
struct ls_sql_service {
    void *(*init)(void *client);
    void *(*connect_local)(void *client);
    const void *unused_connect;
    unsigned (*error_number)(void *client);
    const char *(*error_text)(void *client);
    int (*query)(void *client, const char *text, unsigned long len);
    const void *unused_counts[2];
    void *(*store_result)(void *client);
    void (*free_result)(void *result);
    char **(*fetch_row)(void *result);
    void (*close)(void *client);
    const void *unused_options;
    unsigned long *(*fetch_lengths)(void *result);
    const void *unused_character_set;
    unsigned (*column_count)(void *result);
};

/* ---- connections ---- */

/* The beginning of a NET */
struct ls_server_net {
    const int *vio; /* begins with its descriptor */
    const void *unused_buffer;
    const unsigned char *buffer_end;
    const void *unused_write_position;
    const unsigned char *packet; /* the last one that was read */
    int fd;
    unsigned long unused_sizes[6];
    unsigned unused_counters[6];
    const unsigned *server_status;
    unsigned char unused_flags[7];
    const void *connection;
};

/* The fields of a Statement from id to query_string */
struct ls_server_statement {
    unsigned long id;
    const void *unused[5];
    struct ls_server_text text;
};

/* What follows the message in a Diagnostics_area */
struct ls_server_diagnostics {
    uint64_t affected_rows, unused_insert_id;
    uint32_t unused_warnings, status;
    /* The first is the flag of a bulk statement. Newer releases have the status of its rows before
     * that, whose first byte is never 1. */
    uint8_t flags[2][4];
};

/* The beginning of an Open_tables_state, which is a base of the connection */
struct ls_server_open_tables {
    void *observer;    /* a Reprepare_observer, while a prepared statement is executed */
    const void *table; /* the one that was opened last */
};

/* The beginning of an Sp_caches, which is a base of the connection */
struct ls_server_routine_caches {
    unsigned long unused_version;
    const void *procedures;
};

/* An Ha_trx_info: a storage engine's part in a statement or a transaction */
struct ls_server_engine_part {
    const void *next, *engine;
    uint8_t flags;
};

/* The beginning of an Ha_data */
struct ls_server_engine_data {
    const void *own;
    struct ls_server_engine_part parts[2]; /* in the statement, and in the transaction */
};

/* A HASH */
struct ls_server_hash {
    const void *unused[12];
    const void *get_key, *unused_hash, *free;
};

/* The beginning of a user_var_entry */
struct ls_server_user_variable {
    const void *type;
    const unsigned *collation; /* a CHARSET_INFO begins with its number */
    struct ls_server_text name;
    const void *value; /* NULL: it is NULL */
    size_t size;
};

/* The beginning of a decimal_t, with its numbers of digits */
struct ls_server_decimal {
    int whole, fraction;
};

/* The beginning of a LEX */
struct ls_parsed {
    const void *functions;
    int command;
    void *const *table; /* its first TABLE_LIST, or NULL */
    const void *unused[5];
    unsigned long routine_count; /* the stored functions that it calls */
};

/* The beginning of a TABLE_LIST; table_use.h finds its names. */
struct ls_server_table_use {
    const void *unused_local;
    const struct ls_server_table_use *next; /* in the whole statement */
};

/* The beginning of an IO_CACHE */
struct ls_server_cache {
    uint64_t position, limit;
};

/* A Wsrep_gtid_server */
struct ls_server_gtid_counter {
    uint64_t unused[10]; /* the domain and server, a constant GTID, a map of waiters, a flag */
    uint64_t drawn, committed;
};

/* ---- tables ---- */

/* The beginning of a TABLE */
struct ls_server_table {
    const uintptr_t *share;
    void *handler;
    struct ls_server_table *next; /* of the session's open tables */
};

/* The beginning of a handler */
struct ls_server_handler {
    const void *functions;
    const uintptr_t *share;
    const struct ls_server_table *table;
};

/* The fields of a handler from lookup_errkey to insert_id_for_cur_row */
struct ls_server_handler_fields {
    uint32_t duplicate[2], scanned, active, read, position_size;
    uint64_t unused[4], generated;
};

/* ---- scheduled events ---- */

/* A USED_MEM */
struct ls_server_block {
    const struct ls_server_block *next;
    size_t left, size;
};

/* The beginning of an Event_creation_ctx */
struct ls_server_context {
    void *const *functions;
};

/* An Event_job_data */
struct ls_server_job {
    const void *functions;
    const struct ls_server_block *free_blocks, *used_blocks; /* its MEM_ROOT */
    const void *unused_root[6];
    struct ls_server_text db, name, definer;
    const void *unused_time_zone;
    struct ls_server_text unused_body, user, host;
    uint64_t unused_sql_mode;
    struct ls_server_context *context;
};

/* MYSQL_TIME, of the public mysql_time.h. */
struct ls_server_time {
    unsigned year, month, day, hour, minute, second;
    unsigned long microseconds;
    char is_negative;
    int type;
};

#endif
