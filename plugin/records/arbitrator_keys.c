/* Lines of "name: value"; see arbitrator_keys.h. */
#include "plugin/records/arbitrator_keys.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void add_key(char *out, const char *kind, const struct ls_key_id *key)
{
    size_t used = strlen(out);

    if (!ls_key_id_is_zero(key)) {
        (void)snprintf(out + used, LS_ARBITRATOR_KEYS_SIZE - used, "%s %s\n", kind,
                       ls_key_id_text(key).text);
    }
}

void ls_arbitrator_keys_format(uint32_t pid, uint32_t reloads, const struct ls_config *config,
                               char out[LS_ARBITRATOR_KEYS_SIZE])
{
    static const struct ls_config none;
    const struct ls_config *c = config != NULL ? config : &none;
    const struct ls_trust *t = &c->trust;
    uint32_t with_ca = 0;

    for (uint32_t i = 0; i < t->count; i++) {
        with_ca += ls_key_id_is_ca(&t->nodes[i].key);
    }
    (void)snprintf(out, LS_ARBITRATOR_KEYS_SIZE,
                   "# For lockstepctl.\npid: %u\nreloads: %u\nmember: %d\nformat: %u\n"
                   "expected: %u\nmissing: %u\nwith-key: %u\nwith-ca: %u\n",
                   pid, reloads, config != NULL, c->format, c->count + c->missing_count,
                   c->missing_count, t->count, with_ca);
    for (uint32_t i = 0; i < t->count; i++) {
        if (ls_key_id_is_ca(&t->nodes[i].key)) {
            add_key(out, LS_KEY_LINE_TRUSTED, &t->nodes[i].key);
        }
    }
    for (uint32_t i = 0; i < t->removed_count; i++) {
        add_key(out, LS_KEY_LINE_REVOKED, &t->removed[i].key);
    }
}

static bool get_number(const char *text, const char *start, uint32_t *out)
{
    const char *at = strstr(text, start);

    *out = at != NULL ? (uint32_t)strtoul(at + strlen(start), NULL, 10) : 0;
    return at != NULL;
}

bool ls_arbitrator_keys_parse(const char *text, struct ls_arbitrator_keys *out)
{
    return get_number(text, "\npid: ", &out->pid) &&
           get_number(text, "\nreloads: ", &out->reloads) &&
           get_number(text, "\nmember: ", &out->member) &&
           get_number(text, "\nformat: ", &out->format) &&
           get_number(text, "\nexpected: ", &out->expected) &&
           get_number(text, "\nmissing: ", &out->missing) &&
           get_number(text, "\nwith-key: ", &out->with_key) &&
           get_number(text, "\nwith-ca: ", &out->with_ca) &&
           ls_key_lines_parse(text, &out->keys) == 0;
}
