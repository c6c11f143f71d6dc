/* The migration of the files' names: cut short at every step, and after all that an older release
 * does to the links. */
#include "fixture.h"

#include "gcomm/log/aside.h"
#include "gcomm/log/identity.h"
#include "gcomm/log/names.h"
#include "wsrep/os/file.h"
#include "wsrep/os/link.h"

#include <stdio.h>
#include <stdlib.h>

#define ENTRIES 40
#define TERM 7

static int changes_left = -1; /* until the process "crashes"; negative: it does not */

static bool has_crashed(void)
{
    return changes_left == 0 || (changes_left > 0 && --changes_left == 0);
}

/* NOLINTBEGIN: the linker chooses these names */
#define WRAP(name, parameters, arguments)                                                          \
    enum ls_rc __real_##name parameters;                                                           \
    enum ls_rc __wrap_##name parameters;                                                           \
    enum ls_rc __wrap_##name parameters                                                            \
    {                                                                                              \
        return has_crashed() ? ls_error_set(err, LS_E_IO, "crashed") : __real_##name arguments;    \
    }
WRAP(ls_file_unlink, (const char *a, struct ls_error *err), (a, err))
WRAP(ls_file_rename, (const char *a, const char *b, struct ls_error *err), (a, b, err))
WRAP(ls_link_set, (const char *a, const char *b, struct ls_error *err), (a, b, err))
WRAP(ls_link_hard, (const char *a, const char *b, struct ls_error *err), (a, b, err))
/* NOLINTEND */

static void shell(const struct fixture *f, const char *command)
{
    char line[1024];

    snprintf(line, sizeof(line), "cd %s && %s", f->dir, command);
    assert_int_equal(system(line), 0); /* NOLINT: the commands are this file's */
}

/* A log of several segments and an identity, with the links of releases up to 0.7.0. */
static void make_files(struct fixture *f)
{
    struct ls_identity_file *file;
    struct ls_identity id;
    enum ls_rc state;

    shell(f, "rm -f lockstep-*");
    f->segment_bytes = 16384;
    assert_int_equal(ls_identity_open(f->dir, &file, &id, &state, NULL), LS_OK);
    id.term = TERM;
    assert_int_equal(ls_identity_write(file, &id, NULL), LS_OK);
    ls_identity_close(file);
    fixture_open(f);
    for (int i = 0; i < ENTRIES; i++) {
        fixture_append(f, 1, 1500, 1);
        fixture_flush(f);
    }
    fixture_close(f);
    shell(f, "for f in lockstep-0*.sst; do ln -s $f ${f%sst}log; done");
    shell(f, "test -L lockstep-00000004.log && test -L lockstep-identity.log");
}

/* What lockstepctl reads, without changing a name. */
static void check_readable(const char *dir)
{
    struct ls_log_options options = {.dir = dir, .max_bytes = 1 << 20, .read_only = true};
    struct ls_identity id;
    struct ls_log *log;
    enum ls_rc state;
    bool flag;

    assert_int_equal(ls_identity_peek(dir, &id, &state, &flag, NULL), LS_OK);
    assert_int_equal(id.term, TERM);
    assert_int_equal(ls_log_open(&options, &log, &flag, NULL), LS_OK);
    assert_false(flag);
    assert_int_equal(ls_log_last(log).index, ENTRIES);
    ls_log_close(log);
}

static enum ls_rc start(const struct fixture *f)
{
    struct ls_identity_file *file;
    struct ls_identity id;
    enum ls_rc state;
    enum ls_rc rc = ls_identity_open(f->dir, &file, &id, &state, NULL);

    ls_identity_close(file);
    return rc;
}

/* after: what must hold once the migration is complete. */
static void migrate_with_crashes(struct fixture *f, const char *older_release, const char *after)
{
    enum ls_rc rc = LS_E_IO;
    int step;

    for (step = 1; rc != LS_OK; step++) {
        make_files(f);
        shell(f, older_release);
        changes_left = step;
        rc = start(f);
        changes_left = -1;
        check_readable(f->dir);
        assert_int_equal(start(f), LS_OK);
        shell(f, "test -z \"$(find . -name '*.log' ! -name lockstep-identity.log)\"");
        shell(f, after);
        check_readable(f->dir);
    }
    assert_true(step > 2);
}

static void test_files_of_an_older_release(void **state)
{
    migrate_with_crashes(*state, "for f in *.sst; do rm -f ${f%sst}log; mv $f ${f%sst}log; done",
                         "test -z \"$(find . -name '*.stale')\"");
}

/* It has purged segment 1, and has reused a purged file as segment 3 and created segment 4. */
static void test_after_a_downgrade(void **state)
{
    migrate_with_crashes(*state,
                         "rm lockstep-00000001.log lockstep-00000003.log lockstep-00000004.log && "
                         "mv lockstep-00000004.sst lockstep-00000004.log && "
                         "mv lockstep-00000003.sst lockstep-00000000.sst && "
                         "ln -s lockstep-00000000.sst lockstep-00000003.log",
                         "test ! -e lockstep-00000001.sst && test ! -e lockstep-00000000.sst");
}

static void test_a_log_that_it_did_not_see_is_kept(void **state)
{
    migrate_with_crashes(
        *state, "rm *.log && for f in *.sst; do cp $f ${f%sst}log; echo unseen >$f; done",
        "grep -q unseen lockstep-00000002.sst.stale && grep -q unseen lockstep-identity.sst.stale");
}

static void test_lost_or_replaced_links_lose_nothing(void **state)
{
    static const char *const faults[] = {
        "rm *.log",
        "for f in *.log; do rm $f; touch $f; done",
        "rm *.log && cp lockstep-identity.sst lockstep-identity.log",
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(faults) / sizeof(faults[0]); i++) {
        make_files(f);
        shell(f, faults[i]);
        check_readable(f->dir);
        assert_int_equal(start(f), LS_OK);
        check_readable(f->dir);
        shell(f, "test -L lockstep-identity.log");
    }
}

static void test_links_that_it_has_set_aside(void **state)
{
    struct fixture *f = *state;

    make_files(f);
    shell(f, "for f in *.log; do mv $f $f.held; done");
    assert_int_equal(start(f), LS_OK);
    assert_int_equal(ls_aside_restore(f->dir, NULL), LS_OK);
    check_readable(f->dir);
}

static void test_only_our_names(void **state)
{
    (void)state;
    assert_true(ls_names_is_ours("lockstep-00000001.log"));
    assert_true(ls_names_is_ours("lockstep-identity.sst"));
    assert_false(ls_names_is_ours("lockstep-1.log"));
    assert_false(ls_names_is_ours("lockstep-1-slow.log"));
    assert_false(ls_names_is_ours("lockstep-00000001.log.1"));
    assert_false(ls_names_is_ours("lockstep-"));
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)
    const struct CMUnitTest tests[] = {
        TEST(test_files_of_an_older_release),
        TEST(test_after_a_downgrade),
        TEST(test_a_log_that_it_did_not_see_is_kept),
        TEST(test_lost_or_replaced_links_lose_nothing),
        TEST(test_links_that_it_has_set_aside),
        TEST(test_only_our_names),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
