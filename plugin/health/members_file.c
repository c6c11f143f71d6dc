/* See members_file.h. The file is written in place, because the daemon's later user may not create
 * one. A torn file is no JSON, and counts as empty. */
#include "plugin/health/members_file.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"

#include <stdlib.h>
#include <string.h>

void ls_members_file_open(struct ls_members_file *f, const char *path)
{
    *f = (struct ls_members_file){.fd = -1};
    if (path == NULL || path[0] == '\0') {
        return;
    }
    struct ls_error err;
    if (ls_file_open(path, LS_FILE_WRITE | LS_FILE_CREATE, &f->fd, &err) != LS_OK) {
        ls_warn("Cannot keep the members: %s. After a restart, the live page has no links until "
                "the server answers",
                err.text);
        return;
    }
    json_auto_t *rows = json_loadfd(f->fd, 0, NULL);
    f->saved = json_is_array(rows) ? json_dumps(rows, JSON_COMPACT) : NULL;
}

void ls_members_file_close(struct ls_members_file *f)
{
    ls_file_close(f->fd);
    free(f->saved);
}

/* Returns what rarely changes of each row, for free(); NULL if the node is alone, as it is while
 * it stops. */
static char *lasting_fields(const struct ls_health_sample *s)
{
    json_auto_t *rows = ls_health_sample_rows(s, "lockstep_member_row"), *kept = json_array();

    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);

        json_array_append_new(kept, json_pack("{s:O, s:O*, s:O*, s:O*}", "name",
                                              json_object_get(row, "name"), "self",
                                              json_object_get(row, "self"), "sql_address",
                                              json_object_get(row, "sql_address"), "health_port",
                                              json_object_get(row, "health_port")));
    }
    return json_array_size(kept) > 1 ? json_dumps(kept, JSON_COMPACT) : NULL;
}

static void ask(void *file, struct ls_health_sample *out)
{
    struct ls_members_file *f = file;

    f->server.ask(f->server.ctx, out);
    char *text = lasting_fields(out);
    if (text == NULL || (f->saved != NULL && strcmp(text, f->saved) == 0)) {
        free(text);
        return;
    }
    struct ls_error err;
    if (ls_file_write_at(f->fd, text, strlen(text), 0, "the members file", &err) != LS_OK ||
        ls_file_set_size(f->fd, strlen(text), "the members file", &err) != LS_OK) {
        ls_warn("Cannot keep the members: %s. Check that disk", err.text);
    }
    free(f->saved);
    f->saved = text;
}

struct ls_health_source ls_members_file_watch(struct ls_members_file *f,
                                              struct ls_health_source server)
{
    f->server = server;
    return f->fd < 0 ? server : (struct ls_health_source){.ask = ask, .ctx = f};
}
