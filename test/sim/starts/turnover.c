/* Years in the life of one cluster whose address lists are not maintained: nodes join, are removed,
 * move and stay away, and their lists are edited at random. The oracle is "returns". */
#include "test/sim/starts/sites.h"

#define ROUNDS 24
#define PATIENCE_S 60

struct life {
    struct sites *w;
    unsigned present; /* one bit for each machine that belongs to the cluster */
    unsigned away;    /* of those, the one that is down */
};

static unsigned bit(const struct machine *m)
{
    return 1u << m->address;
}

static unsigned running(const struct life *l)
{
    return l->present & ~l->away;
}

/* NULL if the set is empty. */
static struct machine *pick(const struct life *l, unsigned set)
{
    struct machine *m = NULL;

    while ((set & ALL_MACHINES) != 0 && (m == NULL || (set & bit(m)) == 0)) {
        m = &l->w->machines[ls_prng_below(&l->w->rng, MACHINES)];
    }
    return m;
}

static const struct machine *find_waiting(const struct life *l)
{
    for (int i = 0; i < MACHINES; i++) {
        const struct machine *m = &l->w->machines[i];
        if ((running(l) & bit(m)) != 0 && !(m->open && m->reported)) {
            return m;
        }
    }
    return NULL;
}

static void start_all(const struct life *l)
{
    for (int i = 0; i < MACHINES; i++) {
        if ((running(l) & 1u << i) != 0) {
            machine_start(&l->w->machines[i], false);
        }
    }
    for (int s = 0; s < PATIENCE_S && find_waiting(l) != NULL; s++) {
        sites_run(l->w, SECOND_US);
    }
    if (find_waiting(l) != NULL) {
        sites_fail(l->w, "returns: machine %d waits", find_waiting(l)->address);
    }
    operators_work(l->w, 32);
}

static void join(struct life *l)
{
    struct machine *m = pick(l, ~l->present);

    if (m != NULL) {
        sites_trace(m, "--- joins");
        m->list = bit(pick(l, running(l)));
        l->present |= bit(m);
    }
}

/* Its list names the members that run, as `lockstepctl move` writes it. */
static void move(struct life *l, struct machine *from)
{
    struct machine *to = pick(l, ~l->present);

    if (to != NULL) {
        sites_trace(from, "--- moves to machine %d", to->address);
        process_stop(from);
        operators_copy_volume(&to->v, &from->v);
        to->name = from->name;
        to->list = running(l);
        l->present ^= bit(from) | bit(to);
        operators_wipe(from);
    }
}

static void outage(const struct life *l)
{
    for (int i = 0; i < MACHINES; i++) {
        process_kill(&l->w->machines[i]);
    }
}

static void act(struct life *l)
{
    struct machine *m = pick(l, running(l));
    bool alone = running(l) == bit(m);
    uint64_t choice = ls_prng_below(&l->w->rng, 12);

    if (choice < 3 || alone) {
        join(l);
    } else if (choice < 5) {
        sites_trace(m, "--- is removed");
        process_stop(m);
        operators_wipe(m);
        l->present &= ~bit(m);
    } else if (choice < 7) {
        m->list =
            (unsigned)ls_prng_below(&l->w->rng, ALL_MACHINES + 1) & ~(choice == 5 ? l->present : 0);
        sites_trace(m, "--- gets the list %#x", m->list);
    } else if (choice == 7) {
        move(l, m);
    } else if (choice == 8) {
        sites_trace(m, "--- restarts");
        process_stop(m);
    } else if (choice == 9 && l->away == 0) {
        sites_trace(m, "--- stays away");
        process_stop(m);
        l->away = bit(m);
    } else {
        sites_trace(m, "--- all crash");
        outage(l);
    }
}

void turnover_play(struct sites *w)
{
    struct life l = {.w = w, .present = 1};

    for (int i = 0; i < MACHINES; i++) {
        w->machines[i] = (struct machine){.world = w, .address = i};
        operators_wipe(&w->machines[i]);
    }
    machine_start(&w->machines[0], true);
    for (int round = 0; round < ROUNDS && w->finding[0] == '\0'; round++) {
        start_all(&l);
        act(&l);
    }
    start_all(&l);
    outage(&l);
    l.away = 0;
    start_all(&l);
    operators_end(w);
}
