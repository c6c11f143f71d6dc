/* Two sites, each with a cluster of the same name, and operators who carry disks between them.
 *
 * The machines run gcomm/core and decide with gcomm/core/start.h. Their network is perfect, and
 * only a power cut takes the end of a log: ls-sim has the other faults. A machine's address is its
 * number, and its wsrep_cluster_address leads to those machines of its list that are in its site at
 * the time.
 */
#ifndef LS_SIM_STARTS_SITES_H
#define LS_SIM_STARTS_SITES_H

#include "gcomm/core/gate.h"
#include "test/sim/disk.h"

#define MACHINES 6
#define ALL_MACHINES ((1u << MACHINES) - 1)
#define SECOND_US INT64_C(1000000)
#define TRUTHS 65536
#define COMMITS 1024

/* Each is a mistake of the host: it withholds evidence or ignores a decision. */
enum plant {
    PLANT_NONE,
    PLANT_JOIN_ANYONE,
    PLANT_KEEP_ADDRESSES,
    PLANT_FORGET_HOME,
    PLANT_TRUST_SEQNO,
    PLANT_SKIP_VIEW,
    PLANT_NEVER_REFUSE,
    PLANT_FORGET_MACHINE,
    PLANT_TRUST_MACHINE,
    PLANT_DIAL_NO_MISSING,
    PLANT_DIAL_ALL_MISSING,
    PLANT_TRUST_AHEAD,
    PLANT_KEEP_NOTHING, /* from here on, mistakes.c must find them */
    PLANT_FORGET_HARDWARE,
    PLANT_ASK_ANY_EPOCH,
    PLANT_IGNORE_RIVAL,
    PLANT_COUNT,
};

/* All that a snapshot holds. */
struct volume {
    struct ls_disk disk; /* log, member id, vote, and the database */
    struct ls_uuid member_group, member_epoch;
    uint64_t epoch;
    struct ls_uuid stored_id; /* see ls_identity */
    struct ls_start_home home;
    struct ls_start_met met;
    int64_t paused_seqno, refused_seqno, ahead_seqno;
    struct ls_ahead ahead;
    bool rebooted;
    uint64_t inode;
    struct ls_uuid group;       /* of the database */
    uint8_t saved;              /* enum ls_start_saved */
    bool clean, unsafe, zeroed; /* grastate.dat has a seqno; safe_to_bootstrap: 0; no UUID */
    int64_t written;            /* the database's last write-set; for the oracles only */
};

struct machine {
    struct sites *world;
    int address, site;
    uint64_t name, hardware;
    char address_text[2];
    unsigned list; /* one bit for each machine */
    struct volume v;
    struct ls_gtid permit, refused; /* log.discard, and what the last refusal has named */
    struct ls_gtid given_up;        /* the mark of lockstepctl follow */
    bool confirmed, moved_here;     /* that of lockstepctl move; node.moved_to */
    bool twin;                      /* a renamed clone, which must not resume by itself */
    /* the process */
    struct ls_core *core; /* NULL: there is none */
    struct ls_start_evidence ev;
    struct ls_start_plan plan;
    struct ls_start_peers rule;
    struct ls_start_peer peers[MACHINES];
    int64_t announced_us[MACHINES];
    int64_t started_us, open_us, tell_us;
    bool abstains;
    bool welcomed, open, reported, paused, ends, has_data;
    struct ls_log_pos joined;
    uint64_t delivered, commit;
};

struct message;

/* The write-sets that databases have applied, from 1 on. */
struct commits {
    struct commit {
        uint64_t rows, payload; /* the hashes of the database after it, and of its bytes */
        unsigned before;        /* the write-set that it was applied after */
        int64_t seqno;
        unsigned quorum;             /* 0: it was not acknowledged */
        unsigned holders, discarded; /* a bit for each machine */
    } items[COMMITS];
    unsigned count;
};

struct sites {
    struct ls_prng rng;
    int64_t now_us;
    enum plant plant;
    bool verbose;
    unsigned reused; /* a bit for each address that has gone from one site to the other */
    bool clones_met; /* through such an address */
    bool mistakes;   /* mistakes.c plays: a bootstrap probes, and commits are recorded */
    unsigned cut;    /* these machines make no connection with the rest */
    unsigned rivals; /* these are copies with a primary component of their own */
    struct commits commits;
    struct machine machines[MACHINES];
    struct message *queue, **queue_end;
    struct {
        uint64_t entry, data;
    } truths[TRUTHS];
    char finding[240]; /* the first; it begins with its oracle's name */
    unsigned plans[LS_START_REFUSE + 1], proven, applied, recoveries;
};

/* main.c */
void sites_fail(struct sites *w, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
void sites_trace(const struct machine *m, const char *fmt, ...)
    __attribute__((format(printf, 2, 3)));

/* machine.c: the start, as gcomm/engine/recovery.c and joining.c make it */
void machine_start(struct machine *m, bool bootstrap);
bool machine_has_member_at(struct machine *m, const struct machine *at);
bool machine_dials(struct machine *m, const struct machine *to);
uint64_t machine_name_hash(const struct machine *m);
bool machine_may_send(struct machine *m, const struct machine *to, uint8_t type);
bool machine_may_receive(struct machine *m, const struct machine *from, const struct ls_msg *msg);
void machine_update_abstention(struct machine *m);
void machine_settle(struct machine *m);

/* process.c: the core's host, the network and the database */
void process_step(struct machine *m, struct ls_event ev);
void process_kill(struct machine *m);
void process_stop(struct machine *m);
void process_write(struct machine *m);
const struct ls_config *process_config(const struct machine *m);
/* By the committed configuration of `at`, which runs. */
bool process_is_voter(const struct machine *m, const struct machine *at);
/* By epoch, then by term and index. */
bool process_has_newer_log(const struct machine *m, const struct machine *than);
void sites_run(struct sites *w, int64_t duration_us);

/* operators.c */
void operators_play(struct sites *w);
void operators_wipe(struct machine *m);
void operators_copy_volume(struct volume *to, const struct volume *from);
void operators_work(struct sites *w, int ticks);
void operators_note_dial(struct machine *m, const struct machine *to);
void operators_end(struct sites *w);

/* commits.c */
void commits_applied(struct machine *m, const struct ls_entry *e, uint64_t rows_before);
/* Before an operator discards what this machine has. */
void commits_discard(struct machine *m);
void commits_check(struct sites *w);

/* mistakes.c */
void mistakes_play(struct sites *w);

/* turnover.c */
void turnover_play(struct sites *w);

#endif
