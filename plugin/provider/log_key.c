/* Reads the server's options, because it loads its plugins only after the provider. */
#include "plugin/provider/log_key.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/startup/script_options.h"
#include "plugin/provider/mariadb/server/startup/start_options.h"

#include "gcomm/log/identity.h"
#include "plugin/records/encryption.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define ADVICE                                                                                     \
    "Add log.key_file=FILE to wsrep_provider_options, where FILE has the line \"1;\" and 64 "      \
    "random hex digits. To store the rows in clear, add log.encrypt=no"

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

static bool is_being_upgraded(const char *log_dir)
{
    struct ls_identity identity;
    enum ls_rc state = LS_E_NOTFOUND;
    bool in_use;

    return ls_identity_peek(log_dir, &identity, &state, &in_use, NULL) == LS_OK && state == LS_OK &&
           !ls_uuid_is_zero(&identity.group) && identity.raised_to < LS_FORMAT_LOG_KEY;
}

enum ls_rc ls_log_key_check_start(const struct ls_provider_settings *s, const char *log_dir,
                                  struct ls_error *err)
{
    if (s->log_key_file[0] != '\0' || !s->log_encrypt || !ls_server_has_tables() ||
        !server_encrypts()) {
        return LS_OK;
    }
    if (is_being_upgraded(log_dir)) {
        ls_warn("This server can encrypt tables, but the write-set log stores their rows in clear. "
                "Once the cluster format is raised, this node will not start so. " ADVICE);
        return LS_OK;
    }
    return ls_error_set(err, LS_E_INVAL,
                        "this server can encrypt tables, but the write-set log would store their "
                        "rows in clear. " ADVICE);
}
