/* See log_key.h. */
#include "plugin/ctl/cmd/migrate/log_key.h"

#include "plugin/ctl/host/node_secrecy.h"
#include "plugin/ctl/host/service.h"

#include <stdlib.h>
#include <string.h>

#define ADDED_OPTIONS "wsrep_provider_options=\""

/* The last line with the provider's options, or else the one that names the provider. */
struct place {
    char *path, *options;
    int line;
};

static void note_place(const struct ls_ctl_setting *s, void *ctx)
{
    struct place *p = ctx;
    const bool has_options = strcmp(s->name, "wsrep-provider-options") == 0;

    if (ls_ctl_is_server_group(s->group) && s->value != NULL &&
        (has_options || (p->options == NULL && strcmp(s->name, "wsrep-provider") == 0))) {
        free(p->path);
        free(p->options);
        *p = (struct place){ls_ctl_format("%s", s->path),
                            has_options ? ls_ctl_format("%s", s->value) : NULL, s->line};
    }
}

/* --tune may add a line with options too, somewhere else. Takes it away, and returns its value with
 * the closing quote. */
static const char *take_added_options(struct ls_option_edits *edits)
{
    for (size_t i = 0; i < edits->count; i++) {
        const char *line = edits->items[i].added[1];

        if (line != NULL && strncmp(line, ADDED_OPTIONS, strlen(ADDED_OPTIONS)) == 0) {
            edits->items[i].added[1] = NULL;
            return line + strlen(ADDED_OPTIONS);
        }
    }
    return "\"";
}

struct ls_migrate_log_key ls_migrate_log_key_plan(struct ls_option_edits *edits)
{
    struct ls_migrate_log_key key = {};
    struct place p = {};

    if (ls_setup_secrecy_log_option()[0] != '\0') {
        (void)ls_ctl_option_files_read(note_place, &p, NULL);
    }
    if (p.path == NULL) {
        return key;
    }
    LS_AUTO char *path = p.path, *options = p.options;
    const char *slash = path[0] == '/' ? strrchr(path, '/') : NULL;
    struct ls_option_edit *e = ls_option_edits_at(edits, path, p.line);

    key.path = slash != NULL ? ls_ctl_format("%.*s/lockstep-log.keys", (int)(slash - path), path)
                             : ls_ctl_format(LS_SETUP_LOG_KEYS);
    if (options != NULL) {
        const struct ls_ctl_setting s = {
            .path = path, .line = p.line, .name = "wsrep-provider-options"};

        ls_option_edits_set(
            edits, &s,
            ls_ctl_format("log.key_file=%s;%s", key.path, e->value != NULL ? e->value : options));
    } else {
        key.line =
            ls_ctl_format(ADDED_OPTIONS "log.key_file=%s;%s", key.path, take_added_options(edits));
        e->added[2] = key.line;
    }
    return key;
}

enum ls_rc ls_migrate_log_key_create(const struct ls_migrate_log_key *key, struct ls_error *err)
{
    LS_AUTO char *user = key->path != NULL ? ls_local_server_user() : NULL;

    return key->path != NULL ? ls_setup_secrecy_make_log_key(key->path, user, err) : LS_OK;
}

void ls_migrate_log_key_free(struct ls_migrate_log_key *key)
{
    free(key->path);
    free(key->line);
}
