/* See probe.h. */
#include "plugin/health/probe.h"

#include "wsrep/base/text.h"
#include "wsrep/os/address.h"

#include <curl/curl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define TIMEOUT_MS 1500L /* an endpoint waits 1 s for its server */
#define BODY_MAX (1 << 20)
#define ADDRESS_SIZE (LS_HOST_SIZE + 16)

struct body {
    size_t size;
    char text[BODY_MAX];
};

static size_t on_write(const char *data, size_t one, size_t size, void *ctx)
{
    struct body *b = ctx;

    if (size > BODY_MAX - b->size) {
        return 0;
    }
    memcpy(b->text + b->size, data, size);
    b->size += size;
    return size;
}

json_t *ls_health_probe(const char *address, struct ls_error *err)
{
    struct body *b = malloc(sizeof(*b));
    CURL *c = curl_easy_init();
    CURLcode code = CURLE_OUT_OF_MEMORY;
    json_t *report = NULL;
    char url[ADDRESS_SIZE + 16];

    if (b != NULL && c != NULL) {
        b->size = 0;
        (void)snprintf(url, sizeof(url), "http://%s/health", address);
        curl_easy_setopt(c, CURLOPT_URL, url);
        curl_easy_setopt(c, CURLOPT_PROXY, ""); /* not the environment's */
        curl_easy_setopt(c, CURLOPT_NOSIGNAL, 1L);
        curl_easy_setopt(c, CURLOPT_TIMEOUT_MS, TIMEOUT_MS);
        curl_easy_setopt(c, CURLOPT_WRITEFUNCTION, on_write);
        curl_easy_setopt(c, CURLOPT_WRITEDATA, b);
        code = curl_easy_perform(c);
        report = code == CURLE_OK ? json_loadb(b->text, b->size, 0, NULL) : NULL;
    }
    curl_easy_cleanup(c);
    free(b);
    if (!json_is_boolean(json_object_get(report, "up"))) {
        json_decref(report);
        (void)ls_error_set(err, LS_E_IO, "%s",
                           code != CURLE_OK ? curl_easy_strerror(code)
                                            : "Another program has that port");
        return NULL;
    }
    return report;
}

static bool is_address(const char *text)
{
    struct ls_address a;

    for (const char *c = text; *c != '\0'; c++) {
        if (!ls_text_is_word(*c, ".-_:[]")) {
            return false;
        }
    }
    return ls_address_parse(text, 0, &a, NULL) == LS_OK && a.port != 0;
}

json_t *ls_health_probe_list(const char *text, struct ls_error *err)
{
    json_t *list = json_array();
    char item[ADDRESS_SIZE];

    for (bool more = strcmp(text, "none") != 0; more;) {
        size_t size = strcspn(text, ",");

        (void)snprintf(item, sizeof(item), "%.*s", (int)size, text);
        const char *address = ls_text_trim(item);
        if (size >= sizeof(item) || !is_address(address)) {
            json_decref(list);
            (void)ls_error_set(err, LS_E_INVAL,
                               "writer-after: '%.80s' is invalid, expected HOST:PORT or none",
                               address);
            return NULL;
        }
        json_array_append_new(list, json_string(address));
        more = text[size] == ',';
        text += size + more;
    }
    return list;
}
