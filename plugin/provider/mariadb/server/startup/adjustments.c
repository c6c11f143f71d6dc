/* See adjustments.h. */
#include "plugin/provider/mariadb/server/startup/adjustments.h"

#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/durability/recover.h"
#include "plugin/provider/mariadb/server/startup/script_options.h"
#include "plugin/provider/mariadb/server/startup/start_options.h"

#include "sst/state/upgrade_record.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

/* ---- TLS for clients ---- */

static bool has_symbols(const struct ls_symbols *s)
{
    return s->uses_tls != NULL && s->tls_key != NULL && s->tls_cert != NULL && s->tls_ca != NULL &&
           s->new_acceptor != NULL && s->free_acceptor != NULL && s->engines_up != NULL;
}

/* On MariaDB 10.11, only the options tell skip-ssl from the default. */
static bool may_be_forbidden(void)
{
    char *command = ls_start_options_of_command(), value[sizeof("OFF")];
    char *files = ls_start_option_is_on(command, "no-defaults") ? ls_strdup("")
                                                                : ls_script_options_in_files();
    const bool may_be = command == NULL || files == NULL ||
                        ls_start_option_find(command, "ssl", value, sizeof(value)) ||
                        ls_start_option_find(files, "ssl", value, sizeof(value));

    free(files);
    free(command);
    return may_be;
}

/* The server aborts its start for files that it cannot load, and may have another TLS library. */
static bool server_can_load(const char *key, const char *cert, const char *ca)
{
    constexpr unsigned long long any_version = ULLONG_MAX;
    int error = 0;
    void *acceptor =
        ls_symbols.new_acceptor(key, cert, ca, NULL, NULL, &error, NULL, NULL, any_version);

    if (acceptor != NULL) {
        ls_symbols.free_acceptor(acceptor);
    }
    return acceptor != NULL;
}

/* The server loads the files soon after it has opened its storage engines. It keeps the names for
 * FLUSH SSL, also when this library is unloaded, so they are never freed. */
void ls_client_tls_offer(const char *key, const char *cert, const char *ca)
{
    const struct ls_symbols *s = &ls_symbols;

    if (!has_symbols(s) || *s->uses_tls != 0 || ls_recover_storage_is_open() ||
        may_be_forbidden()) {
        return;
    }
    if (!server_can_load(key, cert, ca)) {
        ls_warn("The server cannot load %s and its key, so it offers its clients no TLS. Give it "
                "other files as ssl_cert and ssl_key",
                cert);
        return;
    }
    *s->tls_key = ls_strdup(key);
    *s->tls_cert = ls_strdup(cert);
    *s->tls_ca = ls_strdup(ca);
    *s->uses_tls = 1;
    ls_info("The server has no certificate of its own, so it offers its clients TLS with %s", cert);
}

/* ---- mariadb-upgrade ---- */

void ls_upgrade_after_sst(const char *data_dir)
{
    const unsigned release = ls_series_release();
    char version[sizeof("4294967295.99.99")];
    struct ls_error err;

    snprintf(version, sizeof(version), "%u.%u.%u", release / 10000, release / 100 % 100,
             release % 100);
    if (release != 0 && ls_upgrade_record_follow_sst(data_dir, version, &err) != LS_OK) {
        ls_info("Cannot record whether the system tables need mariadb-upgrade: %s. If the start "
                "script runs it, change no account until it has ended",
                err.text);
    }
}
