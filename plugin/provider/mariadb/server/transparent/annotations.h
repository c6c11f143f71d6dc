/* Discards the statement texts that the server leaves behind in a session which uses sequences.
 *
 * The server puts the annotation of such a statement into its cache of non-transactional events,
 * and sends that cache with each write-set. Without log_bin it empties the cache only after a row
 * event, such as the sequence's own. With cluster.transparent a session writes none, so the cache
 * would grow for as long as the session lasts. */
#ifndef LS_PROVIDER_MARIADB_SERVER_TRANSPARENT_ANNOTATIONS_H
#define LS_PROVIDER_MARIADB_SERVER_TRANSPARENT_ANNOTATIONS_H

/* Empties that cache for this thread's session. Call it only when its transaction has just
 * committed. */
void ls_annotations_discard(void);

#endif
