/* What operators do to the two sites. They stay within the manual's limits: a member's log is never
 * put back beside the logs of later times, and a site that is cloned as a whole gets no address of
 * its original's until one of them was bootstrapped. */
#include "test/sim/starts/sites.h"

#define ROUNDS 30

/* The volumes of one site at one moment. */
struct snapshot {
    struct volume volumes[MACHINES];
    uint64_t names[MACHINES];
    int count;
};

static uint64_t draw(struct sites *w, uint64_t bound)
{
    return ls_prng_below(&w->rng, bound);
}

void operators_copy_volume(struct volume *to, const struct volume *from)
{
    ls_disk_free(&to->disk);
    *to = *from;
    ls_disk_copy(&to->disk, &from->disk);
}

void operators_wipe(struct machine *m)
{
    process_kill(m);
    ls_disk_free(&m->v.disk);
    m->v = (struct volume){.saved = LS_SAVED_MISSING, .inode = ls_prng_next(&m->world->rng)};
    ls_disk_init(&m->v.disk, UINT32_MAX);
    m->name = ls_prng_next(&m->world->rng);
    m->twin = m->confirmed = m->moved_here = false;
    m->given_up.uuid = ls_uuid_zero;
}

static void each_of_site(struct sites *w, int site, void (*act)(struct machine *m))
{
    for (int i = 0; i < MACHINES; i++) {
        if (w->machines[i].site == site) {
            act(&w->machines[i]);
        }
    }
}

/* Now and then an operator names the commits that a refusal has printed. */
static void start(struct machine *m)
{
    if (draw(m->world, 2) == 0) {
        m->permit = m->refused;
    }
    machine_start(m, false);
}

void operators_work(struct sites *w, int ticks)
{
    for (int i = 0; i < ticks; i++) {
        process_write(&w->machines[draw(w, MACHINES)]);
        sites_run(w, SECOND_US / 4);
    }
}

static struct machine *across(struct machine *m)
{
    struct machine *other;

    do {
        other = &m->world->machines[draw(m->world, MACHINES)];
    } while (other->site == m->site);
    return other;
}

static void take_snapshot(struct sites *w, int site, struct snapshot *s)
{
    s->count = 0;
    for (int i = 0; i < MACHINES; i++) {
        if (w->machines[i].site == site) {
            s->names[s->count] = w->machines[i].name;
            operators_copy_volume(&s->volumes[s->count++], &w->machines[i].v);
        }
    }
}

/* A rollback in the site where it was taken, a clone in the other, which is claimed to have moved.
 */
static void restore_snapshot(struct sites *w, int site, const struct snapshot *s)
{
    int next = 0;

    each_of_site(w, site, operators_wipe);
    for (int i = 0; i < MACHINES && next < s->count; i++) {
        if (w->machines[i].site == site) {
            w->machines[i].name = s->names[next];
            operators_copy_volume(&w->machines[i].v, &s->volumes[next++]);
            w->machines[i].moved_here = true;
        }
    }
}

/* From any node: it need not be the most advanced. */
static void bootstrap(struct machine *m)
{
    each_of_site(m->world, m->site, process_kill);
    m->permit = m->refused;
    if (m->v.disk.db.valid || ls_disk_last(&m->v.disk).index == 0) {
        machine_start(m, true);
    }
}

/* The database alone, with a grastate.dat written by hand. */
static void seed(struct machine *m, const struct volume *backup)
{
    const struct ls_database db = backup->disk.db;
    const struct ls_uuid group = backup->group;
    const int64_t written = backup->written;

    if (db.valid) {
        operators_wipe(m);
        m->v.disk.db = db;
        m->v.group = group;
        m->v.written = written;
        m->v.saved = LS_SAVED_OTHER;
    }
}

/* Into the other site, whose nodes are empty, under a new name. */
static void copy_across(struct machine *m)
{
    struct machine *to = across(m);

    if (draw(m->world, 2) == 0) {
        process_stop(m);
    }
    each_of_site(m->world, to->site, operators_wipe);
    operators_copy_volume(&to->v, &m->v);
    to->v.inode += draw(m->world, 2);
    to->twin = to->v.home.name != 0;
    start(to);
    operators_work(m->world, 12);
    to->twin = false;
    bootstrap(to);
}

/* The oracle "snapshot": the new cluster has the rows that the lock saw, and a UUID of its own. */
static void snapshot_across(struct machine *m)
{
    struct machine *to = across(m);

    if (m->core == NULL || !m->reported || !m->has_data) {
        return;
    }
    each_of_site(m->world, to->site, operators_wipe);
    m->paused = true;
    m->v.paused_seqno = m->v.disk.db.seqno;
    operators_work(m->world, 4);
    operators_copy_volume(&to->v, &m->v);
    m->paused = false;
    m->v.paused_seqno = 0;
    const struct volume locked = {.disk.db = to->v.disk.db, .group = to->v.group};
    bool settled = to->v.home.name == machine_name_hash(m) && locked.disk.db.valid;
    to->v.saved = LS_SAVED_MISSING;
    machine_start(to, true);
    sites_run(m->world, SECOND_US / 4);
    if (settled && (!to->open || to->v.disk.db.hash != locked.disk.db.hash ||
                    ls_uuid_equal(&to->v.group, &locked.group))) {
        sites_fail(m->world, "snapshot: machine %d is no new cluster of the locked rows",
                   to->address);
    }
}

static bool shares_epoch(const struct sites *w)
{
    bool shares = false;

    for (int i = 0; i < MACHINES * MACHINES; i++) {
        const struct machine *a = &w->machines[i / MACHINES];
        const struct machine *b = &w->machines[i % MACHINES];
        shares = shares || (a->site != b->site && !ls_uuid_is_zero(&a->v.member_epoch) &&
                            ls_uuid_equal(&a->v.member_epoch, &b->v.member_epoch));
    }
    return shares;
}

/* Clones that resume without a bootstrap are the same cluster to every check, and can merge once
 * one has an address that the other dials (docs/limits.md). That address may have come first. */
void operators_note_dial(struct machine *m, const struct machine *to)
{
    struct sites *w = m->world;

    w->clones_met |=
        (w->reused >> to->address & 1) != 0 && machine_has_member_at(m, to) && shares_epoch(w);
}

/* A node dies, and an empty node of the other site gets its address. Each site keeps a machine. */
static void reuse_address(struct machine *m)
{
    if (m->address >= 2 && !shares_epoch(m->world)) {
        operators_wipe(m);
        m->site = 1 - m->site;
        m->hardware++;
        m->world->reused |= 1u << m->address;
    }
}

/* After a crash that took the database's last commits, Galera is bootstrapped there. */
static void run_other_provider(struct machine *m)
{
    struct ls_database *db = &m->v.disk.db;
    const struct ls_uuid member = ls_uuid_generate(&m->world->rng);

    if (m->core == NULL || !m->reported || !m->has_data) {
        return;
    }
    m->paused = true;
    operators_work(m->world, 4);
    process_kill(m);
    db->view = (struct ls_lineage){.view = 1, .view_seqno = ++db->seqno};
    (void)ls_lineage_add_member(&db->view, &member);
    if (draw(m->world, 2) == 0) {
        db->hash++;
        m->v.written = ++db->seqno;
    }
    m->v.saved = LS_SAVED_OTHER;
}

/* Both sites resume from the same disks, so that their views have the same members and seqnos. They
 * take different writes, and a database goes from one to the other. */
static void fork_and_seed(struct machine *m, struct snapshot *s)
{
    struct sites *w = m->world;

    take_snapshot(w, m->site, s);
    for (int site = 0; site < 2; site++) {
        restore_snapshot(w, site, s);
        each_of_site(w, site, start);
    }
    sites_run(w, 8 * SECOND_US);
    operators_work(w, 12);
    seed(m, &across(m)->v);
}

/* The database has flushed commits that the log loses. A manager then bootstraps a node whose disk
 * is from before those commits or from after them, and that node takes writes. */
static void cut_power(struct machine *m)
{
    struct sites *w = m->world;
    struct machine *chosen = across(across(m));
    struct volume earlier = {};

    if (m == chosen || m->core == NULL || !m->reported || !m->has_data) {
        return;
    }
    operators_copy_volume(&earlier, &chosen->v);
    if (draw(w, 2) == 0) { /* a term that the earlier disk has not seen */
        each_of_site(w, m->site, process_kill);
        each_of_site(w, m->site, start);
        operators_work(w, 16);
    }
    uint64_t synced = ls_disk_last(&m->v.disk).index;
    operators_work(w, 6);
    each_of_site(w, m->site, process_kill);
    if (synced >= ls_disk_base(&m->v.disk).index && synced > 0) {
        ls_disk_truncate(&m->v.disk, synced + 1);
        m->v.rebooted = true;
    }
    if (draw(w, 2) == 0) {
        operators_copy_volume(&chosen->v, &earlier);
    }
    ls_disk_free(&earlier.disk);
    bootstrap(chosen);
    for (uint64_t i = draw(w, 24); i > 0; i--) {
        process_write(chosen);
        sites_run(w, SECOND_US / 20);
    }
}

/* Leaves a cluster of one. */
static void stop_site(struct machine *m)
{
    each_of_site(m->world, m->site, process_stop);
}

static void act(struct machine *m, struct snapshot *s)
{
    static const struct {
        const char *text;
        void (*act)(struct machine *m);
    } simple[] = {
        {"crashes", process_kill},
        {"stops", process_stop},
        {"stops with its site", stop_site},
        {"is to be bootstrapped", bootstrap},
        {"is copied to the other site", copy_across},
        {"is locked for a snapshot", snapshot_across},
        {"gives its address away", reuse_address},
        {"runs under another provider", run_other_provider},
        {"loses power with its site", cut_power},
    };
    const uint64_t count = sizeof(simple) / sizeof(simple[0]);
    struct sites *w = m->world;
    uint64_t choice = draw(w, count + 7);

    if (choice < count) {
        sites_trace(m, "--- %s", simple[choice].text);
        int site = m->site;
        simple[choice].act(m);
        s->count = site == m->site ? s->count : 0; /* it has the address as its site's */
    } else if (choice == count || s->count == 0) {
        sites_trace(m, "--- its site's disks are captured");
        take_snapshot(w, m->site, s);
    } else if (choice == count + 1) {
        sites_trace(m, "--- its site crashes");
        each_of_site(w, m->site, process_kill);
    } else if (choice == count + 2) {
        sites_trace(m, "--- its site gets the captured disks");
        restore_snapshot(w, m->site, s);
    } else if (choice == count + 6) {
        sites_trace(m, "--- its site forks, and it is seeded from the other side");
        fork_and_seed(m, s);
    } else {
        sites_trace(m, "--- is seeded");
        seed(m, choice == count + 3 ? &s->volumes[0] : &across(m)->v);
    }
}

void operators_end(struct sites *w)
{
    for (int i = 0; i < MACHINES; i++) {
        process_kill(&w->machines[i]);
    }
    sites_run(w, 0);
    for (int i = 0; i < MACHINES; i++) {
        ls_disk_free(&w->machines[i].v.disk);
    }
}

void operators_play(struct sites *w)
{
    static struct snapshot snapshot;

    for (int i = 0; i < MACHINES; i++) {
        w->machines[i] =
            (struct machine){.world = w, .address = i, .site = i % 2, .list = ALL_MACHINES};
        operators_wipe(&w->machines[i]);
    }
    bootstrap(&w->machines[0]);
    bootstrap(&w->machines[1]);
    for (int round = 0; round < ROUNDS && w->finding[0] == '\0'; round++) {
        each_of_site(w, 0, start);
        each_of_site(w, 1, start);
        operators_work(w, 8 + (int)draw(w, 24));
        act(&w->machines[draw(w, MACHINES)], &snapshot);
    }
    operators_end(w);
    for (int i = 0; i < MACHINES; i++) {
        ls_disk_free(&snapshot.volumes[i].disk);
    }
    snapshot.count = 0;
}
