/* Keeps the passwords of this thread's TOI statement on its origin. The server has parsed them
 * already, and checks them there as always. The write-set gets their hashes.
 *
 * No applier rejects a hash. So the other nodes skip a statement on one account that has failed
 * here. A statement that the server may carry out in part is validated beforehand, and gives each
 * account that will fail here a plugin that no node has. */
#ifndef LS_PROVIDER_DDL_ORIGIN_PASSWORDS_H
#define LS_PROVIDER_DDL_ORIGIN_PASSWORDS_H

#include "plugin/provider/ddl/origin/request.h"

/* Finds them in the statement's text. */
void ls_origin_passwords_begin(struct ls_ddl_request *r);
/* Gives the request events with hashes, or objects to it. Its session must have been read. */
void ls_origin_passwords_hash(struct ls_ddl_request *r, struct ls_ddl_objections *o);
/* At its turn: objects unless the hashes still suit the accounts and the plugins. */
void ls_origin_passwords_examine_again(struct ls_ddl_passwords *s, struct ls_ddl_objections *o);

/* At its end: returns the error that the other nodes have if this node has that one. */
unsigned ls_origin_passwords_shared_error(const struct ls_ddl_passwords *s, unsigned error);

enum ls_hidden_rejection {
    LS_REJECTION_NONE,
    LS_REJECTION_HIDDEN,  /* IF EXISTS has hidden one, or nothing has changed for another reason */
    LS_REJECTION_UNKNOWN, /* the account can no longer be read */
};

/* At the end of a statement without an error. */
enum ls_hidden_rejection ls_origin_passwords_hidden_rejection(const struct ls_ddl_passwords *s);

/* The server writes the text of a statement that fails to its error log. These change that text,
 * if it can be reached: to the one with hashes until the end, or to none for good. */
void ls_origin_passwords_show_hashes(struct ls_ddl_passwords *s);
void ls_origin_passwords_hide_text(const struct ls_ddl_passwords *s);

void ls_origin_passwords_end(struct ls_ddl_passwords *s);

#endif
