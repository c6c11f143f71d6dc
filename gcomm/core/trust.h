/* Which nodes may connect (rule 52): the keys of the expected nodes, and the nodes and keys that
 * are out. Pure functions of a configuration. */
#ifndef LS_CORE_TRUST_H
#define LS_CORE_TRUST_H

#include "gcomm/core/config.h"

bool ls_trust_is_empty(const struct ls_trust *t);
void ls_trust_encode(const struct ls_trust *t, struct ls_writer *w);
bool ls_trust_decode(struct ls_reader *r, struct ls_trust *out);

/* Zero if none is on record. */
struct ls_key_id ls_trust_key_of(const struct ls_trust *t, const struct ls_uuid *id);
/* It is the key of a member or of a missing node. */
bool ls_trust_is_in_use(const struct ls_trust *t, const struct ls_key_id *key);
bool ls_trust_is_revoked(const struct ls_trust *t, const struct ls_key_id *key);
/* Also true for a later member UUID of that node; see ls_trust_inherit(). */
bool ls_trust_is_removed(const struct ls_config *c, const struct ls_uuid *id);

/* For a node that a fault has cost its member UUID. The new one keeps the last six bytes, so that a
 * removal still applies to it. */
void ls_trust_inherit(struct ls_uuid *id, const struct ls_uuid *former);

/* A zero key deletes the record. */
void ls_trust_set_key(struct ls_trust *t, const struct ls_uuid *id, const struct ls_key_id *key);
/* Takes the keys of nodes that are neither members nor missing off the record. */
void ls_trust_prune(struct ls_config *c);

/* Whether ls_trust_remove() would change anything. */
bool ls_trust_can_remove(const struct ls_config *c, const struct ls_node_key *node);
/* Removes a node that is no member, and revokes its key unless another node uses that too. The key
 * on record counts, or else the given one. With a zero UUID it only revokes the key. */
void ls_trust_remove(struct ls_config *c, const struct ls_node_key *node);

enum [[nodiscard]] ls_trust_verdict { LS_TRUST_ADMITTED, LS_TRUST_REMOVED, LS_TRUST_REVOKED };

/* `chain` has the keys of the peer's verified certificates, its own first; none without TLS. The
 * first of them that is in use or revoked decides. `file` is what the node's CA file says, and
 * counts for keys that the configuration does not know. */
enum ls_trust_verdict ls_trust_judge(const struct ls_config *c, const struct ls_key_lines *file,
                                     const struct ls_uuid *id, const struct ls_key_id *chain,
                                     size_t count);
/* What the refused node logs; shorter than 200 bytes. */
const char *ls_trust_refusal(enum ls_trust_verdict verdict);

#endif
