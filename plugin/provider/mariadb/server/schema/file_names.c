/* The server's character set "filename" encodes the characters. Two kinds of name are special. */
#include "plugin/provider/mariadb/server/schema/file_names.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#define UNENCODED "#mysql50#" /* the rest of such a name is that of its file */
#define DEVICE_SUFFIX "@@@"
#define ENCODED_MAX 5 /* bytes for a character */

/* Whether Windows reserves this name. The server avoids those on all systems. */
static bool names_device(const char *file)
{
    static const char *const devices[] = {"con", "prn", "aux", "nul"};

    for (size_t i = 0; i < sizeof(devices) / sizeof(devices[0]); i++) {
        if (strcasecmp(file, devices[i]) == 0) {
            return true;
        }
    }
    return (strncasecmp(file, "com", 3) == 0 || strncasecmp(file, "lpt", 3) == 0) &&
           file[3] >= '1' && file[3] <= '9' && file[4] == '\0';
}

bool ls_file_name_encode(const char *name, char *out, size_t size)
{
    const struct ls_symbols *s = &ls_symbols;
    const size_t spare = ENCODED_MAX + sizeof(DEVICE_SUFFIX);
    unsigned errors = 0;

    if (strncmp(name, UNENCODED, strlen(UNENCODED)) == 0) {
        name += strlen(UNENCODED);
        return name[0] != '\0' && strpbrk(name, "/\\.~") == NULL &&
               (size_t)snprintf(out, size, "%s", name) < size;
    }
    if (s->convert == NULL || s->file_charset == NULL || s->utf8mb3 == NULL || size <= spare) {
        return false;
    }
    const size_t len = s->convert(out, (unsigned)(size - sizeof(DEVICE_SUFFIX)), s->file_charset,
                                  name, (unsigned)strlen(name), s->utf8mb3, &errors);
    out[len] = '\0';
    if (names_device(out)) {
        memcpy(out + len, DEVICE_SUFFIX, sizeof(DEVICE_SUFFIX));
    }
    return len > 0 && len + spare <= size && errors == 0;
}
