/* Reads the server's options, because it loads its plugins only after the provider. */
#include "plugin/provider/log_key.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/startup/script_options.h"
#include "plugin/provider/mariadb/server/startup/start_options.h"

#include "plugin/records/encryption.h"
#include "wsrep/base/text.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* Takes the lines, which may be NULL. */
static bool have_encryption(char *lines)
{
    bool found = false;

    for (char *rest = lines, *line;
         !found && rest != NULL && (line = strsep(&rest, "\n")) != NULL;) {
        const char *name = strsep(&line, "=");

        for (char *c = (char *)name; *c != '\0'; c++) {
            *c = (char)(*c == '_' ? '-' : tolower((unsigned char)*c));
        }
        found = name[0] == '-' && ls_setting_means_encryption(name, line);
    }
    free(lines);
    return found;
}

static bool server_encrypts(void)
{
    char *command = ls_start_options_of_command();
    const bool reads_files = !ls_start_option_is_on(command, "no-defaults");

    return have_encryption(command) ||
           (reads_files && have_encryption(ls_script_options_in_files()));
}

enum ls_rc ls_log_key_check_start(const struct ls_provider_settings *s, struct ls_error *err)
{
    if (s->log_key_file[0] != '\0' || !s->log_encrypt || !ls_server_has_tables() ||
        !server_encrypts()) {
        return LS_OK;
    }
    return ls_error_set(
        err, LS_E_INVAL,
        "this server can encrypt tables, but the write-set log would store their "
        "rows in clear. Add log.key_file=FILE to wsrep_provider_options, where FILE has the line "
        "\"1;\" and 64 random hex digits. To store the rows in clear, add log.encrypt=no");
}
