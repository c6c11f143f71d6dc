/* What lockstepctl and lockstep-health both need to know about a login with MariaDB Connector/C. */
#ifndef LS_SERVICE_SQL_LOGIN_H
#define LS_SERVICE_SQL_LOGIN_H

/* For MARIADB_OPT_RESTRICTED_AUTH: the client plugins that do not reveal the password to the
 * server. The server chooses the plugin, so an unverified one is offered only these. The two
 * SHA-256 plugins are not among them: they encrypt the password with a key that the server sends.
 */
#define LS_SQL_SAFE_PLUGINS "mysql_native_password,client_ed25519,parsec,auth_gssapi_client"

/* With TLS enabled, the library reports an error that the server sends in place of its greeting
 * (1130, 1129, 1040) as its own failure to connect. Returns the server's number and advances *text
 * to the server's message; for any other error, returns number. */
unsigned ls_sql_login_error(unsigned number, const char **text);

#endif
