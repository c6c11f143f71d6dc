/* The storage engine's own threads survive a schema change.
 *
 * A schema change ends whoever uses its tables, and the server (10.11.19 and 11.8.9, with any wsrep
 * provider) takes InnoDB's purge for one of them. No client goes on with a next statement there, so
 * the connection stays killed: from then on purge cannot open a table with an index on a virtual
 * column, and tries again without a pause. Old row versions stay for ever, the memory of the
 * process grows by 150 MB/s until the kernel ends it, and a donor never gets past "Stopping purge".
 */
#ifndef LS_PROVIDER_PURGE_H
#define LS_PROVIDER_PURGE_H

/* From here on such a thread that finds itself killed is brought back. Once the server's engines
 * are up, as often as one likes; nothing in other programs. */
void ls_innodb_purge_guard(void);

#endif
