/* See temp_server.h. */
#include "plugin/ctl/host/temp_server.h"

#include "plugin/ctl/host/argv.h"
#include "plugin/ctl/os/offspring.h"

enum ls_rc ls_temp_server_start(struct ls_temp_server *s, struct ls_child_plan plan,
                                const char *option_file, const char *const *options,
                                struct ls_error *err)
{
    LS_AUTO_BY(ls_argv_free) struct ls_argv a = {};

    ls_argv_add_all(&a, plan.argv);
    ls_argv_add(&a, "--defaults-file=%s", option_file);
    ls_argv_add_all(&a, options);
    plan.argv = a.items;
    enum ls_rc rc = ls_child_start(&plan, &s->pid, err);
    *s = (struct ls_temp_server){.pid = rc == LS_OK ? s->pid : 0};
    return rc;
}

bool ls_temp_server_runs(struct ls_temp_server *s)
{
    if (s->pid != 0 && ls_child_has_ended(s->pid, &s->succeeded)) {
        ls_offspring_kill(s->pid);
        s->pid = 0;
    }
    return s->pid != 0;
}

void ls_temp_server_kill(struct ls_temp_server *s)
{
    if (s->pid != 0) {
        ls_offspring_kill(s->pid);
        ls_child_kill(s->pid);
        s->pid = 0;
    }
}
