/* See handover.h. */
#include "plugin/ctl/archive/store/handover.h"

#include "plugin/ctl/archive/bucket/bucket.h"
#include "plugin/ctl/archive/store/schedule.h"
#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/os/host.h"
#include "wsrep/os/file.h"

#include <stdlib.h>
#include <string.h>

#define STORE "archive-dir"
#define FILE_BYTES_MAX 16384
#define NAME_TRIES 100

static const struct ls_ctl_option options[] = {LS_BUCKET_OPTIONS, LS_PLAN_OPTIONS, {0}};

/* A token is not among them, because a copy would expire. */
static const struct {
    const char *option, *name;
} files[] = {
    {"archive-key-file", "archive.key"},
    {"s3-credentials-file", "archive-credentials"},
    {"s3-ca-file", "archive-ca.pem"},
};
#define FILES (sizeof(files) / sizeof(files[0]))

/* The archive has the retention, which an older value of the inviter's must not shorten. */
static bool is_passed_on(const char *name)
{
    const struct ls_ctl_option *o = options;

    while (o->name != NULL && strcmp(o->name, name) != 0) {
        o++;
    }
    return o->name != NULL && strcmp(name, "backup-keep-for") != 0;
}

static void note_setting(const struct ls_ctl_setting *s, void *values)
{
    if (ls_ctl_group_is(s->group, "lockstepctl") && s->value != NULL && is_passed_on(s->name)) {
        json_object_set_new(values, s->name, json_string(s->value));
    }
}

/* For free(); NULL unless it is a small file that can be read. */
static char *read_text(const char *path)
{
    char *text = NULL;
    size_t size;

    return ls_file_refuse_pipe(path, NULL) == LS_OK &&
                   ls_file_read_small(path, FILE_BYTES_MAX, &text, &size, NULL) == LS_OK
               ? text
               : NULL;
}

json_t *ls_handover_describe(void)
{
    json_t *values = json_object(), *texts = json_object();
    LS_AUTO char *store = ls_store_configured();

    if (store != NULL) {
        json_object_set_new(values, STORE, json_string(store));
        (void)ls_ctl_option_files_read(note_setting, values, NULL);
    }
    for (size_t i = 0; i < FILES; i++) {
        LS_AUTO char *text = read_text(ls_ctl_json_get(values, files[i].option));

        json_object_set_new(texts, files[i].option, text != NULL ? json_string(text) : NULL);
    }
    return json_pack("{s:o, s:o}", "options", values, "files", texts);
}

static bool has_text(const char *path, const char *wanted)
{
    LS_AUTO char *text = read_text(path);

    return text != NULL && strcmp(text, wanted) == 0;
}

/* A file of that name may have the only key of another archive. */
static enum ls_rc store_file(const char *dir, const char *name, const char *user, const char *text,
                             json_t *path_out, struct ls_error *err)
{
    LS_TRY(ls_host_make_dir(dir, 0755, NULL, err));
    for (int i = 1; i <= NAME_TRIES; i++) {
        LS_AUTO char *path =
            i == 1 ? ls_ctl_format("%s/%s", dir, name) : ls_ctl_format("%s/%s.%d", dir, name, i);

        if (!ls_file_exists(path) || has_text(path, text)) {
            json_string_set(path_out, path);
            return ls_host_put_file(path, 0600, user, text, err);
        }
    }
    return ls_error_set(err, LS_E_EXISTS, "%s has too many files named %s", dir, name);
}

enum ls_rc ls_handover_accept(const json_t *handover, const char *dir, const char *user,
                              json_t *arguments, struct ls_error *err)
{
    json_auto_t *values = json_deep_copy(json_object_get(handover, "options"));
    const char *store = ls_ctl_json_get(values, STORE), *name;
    json_t *value;

    if (store[0] != '/' && !ls_bucket_is_url(store)) {
        return LS_OK;
    }
    for (size_t i = 0; i < FILES; i++) {
        const char *text = ls_ctl_json_get(json_object_get(handover, "files"), files[i].option);

        if (text[0] != '\0' && !has_text(ls_ctl_json_get(values, files[i].option), text)) {
            LS_TRY(store_file(dir, files[i].name, user, text,
                              json_object_get(values, files[i].option), err));
        }
    }
    json_array_append_new(arguments, json_string(store));
    json_object_foreach(values, name, value)
    {
        if (is_passed_on(name) && json_is_string(value)) {
            json_array_append_new(arguments,
                                  json_sprintf("--%s=%s", name, json_string_value(value)));
        }
    }
    return LS_OK;
}
