/* Gives a transaction's last write-set its claims, by rule 72 (locking reads). */
#ifndef LS_PROVIDER_TRANSPARENT_CLIENT_LOCKING_READS_H
#define LS_PROVIDER_TRANSPARENT_CLIENT_LOCKING_READS_H

#include <stdint.h>

struct ls_trx;

/* Whether a write-set with these flags must fail, because its transaction is overtaken. */
bool ls_locking_reads_are_overtaken(const struct ls_trx *trx, uint32_t flags);
/* Adds the claims as keys if it is the last write-set. A failure sets trx->append_rc. */
void ls_locking_reads_add_keys(struct ls_trx *trx, uint32_t flags);

#endif
