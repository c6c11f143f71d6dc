/* Votes on errors: bytes of members are decoded or refused, and encode to the same; a result that
 * is certain stays, whatever those say who have not voted yet. */
#include "plugin/provider/order/ballot.h"
#include "wsrep/base/assert.h"

#include <string.h>

#define MEMBERS 9

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_bytes(const uint8_t *data, size_t size)
{
    struct ls_vote vote;
    struct ls_error err = {.text = ""};
    uint8_t back[64];
    struct ls_writer w = ls_writer_init(back, sizeof(back));

    if (ls_vote_decode(data, size, &vote, &err) != LS_OK) {
        LS_ASSERT(err.text[0] != '\0');
        return;
    }
    LS_ASSERT(ls_vote_encode(&vote, &w));
    LS_ASSERT((size_t)(w.pos - back) == size && memcmp(back, data, size) == 0);
}

/* Two bytes for each vote: who, and what. */
static void check_result(const struct ls_config *c, uint32_t enough, const uint8_t *data,
                         size_t size)
{
    struct ls_ballot b = {.seqno = 1};
    bool certain = false;
    uint64_t result = 0, now;

    for (size_t i = 0; i + 1 < size; i += 2) {
        ls_ballot_add(&b, &c->members[data[i] % MEMBERS].id, data[i + 1] % 4);
        bool decided = ls_ballot_decide(&b, c, enough, false, &now);
        LS_ASSERT(!certain || (decided && now == result));
        certain = decided;
        result = now;
    }
    bool all = true;
    for (uint32_t i = 0; i < c->count; i++) {
        all = all && ls_ballot_get(&b, &c->members[i].id, NULL);
    }
    LS_ASSERT(!all || certain);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct ls_config c = {.count = MEMBERS};

    check_bytes(data, size);
    if (size < MEMBERS + 1) {
        return 0;
    }
    for (uint32_t i = 0; i < MEMBERS; i++) {
        c.members[i].id.b[0] = (uint8_t)(i + 1);
        c.members[i].state = data[i] % (LS_NODE_ERROR + 1);
        c.members[i].no_data = data[i] >> 7;
    }
    check_result(&c, data[MEMBERS] % 4, data + MEMBERS + 1, size - MEMBERS - 1);
    return 0;
}
