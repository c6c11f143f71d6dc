/* Rule 39: the bytes of its records, and seeded histories in which nodes crash, lose their last
 * positions, or come back from a backup between any two steps. In half of them the changes settle,
 * and the command may vanish. */
#include "plugin/records/change_rule.h"
#include "wsrep/base/prng.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

#define NODES 3
#define STEPS 400
#define LOG_SIZE 2048
#define SEEDS 6000

static struct ls_change_record record, decoded;

static void test_requests_and_bytes(void **state)
{
    static const char *const invalid[] = {"",
                                          "fenced",
                                          "fenced,a,",
                                          "fenced,a,6400",
                                          "fenced,a,640074",
                                          "fenced,a,64000000",
                                          "fenced,\",64007400",
                                          "online,a,6400740",
                                          "online,a,64007400,4",
                                          "online,a,64007400,41,41",
                                          "made,7",
                                          "made,7,x",
                                          "made,x,00000000-0000-0000-0000-000000000001",
                                          "orphaned,7,00000000-0000-0000-0000-000000000001"};
    static uint8_t bytes[LS_CHANGE_RECORD_MAX];
    struct ls_writer w = ls_writer_init(bytes, sizeof(bytes));
    const char *db, *table;
    size_t at = 0;

    for (size_t i = 0; i < sizeof(invalid) / sizeof(invalid[0]); i++) {
        assert_false(ls_change_parse(invalid[i], &record));
    }
    assert_true(ls_change_parse("not_made,7,00000000-0000-0000-0000-000000000001", &record));
    assert_true(record.kind == LS_CHANGE_NOT_MADE && record.seqno == 7 && record.count == 1);
    assert_true(ls_change_parse("fenced,1a:2b,6400740065007500,410042", &record));
    assert_int_equal(record.statement_size, 3);
    record.members[record.count++].incarnation = 9;
    assert_true(ls_change_encode(&record, &w));
    for (size_t size = 0; size <= (size_t)(w.pos - bytes) + 1; size++) {
        assert_int_equal(ls_change_decode(bytes, size, &decoded), bytes + size == w.pos);
    }
    assert_true(ls_change_decode(bytes, (size_t)(w.pos - bytes), &decoded));
    assert_memory_equal(decoded.statement, "A\0B", 3);
    assert_memory_equal(&record, &decoded, sizeof(record));
    assert_true(ls_change_next_table(&decoded, &at, &db, &table));
    assert_true(ls_change_next_table(&decoded, &at, &db, &table));
    assert_string_equal(db, "e");
    assert_string_equal(table, "u");
    assert_false(ls_change_next_table(&decoded, &at, &db, &table));
}

static void test_bytes_of_a_change_that_settles(void **state)
{
    static uint8_t bytes[LS_CHANGE_RECORD_MAX];
    struct ls_writer w = ls_writer_init(bytes, sizeof(bytes));

    assert_true(ls_change_parse("made,7,-00000000-0000-0000-0000-000000000001", &record));
    assert_int_equal(record.members[0].table, LS_CHANGE_TABLE_WRONG);
    record.settles = true;
    memcpy(record.names, "d\0t", record.names_size = 4);
    assert_true(ls_change_encode(&record, &w));
    assert_true(ls_change_decode(bytes, (size_t)(w.pos - bytes), &decoded));
    assert_memory_equal(&record, &decoded, sizeof(record));
    bytes[4 + 24]++; /* the member's table */
    assert_false(ls_change_decode(bytes, (size_t)(w.pos - bytes), &decoded));

    struct ls_change_state s = {LS_CHANGE_MEMBER, true};
    const struct ls_change_member self = {record.members[0].id, 1, LS_CHANGE_TABLE_NEW};
    assert_int_equal(ls_change_step(&s, &record, &self, false), LS_CHANGE_LEAVES);
}

static void test_start(void **state)
{
    const struct ls_piece d = {"dx", 1}, t = {"t", 1}, u = {"u", 1};

    assert_false(ls_change_parse_start("7", &record));
    assert_false(ls_change_parse_start("0,64007400", &record));
    assert_false(ls_change_parse_start("7x,64007400", &record));
    assert_true(ls_change_parse_start("7,6400740065007500", &record));
    assert_int_equal(record.seqno, 7);
    assert_true(ls_change_names_table(&record, d, t));
    assert_false(ls_change_names_table(&record, d, u));
}

static void test_database_from_a_backup(void **state)
{
    static struct ls_config c = {.count = 4,
                                 .members = {{.id.b = {1}, .state = LS_NODE_JOINED},
                                             {.id.b = {2}, .state = LS_NODE_SYNCED},
                                             {.id.b = {3}, .state = LS_NODE_DONOR},
                                             {.id.b = {4}, .state = LS_NODE_SYNCED, .no_data = 1}}};
    const struct ls_uuid *self = &c.members[0].id;

    assert_int_equal(ls_change_checked_at(10, &c, self, (int64_t[]){20, 0, 0, 20}), INT64_MAX);
    assert_int_equal(ls_change_checked_at(10, &c, self, (int64_t[]){0, 9, 0, 0}), INT64_MAX);
    assert_int_equal(ls_change_checked_at(10, &c, self, (int64_t[]){0, 9, 10, 0}), 10);
    assert_int_equal(ls_change_checked_at(10, &c, self, (int64_t[]){0, 30, 20, 0}), 20);
    c.members[1].state = LS_NODE_JOINER;
    c.members[2].state = LS_NODE_UNDEFINED;
    assert_int_equal(ls_change_checked_at(10, &c, self, (int64_t[]){0, 30, 20, 0}), INT64_MAX);
    c.members[2].state = LS_NODE_JOINER;
    assert_int_equal(ls_change_checked_at(10, &c, self, (int64_t[]){0, 30, 20, 0}), 10);
}

/* ---- histories ---- */

/* A definition is the seqno of the BEGIN that made it. */
struct entry {
    enum ls_change_record_kind kind; /* 0: a write to the table */
    int definition;
    size_t count;
    struct ls_change_member members[NODES];
};

struct data {
    int position, definition;
};

struct node {
    struct ls_change_member self;
    struct ls_change_state state;
    struct data data;
    int flushed;  /* the position that a crash leaves at least */
    int last_end; /* at which it has stayed */
    bool up, marked, corrupt;
    bool session; /* the command's */
    int began;    /* the BEGIN whose table it has stored; 0: none */
};

struct world {
    uint64_t seed;
    struct ls_prng prng;
    struct node nodes[NODES];
    struct entry log[LOG_SIZE];
    int end;   /* of the log */
    int begin; /* of the change that is open there; 0: none */
    struct data backup;
    uint8_t ids;
    bool settles;
    int executed, ended_alone;
    int left[LS_CHANGE_ORPHANED + 1], stayed[LS_CHANGE_ORPHANED + 1];
};

static int draw(struct world *w, int bound)
{
    return (int)ls_prng_below(&w->prng, (uint64_t)bound);
}

static bool is_current(const struct world *w, const struct node *n)
{
    return n->up && n->data.position == w->end;
}

static bool is_free(const struct world *w, const struct node *n)
{
    return is_current(w, n) && n->state.role == LS_CHANGE_OUT;
}

static struct entry *append(struct world *w, enum ls_change_record_kind kind)
{
    assert_true(++w->end < LOG_SIZE);
    w->log[w->end] = (struct entry){.kind = kind};
    if (kind != 0 && kind != LS_CHANGE_OPEN) {
        w->begin = kind == LS_CHANGE_BEGIN ? w->end : 0;
    }
    return &w->log[w->end];
}

static bool has_member(const struct world *w)
{
    for (const struct node *n = w->nodes; w->begin != 0 && n < w->nodes + NODES; n++) {
        for (size_t i = 0; n->up && i < w->log[w->begin].count; i++) {
            const struct ls_change_member *m = &w->log[w->begin].members[i];
            if (ls_uuid_equal(&m->id, &n->self.id) && m->incarnation == n->self.incarnation) {
                return true;
            }
        }
    }
    return false;
}

static void load_record(const struct world *w, const struct entry *e)
{
    record.kind = e->kind;
    record.settles = w->settles && e->kind != LS_CHANGE_ORPHANED;
    record.count = e->count;
    memcpy(record.members, e->members, sizeof(e->members));
}

static struct ls_change_member with_table(const struct node *n)
{
    struct ls_change_member self = n->self;

    self.table = n->session || n->began == 0      ? LS_CHANGE_TABLE_UNKNOWN
                 : n->data.definition == n->began ? LS_CHANGE_TABLE_NEW
                                                  : LS_CHANGE_TABLE_OLD;
    return self;
}

static void apply(struct world *w, struct node *n)
{
    const struct entry *e = &w->log[++n->data.position];
    bool passed = n->data.position <= n->last_end, out = n->state.role == LS_CHANGE_OUT;

    if (e->kind == 0) {
        if (e->definition != n->data.definition) {
            fail_msg("seed %llu: a write meets another definition", (unsigned long long)w->seed);
        }
        return;
    }
    load_record(w, e);
    n->session = n->session && !ls_change_needs_table(&n->state, &record, &n->self);
    const struct ls_change_member self = with_table(n);
    enum ls_change_verdict verdict = ls_change_step(&n->state, &record, &self, passed);
    if (verdict == LS_CHANGE_LEAVES) {
        n->corrupt = true;
        n->up = false;
        w->left[e->kind]++;
        return;
    }
    if (verdict == LS_CHANGE_EXECUTES) {
        assert_int_not_equal(n->began, 0);
        assert_int_not_equal(n->data.definition, n->began);
        n->data.definition = n->began;
        n->flushed = n->data.position;
        w->executed++;
    }
    if (ls_change_is_end(e->kind) && !passed) {
        n->last_end = n->data.position;
        n->began = 0;
    } else if (out && !passed) {
        n->began = e->kind == LS_CHANGE_BEGIN ? n->data.position : 0;
    }
    n->marked = n->state.role != LS_CHANGE_OUT;
    w->stayed[e->kind]++;
}

static void begin(struct world *w)
{
    for (const struct node *n = w->nodes; n < w->nodes + NODES; n++) {
        if (n->up && !is_free(w, n)) {
            return;
        }
    }
    struct entry *e = append(w, LS_CHANGE_BEGIN);
    for (struct node *n = w->nodes; n < w->nodes + NODES; n++) {
        if (n->up) {
            e->members[e->count++] = n->self;
            n->session = true;
        }
    }
}

/* The command names this member, and those with its definition that it can reach. */
static void finish(struct world *w, const struct node *winner)
{
    int definition = winner->data.definition, opened = w->begin;
    struct entry *e = append(w, definition == opened ? LS_CHANGE_MADE : LS_CHANGE_NOT_MADE);

    for (const struct node *n = w->nodes; n < w->nodes + NODES; n++) {
        if (n == winner ||
            (n->up && n->state.role == LS_CHANGE_MEMBER && n->data.position >= opened &&
             n->data.definition == definition && draw(w, 4) > 0)) {
            e->members[e->count++] = (struct ls_change_member){.id = n->self.id};
        }
    }
}

static void crash(struct world *w, struct node *n)
{
    n->up = n->session = false;
    n->data.position = n->flushed += draw(w, n->data.position - n->flushed + 1);
}

/* Rule 22: a marked node needs a donor, or else is the recovery source. */
static void restart(struct world *w, struct node *n)
{
    bool source = !n->corrupt;

    n->self.incarnation++;
    n->state = (struct ls_change_state){LS_CHANGE_OUT, false};
    n->up = !n->marked && !n->corrupt;
    for (const struct node *o = w->nodes; !n->up && o < w->nodes + NODES; o++) {
        if (is_free(w, o) && w->begin == 0) {
            *n = (struct node){n->self, n->state, o->data, o->data.position, .up = true};
        }
        source = source && !o->up;
    }
    if (!n->up && source) {
        n->state = LS_CHANGE_HEIR;
        n->up = true;
    }
}

static const struct entry *last_record(const struct world *w)
{
    const struct entry *e = &w->log[w->end];

    while (e->kind == 0) {
        e--;
    }
    return e;
}

/* A member repeats the open change for the node. */
static void restore(struct world *w, struct node *n)
{
    if (w->begin == 0 || has_member(w)) {
        *n = (struct node){
            .self.id.b[0] = ++w->ids, .data = w->backup, .flushed = w->backup.position, .up = true};
        if (w->begin != 0) {
            const struct entry *last = last_record(w);
            struct entry *e = append(w, LS_CHANGE_OPEN);
            memcpy(e->members, last->members, sizeof(e->members));
            e->count = last->count;
        }
    }
}

static void send_next(struct world *w, const struct node *n)
{
    static struct ls_config config;
    const struct ls_change_member self = with_table(n);

    config.count = 0;
    for (const struct node *o = w->nodes; o < w->nodes + NODES; o++) {
        config.members[config.count].id = o->self.id;
        config.members[config.count].incarnation = o->self.incarnation;
        config.count += o->up;
    }
    load_record(w, w->begin != 0 ? last_record(w) : &(struct entry){.kind = LS_CHANGE_ORPHANED});
    if (ls_change_next(&n->state, &self, &config, false, &record)) {
        struct entry *e = append(w, record.kind);
        memcpy(e->members, record.members, sizeof(e->members));
        e->count = record.count;
        w->ended_alone += record.kind == LS_CHANGE_MADE;
    }
}

/* What the product does by itself. */
static void go_on(struct world *w, struct node *n)
{
    if (!n->up) {
        restart(w, n);
    } else if (n->data.position < w->end) {
        apply(w, n);
    } else if (n->state.role != LS_CHANGE_OUT) {
        send_next(w, n);
    }
}

static void step(struct world *w, struct node *n, bool backups)
{
    bool member = is_current(w, n) && n->state.role == LS_CHANGE_MEMBER && n->session;
    int dice = draw(w, 40);

    if (dice < 2 && n->up) {
        crash(w, n);
    } else if (dice < 4 && backups && n->up) {
        w->backup = n->data;
    } else if (dice < 4 && backups && w->ids < UINT8_MAX) {
        restore(w, n);
    } else if (dice < 8 && is_free(w, n)) {
        begin(w);
    } else if (dice < 11 && is_free(w, n)) {
        append(w, 0)->definition = n->data.definition;
    } else if (dice < 7 && member) {
        finish(w, n);
    } else if (dice < 10 && member && w->settles) {
        n->session = false;
    } else if (dice < 18 && member) {
        n->data.definition = n->state.touched ? w->begin : n->data.definition;
        n->flushed = n->state.touched ? n->data.position : n->flushed;
        n->state.touched = true;
    } else if (n->up || dice < 24) {
        go_on(w, n);
    }
}

static int check_alike(const struct world *w)
{
    const struct node *first = NULL;
    int count = 0;

    for (const struct node *n = w->nodes; n < w->nodes + NODES; n++) {
        if (!is_free(w, n)) {
            continue;
        }
        first = count++ == 0 ? n : first;
        if (n->data.definition != first->data.definition || w->begin != 0) {
            fail_msg("seed %llu: a node is Synced without the fence, or with another definition",
                     (unsigned long long)w->seed);
        }
    }
    return count;
}

/* A backup can replace the only database that counts, so only the other histories must recover. */
static void run_history(struct world *w, uint64_t seed)
{
    bool backups = seed % 2 == 0;

    ls_prng_seed(&w->prng, w->seed = seed);
    w->end = w->begin = w->ids = 0;
    w->backup = (struct data){};
    w->settles = seed % 4 >= 2;
    for (size_t i = 0; i < NODES; i++) {
        w->nodes[i] = (struct node){.self.id.b[0] = ++w->ids, .up = true};
    }
    for (int i = 0; i < STEPS; i++) {
        step(w, &w->nodes[draw(w, NODES)], backups);
        check_alike(w);
    }
    for (int i = 0; !backups && check_alike(w) < NODES; i++) {
        struct node *n = &w->nodes[i % NODES];
        if (i == LOG_SIZE) {
            fail_msg("seed %llu: the cluster does not recover", (unsigned long long)seed);
        }
        n->session = false;
        if (!w->settles && is_current(w, n) && n->state.role == LS_CHANGE_MEMBER) {
            finish(w, n);
        }
        go_on(w, n);
    }
}

static void test_histories(void **state)
{
    struct world *w = calloc(1, sizeof(*w));

    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        run_history(w, seed);
    }
    for (int kind = LS_CHANGE_MADE; kind <= LS_CHANGE_ORPHANED; kind++) {
        assert_true(w->left[kind] > 100 && w->stayed[kind] > 100);
    }
    assert_true(w->executed > 100 && w->ended_alone > 100);
    free(w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_requests_and_bytes),
        cmocka_unit_test(test_bytes_of_a_change_that_settles), cmocka_unit_test(test_start),
        cmocka_unit_test(test_database_from_a_backup), cmocka_unit_test(test_histories)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
