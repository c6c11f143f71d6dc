/* See init_file.h. */
#include "plugin/provider/mariadb/hooks/init_file.h"

#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/sql/own_session.h"

#include "plugin/sql/init_script.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/file.h"
#include "wsrep/os/pipe.h"
#include "wsrep/os/protection.h"

#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static atomic_bool is_pending, was_synced;
static struct {
    char *text;
    size_t len;
    char *path, *pipe_path; /* the server may keep the latter for good */
    struct ls_pipe pipe;
} file;

static bool can_run(const struct ls_symbols *s)
{
    return ls_series() != NULL && ls_own_session_known() && s->init_file != NULL &&
           s->take_connection != NULL && s->begin_thread != NULL && s->end_thread != NULL;
}

/* The pipe's path has room for the file's, which replaces it later. */
static enum ls_rc divert(struct ls_error *err)
{
    const size_t padding = strlen(*ls_symbols.init_file), size = padding + 32;

    LS_TRY(ls_pipe_open(&file.pipe, err));
    file.path = ls_strdup(*ls_symbols.init_file);
    file.pipe_path = ls_alloc(size);
    memset(file.pipe_path, '/', padding);
    snprintf(file.pipe_path + padding, size - padding, "/proc/self/fd/%d", file.pipe.read_end);
    *ls_symbols.init_file = file.pipe_path;
    atomic_store(&is_pending, true);
    return LS_OK;
}

/* The server itself fails on a file that it cannot read. One that has loaded the provider by SET
 * GLOBAL is past its file. */
enum ls_rc ls_init_file_take(const char *option, struct ls_error *err)
{
    const struct ls_symbols *s = &ls_symbols;
    const char *path = s->init_file != NULL && *s->init_file != NULL ? *s->init_file : option;

    if (path[0] == '\0' || (s->current != NULL && s->current() != NULL)) {
        return LS_OK;
    }
    LS_TRY(ls_file_refuse_pipe(path, err));
    if (ls_file_read_small(path, SIZE_MAX / 2, &file.text, &file.len, NULL) != LS_OK ||
        !ls_init_script_needs_replication(&(struct ls_sql_text){file.text, file.len, 0})) {
        free(file.text);
        file.text = NULL;
        return LS_OK;
    }
    ls_symbols_load_for_init_file();
    if (can_run(s) && *s->init_file != NULL) {
        return divert(err);
    }
    return ls_error_set(err, LS_E_INVAL,
                        "init_file may write, and Lockstep cannot replicate that on this build of "
                        "MariaDB. Run its statements from a client. If they are meant for this "
                        "node alone, put SET wsrep_on=OFF; before them");
}

bool ls_init_file_is_pending(void)
{
    return atomic_load(&is_pending);
}

void ls_init_file_note_synced(void)
{
    atomic_store(&was_synced, true);
}

bool ls_init_file_was_synced(void)
{
    return atomic_load(&was_synced);
}

struct ls_sql_text ls_init_file_text(void)
{
    return (struct ls_sql_text){file.text, file.len, 0};
}

/* Makes @@init_file name the file again. Newer servers have moved the text to a read-only page. */
static void restore_path(void)
{
    char *shown = *ls_symbols.init_file;
    const bool was_moved = shown != file.pipe_path;
    char *last = shown + strlen(file.path);

    if (!was_moved || (ls_protection_allow_writes(shown) && ls_protection_allow_writes(last))) {
        memcpy(shown, file.path, strlen(file.path) + 1);
    }
    if (was_moved) {
        ls_protection_forbid_writes(shown);
        ls_protection_forbid_writes(last);
    }
}

bool ls_init_file_is_due(void)
{
    if (file.path != NULL && ls_pipe_was_read(&file.pipe)) {
        restore_path();
        ls_file_close(file.pipe.read_end);
        free(file.path);
        file.path = NULL;
    }
    return file.path == NULL;
}

void ls_init_file_admit_clients(void)
{
    ls_file_close(file.pipe.write_end);
    file.pipe.write_end = -1;
}

void ls_init_file_end(void)
{
    atomic_store(&is_pending, false);
    ls_init_file_admit_clients();
    free(file.text);
    file.text = NULL;
}
