/* What runs this host's services: systemd, or the first process of our container image. A unit has
 * systemd's name under both. */
#ifndef LS_CTL_HOST_SUPERVISOR_H
#define LS_CTL_HOST_SUPERVISOR_H

#include "plugin/ctl/cli/command.h"
#include "wsrep/base/error.h"

enum ls_unit_verb {
    LS_UNIT_START,
    LS_UNIT_STOP,
    LS_UNIT_RESTART,
    LS_UNIT_RELOAD,
    LS_UNIT_ENABLE,   /* it starts with the host */
    LS_UNIT_TURN_ON,  /* enable and start */
    LS_UNIT_TURN_OFF, /* disable and stop */
    LS_UNIT_RESCAN,   /* the definitions of units have changed */
    LS_UNIT_IS_ACTIVE,
    LS_UNIT_IS_ENABLED,
    LS_UNIT_VERBS
};

struct ls_supervisor {
    const char *program;              /* takes --quiet, a verb and units */
    const char *verbs[LS_UNIT_VERBS]; /* NULL: there is nothing to do */
    const char *bootstrap;            /* starts the server with --wsrep-new-cluster, and waits */
    const char *journal;              /* shows a unit's log; NULL: all share the host's output */
    const char *settings_dir;         /* outlasts the host; NULL: /etc does */
    bool needs_root;
};

/* NULL: this host has none. */
const struct ls_supervisor *ls_supervisor(void);
bool ls_supervisor_is_container(void);

/* units: separated by spaces. Without a supervisor it does nothing. */
enum ls_rc ls_supervisor_do(enum ls_unit_verb verb, const char *units, struct ls_error *err);
/* For the verbs that are questions. Without a supervisor the answer is no. */
bool ls_supervisor_says(enum ls_unit_verb question, const char *unit);

/* The commands that an operator types; without a supervisor, those of systemd. The first is for
 * free(). */
char *ls_supervisor_command(enum ls_unit_verb verb, const char *units);
const char *ls_supervisor_bootstrap_command(void);

/* Refuses a command that sets a machine up, in a container. */
enum ls_ctl_exit ls_supervisor_need_machine(void);
/* Warns if settings_dir is on no volume. */
void ls_supervisor_warn_of_lost_settings(void);

#endif
