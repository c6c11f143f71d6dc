/* See start_settings.h. */
#include "plugin/ctl/host/start_settings.h"

#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/host/node_files.h"
#include "plugin/settings/rules.h"
#include "plugin/settings/start_file.h"

/* The provider reads its own options from the file. */
static void add_variable(void *words, const char *name, const char *value)
{
    if (!ls_shared_is_option(name)) {
        ls_argv_add(words, LS_SHARED_ARGUMENT, name, value);
    }
}

void ls_start_settings_add(struct ls_argv *words, const char *datadir)
{
    LS_AUTO char *home = ls_ctl_server_setting("wsrep-data-home-dir");
    LS_AUTO char *usual = home == NULL && datadir == NULL ? ls_ctl_default_datadir() : NULL;

    ls_shared_file_each(home != NULL      ? home
                        : datadir != NULL ? datadir
                                          : usual,
                        add_variable, words);
}
