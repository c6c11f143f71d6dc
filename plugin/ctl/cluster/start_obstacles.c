/* See start_obstacles.h. */
#include "plugin/ctl/cluster/start_obstacles.h"

#include "plugin/ctl/cli/option_file.h"
#include "plugin/sql/init_script.h"

#include <string.h>

static void add(json_t *obstacles, const char *problem, const char *fix)
{
    json_array_append_new(obstacles, json_pack("{s:s, s:s}", "problem", problem, "fix", fix));
}

json_t *ls_start_obstacles(const struct ls_ctl_node *n)
{
    const char *filter = ls_ctl_is_local(n) ? ls_ctl_server_filter() : NULL;
    const char *login = ls_ctl_variable(n, "init_connect");
    json_t *obstacles = json_array();

    if (filter != NULL) {
        LS_AUTO char *problem = ls_ctl_format(
            "Lockstep does not start with %s, which keeps writes on one node", filter);

        add(obstacles, problem, "Remove it from the option files of all nodes");
    }
    if (ls_init_script_find_write(&(struct ls_sql_text){login, strlen(login), 0}, true).size > 0) {
        add(obstacles,
            "Lockstep does not start with an init_connect that may write, because the server does "
            "not replicate that",
            "Remove that statement");
    }
    return obstacles;
}
