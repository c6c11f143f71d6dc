/* Takes a client's CREATE TABLE and ALTER TABLE from their hooks, before the server begins them.
 *
 * It makes an ALTER TABLE give the same rows on all nodes (existing_rows.h), in plain SQL that is
 * replicated and logged: it completes the statement's text, and sorts its table first if the nodes
 * hold that in different orders. Nothing depends on its success, because unsafe.h examines the
 * statement that is then ordered.
 *
 * It also orders the statements that the server executes without replicating them. */
#ifndef LS_PROVIDER_DDL_ORIGIN_PREPARE_H
#define LS_PROVIDER_DDL_ORIGIN_PREPARE_H

struct ls_provider;

/* NULL: the provider ends. */
void ls_prepare_serve(struct ls_provider *p);

#endif
