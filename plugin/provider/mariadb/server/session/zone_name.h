/* Finds a name for the time zone of this thread's session, on a node that cannot read its
 * variables. The server converts times in that zone for a plugin, so zones are compared by their
 * local times in each winter and summer since 1970. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_ZONE_NAME_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_ZONE_NAME_H

#include <stddef.h>
#include <stdint.h>

constexpr size_t LS_ZONE_NAME_SIZE = 80;

enum ls_zone_naming {
    LS_ZONE_NAMED,      /* it is an offset, or the server's global zone */
    LS_ZONE_UNNAMED,    /* it is another one */
    LS_ZONE_UNREADABLE, /* this server does not tell */
};

/* May ask the server by SQL, once for each global zone that is no offset. */
enum ls_zone_naming ls_zone_name(char out[LS_ZONE_NAME_SIZE]);
/* Returns a number that is quick to get, and changes with the zone's present offsets; 0: none. */
uint64_t ls_zone_sample(void);

#endif
