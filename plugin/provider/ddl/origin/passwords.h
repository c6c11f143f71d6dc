/* Keeps the passwords of this thread's TOI statement on its origin. The server has parsed them
 * already, and checks them there as always. The write-set gets their hashes. */
#ifndef LS_PROVIDER_DDL_ORIGIN_PASSWORDS_H
#define LS_PROVIDER_DDL_ORIGIN_PASSWORDS_H

#include "plugin/sql/passwords.h"
#include "wsrep/api/wsrep_api.h"

/* Reads the statement, and points *events to those with hashes. They last until
 * ls_origin_passwords_end(). False: it is refused, and the client's error is set. */
bool ls_origin_passwords_begin(wsrep_buf_t *events);
enum ls_secrecy ls_origin_passwords_secrecy(void);
/* Whether only this node can reject the statement, because the other nodes get hashes. */
bool ls_origin_passwords_are_hashed(void);
/* At its turn: whether the hashes still suit the accounts' plugins. If not, the error is set. */
bool ls_origin_passwords_still_fit(void);

/* The server writes the text of a statement that fails to its error log. These change that text,
 * if it can be reached: to the one with hashes until the end, or to none for good. */
void ls_origin_passwords_show_hashes(void);
void ls_origin_passwords_hide_text(void);

void ls_origin_passwords_end(void);

#endif
