/* Two sessions joined by a link in memory that delivers in pieces and breaks. */
#include "sst/transport/session.h"
#include "wsrep/base/prng.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdlib.h>
#include <string.h>

#define STREAMS 3
#define STREAM_BYTES ((size_t)6 << 20)

struct pair {
    struct ls_session side[2]; /* donor, joiner */
    struct ls_prng prng;
    uint8_t noise[STREAM_BYTES + STREAMS];
};

static int setup(void **state)
{
    struct pair *p = malloc(sizeof(*p));

    assert_non_null(p);
    ls_prng_seed(&p->prng, 1);
    for (size_t i = 0; i < sizeof(p->noise); i++) {
        p->noise[i] = (uint8_t)ls_prng_next(&p->prng);
    }
    for (int i = 0; i < 2; i++) {
        ls_session_init(&p->side[i], i == 0);
        ls_channel_connect(&p->side[i].channel);
    }
    *state = p;
    return 0;
}

static int teardown(void **state)
{
    struct pair *p = *state;

    ls_session_free(&p->side[0]);
    ls_session_free(&p->side[1]);
    free(p);
    return 0;
}

/* Takes up to max bytes from one side; they arrive unless `lose`. Returns how many. */
static size_t move(struct pair *p, int from, size_t max, bool lose, enum ls_rc *rc)
{
    struct ls_session *to = &p->side[1 - from];
    struct ls_piece piece;
    size_t room;

    *rc = LS_OK;
    if (ls_channel_output(&p->side[from].channel, &piece, 1) == 0) {
        return 0;
    }
    size_t n = piece.len < max ? piece.len : max;
    if (!lose) {
        memcpy(ls_channel_input(&to->channel, &room), piece.data, n);
        assert_true(n <= room);
        ls_channel_arrived(&to->channel, n);
    }
    ls_channel_written(&p->side[from].channel, n);
    *rc = ls_session_receive(to, NULL);
    return n;
}

static enum ls_rc settle(struct pair *p)
{
    enum ls_rc rc = LS_OK;

    while (rc == LS_OK &&
           (move(p, 0, SIZE_MAX, false, &rc) > 0 || move(p, 1, SIZE_MAX, false, &rc) > 0)) {
    }
    return rc;
}

static size_t below(struct pair *p, size_t bound)
{
    return (size_t)(ls_prng_next(&p->prng) % bound);
}

/* Each stream carries the noise from an offset of its own, in both directions. */
static void step_stream(struct pair *p, struct ls_session *s, struct ls_stream *stream,
                        size_t *sent, size_t *got)
{
    const uint8_t *data = p->noise + stream->id;
    size_t n = 1 + below(p, LS_SESSION_BLOCK);
    struct ls_piece piece;

    n = n < STREAM_BYTES - *sent ? n : STREAM_BYTES - *sent;
    if (ls_session_may_write(s, stream) && n == 0) {
        ls_session_end(s, stream);
    } else if (ls_session_may_write(s, stream)) {
        ls_session_write(s, stream, data + *sent, n);
        *sent += n;
    }
    assert_int_equal(ls_session_peek(s, stream, &piece, NULL), LS_OK);
    n = below(p, 2) == 0 ? piece.len : piece.len / 2;
    assert_true(*got + n <= STREAM_BYTES && (n == 0 || memcmp(piece.data, data + *got, n) == 0));
    ls_session_consume(stream, n);
    *got += n;
    if (piece.len == 0 && stream->peer_ended && stream->sent_end) {
        assert_int_equal(*got, STREAM_BYTES);
        ls_session_close(s, stream);
    }
}

static void test_streams_arrive_whole_over_connections_that_break(void **state)
{
    struct pair *p = *state;
    size_t sent[2][STREAMS + 1] = {}, got[2][STREAMS + 1] = {};
    unsigned breaks = 0;
    enum ls_rc rc;

    for (int i = 0; i < STREAMS; i++) {
        assert_non_null(ls_session_open(&p->side[0]));
    }
    for (unsigned steps = 0; p->side[0].streams != NULL || p->side[1].streams != NULL; steps++) {
        int side = (int)below(p, 2);
        struct ls_stream *stream = p->side[side].streams;
        assert_true(steps < 1000000);
        for (size_t skip = below(p, STREAMS); stream != NULL && skip > 0; skip--) {
            stream = stream->next;
        }
        if (stream != NULL) {
            step_stream(p, &p->side[side], stream, &sent[side][stream->id], &got[side][stream->id]);
        }
        move(p, side, 1 + below(p, 100000), false, &rc);
        assert_int_equal(rc, LS_OK);
        if (below(p, 40) == 0) {
            for (size_t lost = below(p, 6); lost > 0; lost--) {
                move(p, (int)below(p, 2), 1 + below(p, 400000), true, &rc);
            }
            ls_channel_connect(&p->side[0].channel);
            ls_channel_connect(&p->side[1].channel);
            breaks++;
        }
    }
    assert_true(breaks > 10);
    assert_int_equal(p->side[1].plain_bytes, STREAMS * STREAM_BYTES);
}

static void test_a_stalled_script_holds_up_only_its_own_stream(void **state)
{
    struct pair *p = *state;
    struct ls_session *donor = &p->side[0];
    struct ls_stream *stalled = ls_session_open(donor);

    while (ls_session_may_write(donor, stalled)) {
        ls_session_write(donor, stalled, p->noise, LS_SESSION_BLOCK);
        assert_int_equal(settle(p), LS_OK);
    }
    assert_in_range(p->side[1].streams->held, LS_SESSION_WINDOW, LS_SESSION_WINDOW * 9 / 8);
    assert_true(ls_session_may_write(donor, ls_session_open(donor)));

    /* A sender that ignores the window cannot fill the receiver's memory. */
    for (int i = 0; i < 3; i++) {
        ls_session_write(donor, stalled, p->noise, LS_SESSION_BLOCK);
    }
    assert_int_equal(settle(p), LS_E_PROTO);
}

static void test_delivered_means_that_the_joiner_has_the_end(void **state)
{
    struct pair *p = *state;
    struct ls_session *donor = &p->side[0];
    struct ls_stream *stream = ls_session_open(donor);

    memset(p->noise, 'x', LS_SESSION_BLOCK);
    ls_session_write(donor, stream, p->noise, LS_SESSION_BLOCK);
    assert_true(donor->wire_bytes < LS_SESSION_BLOCK / 100);
    assert_int_equal(settle(p), LS_OK);
    assert_false(ls_session_is_delivered(donor));
    ls_session_end(donor, stream);
    assert_false(ls_session_is_delivered(donor));
    assert_int_equal(settle(p), LS_OK);
    assert_true(ls_session_is_delivered(donor));
}

static void test_a_closed_stream_is_reset_and_late_data_is_dropped(void **state)
{
    struct pair *p = *state;
    struct ls_stream *stream = ls_session_open(&p->side[0]);

    assert_int_equal(settle(p), LS_OK);
    ls_session_close(&p->side[1], p->side[1].streams);
    ls_session_write(&p->side[0], stream, p->noise, 100);
    assert_int_equal(settle(p), LS_OK);
    assert_true(stream->peer_reset);
    assert_null(p->side[1].streams);
}

static void test_a_flipped_bit_is_noticed(void **state)
{
    struct pair *p = *state;
    struct ls_piece pieces[2], piece;
    struct ls_error err = {};

    assert_int_equal(settle(p), LS_OK);
    ls_session_write(&p->side[0], ls_session_open(&p->side[0]), p->noise, 1000);
    assert_int_equal(ls_channel_output(&p->side[0].channel, pieces, 2), 2);
    ((uint8_t *)(uintptr_t)pieces[1].data)[500] ^= 1;
    assert_int_equal(settle(p), LS_OK);
    assert_int_equal(ls_session_peek(&p->side[1], p->side[1].streams, &piece, &err), LS_E_PROTO);
    assert_int_equal(piece.len, 0);
    assert_non_null(strstr(err.text, "corrupt"));
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_streams_arrive_whole_over_connections_that_break),
        TEST(test_a_stalled_script_holds_up_only_its_own_stream),
        TEST(test_delivered_means_that_the_joiner_has_the_end),
        TEST(test_a_closed_stream_is_reset_and_late_data_is_dropped),
        TEST(test_a_flipped_bit_is_noticed),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
