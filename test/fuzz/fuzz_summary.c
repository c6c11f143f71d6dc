/* Another node's binary log events, and a client's statement: whatever the bytes, the summary is
 * one line of valid UTF-8 that fits, and the statement's subject lies within its text. */
#include "plugin/provider/mariadb/statement.h"
#include "plugin/provider/mariadb/summary.h"
#include "wsrep/base/assert.h"

#include <jansson.h>
#include <stdint.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const char *text = (const char *)data;
    struct ls_statement_subject subject;
    struct ls_table_name name;
    char summary[LS_SUMMARY_SIZE];

    memset(summary, 'x', sizeof(summary));
    ls_summary_of(data, size, summary);
    LS_ASSERT(summary[0] != '\0' && memchr(summary, '\0', sizeof(summary)) != NULL);
    LS_ASSERT(strpbrk(summary, "\n\r\x1b") == NULL);
    json_t *valid = json_string(summary);
    LS_ASSERT(valid != NULL);
    json_decref(valid);

    (void)ls_statement_locks(text, size);
    (void)ls_statement_names_definer(text, size);
    (void)ls_statement_opens_others(text, size);
    (void)ls_statement_checks_other_table(text, size);
    (void)ls_statement_exchanges(text, size);
    if (ls_statement_replaced_name(text, size, &name)) {
        LS_ASSERT(name.table[0] != '\0' && memchr(name.table, '\0', sizeof(name.table)) != NULL);
    }
    ls_statement_subject(text, size, &subject);
    LS_ASSERT(subject.name_len == 0 ||
              (subject.name >= text && subject.name + subject.name_len <= text + size));
    return 0;
}
