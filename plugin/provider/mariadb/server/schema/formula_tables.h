/* Keeps the server's table cache free of tables whose stored or indexed generated columns have
 * other settings than the node's own (session/formula_settings.h), and keeps replicated writes away
 * from such tables. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SCHEMA_FORMULA_TABLES_H
#define LS_PROVIDER_MARIADB_SERVER_SCHEMA_FORMULA_TABLES_H

#include "wsrep/base/hash.h"

#include <stdint.h>

/* Returns those of a table's traits that say which settings its kept values may depend on. */
uint32_t ls_formula_tables_settings(uint32_t traits);

/* ---- with patches ---- */

/* This thread's session has opened the handler's table from its definition. */
void ls_formula_tables_note_open(void *handler);
constexpr size_t LS_FORMULA_TABLES_TEXT_SIZE = 512;

/* Writes the client's error for a table that may read these settings, of which this thread's
 * session has changed one. */
void ls_formula_tables_word(const char *table, uint32_t read,
                            char out[LS_FORMULA_TABLES_TEXT_SIZE]);
/* The session takes or releases the table. Returns true, with the client's error set, if it must
 * not write it. type: as for external_lock(). */
bool ls_formula_tables_refuse_lock(const void *handler, int type);
/* The same for a statement that uses a table which is locked already. type: a thr_lock_type. */
bool ls_formula_tables_refuse_statement(const void *handler, int type);

/* ---- without patches ---- */

/* A statement with other settings has ended, and may have opened such a table. */
void ls_formula_tables_note_foreign(void);
/* A statement has opened such a table. Returns whether that may have another session's settings;
 * call ls_formula_tables_note_foreign() at its end then. */
bool ls_formula_tables_note_use(void);

/* ---- appliers ---- */

/* Returns the settings that the tables of these events may read. */
uint32_t ls_formula_tables_read_by(struct ls_piece events);
/* Makes the applier open the tables of these events itself, if the origin differs from this node in
 * settings that they may read. Returns the argument for the next function. */
bool ls_formula_tables_begin_rows(struct ls_piece events, uint32_t differing);
/* The same for a TOI statement. */
bool ls_formula_tables_begin_statement(uint32_t differing);
/* Call it once the events are applied. */
void ls_formula_tables_end(bool has_begun);

#endif
