/* An operator's mistakes at one of three nodes, and copies of two on further machines. The other
 * nodes are then restarted in turn. Or one node is restored from a backup. The oracles are
 * "erased", "serves", "copies", "second" and "returns". */
#include "test/sim/starts/sites.h"

#define NODES 3
#define OWN_LIST ((1u << NODES) - 1)
#define STEP_US (SECOND_US / 5)
#define PATIENCE_STEPS 150
#define WAIT_STEPS 12 /* for a node that may have to wait for ever */

struct day {
    struct sites *w;
    struct machine *victim, *others[NODES - 1];
    bool idle;       /* the three nodes take no more writes */
    bool bootstraps; /* the victim's flag or its gcomm:// has stayed */
};

static uint64_t draw(const struct day *d, uint64_t bound)
{
    return ls_prng_below(&d->w->rng, bound);
}

static bool is_up(const struct machine *m)
{
    return m->core != NULL && m->open && m->reported;
}

static void work(const struct day *d, uint64_t steps)
{
    for (uint64_t i = 0; i < steps; i++) {
        for (int k = d->idle ? NODES : 0; k < MACHINES; k++) {
            if (draw(d, 3) == 0) {
                process_write(&d->w->machines[k]);
            }
        }
        sites_run(d->w, STEP_US);
    }
    commits_check(d->w);
}

/* Waits until these machines are voters that take writes. */
static bool come_up(const struct day *d, unsigned set, int steps)
{
    for (;; sites_run(d->w, STEP_US)) {
        bool up = true;

        for (int i = 0; i < MACHINES; i++) {
            const struct machine *m = &d->w->machines[i];
            up = up && ((set >> i & 1) == 0 || (is_up(m) && process_is_voter(m, m)));
        }
        if (up || steps-- == 0) {
            return up;
        }
    }
}

static unsigned bit(const struct machine *m)
{
    return 1u << m->address;
}

static void end(const struct day *d, struct machine *m)
{
    (draw(d, 2) == 0 ? process_stop : process_kill)(m);
}

/* ---- the mistakes ---- */

static void empty_disk(struct machine *m)
{
    const uint64_t name = m->name;

    commits_discard(m);
    operators_wipe(m);
    m->name = name;
}

static void remove_grastate(struct machine *m)
{
    commits_discard(m);
    m->v.saved = LS_SAVED_MISSING;
    m->v.clean = m->v.unsafe = false;
}

static void mark_safe(struct machine *m)
{
    m->v.zeroed = m->v.zeroed || m->v.saved >= LS_SAVED_MISSING;
    m->v.saved = LS_SAVED_OTHER;
    m->v.unsafe = false;
}

/* As on a node that was voted out. */
static void zero_grastate(struct machine *m)
{
    remove_grastate(m);
    mark_safe(m);
}

static void clone_disk(const struct day *d, struct machine *to, const struct machine *from)
{
    commits_discard(to);
    operators_copy_volume(&to->v, &from->v);
    to->v.inode += draw(d, 2);
}

static void make_mistake(struct day *d)
{
    static const struct {
        const char *text;
        void (*act)(struct machine *m);
    } simple[] = {
        {"loses grastate.dat", remove_grastate},
        {"is marked safe to bootstrap", mark_safe},
        {"gets a safe grastate.dat without a position", zero_grastate},
        {"gets an empty disk", empty_disk},
    };
    const uint64_t choice = draw(d, sizeof(simple) / sizeof(simple[0]) + 1);

    if (choice < sizeof(simple) / sizeof(simple[0])) {
        sites_trace(d->victim, "--- %s", simple[choice].text);
        simple[choice].act(d->victim);
    } else {
        sites_trace(d->victim, "--- gets a clone of another node's disk");
        clone_disk(d, d->victim, d->others[draw(d, NODES - 1)]);
    }
}

static void start_wrongly(struct day *d)
{
    end(d, d->victim);
    for (uint64_t i = draw(d, 3); i > 0; i--) {
        make_mistake(d);
    }
    if (draw(d, 3) == 0) {
        mark_safe(d->victim); /* as after a refusal */
    }
    d->bootstraps = d->bootstraps || draw(d, 4) != 0;
    if (d->bootstraps && draw(d, 3) == 0) {
        d->victim->list = 0;
    }
    d->w->cut = draw(d, 2) == 0 ? bit(d->victim) : 0;
    machine_start(d->victim, d->bootstraps);
    work(d, 1 + draw(d, 8));
    d->w->cut = 0;
}

/* ---- the other nodes ---- */

/* A node that has left a primary component behind must find that again. */
static void restart_in_turn(const struct day *d, const struct ls_uuid *epoch)
{
    for (uint64_t i = 0, count = 2 + draw(d, 2); i < count; i++) {
        struct machine *m = d->others[i % 2];

        sites_trace(m, "--- restarts");
        process_stop(m);
        const struct machine *other = d->others[1 - i % 2];
        if (!is_up(other) || process_is_voter(m, other)) {
            return; /* the victim was still a voter, so the quorum is lost */
        }
        work(d, draw(d, 3));
        machine_start(m, false);
        if (!come_up(d, bit(m), PATIENCE_STEPS) ||
            !ls_uuid_equal(&process_config(m)->epoch_id, epoch)) {
            work(d, 1);
            sites_fail(d->w, "serves: machine %d does not return to its running cluster",
                       m->address);
            return;
        }
        work(d, 1);
    }
}

static void restart_anyhow(const struct day *d)
{
    for (uint64_t i = 0, count = 2 + draw(d, 2); i < count; i++) {
        struct machine *m = d->others[i % 2];

        sites_trace(m, "--- restarts");
        end(d, m);
        machine_start(m, false);
        (void)come_up(d, bit(m), WAIT_STEPS);
        work(d, draw(d, 3));
    }
}

static void play_victim(struct day *d)
{
    const struct ls_uuid epoch = process_config(d->others[0])->epoch_id;
    const bool serving = draw(d, 2) == 0;

    end(d, d->victim);
    work(d, draw(d, 12));
    for (int i = 0; i < NODES - 1 && !serving; i++) {
        end(d, d->others[i]);
    }
    if (!serving && draw(d, 2) == 0) {
        machine_start(d->others[0], false);
    }
    for (uint64_t i = 1 + draw(d, 2); i > 0; i--) {
        start_wrongly(d);
    }
    if (serving && draw(d, 3) != 0) {
        restart_in_turn(d, &epoch);
    } else {
        restart_anyhow(d);
    }
    empty_disk(d->victim);
    d->victim->list = OWN_LIST;
}

/* Copies of two running nodes keep their names, and list their own addresses too. An operator may
 * claim that they have moved, which makes them a second primary component of the same epoch. */
static void play_copies(const struct day *d)
{
    const bool claimed = draw(d, 2) == 0;
    const unsigned copies = 3u << NODES;

    d->w->cut = copies;
    for (int i = 0; i < 2; i++) {
        struct machine *m = &d->w->machines[NODES + i];

        sites_trace(m, "--- is a copy of machine %d", d->others[i]->address);
        clone_disk(d, m, d->others[i]);
        m->name = d->others[i]->name;
        m->list = OWN_LIST | copies;
        machine_start(m, false);
        if (claimed) {
            process_kill(m);
            m->confirmed = draw(d, 2) == 0;
            m->moved_here = !m->confirmed;
            machine_start(m, false);
        }
    }
    bool up = come_up(d, copies, claimed ? PATIENCE_STEPS : 2 * WAIT_STEPS);
    if (up != claimed) {
        sites_fail(d->w, up ? "copies: they form a quorum by themselves"
                            : "returns: two nodes that have moved form no quorum");
    }
    work(d, 1 + draw(d, 12));
    d->w->rivals = up ? copies : 0;
    d->w->cut = 0;
    restart_anyhow(d);
    d->w->rivals = 0;
    for (int i = NODES; i < MACHINES; i++) {
        process_stop(&d->w->machines[i]); /* it may have joined */
        empty_disk(&d->w->machines[i]);
    }
}

/* ---- a restore ---- */

static void check_one_cluster(const struct day *d, uint64_t steps)
{
    for (uint64_t i = 0; i < steps; i++) {
        work(d, 1);
        for (int a = 0; a < NODES; a++) {
            for (int b = 0; b < a; b++) {
                const struct machine *x = &d->w->machines[a], *y = &d->w->machines[b];

                if (is_up(x) && is_up(y) &&
                    !ls_uuid_equal(&process_config(x)->epoch_id, &process_config(y)->epoch_id)) {
                    sites_fail(d->w, "second: machines %d and %d run two clusters", b, a);
                }
            }
        }
    }
}

/* lockstepctl follow */
static void follow(struct machine *m)
{
    sites_trace(m, "--- is told to follow");
    process_kill(m);
    commits_discard(m);
    m->given_up = (struct ls_gtid){m->v.member_group, ls_disk_last(&m->v.disk).seqno};
    machine_start(m, false);
}

/* All nodes go down. One gets an older database, with or without its position, and is bootstrapped.
 * The other two start as they are, perhaps together with it. */
static void play_restore(const struct day *d)
{
    const struct volume backup = d->victim->v;

    work(d, 1 + draw(d, 8));
    for (int i = 0; i < NODES; i++) {
        end(d, &d->w->machines[i]);
    }
    empty_disk(d->victim);
    d->victim->v.disk.db = backup.disk.db;
    d->victim->v.group = backup.group;
    d->victim->v.saved = draw(d, 2) == 0 ? LS_SAVED_MISSING : LS_SAVED_OTHER;
    machine_start(d->victim, true);
    work(d, 1 + draw(d, 8));
    const bool together = draw(d, 3) == 0;
    if (together) {
        end(d, d->victim);
    }
    for (int i = 0; i < NODES; i++) {
        machine_start(&d->w->machines[i], false);
    }
    check_one_cluster(d, 5 * WAIT_STEPS);
    if (!is_up(d->victim) || draw(d, 2) == 0) {
        process_stop(d->victim);
        empty_disk(d->victim);
        return; /* the other way out */
    }
    const struct ls_uuid epoch = process_config(d->victim)->epoch_id;
    for (int i = 0; i < NODES - 1; i++) {
        if (!is_up(d->others[i])) {
            follow(d->others[i]);
        }
        check_one_cluster(d, draw(d, WAIT_STEPS));
    }
    if (!come_up(d, OWN_LIST, PATIENCE_STEPS) ||
        !ls_uuid_equal(&process_config(d->others[0])->epoch_id, &epoch)) {
        sites_fail(d->w, "returns: the nodes do not follow the restored one");
    }
}

/* ---- the end of the day ---- */

/* The manual's advice if the nodes do not resume by themselves. Of equal logs, it takes one that
 * has a database. */
static void recover(const struct day *d)
{
    struct machine *best = NULL;

    for (int i = 0; i < NODES; i++) {
        struct machine *m = &d->w->machines[i];

        process_kill(m);
        if (m->v.disk.db.valid && (best == NULL || process_has_newer_log(m, best))) {
            best = m;
        }
    }
    if (best != NULL) {
        sites_trace(best, "--- is recovered");
        mark_safe(best);
        machine_start(best, true);
    }
}

static void start_all(const struct day *d)
{
    for (int i = 0; i < NODES; i++) {
        machine_start(&d->w->machines[i], false);
    }
}

/* A node that has exited has named commits that only it has, and an operator must choose. */
static bool all_run(const struct day *d)
{
    return d->victim->core != NULL && d->others[0]->core != NULL && d->others[1]->core != NULL;
}

void mistakes_play(struct sites *w)
{
    struct day d = {.w = w};

    w->mistakes = true;
    for (int i = 0; i < MACHINES; i++) {
        w->machines[i] = (struct machine){.world = w, .address = i, .list = OWN_LIST};
        operators_wipe(&w->machines[i]);
    }
    const uint64_t first = draw(&d, NODES);
    d.victim = &w->machines[first];
    d.others[0] = &w->machines[(first + 1) % NODES];
    d.others[1] = &w->machines[(first + 2) % NODES];
    machine_start(&w->machines[0], true);
    start_all(&d);
    if (come_up(&d, OWN_LIST, PATIENCE_STEPS)) {
        work(&d, 3);
        d.idle = draw(&d, 4) == 0;
        const uint64_t play = draw(&d, 6);
        if (play == 0) {
            play_copies(&d);
        } else if (play == 1) {
            play_restore(&d);
        } else {
            play_victim(&d);
        }
        start_all(&d);
    } else {
        sites_fail(w, "returns: the cluster does not form");
    }
    if (w->finding[0] == '\0' && !come_up(&d, OWN_LIST, 2 * WAIT_STEPS)) {
        recover(&d);
        start_all(&d);
        w->recoveries++;
        if (!come_up(&d, OWN_LIST, PATIENCE_STEPS) && all_run(&d)) {
            sites_fail(w, "returns: a node waits after a recovery");
        }
    }
    work(&d, 1);
    operators_end(w);
}
