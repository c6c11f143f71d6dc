/* The identity file keeps a release that lacks the cluster's format from starting, and only then.
 */
#include "test/unit/log/fixture.h"

#include "gcomm/log/identity.h"

#include <stdlib.h>

#define SLOT_DISTANCE 4096
#define NEEDS_AT 18 /* the lowest format of the file that a reader must know */

static struct ls_identity load(struct fixture *f, struct ls_identity_file **file)
{
    struct ls_identity id;
    struct ls_error err = {};
    enum ls_rc state;

    assert_int_equal(ls_identity_open(f->dir, file, &id, &state, &err), LS_OK);
    return id;
}

/* Writes one slot, and reads it back after a new start. */
static void store(struct fixture *f, uint16_t raised_to)
{
    struct ls_identity_file *file;
    struct ls_identity id = load(f, &file);
    struct ls_error err = {};

    id.id.b[0] = 1;
    id.raised_to = raised_to;
    assert_int_equal(ls_identity_write(file, &id, &err), LS_OK);
    ls_identity_close(file);
    assert_int_equal(load(f, &file).raised_to, raised_to);
    ls_identity_close(file);
}

/* A reader refuses the file if either slot needs more than it knows. */
static int needs(struct fixture *f)
{
    size_t size;
    uint8_t *data = fixture_read_file(f, "lockstep-identity.sst", &size);

    assert_true(size > SLOT_DISTANCE + NEEDS_AT);
    int first = data[NEEDS_AT], second = data[SLOT_DISTANCE + NEEDS_AT];
    free(data);
    return first > second ? first : second;
}

static void test_format_follows_raise(void **state)
{
    store(*state, 0);
    store(*state, 0);
    assert_int_equal(needs(*state), 1);
    store(*state, 3);
    assert_int_equal(needs(*state), 2);
    store(*state, 4);
    assert_int_equal(needs(*state), 3);
    store(*state, 5);
    assert_int_equal(needs(*state), 4);
    store(*state, 10); /* release 0.8.0 reads up to 9 */
    assert_int_equal(needs(*state), 9);
    store(*state, 11);
    assert_int_equal(needs(*state), 10);
}

/* The entry that raised the format was never committed, and is truncated. */
static void test_raise_is_taken_back(void **state)
{
    store(*state, 3);
    store(*state, 3);
    store(*state, 0);
    store(*state, 0);
    assert_int_equal(needs(*state), 1);
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)
    const struct CMUnitTest tests[] = {T(test_format_follows_raise), T(test_raise_is_taken_back)};
    return cmocka_run_group_tests_name("identity_raised", tests, NULL, NULL);
}
