/* A write-set with an event that no server at hand writes. */
#include "test/unit/log/fixture.h"

#include "plugin/binlog/write.h"
#include "plugin/ctl/archive/log/changes.h"
#include "wsrep/base/hash.h"
#include "wsrep/writeset/format.h"

#define DATA_SIZE_AT 36

static enum ls_rc accept_change(void *ctx, const struct ls_change *c, struct ls_error *err)
{
    return LS_OK;
}

static void append_event(struct fixture *f, uint8_t type)
{
    uint8_t payload[LS_WS_HEADER_SIZE + LS_EVENT_HEADER] = {LS_WS_VERSION,
                                                            [DATA_SIZE_AT] = LS_EVENT_HEADER};
    struct ls_entry e = fixture_entry(&f->tail, sizeof(payload), 1);

    payload[LS_WS_HEADER_SIZE + LS_EVENT_TYPE_AT] = type;
    ls_event_set(payload + LS_WS_HEADER_SIZE, LS_EVENT_SIZE_AT, LS_EVENT_HEADER);
    e.payload_hash = ls_hash64(payload, sizeof(payload));
    e.chain = ls_entry_chain(f->tail.chain, &e);
    assert_int_equal(
        ls_log_append(f->log, &e, &(struct ls_piece){payload, sizeof(payload)}, 1, NULL), LS_OK);
    f->tail = ls_entry_pos(&e);
    fixture_flush(f);
    ls_log_set_verdict(f->log, e.index, LS_VERDICT_PASS);
}

static void an_unknown_event_is_an_error(void **state)
{
    struct fixture *f = *state;
    struct ls_log_place place;
    struct ls_history h = {.transaction = {.parts = &place, .part_count = 1}};
    struct ls_error err = {};
    struct ls_entry e;

    fixture_open(f);
    append_event(f, LS_EVENT_ANNOTATE);
    append_event(f, 172);
    assert_int_equal(ls_log_files_list(f->dir, NULL, &h.files, NULL), LS_OK);
    h.reader = ls_log_reader_create(&h.files);
    h.payloads = ls_log_reader_create(&h.files);
    assert_int_equal(ls_log_reader_seek(h.reader, 0, NULL), LS_OK);
    for (int i = 0; i < 2; i++) {
        assert_int_equal(ls_log_reader_next(h.reader, &e, NULL), LS_OK);
        place = ls_log_reader_place(h.reader);
        assert_int_equal(ls_changes_each(&h, accept_change, NULL, &err),
                         i == 0 ? LS_OK : LS_E_PROTO);
    }
    assert_non_null(strstr(err.text, "event of type 172"));
    ls_log_reader_destroy(h.reader);
    ls_log_reader_destroy(h.payloads);
    ls_log_files_free(&h.files);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(an_unknown_event_is_an_error, fixture_setup,
                                        fixture_teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
