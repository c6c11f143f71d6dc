/* Keeps tables with broken triggers out of the server's table cache.
 *
 * A session parses a table's triggers when it opens the table. If it is aborted just then, the
 * server takes that for a syntax error, and caches the table so. CREATE TRIGGER aborts the table's
 * writers and then takes the table from the cache: it would fail on this node alone, and DROP
 * TRIGGER might not find its trigger. While the cache is suspended, a table is closed when its
 * statement ends. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SCHEMA_TABLE_CACHE_H
#define LS_PROVIDER_MARIADB_SERVER_SCHEMA_TABLE_CACHE_H

#include <stddef.h>

/* They may be nested, also from several threads. */
void ls_table_cache_suspend(void);
void ls_table_cache_resume(void);

/* Closes the instances of the table that no session uses. This thread needs a connection. */
void ls_table_cache_close_unused(const char *schema, const char *table);

/* Around a TOI statement of this thread. If its events create or drop a trigger, the cache is
 * suspended, and loses the table that its note names. */
void ls_table_cache_begin_statement(const void *events, size_t size, const void *note,
                                    size_t note_size);
void ls_table_cache_end_statement(void);

#endif
