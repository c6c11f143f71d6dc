/* See dump.h. */
#include "plugin/ctl/cmd/migrate/dump.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/check.h"
#include "plugin/ctl/cmd/migrate/dump_file.h"
#include "plugin/ctl/schema/names.h"
#include "plugin/sql/client_script.h"
#include "plugin/sql/engines.h"
#include "plugin/sql/head.h"
#include "plugin/sql/misread.h"
#include "wsrep/base/alloc.h"

#include <inttypes.h>
#include <mysqld_error.h>
#include <string.h>

constexpr int64_t STATEMENT_US = 60'000'000;
constexpr size_t SNIFFED_BYTES = 64;
/* The write-set of narrow rows with several unique indexes has four times the size of their text.
 */
constexpr uint64_t TRANSACTION_BYTES_MAX = (uint64_t)512 << 20;

#define SERVERS_DATABASES "mysql|sys|performance_schema|information_schema"

struct replay {
    struct ls_dump_file file;
    struct ls_client_script script;
    char window[1 << 16];
    struct ls_ctl_node *n;
    struct ls_doctor d;
    json_t *kinds; /* of the findings on statements: the first of each */
    bool uses_servers_database, in_transaction;
    uint64_t known_statements, transaction_bytes;
};

/* Reports the present statement, or counts it with an earlier one of its kind. */
static void report(struct replay *r, const char *check, unsigned kind,
                   enum ls_doctor_severity severity, const char *what, const char *fix)
{
    LS_AUTO char *key = ls_ctl_format("%s %u", check, kind);
    json_t *first = json_object_get(r->kinds, key);

    if (first != NULL) {
        json_object_set_new(first, "more", json_integer(ls_ctl_json_number(first, "more", 0) + 1));
        return;
    }
    r->d.check = check;
    json_object_set(r->kinds, key,
                    ls_doctor_report(&r->d, NULL, severity, fix, "Line %" PRIu64 ": %s.",
                                     r->script.first_line, what));
}

static void add_counts(const struct replay *r)
{
    LS_EACH_JSON (f, r->d.findings) {
        const int64_t more = ls_ctl_json_number(f, "more", 0);
        LS_AUTO char *text =
            ls_ctl_format("%s The same holds for %" PRId64 " later statement%s.",
                          ls_ctl_json_get(f, "problem"), more, more > 1 ? "s" : "");

        if (more > 0) {
            json_object_set_new(f, "problem", ls_ctl_json_text(text));
        }
    }
}

static void report_unchecked(struct replay *r, unsigned kind, const char *why)
{
    LS_AUTO char *what = ls_ctl_format("This statement was not checked: %s", why);

    report(r, "unchecked", kind, LS_DOCTOR_WARNING, what,
           "Load the dump into a single server, and check that server.");
}

static void report_rejected(struct replay *r)
{
    LS_AUTO char *what =
        ls_ctl_format("MariaDB %s rejects this statement, with or without a cluster: %s",
                      ls_ctl_variable(r->n, "version"), r->n->error);

    report(r, "statement", r->n->error_number, LS_DOCTOR_ERROR, what,
           r->n->error_number == ER_UNKNOWN_COLLATION
               ? "Replace that collation throughout the dump, as by utf8mb4_unicode_520_ci, and "
                 "check again."
               : "Correct or remove it, and check again.");
}

/* Whether the failure may come from what exists only where the dump is loaded. */
static bool is_about_existence(unsigned error)
{
    return error == ER_DB_CREATE_EXISTS || error == ER_DB_DROP_EXISTS || error == ER_BAD_DB_ERROR ||
           error == ER_BAD_TABLE_ERROR || error == ER_NO_SUCH_TABLE || error == ER_NO_DB_ERROR ||
           error == ER_UNKNOWN_SEQUENCES;
}

/* The trial server has no views, routines, keys for encryption or further storage engines. */
static void define(struct replay *r, const struct ls_sql_text *text, const struct ls_statement *st)
{
    const struct ls_engines_conversion c = ls_engines_convert(text, "InnoDB");

    free(c.text);
    if (st->object.db.size > 0 && st->verb == LS_VERB_CREATE) {
        LS_AUTO char *db = ls_ctl_format("%.*s", (int)st->object.db.size, st->object.db.at);

        (void)ls_ctl_exec(r->n, "CREATE DATABASE IF NOT EXISTS %s", db);
    }
    if (r->script.size > r->script.len) {
        report_unchecked(r, ER_NET_PACKET_TOO_LARGE, "it is longer than 4 MiB");
    } else if (ls_ctl_exec(r->n, "%s", text->at)) {
        if (c.other[0] != '\0' && mysql_warning_count(r->n->mysql) > 0) {
            report_unchecked(r, ER_UNKNOWN_STORAGE_ENGINE, "its storage engine needs a plugin");
        }
    } else if (ls_sql_creates_from_query(text) || r->n->error_number == ER_UNKNOWN_STORAGE_ENGINE ||
               (r->n->error_number == ER_CANT_CREATE_TABLE && strcasestr(text->at, "ENCRYPT"))) {
        report_unchecked(r, r->n->error_number, r->n->error);
    } else if (!is_about_existence(r->n->error_number)) {
        report_rejected(r);
    }
}

/* A global setting is only parsed. Any other can fail for the lack of a function or of rows. */
static void set(struct replay *r, const struct ls_sql_text *text)
{
    LS_AUTO_BUF struct ls_ctl_buf hex = {};

    if (strcasestr(text->at, "GLOBAL") != NULL) {
        ls_ctl_buf_add(&hex, "PREPARE parsed FROM ");
        ls_ctl_buf_hex(&hex, text->at, text->len);
    }
    if (!ls_ctl_exec(r->n, "%s", hex.size > 0 ? hex.text : text->at) &&
        (r->n->error_number == ER_UNKNOWN_SYSTEM_VARIABLE ||
         r->n->error_number == ER_UNKNOWN_COLLATION)) {
        report_rejected(r);
    }
}

static bool is_among(const struct ls_lexer *name, const char *names)
{
    const struct ls_lexer bare = ls_lexer_bare(name);

    return ls_lexer_is(&bare, names);
}

static void use(struct replay *r, const struct ls_lexer *name)
{
    LS_AUTO char *db = ls_ctl_format("%.*s", (int)name->size, name->at);

    r->uses_servers_database = is_among(name, SERVERS_DATABASES);
    (void)ls_ctl_exec(r->n, "CREATE DATABASE IF NOT EXISTS %s", db);
    (void)ls_ctl_exec(r->n, "USE %s", db);
}

static void count_rows(struct replay *r)
{
    const uint64_t before = r->transaction_bytes;

    if (r->in_transaction || (r->n->mysql->server_status & SERVER_STATUS_AUTOCOMMIT) == 0) {
        r->transaction_bytes += r->script.size;
    }
    if (before <= TRANSACTION_BYTES_MAX && r->transaction_bytes > TRANSACTION_BYTES_MAX) {
        report(r, "transaction", 0, LS_DOCTOR_WARNING,
               "This transaction has over 512 MiB of text, so its write-set may exceed the limit "
               "of 2 GB",
               "Dump with --skip-no-autocommit, or see \"Load a dump with a table of over 2 GB\" "
               "in the manual.");
    }
}

static bool is_definition(const struct ls_statement *st)
{
    return (st->verb == LS_VERB_CREATE || st->verb == LS_VERB_ALTER || st->verb == LS_VERB_DROP ||
            st->verb == LS_VERB_RENAME) &&
           (st->target == LS_ON_TABLE || st->target == LS_ON_INDEX ||
            st->target == LS_ON_SEQUENCE || st->target == LS_ON_DATABASE);
}

static void replay_definition(struct replay *r, const struct ls_sql_text *text,
                              const struct ls_statement *st)
{
    const struct ls_lexer *db = st->target == LS_ON_DATABASE ? &st->object.name : &st->object.db;

    if (db->size > 0 ? !is_among(db, SERVERS_DATABASES) : !r->uses_servers_database) {
        define(r, text, st);
    } else if (st->verb == LS_VERB_CREATE && is_among(&st->object.name, "global_priv|user")) {
        report(r, "accounts", 0, LS_DOCTOR_WARNING,
               "The dump replaces all accounts of the cluster, also those that Lockstep needs",
               "After loading it, run `lockstepctl status`, which prints the command that restores "
               "them. Or dump with --ignore-database=mysql.");
    }
}

static void replay_statement(struct replay *r)
{
    const struct ls_sql_text text = {r->script.text, r->script.len,
                                     r->script.plain_backslash ? LS_MODE_NO_BACKSLASH_ESCAPES : 0};
    const struct ls_statement st = ls_statement_parse(&text);

    r->known_statements += st.verb != LS_VERB_OTHER;
    if (st.verb == LS_VERB_INSERT || st.verb == LS_VERB_REPLACE) {
        count_rows(r);
        return;
    }
    if (st.verb == LS_VERB_SET) {
        set(r, &text);
        return;
    }
    r->transaction_bytes = 0;
    r->in_transaction = ls_lexer_is(&st.at_verb, "BEGIN|START TRANSACTION");
    if (is_definition(&st)) {
        replay_definition(r, &text, &st);
    } else if (ls_lexer_is(&st.at_verb, "USE")) {
        use(r, &st.body);
    } else if (ls_lexer_is(&st.at_verb, "SOURCE|\\ .")) {
        report_unchecked(r, 0, "it includes another file");
    }
}

static enum ls_rc take_statement(struct replay *r, struct ls_error *err)
{
    replay_statement(r);
    if (r->n->mysql == NULL) {
        return ls_error_set(err, LS_E_IO, "Cannot try line %" PRIu64 " of %.200s: %.200s",
                            r->script.first_line, r->file.name, r->n->error);
    }
    r->script.plain_backslash =
        (r->n->mysql->server_status & SERVER_STATUS_NO_BACKSLASH_ESCAPES) != 0;
    return LS_OK;
}

static enum ls_rc check_is_text(const struct replay *r, size_t size, struct ls_error *err)
{
    for (size_t i = 0; i < size && i < SNIFFED_BYTES; i++) {
        if ((unsigned char)r->window[i] < '\t' || (r->window[i] > '\r' && r->window[i] < ' ')) {
            return ls_error_set(err, LS_E_INVAL,
                                "%.200s is not SQL text. If it is an archive or is compressed with "
                                "xz or bzip2, unpack it into 'lockstepctl migrate check -'. If it "
                                "is UTF-16, which the client cannot load, convert it with iconv",
                                r->file.name);
        }
    }
    return LS_OK;
}

/* The client executes a last statement that lacks its delimiter. */
static enum ls_rc finish(struct replay *r, struct ls_error *err)
{
    const bool is_open = r->script.place == LS_SCRIPT_QUOTE;

    if (r->script.size > 0 && !r->script.is_complete) {
        report(r, "end", 0, is_open ? LS_DOCTOR_ERROR : LS_DOCTOR_WARNING,
               is_open ? "The dump ends inside a quote of this statement"
                       : "The last statement lacks its delimiter",
               "If the dump was cut short, make it again.");
        LS_TRY(is_open ? LS_OK : take_statement(r, err));
    }
    add_counts(r);
    return r->known_statements > 0
               ? LS_OK
               : ls_error_set(err, LS_E_INVAL, "%.300s has no SQL statements", r->file.name);
}

/* `size` bytes are in the window already. */
static enum ls_rc replay_all(struct replay *r, size_t size, struct ls_error *err)
{
    int64_t total = 0;

    for (size_t got = 1; got > 0;) {
        size_t taken = 0;

        LS_TRY(ls_check_interrupt(err));
        LS_TRY(ls_dump_file_read(&r->file, r->window + size, sizeof(r->window) - size, &got, err));
        size += got;
        do {
            taken += ls_client_script_feed(&r->script, r->window + taken, size - taken, got == 0);
            LS_TRY(r->script.is_complete ? take_statement(r, err) : LS_OK);
        } while (r->script.is_complete);
        size -= taken;
        memmove(r->window, r->window + taken, size);
        total += (int64_t)taken;
        ls_ctl_progress(total, 0, "bytes", "Reading the dump");
    }
    return finish(r, err);
}

static bool use_unnamed(struct ls_ctl_node *n)
{
    n->timeout_us = STATEMENT_US;
    return ls_ctl_exec(n, "CREATE DATABASE IF NOT EXISTS `" LS_UNNAMED_DATABASE "`") &&
           ls_ctl_exec(n, "USE `" LS_UNNAMED_DATABASE "`");
}

static enum ls_rc replay_file(struct replay *r, const char *path, struct ls_trial_server *server,
                              struct ls_error *err)
{
    size_t size;

    LS_TRY(ls_dump_file_open(&r->file, path, err));
    LS_TRY(ls_dump_file_read(&r->file, r->window, SNIFFED_BYTES, &size, err));
    LS_TRY(check_is_text(r, size, err));
    LS_TRY(ls_trial_server_start(server, err));
    r->n = server->node;
    LS_TRY(ls_check_query(use_unnamed(r->n) && ls_ctl_exec(r->n, "SET sql_mode = DEFAULT"), r->n,
                          err));
    LS_TRY(replay_all(r, size, err));
    ls_ctl_disconnect(r->n);
    return ls_check_query(ls_ctl_connect(r->n) && use_unnamed(r->n), r->n, err);
}

enum ls_rc ls_dump_replay(const char *path, struct ls_trial_server *server, json_t *findings,
                          struct ls_error *err)
{
    LS_AUTO struct replay *r = ls_alloc(sizeof(*r));
    json_auto_t *kinds = json_object();

    r->d.findings = findings;
    r->kinds = kinds;
    const enum ls_rc rc = replay_file(r, path, server, err);
    ls_ctl_progress_end();
    ls_dump_file_close(&r->file);
    return rc;
}
