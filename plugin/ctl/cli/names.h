/* The names of databases and tables, as people type them. */
#ifndef LS_CTL_CLI_NAMES_H
#define LS_CTL_CLI_NAMES_H

/* Cuts off a name, bare up to the next dot or in backticks; for free(). NULL: it is empty or not
 * closed, and the cursor stays. */
char *ls_ctl_take_name(const char **cursor);
/* DB or DB.TABLE; both for free(), and NULL where there is none. False for any other text. */
bool ls_ctl_split_name(const char *text, char **db, char **table);
/* The same for DB.TABLE only. */
bool ls_ctl_split_table_name(const char *text, char **db, char **table);

#endif
