/* See trust.h. */
#include "plugin/provider/stats/trust.h"

#define REVOKED_IN_ROW 50

void ls_trust_add_rows(const struct ls_trust *t, struct ls_status_rows *rows)
{
    json_t *revoked = json_array();

    rows->prefix = "key_row";
    rows->count = 0;
    for (uint32_t i = 0; i < t->count; i++) {
        ls_rows_add(rows, json_pack("{s:s,s:s}", "uuid", LS_UUID_STR(&t->nodes[i].id), "key",
                                    ls_key_id_text(&t->nodes[i].key).text));
    }
    for (uint32_t i = 0; i < t->removed_count; i++) {
        if (!ls_key_id_is_zero(&t->removed[i].key)) {
            json_array_append_new(revoked, json_string(ls_key_id_text(&t->removed[i].key).text));
        }
        if (json_array_size(revoked) >= (i + 1 < t->removed_count ? REVOKED_IN_ROW : 1)) {
            ls_rows_add(rows, json_pack("{s:o}", "revoked", revoked));
            revoked = json_array();
        }
    }
    json_decref(revoked);
}
