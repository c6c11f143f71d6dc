/* Configuration files of our programs: lines "option = value", by the long names of the command
 * line.
 *
 * Blank lines, [section] headers, lines that start with ';' and what follows a # outside of quotes
 * are skipped. Quotes around a value are removed. A name may have any case, '_' for '-', and a
 * leading "--". An option that needs no argument may stand alone, which means yes. */
#ifndef LS_SERVICE_CONFIG_H
#define LS_SERVICE_CONFIG_H

#include "wsrep/base/error.h"

#include <argp.h>

struct ls_service_setting {
    const struct argp_option *option;
    const char *value;
    unsigned line;
    unsigned earlier_line; /* the last one before it with the same option; 0: none */
};

struct ls_service_config {
    const struct argp_option *options; /* at most 32; the file cannot set those in not_in_file */
    const char *not_in_file;           /* their keys */
    /* Called for each line. An error ends the reading, and gets the line number as a prefix. */
    enum ls_rc (*take)(void *ctx, const struct ls_service_setting *setting, struct ls_error *err);
    void *ctx;
};

/* text is changed. */
enum ls_rc ls_service_config_text(char *text, const struct ls_service_config *config,
                                  struct ls_error *err);
enum ls_rc ls_service_config_file(const char *path, const struct ls_service_config *config,
                                  struct ls_error *err);

/* Reads yes or no in any of the spellings of a provider option; LS_E_INVAL names what. */
enum ls_rc ls_service_config_flag(const char *what, const char *value, bool *out,
                                  struct ls_error *err);

#endif
