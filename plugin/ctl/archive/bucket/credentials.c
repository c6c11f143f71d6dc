/* See credentials.h. */
#include "plugin/ctl/archive/bucket/credentials.h"

#include "plugin/ctl/cli/scope.h"
#include "wsrep/base/text.h"
#include "wsrep/os/cipher.h"
#include "wsrep/os/file.h"

#include <string.h>
#include <strings.h>

#define FILE_BYTES_MAX (1 << 20)

bool ls_credentials_take(char *to, size_t size, const char *value)
{
    for (const char *c = value; *c != '\0'; c++) {
        if (*c <= ' ' || *c > '~') {
            return false;
        }
    }
    ls_text_copy(to, size, value);
    return strlen(value) < size;
}

static bool take_line(char *line, struct ls_credentials *c)
{
    char *equals = strchr(line, '=');

    if (equals == NULL) {
        return true;
    }
    *equals = '\0';
    const char *value = ls_text_unquote(ls_text_trim(equals + 1));
    const char *name = ls_text_trim(strncmp(line, "export ", 7) == 0 ? line + 7 : line);
    if (strcasecmp(name, "aws_access_key_id") == 0) {
        return ls_credentials_take(c->id, sizeof(c->id), value);
    }
    if (strcasecmp(name, "aws_secret_access_key") == 0) {
        return ls_credentials_take(c->secret, sizeof(c->secret), value);
    }
    return strcasecmp(name, "aws_session_token") != 0 ||
           ls_credentials_take(c->token, sizeof(c->token), value);
}

static enum ls_rc parse(char *text, struct ls_credentials *out, struct ls_error *err)
{
    bool in_default = false, has_default = false;
    int profiles = 0;
    char *line;

    for (int number = 1; (line = ls_text_next_line(&text)) != NULL; number++) {
        line = ls_text_trim(line);
        if (line[0] == '[') {
            in_default = strcasecmp(line, "[default]") == 0;
            has_default |= in_default;
            profiles++;
            if (in_default) {
                ls_cipher_wipe(out, sizeof(*out));
            }
        } else if ((in_default || !has_default) && !take_line(line, out)) {
            return ls_error_set(err, LS_E_INVAL,
                                "the value in line %d is too long, or has a blank or a character "
                                "that is not ASCII",
                                number);
        }
    }
    if (profiles > 1 && !has_default) {
        return ls_error_set(err, LS_E_INVAL, "it has several profiles, and none is [default]");
    }
    return out->id[0] != '\0' && out->secret[0] != '\0'
               ? LS_OK
               : ls_error_set(err, LS_E_INVAL,
                              "it needs the lines aws_access_key_id=... and "
                              "aws_secret_access_key=...");
}

enum ls_rc ls_credentials_read(const char *path, struct ls_credentials *out, struct ls_error *err)
{
    LS_AUTO char *text = NULL;
    size_t size = 0;
    enum ls_rc rc = ls_file_read_small(path, FILE_BYTES_MAX, &text, &size, err);

    memset(out, 0, sizeof(*out));
    if (rc == LS_OK) {
        rc = ls_text_is_utf16(text, size) ? ls_error_set(err, LS_E_INVAL, "save it as UTF-8")
                                          : parse(text, out, err);
        ls_cipher_wipe(text, size);
    }
    if (rc != LS_OK) {
        (void)ls_error_wrap(err, rc, "cannot use s3-credentials-file %s", path);
        return err->code = LS_E_IO;
    }
    return LS_OK;
}
