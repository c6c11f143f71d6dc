/* ls-trace: scripted conversations of a few cores, compared with what was expected, line by line.
 *
 * A trace file holds blocks: command lines, a line "----", the output, an empty line. Lines that
 * begin with # are comments. Commands (see README.md) feed events; every event and every action is
 * one line of output. With --update the outputs are written anew, for a person to review. */
#include "test/trace/stage.h"

#include "wsrep/base/assert.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- commands ---- */

static void submit(struct stage *s, int i, uint8_t type, const void *data, size_t size)
{
    struct node *n = &s->nodes[i];
    struct ls_event ev = {.type = LS_EV_SUBMIT};
    struct ls_blob *b = ls_blob_create(data, size);

    LS_ASSERT(n->own_count < OWN_MAX);
    ev.u.submit.id = ls_core_next_id(n->core, type, b->size);
    n->own[n->own_count++] = (struct own){.id = ev.u.submit.id, .blob = b};
    ev.u.submit.entry_type = type;
    ev.u.submit.early = type == LS_ENTRY_WRITESET;
    ev.u.submit.size = b->size;
    ev.u.submit.payload_hash = b->hash;
    ev.u.submit.payload = b->data;
    stage_turn(s, i, &ev);
}

static void submit_state(struct stage *s, int i, const char *state)
{
    struct ls_member_state m = {
        .id = stage_id_of(i), .incarnation = s->nodes[i].disk.incarnation, .state = LS_NODE_JOINED};
    uint8_t buf[64];
    struct ls_writer w = ls_writer_init(buf, sizeof(buf));

    if (strcmp(state, "SYNCED") == 0) {
        m.state = LS_NODE_SYNCED;
    } else if (strcmp(state, "DESYNCED") == 0) {
        m.state = LS_NODE_DONOR;
        m.desynced = 1;
    }
    LS_ASSERT(ls_member_state_encode(&m, &w));
    submit(s, i, LS_ENTRY_STATE, buf, (size_t)(w.pos - buf));
}

/* TCP needs both ways. */
static bool is_cut(const struct stage *s, int a, int b)
{
    return s->nodes[a].cut[b] || s->nodes[b].cut[a];
}

/* TCP sends again what is lost, and notices. */
static void tell_resent(struct stage *s, int i)
{
    for (int to = 0; to < NODES; to++) {
        if (s->nodes[i].up[to] && is_cut(s, i, to)) {
            struct ls_event ev = {.type = LS_EV_RETRANSMITTED, .u.id = stage_id_of(to)};
            stage_turn(s, i, &ev);
        }
    }
}

/* only: the one node that notices, or -1 for all. */
static void tick(struct stage *s, int only)
{
    for (int i = 0; i < NODES; i++) {
        if (s->nodes[i].running && !s->nodes[i].paused && (only < 0 || i == only)) {
            struct ls_event ev = {.type = LS_EV_TICK};
            tell_resent(s, i);
            stage_turn(s, i, &ev);
        }
    }
}

static void pass_time(struct stage *s, int64_t ms, int only)
{
    int64_t end = s->now_us + ms * 1000;

    while (s->now_us < end) {
        s->now_us += 20000;
        tick(s, only);
    }
}

/* Time passes for all, and what is said meanwhile arrives. */
static void live(struct stage *s, int64_t ms)
{
    for (int64_t t = 0; t < ms; t += 20) {
        for (int i = 0; i < 20; i++) {
            stage_hop(s);
        }
        tick(s, -1);
    }
}

static void show(struct stage *s)
{
    for (int i = 0; i < NODES; i++) {
        struct ls_core_status st;
        char leader[16] = "-";

        if (!s->nodes[i].running) {
            continue;
        }
        ls_core_get_status(s->nodes[i].core, &st);
        if (!ls_uuid_is_zero(&st.leader)) {
            snprintf(leader, sizeof(leader), "%s", stage_name_of(s, &st.leader));
        }
        stage_say(s,
                  "n%d: %s, epoch %" PRIu64 " of %u, term %" PRIu64 ", leader %s, last %" PRIu64
                  ", commit %" PRIu64 "%s%s, pending %u, staged %zu",
                  i, st.primary ? "primary" : "not primary", st.config->epoch, st.config->count,
                  st.term, leader, st.last.index, st.commit,
                  st.sure_until_us > s->now_us ? ", sure" : "", st.read_lease ? ", lease" : "",
                  st.pending, st.buffered);
    }
}

struct asker {
    const struct stage *stage;
    int node;
};

static bool reaches(void *ctx, const struct ls_uuid *id)
{
    const struct asker *a = ctx;

    for (int to = 0; to < NODES; to++) {
        struct ls_uuid other = stage_id_of(to);
        if (ls_uuid_equal(&other, id)) {
            return !is_cut(a->stage, a->node, to);
        }
    }
    return false;
}

static void show_reach(struct stage *s)
{
    for (int i = 0; i < NODES; i++) {
        struct asker asker = {.stage = s, .node = i};
        struct ls_core_status st;

        if (s->nodes[i].running) {
            ls_core_get_status(s->nodes[i].core, &st);
            stage_say(s, "n%d: backed %" PRId64 " ms ago, reaches a %s", i, st.unbacked_us / 1000,
                      ls_core_is_minority(s->nodes[i].core, reaches, &asker) ? "minority"
                                                                             : "majority");
        }
    }
}

static void show_formats(struct stage *s)
{
    for (int i = 0; i < NODES; i++) {
        struct ls_core_status st;

        if (s->nodes[i].running) {
            ls_core_get_status(s->nodes[i].core, &st);
            stage_say(s, "n%d: format %u, %u members, view %" PRId64, i, st.config->format,
                      st.config->count, st.config->view);
        }
    }
}

static void show_plans(struct stage *s)
{
    for (int i = 0; i < NODES; i++) {
        struct ls_core_status st;

        if (s->nodes[i].running) {
            ls_core_get_status(s->nodes[i].core, &st);
            const struct ls_cluster_plan *plan = &st.config->plan;
            stage_say(s, "n%d: plan %u, writer '%s', turn %s, leader %s", i, plan->version,
                      plan->writer,
                      ls_uuid_is_zero(&plan->turn) ? "free" : stage_name_of(s, &plan->turn),
                      stage_name_of(s, &st.leader));
        }
    }
}

/* Time passes for one node alone, and a long APPEND comes in all the while. */
static void arriving(struct stage *s, int i, int from, int64_t ms)
{
    int64_t end = s->now_us + ms * 1000;

    while (s->now_us < end) {
        struct ls_event ev = {.type = LS_EV_ARRIVING};
        pass_time(s, 40, i);
        ev.u.arriving.from = stage_id_of(from);
        ev.u.arriving.type = LS_MSG_APPEND;
        stage_turn(s, i, &ev);
    }
}

static void log_held(struct stage *s, int i)
{
    struct ls_event ev = {.type = LS_EV_LOG_HELD};

    ev.u.index = ls_disk_last(&s->nodes[i].disk).index;
    stage_turn(s, i, &ev);
}

/* For a second, n1 writes and this node reads. Its syncs end so much later than all others. */
static void slow_disk(struct stage *s, int slow, int64_t late_ms)
{
    for (int round = 0; round < 50; round++) {
        submit(s, 1, LS_ENTRY_WRITESET, "write-set", 10);
        for (int64_t ms = 0; ms < 20; ms++) {
            for (int i = 0; i < NODES; i++) {
                if (s->nodes[i].running && ms == 2 + (i == slow ? late_ms : 0)) {
                    log_held(s, i);
                }
            }
            stage_hop(s);
        }
        stage_turn(s, slow, &(struct ls_event){.type = LS_EV_READ, .u.token = 1});
        tick(s, -1);
    }
}

/* What nodes that join or change their state need to come to rest: disks, messages, time. */
static void settle(struct stage *s)
{
    for (int round = 0; round < 20; round++) {
        for (int i = 0; i < NODES; i++) {
            if (s->nodes[i].running && s->params.sync_majority) {
                log_held(s, i);
            }
        }
        while (s->count > 0) {
            stage_hop(s);
        }
        pass_time(s, 20, -1);
    }
}

static struct ls_uuid history_of(const char *word)
{
    return (struct ls_uuid){.b = {strcmp(word, "other") == 0 ? 0xcd : 0xab}};
}

static void restart_ahead(struct stage *s, int i, int64_t seqno)
{
    struct node *n = &s->nodes[i];
    struct ls_event ev = {.type = LS_EV_JOIN, .u.join.need_state = 1};
    struct ls_core_status st;

    stage_start(s, i, false);
    ls_core_get_status(n->core, &st);
    n->lineage = (struct ls_lineage){.position = {st.config->group, seqno},
                                     .ahead = {st.term, st.config->epoch_id, st.last}};
    stage_stop(s, i);
    stage_start(s, i, false);
    n->lineage = (struct ls_lineage){0};
    stage_turn(s, i, &ev);
}

/* False when the line makes no sense. */
static bool command(struct stage *s, const char *line)
{
    static const uint8_t zeros[131072];
    char word[32] = "", rest[64] = "";
    int a = -1, b = -1;
    int64_t n = 0;

    sscanf(line, "%31s", word);
    if (sscanf(line, "node n%d", &a) == 1) {
        stage_start(s, a, true);
    } else if (sscanf(line, "arbitrator n%d", &a) == 1) {
        s->nodes[a].arbitrator = true;
        stage_start(s, a, true);
    } else if (sscanf(line, "reader n%d", &a) == 1) {
        s->nodes[a].reader = true;
        stage_start(s, a, true);
    } else if (sscanf(line, "fetch n%d n%d", &a, &b) == 2) {
        struct ls_event ev = {.type = LS_EV_JOIN, .u.join.fetch_from = stage_id_of(b)};
        stage_turn(s, a, &ev);
    } else if (sscanf(line, "request-sst n%d", &a) == 1) {
        submit(s, a, LS_ENTRY_SST_REQUEST, zeros, 10);
    } else if (sscanf(line, "restart n%d %63s", &a, rest) >= 1) {
        stage_start(s, a, false);
        struct ls_event ev = {.type = LS_EV_JOIN};
        ev.u.join.need_state = strcmp(rest, "need-state") == 0;
        stage_turn(s, a, &ev);
    } else if (sscanf(line, "bootstrap n%d %63s", &a, rest) >= 1) {
        struct ls_event ev = {.type = LS_EV_BOOTSTRAP};
        ev.u.bootstrap.group = history_of(rest);
        ev.u.bootstrap.format = s->nodes[a].old ? LS_RECORD_FORMAT_LOWEST : 0;
        stage_turn(s, a, &ev);
    } else if (sscanf(line, "keep n%d %63s", &a, rest) >= 1) {
        s->nodes[a].keep = history_of(rest);
    } else if (sscanf(line, "join n%d %63s", &a, rest) >= 1 && strcmp(word, "join") == 0) {
        struct ls_event ev = {.type = LS_EV_JOIN};
        ev.u.join.need_state = strcmp(rest, "need-state") == 0;
        stage_turn(s, a, &ev);
    } else if (sscanf(line, "leave n%d", &a) == 1) {
        struct ls_event ev = {.type = LS_EV_LEAVE};
        stage_turn(s, a, &ev);
    } else if (sscanf(line, "ahead n%d %" SCNd64, &a, &n) == 2) {
        restart_ahead(s, a, n);
    } else if (sscanf(line, "process n%d", &a) == 1) {
        stage_start(s, a, false);
    } else if (sscanf(line, "found n%d %" SCNd64, &a, &n) == 2) {
        struct ls_event ev = {.type = LS_EV_BOOTSTRAP};
        ev.u.bootstrap.group = history_of("");
        ev.u.bootstrap.seqno = n;
        stage_turn(s, a, &ev);
    } else if (sscanf(line, "release n%d %63s", &a, rest) == 2) {
        s->nodes[a].old = strcmp(rest, "old") == 0;
    } else if (sscanf(line, "raise n%d", &a) == 1) {
        struct ls_event ev = {.type = LS_EV_RAISE_FORMAT, .u.format = LS_RECORD_FORMAT};
        stage_turn(s, a, &ev);
    } else if (strcmp(word, "formats") == 0) {
        show_formats(s);
    } else if (sscanf(line, "reform n%d", &a) == 1) {
        struct ls_event ev = {.type = LS_EV_FORCE_PRIMARY};
        stage_turn(s, a, &ev);
    } else if (sscanf(line, "plan n%d %63s %" SCNd64, &a, rest, &n) == 3) {
        struct ls_event ev = {.type = LS_EV_PLAN};
        bool writer = sscanf(rest, "n%d", &b) == 1;
        ev.u.plan = (struct ls_plan_request){writer                      ? LS_RECONFIG_WRITER
                                             : strcmp(rest, "take") == 0 ? LS_RECONFIG_TAKE_TURN
                                                                         : LS_RECONFIG_END_TURN,
                                             stage_id_of(writer ? b : a), (uint32_t)n};
        stage_turn(s, a, &ev);
    } else if (strcmp(word, "plans") == 0) {
        show_plans(s);
    } else if (sscanf(line, "evict n%d %63s", &a, rest) == 2) {
        struct ls_event ev = {.type = LS_EV_EVICT};
        if (sscanf(rest, "n%d", &b) == 1) { /* else: nobody any more */
            ev.u.id = stage_id_of(b);
        }
        stage_turn(s, a, &ev);
    } else if (sscanf(line, "remove n%d n%d", &a, &b) == 2) {
        struct ls_event ev = {.type = LS_EV_REMOVE, .u.node.id = stage_id_of(b)};
        stage_turn(s, a, &ev);
    } else if (sscanf(line, "claim n%d n%d %" SCNd64, &a, &b, &n) == 3) {
        struct ls_msg ack = {.type = LS_MSG_ACK, .term = (uint64_t)n};
        struct ls_event ev = {.type = LS_EV_MESSAGE, .u.message.msg = &ack};
        ev.u.message.from = stage_id_of(b);
        stage_turn(s, a, &ev);
    } else if (sscanf(line, "give-up n%d big%" SCNd64, &a, &n) == 2) {
        struct ls_event ev = {.type = LS_EV_CANCEL};
        ev.u.submit.id = LS_CORE_BIG_ID + (uint64_t)n - 1;
        stage_turn(s, a, &ev);
    } else if (sscanf(line, "%31s n%d n%d", word, &a, &b) == 3 &&
               (strcmp(word, "cut") == 0 || strcmp(word, "mend") == 0)) {
        s->nodes[a].cut[b] = strcmp(word, "cut") == 0;
    } else if (sscanf(line, "verdicts n%d", &a) == 1) {
        s->nodes[a].knows = true;
    } else if (sscanf(line, "slow n%d n%d", &a, &b) == 2) {
        s->nodes[a].slow[b] = true;
    } else if (sscanf(line, "arrive n%d n%d", &a, &b) == 2) {
        stage_arrive(s, a, b);
    } else if (sscanf(line, "pause n%d", &a) == 1 || sscanf(line, "resume n%d", &a) == 1) {
        s->nodes[a].paused = strcmp(word, "pause") == 0;
    } else if (sscanf(line, "live %" SCNd64, &n) == 1) {
        live(s, n);
    } else if (strcmp(word, "show") == 0) {
        show(s);
    } else if (strcmp(word, "reach") == 0) {
        show_reach(s);
    } else if (sscanf(line, "connect n%d n%d", &a, &b) == 2) {
        stage_connect(s, a, b, true, false);
    } else if (sscanf(line, "disconnect n%d n%d %63s", &a, &b, rest) >= 2) {
        stage_connect(s, a, b, false, strcmp(rest, "unreachable") == 0);
    } else if (sscanf(line, "crash n%d", &a) == 1) {
        stage_stop(s, a);
    } else if (sscanf(line, "reader-idle %" SCNd64, &n) == 1) {
        s->params.reader_idle_us = n * 1000;
    } else if (strcmp(word, "commit-early") == 0) {
        s->params.commit_early = 1;
        s->params.early_window = 4;
    } else if (sscanf(line, "first-term %" SCNd64, &n) == 1) {
        s->first_term = (uint64_t)n;
    } else if (sscanf(line, "snapshot n%d", &a) == 1) {
        stage_snapshot(s, a);
    } else if (sscanf(line, "go-back n%d", &a) == 1) {
        stage_go_back(s, a);
    } else if (sscanf(line, "submit n%d %" SCNd64 " times %d", &a, &n, &b) >= 2 &&
               n <= (int64_t)sizeof(zeros)) {
        for (int i = 0; i == 0 || i < b; i++) {
            submit(s, a, LS_ENTRY_WRITESET, zeros, (size_t)n);
        }
    } else if (sscanf(line, "state n%d %63s", &a, rest) == 2) {
        submit_state(s, a, rest);
    } else if (sscanf(line, "read n%d", &a) == 1) {
        struct ls_event ev = {.type = LS_EV_READ};
        ev.u.token = 1;
        stage_turn(s, a, &ev);
    } else if (sscanf(line, "applied n%d %" SCNd64, &a, &n) == 2) {
        struct ls_event ev = {.type = LS_EV_APPLIED};
        ev.u.seqno = n;
        stage_turn(s, a, &ev);
    } else if (sscanf(line, "arriving n%d n%d %" SCNd64, &a, &b, &n) == 3) {
        arriving(s, a, b, n);
    } else if (sscanf(line, "log-held n%d", &a) == 1) {
        log_held(s, a);
    } else if (sscanf(line, "slow-disk n%d %" SCNd64, &a, &n) == 2) {
        slow_disk(s, a, n);
    } else if (sscanf(line, "flood n%d %" SCNd64, &a, &n) == 2) {
        for (int64_t i = 0; i < n; i++) {
            submit(s, a, LS_ENTRY_WRITESET, zeros, 10);
            live(s, 20);
        }
    } else if (sscanf(line, "purge n%d %" SCNd64, &a, &n) == 2) {
        struct node *at = &s->nodes[a];
        ls_disk_purge(&at->disk, ls_core_needed_index(at->core, (uint64_t)n));
        stage_say(s, "n%d keeps what follows %" PRIu64, a, ls_disk_base(&at->disk).index);
    } else if (sscanf(line, "offer n%d %" SCNd64, &a, &n) == 2) {
        struct ls_event ev = {.type = LS_EV_REACH, .u.reach.archived = (uint64_t)n};
        stage_turn(s, a, &ev);
    } else if (sscanf(line, "beat n%d %" SCNd64, &a, &n) == 2) {
        s->nodes[a].held_from = (uint64_t)n;
    } else if (sscanf(line, "short-of-room %" SCNd64, &n) == 1) {
        s->params.low_on_space = 1;
        s->params.lag_us = n * 1000;
    } else if (sscanf(line, "segments %" SCNd64, &n) == 1) {
        s->segment = (uint32_t)n;
    } else if (strcmp(line, "log-sync majority") == 0 || strcmp(line, "log-sync none") == 0) {
        s->params.sync_majority = strcmp(line, "log-sync majority") == 0; /* of nodes to come */
    } else if (strcmp(word, "hop") == 0) {
        stage_hop(s);
    } else if (strcmp(word, "run") == 0) {
        while (s->count > 0) {
            stage_hop(s);
        }
    } else if (strcmp(word, "settle") == 0) {
        settle(s);
    } else if (sscanf(line, "time %" SCNd64, &n) == 1) {
        pass_time(s, n, -1);
    } else if (sscanf(line, "tick n%d %" SCNd64, &a, &n) == 2) {
        pass_time(s, n, a);
    } else if (strcmp(word, "quiet") == 0) {
        s->out_len = 0; /* what the block did so far is of no interest */
        if (s->out != NULL) {
            s->out[0] = '\0';
        }
    } else {
        return false;
    }
    return true;
}

/* ---- files ---- */

static char *read_all(const char *path)
{
    FILE *f = fopen(path, "re");
    if (f == NULL) {
        return NULL;
    }
    size_t cap = 1 << 20;
    char *text = malloc(cap);
    LS_ASSERT(text != NULL);
    size_t n = fread(text, 1, cap - 1, f);
    LS_ASSERT(n < cap - 1);
    text[n] = '\0';
    fclose(f);
    return text;
}

/* Reports the first line in which the two differ. */
static void report(const char *path, const char *expected, const char *actual)
{
    while (*expected != '\0' && *expected != '\n' ? true : *expected != '\0' || *actual != '\0') {
        size_t e = strcspn(expected, "\n"), a = strcspn(actual, "\n");
        if (e != a || memcmp(expected, actual, e) != 0) {
            printf("%s: expected: %.*s\n%s: but got:  %.*s\n", path, (int)e, expected, path, (int)a,
                   actual);
            return;
        }
        expected += e + (expected[e] == '\n');
        actual += a + (actual[a] == '\n');
    }
}

/* One block at *at: its commands are run; false when a command is not understood. */
static bool run_block(struct stage *s, const char *path, char **at, FILE *copy)
{
    char *line = *at;

    s->out_len = 0;
    while (*line != '\0' && strncmp(line, "----", 4) != 0) {
        size_t n = strcspn(line, "\n");
        if (copy != NULL) {
            fprintf(copy, "%.*s\n", (int)n, line);
        }
        char text[200];
        snprintf(text, sizeof(text), "%.*s", (int)n, line);
        if (n > 0 && line[0] != '#' && !command(s, text)) {
            printf("%s: what is \"%s\"?\n", path, text);
            return false;
        }
        line += n + (line[n] == '\n');
    }
    *at = line;
    return true;
}

static bool run_file(const char *path, bool update)
{
    char *text = read_all(path), *at = text;
    struct stage *s = calloc(1, sizeof(*s));
    char *fresh = NULL;
    size_t fresh_size = 0;
    bool ok = text != NULL;

    LS_ASSERT(s != NULL);
    if (text == NULL) {
        printf("%s: cannot be read\n", path);
        free(s);
        return false;
    }
    FILE *copy = open_memstream(&fresh, &fresh_size);
    LS_ASSERT(copy != NULL);
    ls_core_params_default(&s->params);
    s->segment = 1000000;
    while (*at != '\0' && ok) {
        ok = run_block(s, path, &at, copy);
        if (!ok || *at == '\0') {
            break;
        }
        fprintf(copy, "----\n%s\n", s->out_len > 0 ? s->out : "");
        char *end = strstr(at, "\n\n"); /* the old output ends with an empty line */
        at = end != NULL ? end + 2 : at + strlen(at);
    }
    fclose(copy);
    if (ok && strcmp(text, fresh) != 0) {
        if (update) {
            FILE *f = fopen(path, "we");
            LS_ASSERT(f != NULL);
            fputs(fresh, f);
            fclose(f);
            printf("%s: updated\n", path);
        } else {
            report(path, text, fresh);
            ok = false;
        }
    }
    stage_free(s);
    free(text);
    free(fresh);
    return ok;
}

int main(int argc, char **argv)
{
    bool update = argc > 1 && strcmp(argv[1], "--update") == 0;
    int failed = 0;

    if (argc < 2 + update) {
        fprintf(stderr, "usage: ls-trace [--update] FILE...\n");
        return 2;
    }
    for (int i = 1 + update; i < argc; i++) {
        failed += !run_file(argv[i], update);
    }
    printf("%d traces, %d differ\n", argc - 1 - update, failed);
    return failed > 0;
}
