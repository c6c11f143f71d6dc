/* Says which files the server makes durable by itself; wsrep/os/unsynced.h finds the rest. */
#include "plugin/provider/mariadb/server/durability/data_files.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/session/session.h"

#include <limits.h>
#include <stdatomic.h>
#include <string.h>

static _Atomic(struct ls_unsynced *) files;
static const volatile char *sync_frm; /* NULL: unknown */

/* InnoDB has its redo log, and fcntl() locks that closing any descriptor would release. A
 * definition may be written under its name with a tilde, and is then renamed. */
static bool server_syncs(const char *name)
{
    static const char *const definitions[] = {".frm", ".TRG", ".TRN"};
    const char *extension = strrchr(name, '.');

    if (extension == NULL) { /* no table's; InnoDB's own files may be in a subdirectory too */
        return true;
    }
    for (size_t i = 0; i < sizeof(definitions) / sizeof(definitions[0]); i++) {
        if (strncmp(extension, definitions[i], strlen(definitions[i])) == 0) {
            return sync_frm != NULL && *sync_frm != 0;
        }
    }
    return strcmp(extension, ".ibd") == 0 || strcmp(extension, ".sst") == 0;
}

void ls_data_files_watch(const char *data_dir)
{
    if (ls_server_has_tables() && atomic_load(&files) == NULL) {
        sync_frm = ls_session_sync_frm();
        atomic_store(&files, ls_unsynced_watch(data_dir, server_syncs));
    }
}

void ls_data_files_expect(const char *schema)
{
    struct ls_unsynced *u = atomic_load(&files);
    char name[NAME_MAX + 1];

    if (u != NULL && schema[0] != '\0' && ls_file_name_encode(schema, name, sizeof(name))) {
        ls_unsynced_renew(u, name);
    }
}

void ls_data_files_collect(void)
{
    struct ls_unsynced *u = atomic_load(&files);

    if (u != NULL) {
        ls_unsynced_collect(u);
    }
}

enum ls_rc ls_data_files_sync(enum ls_unsynced_scope scope, struct ls_error *err)
{
    struct ls_unsynced *u = atomic_load(&files);

    return u != NULL ? ls_unsynced_sync(u, scope, err) : LS_OK;
}

/* A CREATE TABLE ... SELECT that fails removes its definition file, and then ends its entry in the
 * DDL log. The server syncs only the latter. The next sync returns an error of these. */
void ls_data_files_before_server_sync(void)
{
    enum ls_command command = ls_session_command();

    if (command == LS_COMMAND_CREATE_TABLE) {
        (void)ls_data_files_sync(LS_UNSYNCED_REMOVED, NULL);
    } else if (command == LS_COMMAND_ALTER_TABLE || command == LS_COMMAND_MAINTAIN ||
               command == LS_COMMAND_TRUNCATE) {
        (void)ls_data_files_sync(LS_UNSYNCED_CLOSED, NULL);
    }
}
