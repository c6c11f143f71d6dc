/* Reads a list of the server's GTIDs, such as gtid_slave_pos: domain-server-number, between commas.
 */
#ifndef LS_RECORDS_GTID_LIST_H
#define LS_RECORDS_GTID_LIST_H

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

struct ls_listed_gtid {
    uint32_t domain, server;
    uint64_t number;
};

/* Reads the next GTID, and moves *list behind it. False: the list has ended, or is NULL. */
static inline bool ls_gtid_list_next(const char **list, struct ls_listed_gtid *out)
{
    char *at;

    if (*list == NULL || **list == '\0') {
        return false;
    }
    out->domain = (uint32_t)strtoul(*list, &at, 10);
    out->server = (uint32_t)strtoul(at + (*at == '-'), &at, 10);
    out->number = strtoull(at + (*at == '-'), &at, 10);
    at += strcspn(at, ",");
    *list = at + (*at == ',');
    return true;
}

/* Returns the GTID of that domain; number 0: there is none. */
static inline struct ls_listed_gtid ls_gtid_list_find(const char *list, uint32_t domain)
{
    struct ls_listed_gtid gtid;

    while (ls_gtid_list_next(&list, &gtid)) {
        if (gtid.domain == domain) {
            return gtid;
        }
    }
    return (struct ls_listed_gtid){.domain = domain};
}

#endif
