/* Which donors' connections a joiner accepts. */
#include "plugin/provider/node/node.h"
#include "plugin/provider/transfer/context.h"
#include "plugin/provider/transfer/transport.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static const char request[] = "rsync\0"
                              "127.0.0.1:4444/rsync_sst";
static struct ls_provider p;
static struct ls_net_sst hooks;

static enum ls_rc dials(uint8_t donor, uint64_t incarnation, uint64_t index)
{
    struct ls_net_sst_id id = {{.b = {donor}}, incarnation, index, false};

    return hooks.expects(hooks.ctx, &id, NULL);
}

static int setup(void **state)
{
    p = (struct ls_provider){.transfer = ls_transfer_context_create()};
    ls_mutex_init(&p.lock);
    ls_cond_init(&p.changed);
    p.settings.sst_transport = LS_SST_TRANSPORT_GROUP;
    p.cluster.config.count = 1;
    p.cluster.config.members[0] = (struct ls_member){.id = {.b = {1}}, .incarnation = 7};
    hooks = ls_transport_configure(&p, &p.settings);
    return 0;
}

static int teardown(void **state)
{
    ls_transfer_context_destroy(p.transfer);
    ls_cond_destroy(&p.changed);
    ls_mutex_destroy(&p.lock);
    return 0;
}

static void test_only_the_granted_donor_is_accepted(void **state)
{
    struct ls_sst_wait *w = &p.transfer->sst;

    assert_int_equal(dials(1, 7, 40), LS_E_INVAL);
    w->state = LS_SST_ASKING;
    assert_int_equal(dials(1, 7, 40), LS_E_BUSY);
    *w = (struct ls_sst_wait){
        .state = LS_SST_GRANTED, .granted_at = 40, .donor = {.b = {1}}, .donor_incarnation = 7};
    assert_int_equal(dials(1, 7, 40), LS_E_BUSY);
    ls_transport_begin_joiner(&p, request, sizeof(request));
    assert_int_equal(dials(1, 7, 40), LS_OK);
    assert_int_equal(dials(2, 7, 40), LS_E_INVAL);
    assert_int_equal(dials(1, 8, 40), LS_E_INVAL);
    assert_int_equal(dials(1, 7, 39), LS_E_INVAL);
    w->failure[0] = 'x';
    assert_int_equal(dials(1, 7, 40), LS_E_INVAL);
}

static void test_an_encrypted_sst_does_not_resume_in_clear(void **state)
{
    struct ls_sst_wait *w = &p.transfer->sst;
    struct ls_net_sst_id with_tls = {{.b = {1}}, 7, 40, true};

    *w = (struct ls_sst_wait){.state = LS_SST_GRANTED, .donor = {.b = {1}}, .donor_incarnation = 7};
    for (w->granted_at = 40; w->granted_at <= 41; w->granted_at++) { /* it asks again */
        ls_transport_begin_joiner(&p, request, sizeof(request));
        assert_int_equal(dials(1, 7, w->granted_at), w->granted_at == 40 ? LS_OK : LS_E_INVAL);
        with_tls.index = w->granted_at;
        assert_int_equal(hooks.expects(hooks.ctx, &with_tls, NULL), LS_OK);
        assert_int_equal(dials(1, 7, w->granted_at), LS_E_INVAL);
        ls_transport_end_joiner(&p);
    }
}

static void test_a_member_may_claim_a_request_that_the_joiner_missed(void **state)
{
    struct ls_sst_wait *w = &p.transfer->sst;

    *w = (struct ls_sst_wait){.state = LS_SST_REFUSED, .missed_at = 40};
    (void)dials(2, 7, 40);
    (void)dials(1, 7, 41);
    assert_int_equal(w->state, LS_SST_REFUSED);
    assert_int_equal(dials(1, 7, 40), LS_E_BUSY);
    assert_int_equal(w->state, LS_SST_GRANTED);
    ls_transport_begin_joiner(&p, request, sizeof(request));
    assert_int_equal(dials(1, 7, 40), LS_OK);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_an_encrypted_sst_does_not_resume_in_clear, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(test_only_the_granted_donor_is_accepted, setup, teardown),
        cmocka_unit_test_setup_teardown(test_a_member_may_claim_a_request_that_the_joiner_missed,
                                        setup, teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
