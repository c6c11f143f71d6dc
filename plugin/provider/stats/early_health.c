/* See early_health.h. The plugin reads its own options, and ends this endpoint when the server
 * initializes it. */
#include "plugin/provider/stats/early_health.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/startup/script_options.h"
#include "plugin/provider/stats/export.h"

#include <dlfcn.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static bool tried;
static void *plugin;
static lockstep_early_health_fn serve;

/* Without patches the plugin directory is known only if an option names it. */
static void *load_plugin(void)
{
    static const char *const usual[] = {"/usr/lib/mysql/plugin", "/usr/lib64/mariadb/plugin",
                                        "/usr/lib64/mysql/plugin"};
    const char *dir = ls_symbols.plugin_dir;
    const size_t count = dir != NULL ? 1 : sizeof(usual) / sizeof(usual[0]);
    char path[PATH_MAX];
    void *found = NULL;

    for (size_t i = 0; i < count && found == NULL; i++) {
        snprintf(path, sizeof(path), "%s/lockstep_status.so", dir != NULL ? dir : usual[i]);
        found = dlopen(path, RTLD_NOW);
    }
    return found;
}

static void begin(void)
{
    char *options = ls_script_options_of_server();

    if (options != NULL && strstr(options, "lockstep-health-port=") != NULL) {
        plugin = load_plugin();
    }
    void *symbol = plugin != NULL ? dlsym(plugin, LOCKSTEP_EARLY_HEALTH_SYMBOL) : NULL;
    memcpy(&serve, &symbol, sizeof(symbol));
    if (serve != NULL) {
        serve(options);
    }
    free(options);
}

void ls_early_health_follow(bool starting)
{
    if (starting && !tried) {
        tried = true;
        begin();
    } else if (!starting && plugin != NULL) {
        if (serve != NULL) {
            serve(NULL);
        }
        dlclose(plugin);
        plugin = NULL;
    }
}
