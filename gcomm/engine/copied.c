/* A copy must not use the original's member id, but a voter that has only moved must keep it:
 * otherwise a cluster whose containers all get new names or addresses would not restart by itself.
 * So the evidence needed depends on what the id is worth.
 *
 * - A member that has left the cluster returns as a learner in any case. Another name is enough,
 *   which also catches a snapshot of the block device; so is another address in a copied file.
 * - A member that still votes (the last one, or all stopped together) loses its id only in a copied
 *   file under another name, and not after a crash, when its vote may protect commits. */
#include "gcomm/engine/copied.h"

#include "gcomm/engine/internal.h"

#include <string.h>

#define LEAVE_ENTRIES 65536 /* the removal of a node is among the last entries that it gets */

static uint64_t hash_text(const char *text)
{
    return text != NULL ? ls_hash64(text, strlen(text)) : 0;
}

static bool differs(uint64_t before, uint64_t now)
{
    return before != 0 && now != 0 && before != now;
}

static bool has_left(struct ls_engine *e)
{
    uint64_t last = ls_log_last(e->log).index;
    uint64_t base = ls_log_base(e->log).index;
    struct ls_config config;
    struct ls_entry entry;

    for (uint64_t i = last; i > base && last - i < LEAVE_ENTRIES; i--) {
        if (ls_log_get(e->log, i, &entry, NULL) && entry.type == LS_ENTRY_CONFIG) {
            return ls_config_decode(entry.payload, entry.size, &config, NULL) == LS_OK &&
                   ls_config_find(&config, &e->identity.id) == NULL;
        }
    }
    return false;
}

bool engine_copied_check(struct ls_engine *e, bool clean)
{
    const struct ls_identity_home before = e->identity.home;
    const struct ls_identity_home now = {
        .name = hash_text(e->opt.node_name),
        .address = hash_text(e->opt.advertise) ^ hash_text(e->opt.listen_addr) << 1,
        .file = ls_identity_file_id(e->identity_file),
    };
    bool renamed = differs(before.name, now.name);
    bool copied = differs(before.file, now.file);
    bool moved = copied && differs(before.address, now.address);

    e->identity.home = now;
    if (!clean || !((renamed && copied) || ((renamed || moved) && has_left(e)))) {
        return false;
    }
    ls_info("This data directory was last used under another node %s, so it is taken for a copy of "
            "member %s. This node keeps the data and the write-set log, and joins as a new member. "
            "If all nodes report this, bootstrap the one that stopped last",
            renamed ? "name" : "address", LS_UUID_STR(&e->identity.id));
    return true;
}
