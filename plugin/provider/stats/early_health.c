/* See early_health.h. The plugin reads its own options, and ends this endpoint when the server
 * initializes it. */
#include "plugin/provider/stats/early_health.h"

#include "plugin/provider/mariadb/server/script_options.h"
#include "plugin/provider/mariadb/server/symbols.h"
#include "plugin/provider/stats/export.h"

#include <dlfcn.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static bool tried;
static void *plugin;
static lockstep_early_health_fn serve;

static void begin(void)
{
    char *options = ls_symbols.plugin_dir != NULL ? ls_script_options_of_server() : NULL;
    char path[PATH_MAX];

    if (options != NULL && strstr(options, "lockstep-health-port=") != NULL) {
        snprintf(path, sizeof(path), "%s/lockstep_status.so", ls_symbols.plugin_dir);
        plugin = dlopen(path, RTLD_NOW);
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
