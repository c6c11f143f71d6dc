/* Says what this server can do, and what a statement needs of the server that applies it. Both are
 * sets of enum ls_ability. */
#ifndef LS_PROVIDER_MARIADB_ABILITIES_H
#define LS_PROVIDER_MARIADB_ABILITIES_H

#include "plugin/records/abilities.h"
#include "wsrep/base/hash.h"

/* Returns this server's abilities. They are complete once its storage engines are up. */
unsigned ls_abilities_of_server(void);

/* Returns what an applier needs for the events of a TOI statement, which may be any bytes. */
unsigned ls_abilities_needed(struct ls_piece events);

#endif
