/* Changes the server's count of the transactions that wait to be replayed. While it is above zero
 * the server holds back all local commits, in a wait that no deadlock ends (client/replays.h). */
#ifndef LS_PROVIDER_MARIADB_SERVER_LOCKS_REPLAYERS_H
#define LS_PROVIDER_MARIADB_SERVER_LOCKS_REPLAYERS_H

bool ls_replayers_are_known(void);
/* Inside replay_trx: takes this thread's replay out of that count, and puts it back. Both do
 * nothing unless the count is known. */
void ls_replayers_hide(void);
void ls_replayers_show(void);

#endif
