/* Reads the option files and the command line, because the server shows neither the filters of its
 * appliers nor, without log_bin, those of its binary log. */
#include "plugin/provider/mariadb/server/startup/local_settings.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/startup/script_options.h"
#include "plugin/provider/mariadb/server/startup/start_options.h"

#include "plugin/sql/edit.h"
#include "plugin/sql/init_script.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/scope.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t NAME_SIZE = 64;
#define BINLOG_ADVICE "Remove it, and filter on the asynchronous replicas instead"

static enum ls_rc check_filters(const char *lines, struct ls_error *err)
{
    char name[NAME_SIZE];

    if (!ls_start_option_find_filter(lines, name, sizeof(name))) {
        return LS_OK;
    }
    if (strcasestr(name, "binlog") != NULL) {
        return ls_error_set(err, LS_E_INVAL,
                            "the filter %s would keep rows on this node. " BINLOG_ADVICE, name);
    }
    return ls_error_set(err, LS_E_INVAL,
                        "the filter %s would also act on the writes of the other nodes. Remove it. "
                        "To filter an asynchronous source, name its connection, and write that "
                        "name and a dot before the option",
                        name);
}

/* MariaDB 12.3 refuses this at its start, but not when SET GLOBAL wsrep_on loads the provider. Its
 * cache passes a large transaction's events to InnoDB, where it does not look for the write-set. */
static enum ls_rc check_binlog_engine(const char *lines, struct ls_error *err)
{
    char engine[NAME_SIZE] = "", log[PATH_MAX] = "";

    if (!ls_start_option_find(lines, "binlog-storage-engine", engine, sizeof(engine)) ||
        engine[0] == '\0' || !ls_start_option_find(lines, "log-bin", log, sizeof(log)) ||
        strcmp(log, "OFF") == 0) {
        return LS_OK;
    }
    return ls_error_set(err, LS_E_INVAL,
                        "binlog_storage_engine would keep rows on this node, because MariaDB "
                        "cannot replicate from a binary log in InnoDB to a cluster. Remove it");
}

/* It quotes only the first word, because the rest may hold a password. */
static enum ls_rc check_login(const char *lines, struct ls_error *err)
{
    const size_t size = strlen(lines) + sizeof("OFF");
    LS_AUTO char *text = ls_alloc(size);

    (void)ls_start_option_find(lines, "init-connect", text, size);
    const struct ls_lexer s = ls_init_script_find_write(
        &(struct ls_sql_text){text, strlen(text), 0}, ls_patches_have(LS_FOR_SAFETY));
    unsigned line = 1;

    if (s.size == 0) {
        return LS_OK;
    }
    for (const char *at = text; at < s.at; at++) {
        line += *at == '\n';
    }
    return ls_error_set(err, LS_E_INVAL,
                        "init_connect may write, by the %.*s in line %u, and the server would not "
                        "replicate that. Remove that statement. To record logins, use the plugin "
                        "server_audit",
                        s.size < NAME_SIZE && s.kind == LS_SQL_WORD ? (int)s.size : 1, s.at, line);
}

static enum ls_rc check_options(const char *lines, struct ls_error *err)
{
    LS_TRY(check_filters(lines, err));
    LS_TRY(check_binlog_engine(lines, err));
    LS_TRY(check_login(lines, err));
    if (ls_symbols.binlog_filter != NULL && ls_symbols.filters_no_db != NULL &&
        !ls_server_replicates_all_rows()) {
        return ls_error_set(
            err, LS_E_INVAL,
            "binlog_do_db or binlog_ignore_db would keep rows on this node. " BINLOG_ADVICE);
    }
    return LS_OK;
}

enum ls_rc ls_local_settings_check(char *init_file, size_t size, struct ls_error *err)
{
    struct ls_edit lines = {};

    if (!ls_server_has_tables()) {
        return LS_OK;
    }
    LS_AUTO char *command = ls_start_options_of_command();
    LS_AUTO char *files = ls_start_option_is_on(command, "no-defaults")
                              ? ls_strdup("")
                              : ls_script_options_in_files();
    if (files == NULL || command == NULL) {
        ls_warn(
            "Cannot read this server's options with my_print_defaults. Make sure that they have "
            "no replication filter, and no init_file or init_connect that writes");
    }
    const char *parts[] = {files != NULL ? files : "", "\n", command != NULL ? command : ""};
    for (size_t i = 0; i < sizeof(parts) / sizeof(parts[0]); i++) {
        ls_edit_append(&lines, parts[i], strlen(parts[i]));
    }
    (void)ls_start_option_find(lines.text, "init-file", init_file, size);
    const enum ls_rc rc = check_options(lines.text, err);
    free(lines.text);
    return rc;
}
