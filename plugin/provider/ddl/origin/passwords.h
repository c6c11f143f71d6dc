/* Keeps the passwords of this thread's TOI statement on its origin. The server has parsed them
 * already, and checks them there as always. The write-set gets their hashes.
 *
 * No applier rejects a hash. So the other nodes skip a statement on one account that has failed
 * here. A statement that the server may carry out in part is validated beforehand, and gives each
 * account that will fail here a plugin that no node has. */
#ifndef LS_PROVIDER_DDL_ORIGIN_PASSWORDS_H
#define LS_PROVIDER_DDL_ORIGIN_PASSWORDS_H

#include "plugin/sql/passwords.h"
#include "wsrep/api/wsrep_api.h"

/* Reads the statement. */
void ls_origin_passwords_begin(wsrep_buf_t events);
enum ls_secrecy ls_origin_passwords_secrecy(void);
/* Points *events to those with hashes, once the session can be read. They last until
 * ls_origin_passwords_end(). False: the statement is refused, and the client's error is set. */
bool ls_origin_passwords_hash(wsrep_buf_t *events);
/* Whether only this node may reject the statement, because it has a password or a hash. */
bool ls_origin_passwords_may_be_rejected(void);
/* At its turn: whether the hashes still suit the accounts and the plugins. If not, the error is
 * set. */
bool ls_origin_passwords_still_fit(void);

/* At its end: returns the error that the other nodes have if this node has that one. */
unsigned ls_origin_passwords_shared_error(unsigned error);

enum ls_hidden_rejection {
    LS_REJECTION_NONE,
    LS_REJECTION_HIDDEN,  /* IF EXISTS has hidden one, or nothing has changed for another reason */
    LS_REJECTION_UNKNOWN, /* the account can no longer be read */
};

/* At the end of a statement without an error. */
enum ls_hidden_rejection ls_origin_passwords_hidden_rejection(void);

/* The server writes the text of a statement that fails to its error log. These change that text,
 * if it can be reached: to the one with hashes until the end, or to none for good. */
void ls_origin_passwords_show_hashes(void);
void ls_origin_passwords_hide_text(void);

void ls_origin_passwords_end(void);

#endif
