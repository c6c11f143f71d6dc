/* The file in an arbitrator's directory from which lockstepctl learns what a server's status would
 * say of keys (rule 52). It is current only while the arbitrator runs. */
#ifndef LS_RECORDS_ARBITRATOR_KEYS_H
#define LS_RECORDS_ARBITRATOR_KEYS_H

#include "gcomm/core/config.h"

#define LS_ARBITRATOR_KEYS_FILE "lockstep-keys.txt"
#define LS_ARBITRATOR_KEYS_SIZE 8192

struct ls_arbitrator_keys {
    uint32_t pid;
    uint32_t reloads; /* of its certificates, that have succeeded */
    uint32_t member;  /* 1: it is in a primary component, and the rest is set */
    uint32_t format;
    uint32_t expected, missing, with_key, with_ca; /* numbers of nodes */
    struct ls_key_lines keys;                      /* `trusted`: the CAs in use */
};

/* config is NULL outside a primary component. */
void ls_arbitrator_keys_format(uint32_t pid, uint32_t reloads, const struct ls_config *config,
                               char out[LS_ARBITRATOR_KEYS_SIZE]);
bool ls_arbitrator_keys_parse(const char *text, struct ls_arbitrator_keys *out);

#endif
