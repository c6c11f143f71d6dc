/* Looks up the symbols of symbols.h in the process that has loaded the provider. */
#include "plugin/provider/mariadb/server/abi/symbols.h"

#include "wsrep/os/process.h"
#include "wsrep/os/thread.h"

#include <dlfcn.h>
#include <limits.h>
#include <link.h>
#include <stdio.h>
#include <string.h>

constexpr size_t COUNTER_OFFSET_MAX = 65'536; /* in a session's status; an address is larger */

struct entry {
    unsigned set;
    const char *field;
    const char *symbol;
    size_t offset;
};

#define ENTRY(set, field, symbol, ...) {set, #field, symbol, offsetof(struct ls_symbols, field)},

static const struct entry entries[] = {LS_SYMBOLS(ENTRY, ENTRY)};
#define ENTRIES (sizeof(entries) / sizeof(entries[0]))

/* The entries that are used without patches. The headers that MariaDB installs for plugins declare
 * each of them, which the test unpatched_memory checks. */
static const char *const public_symbols[] = {
    "_current_thd",
    "encryption_handler",
    "get_charset",
    "get_charset_name",
    "get_charset_number",
    "get_collation_number",
    "my_charset_filename",
    "my_charset_utf8mb3_general_ci",
    "my_convert",
    "my_error",
    "my_file_total_opened",
    "my_printf_error",
    "my_thread_end",
    "my_thread_init",
    "thd_get_error_context_description",
    "thd_get_error_number",
    "thd_get_thread_id",
    "thd_gmt_sec_to_TIME",
    "thd_kill_level",
    "thd_sql_command",
    "thd_test_options",
    "thd_tx_isolation",
    "thd_wait_begin",
    "thd_wait_end",
    "wsrep_on",
    "wsrep_thd_LOCK",
    "wsrep_thd_UNLOCK",
    "wsrep_thd_client_state_str",
    "wsrep_thd_is_local",
    "wsrep_thd_transaction_id",
    "wsrep_thd_transaction_state_str",
};

/* And these: the table of mysql/service_sql.h, the public declarations of the plugins that are
 * linked into the server, a function of libsystemd, and a text that only tells a server from
 * another program that loads a provider. */
static const char *const other_symbols[] = {"sql_service_handler", "mysql_optional_plugins",
                                            "sd_notify", "server_version"};

struct ls_symbols ls_symbols;

static bool is_among(const char *symbol, const char *const *list, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (strcmp(symbol, list[i]) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_public(const struct entry *e)
{
    return is_among(e->symbol, public_symbols,
                    sizeof(public_symbols) / sizeof(public_symbols[0])) ||
           is_among(e->symbol, other_symbols, sizeof(other_symbols) / sizeof(other_symbols[0]));
}

/* A server changes to its data directory before it loads a provider. The directory that it passes
 * to the provider is wsrep_data_home_dir, which can be another. */
static const char *find_data_dir(void)
{
    static char path[PATH_MAX];

    if ((ls_symbols.version == NULL && ls_symbols.current == NULL) ||
        ls_process_directory(path, sizeof(path) - 1) == NULL) {
        return NULL;
    }
    memcpy(path + strlen(path), "/", sizeof("/"));
    return path;
}

size_t ls_symbols_size(const void *address)
{
    const ElfW(Sym) *found = NULL;
    Dl_info info;

    if (address == NULL || dladdr1(address, &info, (void **)&found, RTLD_DL_SYMENT) == 0 ||
        found == NULL) {
        return 0;
    }
    return found->st_size;
}

/* Whether com_status_vars is a whole number of entries of one type, and an empty one. */
static bool counters_have_layout(void)
{
    const struct ls_server_status *all = ls_symbols.counters;
    const size_t size = ls_symbols_size(all), count = size / sizeof(*all);
    bool ok = all != NULL && count > 1 && size % sizeof(*all) == 0 && all[count - 1].name == NULL;

    for (size_t i = 0; ok && i + 1 < count; i++) {
        ok =
            all[i].name != NULL && all[i].type == all[0].type && all[i].offset < COUNTER_OFFSET_MAX;
    }
    return ok;
}

bool ls_symbols_is_named(const void *address, const char *prefix)
{
    Dl_info info;

    return dladdr(address, &info) != 0 && info.dli_saddr == address && info.dli_sname != NULL &&
           strncmp(info.dli_sname, prefix, strlen(prefix)) == 0;
}

void ls_symbols_load(bool is_patched)
{
    static ls_mutex lock = LS_MUTEX_STATIC;
    static bool loaded, was_patched;

    ls_mutex_lock(&lock);
    if (!loaded || is_patched != was_patched) {
        for (size_t i = 0; i < ENTRIES; i++) {
            void *address = is_patched || is_public(&entries[i])
                                ? dlsym(RTLD_DEFAULT, entries[i].symbol)
                                : NULL;
            memcpy((char *)&ls_symbols + entries[i].offset, (void *)&address, sizeof(address));
        }
        if (!is_patched) {
            ls_symbols.status = ls_symbols.error_number; /* a release build gives 0 for no error */
        }
        if (ls_symbols.interrupt == NULL) {
            ls_symbols.interrupt = ls_symbols.interrupt_12;
        }
        ls_symbols.data_dir = find_data_dir();
        size_t size = ls_symbols_size((const void *)ls_symbols.read_only);
        ls_symbols.read_only_size = size > 0 && size <= sizeof(long long) ? size : 1;
        ls_symbols.replicas_lock_size = ls_symbols_size(ls_symbols.replicas_lock);
        ls_symbols.replayers_lock_size = ls_symbols_size(ls_symbols.replayers_lock);
        ls_symbols.binlog_table_size = ls_symbols_size((const void *)ls_symbols.binlog_table);
        ls_symbols.alter_table_size = ls_symbols_size((const void *)ls_symbols.alter_table);
        ls_symbols.ticket_table_size = ls_symbols_size((const void *)ls_symbols.ticket_table);
        if (!counters_have_layout()) {
            ls_symbols.counters = NULL;
        }
        loaded = true;
        was_patched = is_patched;
    }
    ls_mutex_unlock(&lock);
}

void ls_symbols_load_for_init_file(void)
{
    static const char *const fields[] = {"init_file", "take_connection", "shutting_down"};

    for (size_t i = 0; i < ENTRIES; i++) {
        if (is_among(entries[i].field, fields, sizeof(fields) / sizeof(fields[0]))) {
            void *address = dlsym(RTLD_DEFAULT, entries[i].symbol);
            memcpy((char *)&ls_symbols + entries[i].offset, (void *)&address, sizeof(address));
        }
    }
}

void *ls_symbols_load_plugin(const char *file)
{
    char path[PATH_MAX];

    if (ls_symbols.plugin_dir == NULL) {
        return NULL;
    }
    snprintf(path, sizeof(path), "%s/%s", ls_symbols.plugin_dir, file);
    void *library = dlopen(path, RTLD_NOW);
    return library != NULL ? dlsym(library, "_maria_plugin_declarations_") : NULL;
}

static bool is_found(const struct entry *e)
{
    void *address;

    memcpy((void *)&address, (const char *)&ls_symbols + e->offset, sizeof(address));
    return address != NULL;
}

/* Whether b is the name that a has since MariaDB 11 or 12. */
static bool is_renamed(const struct entry *a, const struct entry *b)
{
    size_t len = strlen(a->field);

    return strncmp(a->field, b->field, len) == 0 &&
           (strcmp(b->field + len, "_11") == 0 || strcmp(b->field + len, "_12") == 0);
}

void ls_symbols_each_missing(ls_missing_fn *fn, void *ctx)
{
    for (size_t i = 0; i < ENTRIES; i++) {
        const struct entry *e = &entries[i];
        bool found = is_found(e);
        if (i + 1 < ENTRIES && is_renamed(e, &entries[i + 1])) {
            found = is_found(&entries[++i]) || found;
        }
        if (!found && e->set != 0) {
            fn(ctx, e->symbol, e->set);
        }
    }
}
