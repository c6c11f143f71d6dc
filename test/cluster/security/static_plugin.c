/* Preloaded. Gives the server the authentication plugin "reversed" as one that is linked into it,
 * as parsec is with the bundled TLS library. It takes the place of the plugin user_variables. */
#include <dlfcn.h>
#include <stddef.h>
#include <string.h>

/* The server's st_mysql_auth and st_maria_plugin. */
struct authentication {
    int version;
    const char *client_plugin;
    int (*authenticate)(void *connection, void *account);
    int (*hash)(const char *password, size_t len, char *hash, size_t *hash_len);
    void *preprocess;
};

struct declaration {
    int type;
    struct authentication *info;
    const char *name, *author, *description;
    int license;
    void *init, *deinit;
    unsigned version;
    void *status, *variables;
    const char *version_text;
    unsigned maturity;
};

static int admit_no_client(void *connection, void *account)
{
    return 0;
}

static int reverse(const char *password, size_t len, char *hash, size_t *hash_len)
{
    if (len > *hash_len) {
        return 1;
    }
    for (size_t i = 0; i < len; i++) {
        hash[i] = password[len - 1 - i];
    }
    *hash_len = len;
    return 0;
}

static struct authentication info = {0x0202, NULL, admit_no_client, reverse, NULL};
static struct declaration plugins[2] = {{.type = 7,
                                         .info = &info,
                                         .name = "reversed",
                                         .author = "",
                                         .description = "",
                                         .version_text = "1.0",
                                         .maturity = 5}};

__attribute__((constructor)) static void link_plugin(void)
{
    struct declaration **list = dlsym(RTLD_DEFAULT, "mysql_optional_plugins");

    for (; list != NULL && *list != NULL; list++) {
        if ((*list)->name != NULL && strcmp((*list)->name, "user_variables") == 0) {
            *list = plugins;
        }
    }
}
