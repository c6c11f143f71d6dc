/* Leaves out the statements of a dump that would harm the cluster or fail in it, so that the rest
 * loads (plugin/sql/dump_statements.h). A session counts as loading a dump while unique_checks or
 * foreign_key_checks is off.
 *
 * The server refuses some of those statements before the provider sees them, and a provider can
 * only fail a statement. So the audit plugin passes each query before it is parsed, with or without
 * patches, and the filter overwrites its text. */
#ifndef LS_PROVIDER_CLIENT_DUMP_FILTER_H
#define LS_PROVIDER_CLIENT_DUMP_FILTER_H

/* Whether the plugin has passed a query. For any thread. */
bool ls_dump_filter_is_running(void);

#endif
