/* Gives ddl/origin/complete_alter.h what it needs of the cluster, before the server begins an ALTER
 * TABLE.
 */
#ifndef LS_PROVIDER_DDL_ORIGIN_PREPARE_H
#define LS_PROVIDER_DDL_ORIGIN_PREPARE_H

struct ls_provider;

/* NULL: the provider ends. */
void ls_prepare_serve(struct ls_provider *p);

#endif
