/* See source.h. */
#include "plugin/ctl/archive/history/source.h"

#include "gcomm/log/identity.h"
#include "plugin/ctl/archive/store/catalog.h"
#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/host/node_files.h"
#include "wsrep/os/file.h"
#include "wsrep/service/service.h"

#include <stdlib.h>
#include <string.h>

struct ls_source_choice ls_source_choice;

/* A path among the server's provider options, for free(); "" if it is not set. */
static char *server_path(const struct ls_ctl_node *n, const char *option)
{
    LS_AUTO char *value = ls_ctl_provider_option(n, option);

    return value == NULL || value[0] == '\0' || value[0] == '/'
               ? ls_ctl_format("%s", value != NULL ? value : "")
               : ls_ctl_format("%s/%s", ls_ctl_variable(n, "datadir"), value);
}

static struct ls_source of_server(const struct ls_ctl_node *n)
{
    struct ls_source s = {.dir = server_path(n, "gcache.dir"),
                          .key_file = server_path(n, "log.key_file")};

    if (s.dir[0] == '\0' || !ls_identity_is_in(s.dir)) {
        free(s.dir);
        s.dir = ls_ctl_format("%s", ls_ctl_variable(n, "datadir"));
    }
    return s;
}

static struct ls_source of_option_files(void)
{
    LS_AUTO char *datadir = ls_ctl_default_datadir();

    return (struct ls_source){ls_ctl_log_dir(datadir), .key_file = ls_ctl_log_key_file(datadir)};
}

struct ls_source ls_source_of_node(const struct ls_ctl_node *n)
{
    struct ls_source s =
        n != NULL && n->mysql != NULL && ls_ctl_is_local(n) ? of_server(n) : of_option_files();

    if (ls_source_choice.key_file != NULL) {
        free(s.key_file);
        s.key_file = ls_ctl_format("%s", ls_source_choice.key_file);
    }
    return s;
}

bool ls_source_is_excerpt(void)
{
    bool is_dir = true;

    return ls_source_choice.from != NULL &&
           ls_file_is_dir(ls_source_choice.from, &is_dir, NULL) == LS_OK && !is_dir;
}

struct ls_source ls_source_find(const struct ls_ctl_node *n)
{
    const char *from = ls_source_choice.from;
    struct ls_source s = ls_source_of_node(n);

    if (ls_source_is_excerpt()) {
        free(s.dir);
        s.dir = ls_ctl_format("%s", from);
    } else if (from != NULL) {
        free(s.dir);
        s.timeline = ls_timeline_newest(from);
        s.reported = ls_timeline_reported_end(from, s.timeline);
        s.dir = s.timeline > 0 ? ls_timeline_dir(from, s.timeline) : ls_ctl_log_dir(from);
    }
    return s;
}

bool ls_source_is_bucket(void)
{
    return ls_source_choice.from != NULL && ls_bucket_is_url(ls_source_choice.from);
}

enum ls_ctl_exit ls_source_fetch(const struct ls_mirror_wish *wish, struct ls_source *out)
{
    struct ls_bucket *bucket = NULL;
    struct ls_error err = {};
    char *dir = NULL;

    *out = (struct ls_source){};
    if (ls_catalog_open(ls_source_choice.from, &bucket) != LS_CTL_OK) {
        return LS_CTL_USAGE;
    }
    enum ls_rc rc = ls_service_temp_dir(&dir, &err);
    out->mirror = ls_mirror_create(bucket, dir);
    rc = rc != LS_OK ? rc : ls_mirror_refresh(out->mirror, &err);
    if (rc != LS_OK) {
        return ls_source_fail(&err);
    }
    const char *key_file = ls_bucket_key_file(bucket);
    out->key_file = ls_ctl_format("%s", key_file != NULL ? key_file : "");
    out->timeline = ls_timeline_newest(dir);
    out->reported = ls_timeline_reported_end(dir, out->timeline);
    out->dir = ls_timeline_dir(dir, out->timeline);
    if (out->timeline > 1) {
        ls_ctl_warn("This is timeline %d, which begins after a gap or fork", out->timeline);
    }
    return ls_mirror_fetch(out->mirror, out->timeline, wish, &err) == LS_OK ? LS_CTL_OK
                                                                            : ls_source_fail(&err);
}

void ls_source_free(struct ls_source *s)
{
    ls_mirror_destroy(s->mirror);
    free(s->dir);
    free(s->key_file);
    *s = (struct ls_source){};
}

enum ls_ctl_exit ls_source_fail(const struct ls_error *err)
{
    if (err->code == LS_E_INTERRUPTED) {
        return LS_CTL_STOPPED;
    }
    return ls_ctl_fail(LS_CTL_FAILED, "Cannot read the write-set log: %s%s", err->text,
                       strstr(err->text, "Permission denied") != NULL
                           ? ". Run lockstepctl as root, or as the server's user"
                           : "");
}
