/* Two plugins whose session variables imitate those of other plugins and series.
 *
 * `current` has several hundred, one whose name is a keyword, and one that takes no value.
 * `imitation` gives the server variables without a plugin's prefix: such a keyword, such a refusing
 * one, and `path` as MariaDB 12 has it. It cannot be uninstalled. Each assignment of a text is
 * logged, with the number of its statement's command. */
#define MYSQL_DYNAMIC_PLUGIN
#include <mysql/plugin.h>
#include <mysql_version.h>
#include <stdio.h>
#include <string.h>

#define MANY 400

/* The beginning of the server's sys_var. */
struct variable {
    void *functions, *next;
    const char *name;
    size_t length;
};

struct variable *find_variable(const char *name,
                               size_t length) __asm__("_Z19intern_find_sys_varPKcm");
int add_variables(struct variable *first) __asm__("_Z23mysql_add_sys_var_chainP7sys_var");
int remove_variables(struct variable *first) __asm__("_Z23mysql_del_sys_var_chainP7sys_var");

static int take_text(MYSQL_THD thd, struct st_mysql_sys_var *variable, void *save,
                     struct st_mysql_value *value)
{
    char buffer[256];
    int length = sizeof(buffer);
    const char *text = value->val_str(value, buffer, &length);

    if (text == NULL) {
        return 1;
    }
    fprintf(stderr, "Command %d assigns <%.*s>\n", thd_sql_command(thd), length, text);
    *(const char **)save =
        strndup(text, (size_t)length); /* the server copies it, and this one leaks */
    return 0;
}

static int refuse(MYSQL_THD thd, struct st_mysql_sys_var *variable, void *save,
                  struct st_mysql_value *value)
{
    return 1;
}

static MYSQL_THDVAR_INT(user, 0, "", NULL, NULL, 0, 0, 9, 0);
static MYSQL_THDVAR_INT(stubborn, 0, "", refuse, NULL, 0, 0, 9, 0);
static MYSQL_THDVAR_STR(zone, PLUGIN_VAR_MEMALLOC, "", take_text, NULL, "none");
static typeof(MYSQL_SYSVAR_NAME(user)) many[MANY];
static struct st_mysql_sys_var *of_current[MANY + 4] = {MYSQL_SYSVAR(user), MYSQL_SYSVAR(stubborn),
                                                        MYSQL_SYSVAR(zone)};

[[gnu::constructor]] static void add_many(void)
{
    static char names[MANY][8];

    for (int i = 0; i < MANY; i++) {
        snprintf(names[i], sizeof(names[i]), "v%d", i);
        many[i] = MYSQL_SYSVAR_NAME(user);
        many[i].name = names[i];
        of_current[3 + i] = (struct st_mysql_sys_var *)&many[i];
    }
}

static MYSQL_THDVAR_INT(order, 0, "", NULL, NULL, 0, 0, 9, 0);
static MYSQL_THDVAR_INT(obstinate, 0, "", refuse, NULL, 0, 0, 9, 0);
static MYSQL_THDVAR_STR(path, PLUGIN_VAR_MEMALLOC, "", take_text, NULL, NULL);
static struct st_mysql_sys_var *of_imitation[] = {MYSQL_SYSVAR(order), MYSQL_SYSVAR(obstinate),
                                                  MYSQL_SYSVAR(path), NULL};

static int drop_prefix(void *plugin)
{
    struct variable *first = find_variable("imitation_order", 0);
    const size_t prefix = strlen("imitation_");

    remove_variables(first);
    for (struct variable *v = first; v != NULL; v = v->next) {
        if (find_variable(v->name + prefix, 0) == NULL) {
            v->name += prefix;
            v->length -= prefix;
        }
    }
    return add_variables(first);
}

static int version = MYSQL_DAEMON_INTERFACE_VERSION;

#define PLUGIN(text, variables, start)                                                             \
    {.type = MYSQL_DAEMON_PLUGIN,                                                                  \
     .info = &version,                                                                             \
     .name = (text),                                                                               \
     .license = PLUGIN_LICENSE_GPL,                                                                \
     .init = (start),                                                                              \
     .system_vars = (variables),                                                                   \
     .maturity = MariaDB_PLUGIN_MATURITY_STABLE}

#ifdef IMITATION
maria_declare_plugin(imitation)
    PLUGIN("imitation", of_imitation, drop_prefix) maria_declare_plugin_end;
#else
maria_declare_plugin(current) PLUGIN("current", of_current, NULL) maria_declare_plugin_end;
#endif
