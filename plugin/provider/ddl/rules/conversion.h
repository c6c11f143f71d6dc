/* Decides which new tables cluster.transparent leaves with the storage engine that they ask for. */
#ifndef LS_PROVIDER_DDL_RULES_CONVERSION_H
#define LS_PROVIDER_DDL_RULES_CONVERSION_H

/* Whether this is one of the server's own schemas, whose tables are never converted. */
bool ls_conversion_is_servers_schema(const char *db);

/* Whether InnoDB can give this error for a definition that MyISAM, Aria or MEMORY takes. Any other
 * error is the client's. */
bool ls_conversion_may_blame_innodb(unsigned error);

#endif
