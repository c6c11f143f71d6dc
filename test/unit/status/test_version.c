/* The status plugin in a server of another version than that of the headers it was built with: this
 * program is the server. */
#include <dlfcn.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include <my_global.h>
#include <mysql/plugin.h>

#define EXPORTED __attribute__((visibility("default")))

static struct st_mysql_storage_engine engine;
static struct st_maria_plugin built_in = {.type = MYSQL_STORAGE_ENGINE_PLUGIN, .info = &engine};

EXPORTED struct st_maria_plugin *mysql_mandatory_plugins[] = {&built_in, NULL};
EXPORTED char server_version[] = "5.7.99"; /* as the option --version leaves it */
/* The plugin is only loaded, so it calls none of these. */
EXPORTED char unused[2] __asm__("thd_calloc");
EXPORTED char never_called[2] __asm__("thd_strdup"), nor_this[2] __asm__("my_printf_error");

static int version_in(int server)
{
    engine.interface_version = server << 8;
    void *plugin = dlopen(STATUS_PLUGIN, RTLD_NOW | RTLD_LOCAL);
    assert_non_null(plugin);
    const struct st_maria_plugin *declared = dlsym(plugin, "_maria_plugin_declarations_");
    assert_non_null(declared);
    int version = *(const int *)declared->info;
    dlclose(plugin);
    return version;
}

static void test_same_series(void **state)
{
    const int server = MYSQL_VERSION_ID / 100 * 100 + 99;

    (void)state;
    assert_int_equal(version_in(server), server << 8);
}

static void test_other_series(void **state)
{
    (void)state;
    assert_int_equal(version_in(990102), MYSQL_DAEMON_INTERFACE_VERSION);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_same_series),
        cmocka_unit_test(test_other_series),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
