/* Verifies the layouts that no exported address shows, by watching the server use them. */
#ifndef LS_PROVIDER_MARIADB_SERVER_ABI_LAYOUTS_H
#define LS_PROVIDER_MARIADB_SERVER_ABI_LAYOUTS_H

/* Call it when the storage engines are up, before their hooks are installed. If a layout is not as
 * expected, it warns and takes the symbol that would rely on it out of the table. */
void ls_layouts_verify(void);

#endif
