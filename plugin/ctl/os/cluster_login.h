/* Makes a connection of Connector/C verify its server as a node verifies its peers: by the
 * certificates and the lines on keys in the cluster's CA file (rule 52). The library's own check
 * knows no such lines, so it would refuse a node with a new CA, and accept a removed one. */
#ifndef LS_CTL_OS_CLUSTER_LOGIN_H
#define LS_CTL_OS_CLUSTER_LOGIN_H

#include "wsrep/base/error.h"

#include <mysql.h>

/* Call it last before mysql_real_connect(), on that thread. Until the server is verified, only the
 * user's name is sent. Then the client plugins of this list may answer; NULL: all. Both texts must
 * stay. */
void ls_cluster_login_begin(MYSQL *mysql, const char *ca_file, const char *plugins);
/* After that call. An error means that the server is not verified, and the connection must not be
 * used. LS_OK also without a begin, and if the login has failed before it came to that. */
enum ls_rc ls_cluster_login_end(MYSQL *mysql, bool is_connected, struct ls_error *err);

#endif
