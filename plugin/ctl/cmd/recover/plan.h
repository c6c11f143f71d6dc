/* Decides whether and how the cluster continues from a survivor. It reads and prints nothing. */
#ifndef LS_CTL_CMD_RECOVER_PLAN_H
#define LS_CTL_CMD_RECOVER_PLAN_H

struct ls_recover_facts {
    /* The recovery source, as in `lockstepctl position`. */
    const char *name;
    const char *problem; /* the first; NULL: it has none */
    bool usable, can_vote, may_differ, superseded, sst_in_progress, former_data_kept;
    bool running, takes_sql, has_left;
    /* The survivors, by ls_ctl_survivors_assess(). */
    const char *better; /* the one with newer data; NULL: there is none */
    bool quorum, has_arbitrator;
    /* The host. */
    const char *stop_command;
    bool stops_server; /* the command itself stops one that takes no SQL */
    /* The command line. */
    bool force, keep_commits, without_arbitrator, only_mark, dry_run;
};

enum ls_recover_action {
    LS_RECOVER_REFUSE,
    LS_RECOVER_FORCE_PRIMARY, /* by SQL */
    LS_RECOVER_MARK,          /* as safe to bootstrap */
    LS_RECOVER_BOOTSTRAP,     /* mark it, and start its server */
};

/* *refusal is the message of LS_RECOVER_REFUSE, for free(); otherwise NULL. */
enum ls_recover_action ls_recover_plan(const struct ls_recover_facts *f, char **refusal);

#endif
