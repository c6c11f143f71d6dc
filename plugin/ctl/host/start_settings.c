/* See start_settings.h. */
#include "plugin/ctl/host/start_settings.h"

#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/host/node_files.h"
#include "plugin/ctl/host/server_options.h"
#include "plugin/settings/start_file.h"

struct gathering {
    struct ls_argv words;
    bool tries_each;
};

static void add_setting(void *gathering, const char *name, const char *value)
{
    struct gathering *g = gathering;
    LS_AUTO_BY(ls_argv_free) struct ls_argv own = {};
    char lines[LS_SHARED_ARGUMENTS_SIZE], *rest = lines;

    ls_shared_arguments(name, value, lines);
    while (rest[0] != '\0') {
        ls_argv_add(&own, "%s", strsep(&rest, "\n"));
    }
    if (own.count > 0 && !(g->tries_each && ls_setup_refuses_options(own.items))) {
        ls_argv_add_all(&g->words, own.items);
    }
}

/* The installed server may be another one than that which has taken the values, and would not start
 * with a collation or a locale that it lacks. */
void ls_start_settings_add(struct ls_argv *words, const char *datadir)
{
    LS_AUTO char *home = ls_ctl_server_setting("wsrep-data-home-dir");
    LS_AUTO char *usual = home == NULL && datadir == NULL ? ls_ctl_default_datadir() : NULL;
    const char *dir = home != NULL ? home : datadir != NULL ? datadir : usual;
    struct gathering g = {};

    ls_shared_file_each(dir, add_setting, &g);
    if (g.words.count > 0 && ls_setup_refuses_options(g.words.items) &&
        !ls_setup_refuses_options(NULL)) {
        ls_argv_free(&g.words);
        g = (struct gathering){.tries_each = true};
        ls_shared_file_each(dir, add_setting, &g);
    }
    if (g.words.count > 0) {
        ls_argv_add_all(words, g.words.items);
    }
    ls_argv_free(&g.words);
}
