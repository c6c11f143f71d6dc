/* See rehearsal.h. The statements leave out the slots that only replication, a client's socket or
 * the event scheduler reach, and those that hold data, which no compiler can know: a timer's
 * callback and an import. */
#include "plugin/provider/mariadb/hooks/rehearsal.h"

#include "plugin/provider/mariadb/hooks/handler_slots.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/sql/own_session.h"

#include "wsrep/os/thread.h"

#include <stdio.h>

#define SLOTS_MAX 6
#define POLL_US 1000

struct step {
    const char *statement;
    enum ls_slot reaches[SLOTS_MAX];
    unsigned error; /* that it must give */
};

#define STEP(text, ...)                                                                            \
    {                                                                                              \
        .statement = (text), .reaches = { __VA_ARGS__ }                                            \
    }
#define COLUMNS " (id INT AUTO_INCREMENT PRIMARY KEY, k INT, v INT, KEY (k))"

static const struct step of_safety[] = {
    STEP("CREATE DATABASE d"),
    STEP("CREATE TABLE d.t" COLUMNS " ENGINE = InnoDB", LS_SLOT_CREATE_TABLE, LS_SLOT_BEFORE_SYNC,
         LS_SLOT_AFTER_SYNC, LS_SLOT_LOCK_END),
    STEP("SET sql_log_bin = 1"),
    STEP("INSERT INTO d.t (k) VALUES (1), (1), (2), (3)", LS_SLOT_EXTRA, LS_SLOT_LOCK,
         LS_SLOT_WRITE, LS_SLOT_COMMIT, LS_SLOT_BINLOG_COMMIT),
    STEP("INSERT INTO d.t VALUES (1, 1, 1) ON DUPLICATE KEY UPDATE v = 2", LS_SLOT_UPDATE),
    STEP("UPDATE d.t SET v = 3", LS_SLOT_UPDATE),
    STEP("UPDATE d.t a JOIN d.t b USING (id) SET a.v = 4", LS_SLOT_UPDATE),
    STEP("REPLACE INTO d.t VALUES (1, 1, 5)", LS_SLOT_WRITE),
    STEP("BEGIN"),
    STEP("SAVEPOINT first"),
    STEP("INSERT INTO d.t (k) SELECT k FROM d.t", LS_SLOT_WRITE),
    STEP("SAVEPOINT s", LS_SLOT_SAVEPOINT),
    {.statement = "INSERT INTO d.t (id) VALUES (1)",
     .reaches = {LS_SLOT_ERROR, LS_SLOT_ROLLBACK},
     .error = LS_ER_DUP_ENTRY},
    STEP("DELETE FROM d.t WHERE k = 1", LS_SLOT_DELETE),
    STEP("DELETE d.t FROM d.t JOIN (SELECT 2 AS k) two USING (k)", LS_SLOT_DELETE),
    STEP("ROLLBACK TO first", LS_SLOT_ROLLBACK, LS_SLOT_BINLOG_ROLLBACK),
    STEP("INSERT INTO d.t (k) VALUES (4)"),
    STEP("ROLLBACK", LS_SLOT_ROLLBACK),
    STEP("ALTER TABLE d.t ADD KEY (k, v)", LS_SLOT_ALTER_TABLE, LS_SLOT_ALTER_IN_PLACE),
    STEP("ALTER TABLE d.t FORCE, ALGORITHM = COPY", LS_SLOT_EXTRA, LS_SLOT_WRITE),
    STEP("PREPARE p FROM 'DO 1'", LS_SLOT_PREPARED),
    STEP("FLUSH TABLES WITH READ LOCK", LS_SLOT_LOCK_END),
    STEP("UNLOCK TABLES"),
    STEP("SET wsrep_OSU_method = TOI", LS_SLOT_OSU_METHOD),
};

/* For each of the storage engines that every server has. */
static const struct step of_other_engine[] = {
    STEP("CREATE OR REPLACE TABLE d.o" COLUMNS),
    STEP("INSERT INTO d.o (k) VALUES (1), (2)", LS_SLOT_OTHER_LOCK, LS_SLOT_OTHER_WRITE),
    STEP("UPDATE d.o SET v = 1", LS_SLOT_OTHER_UPDATE),
    STEP("DELETE FROM d.o WHERE k = 1", LS_SLOT_OTHER_DELETE),
    STEP("SET STATEMENT binlog_format = STATEMENT FOR DELETE FROM d.o", LS_SLOT_OTHER_DELETE_ALL),
    STEP("LOCK TABLES d.o WRITE"),
    STEP("UPDATE d.o SET v = 2", LS_SLOT_OTHER_STATEMENT),
    STEP("UNLOCK TABLES"),
};

static const struct step of_partitions[] = {
    STEP("CREATE TABLE d.p" COLUMNS " ENGINE = InnoDB PARTITION BY HASH (id) PARTITIONS 2"),
    STEP("INSERT INTO d.p (k) VALUES (1)", LS_SLOT_LOCK, LS_SLOT_WRITE),
    STEP("ALTER TABLE d.p ADD KEY (k, v)", LS_SLOT_PARTITIONS_ALTER_IN_PLACE,
         LS_SLOT_PARTITIONS_VERSION),
    STEP("ALTER TABLE d.p FORCE, ALGORITHM = COPY", LS_SLOT_PARTITIONS_SCAN_INIT),
};

static const struct step of_transparent[] = {
    STEP("INSERT INTO d.t (k) VALUES (4)", LS_SLOT_RESERVE_IDS),
    STEP("SELECT * FROM d.t WHERE id = 1 FOR UPDATE", LS_SLOT_INDEX_FIND),
    STEP("SELECT * FROM d.t WHERE id > 1 FOR UPDATE", LS_SLOT_INDEX_NEXT),
    STEP("SELECT * FROM d.t FORCE INDEX (k) WHERE k = 1 FOR UPDATE", LS_SLOT_INDEX_NEXT_SAME),
    STEP("SELECT * FROM d.t ORDER BY id LIMIT 1 FOR UPDATE", LS_SLOT_INDEX_FIRST),
    STEP("SELECT * FROM d.t ORDER BY id DESC FOR UPDATE", LS_SLOT_INDEX_LAST,
         LS_SLOT_INDEX_PREVIOUS),
    STEP("SELECT * FROM d.t USE INDEX () WHERE v < 0 FOR UPDATE", LS_SLOT_SCAN_NEXT,
         LS_SLOT_UNLOCK_ROW),
    STEP("LOCK TABLES d.t WRITE"),
    STEP("SELECT * FROM d.t", LS_SLOT_STATEMENT),
    STEP("UNLOCK TABLES"),
    STEP("CREATE SEQUENCE d.s NOCACHE ENGINE = InnoDB", LS_SLOT_CREATE_SEQUENCE),
    STEP("ALTER SEQUENCE d.s MAXVALUE 100", LS_SLOT_ALTER_SEQUENCE),
    STEP("SELECT NEXTVAL(d.s), SETVAL(d.s, 5)", LS_SLOT_NEXT_VALUE, LS_SLOT_SET_VALUE),
    STEP("SELECT GET_LOCK('a', 0), IS_FREE_LOCK('a'), IS_USED_LOCK('a'), RELEASE_LOCK('a')",
         LS_SLOT_GET_LOCK, LS_SLOT_IS_FREE_LOCK, LS_SLOT_IS_USED_LOCK, LS_SLOT_RELEASE_LOCK),
};

static const struct step of_speed[] = {
    STEP("INSERT INTO d.t (k) VALUES (5)", LS_SLOT_PREPARE, LS_SLOT_BINLOG_PREPARE),
    STEP("SELECT * FROM d.t USE INDEX ()", LS_SLOT_SCAN_INIT, LS_SLOT_SCAN_NEXT),
    STEP("SELECT * FROM d.t WHERE id > 1", LS_SLOT_INDEX_INIT),
    STEP("SET GLOBAL innodb_flush_log_at_trx_commit = 2", LS_SLOT_FLUSH_SETTING),
};

struct rehearsal {
    struct ls_own_session session;
    ls_missing_fn *fn;
    void *ctx;
    bool is_reported[LS_SLOT_COUNT];
};

static void forget_calls(void)
{
    for (size_t i = 0; i < LS_SLOT_COUNT; i++) {
        atomic_store(&ls_slot_calls.reached[i], false);
    }
}

static void expect_call(struct rehearsal *r, enum ls_slot slot, unsigned set)
{
    char what[128];

    if (!atomic_load(&ls_slot_calls.reached[slot]) && !r->is_reported[slot]) {
        r->is_reported[slot] = true;
        snprintf(what, sizeof(what), "a call through the slot of %s", ls_slot_name(slot));
        r->fn(r->ctx, what, set);
    }
}

/* A statement with another result than expected ends the list, because the later ones need it. */
static void run_steps(struct rehearsal *r, const struct step *steps, size_t count, unsigned set)
{
    for (const struct step *s = steps; ls_patches_have(set) && s < steps + count; s++) {
        forget_calls();
        const unsigned error = ls_own_session_query(&r->session, s->statement, NULL, NULL);

        if (error != s->error) {
            char what[128];

            snprintf(what, sizeof(what), "a self-check without error %u at %.*s", error,
                     (int)strcspn(s->statement, "("), s->statement);
            r->fn(r->ctx, what, set);
            return;
        }
        for (size_t i = 0; i < SLOTS_MAX && s->reaches[i] != LS_NO_SLOT; i++) {
            expect_call(r, s->reaches[i], set);
        }
    }
}

#define RUN(r, steps, set) run_steps(r, steps, sizeof(steps) / sizeof((steps)[0]), set)

static void run_other_engines(struct rehearsal *r)
{
    static const struct step choices[] = {STEP("SET default_storage_engine = MyISAM"),
                                          STEP("SET default_storage_engine = Aria"),
                                          STEP("SET default_storage_engine = MEMORY")};

    for (size_t i = 0; i < sizeof(choices) / sizeof(choices[0]); i++) {
        run_steps(r, &choices[i], 1, LS_FOR_SAFETY);
        RUN(r, of_other_engine, LS_FOR_SAFETY);
    }
}

/* Each session takes its own lock, and then waits for the other's. Texts that begin with SET run
 * side by side (own_session.c). */
static void *cross_locks(void *has_own)
{
    struct ls_own_session other;
    const bool is_open = ls_own_session_open(&other) &&
                         ls_own_session_query(&other, "SET @a = GET_LOCK('y', 0)", NULL, NULL) == 0;

    atomic_store((atomic_bool *)has_own, true);
    if (is_open) {
        (void)ls_own_session_query(&other, "SET @a = GET_LOCK('x', 30)", NULL, NULL);
        (void)ls_own_session_query(&other, "SET @a = RELEASE_ALL_LOCKS()", NULL, NULL);
    }
    ls_own_session_close(&other);
    return NULL;
}

static void run_deadlock(struct rehearsal *r)
{
    atomic_bool has_own = false;
    ls_thread other;

    (void)ls_own_session_query(&r->session, "SET @a = GET_LOCK('x', 0)", NULL, NULL);
    forget_calls();
    if (ls_thread_start(&other, "ls-self-check", cross_locks, &has_own)) {
        while (!atomic_load(&has_own)) {
            ls_thread_sleep(POLL_US);
        }
        (void)ls_own_session_query(&r->session, "SET @a = GET_LOCK('y', 30)", NULL, NULL);
        (void)ls_own_session_query(&r->session, "SET @a = RELEASE_ALL_LOCKS()", NULL, NULL);
        ls_thread_join(other);
    }
    expect_call(r, LS_SLOT_LOCK_WEIGHT, LS_FOR_SAFETY);
}

void ls_rehearsal_run(ls_missing_fn *fn, void *ctx)
{
    struct rehearsal r = {.fn = fn, .ctx = ctx};

    atomic_store(&ls_slot_calls.are_watched, true);
    if (ls_own_session_open(&r.session)) {
        RUN(&r, of_safety, LS_FOR_SAFETY);
        run_other_engines(&r);
        if (ls_usual.init_partitions != NULL) {
            RUN(&r, of_partitions, LS_FOR_SAFETY);
        }
        run_deadlock(&r);
        RUN(&r, of_transparent, LS_FOR_TRANSPARENT);
        RUN(&r, of_speed, LS_FOR_SPEED);
    } else {
        fn(ctx, "a session for the self-check", LS_FOR_SAFETY);
    }
    ls_own_session_close(&r.session);
}
