/* The four examples in the Amazon S3 API Reference, "Signature Calculations for the Authorization
 * Header: Transferring Payload in a Single Chunk", with its example key. */
#include "plugin/ctl/archive/bucket/signature.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#define TIME "20130524T000000Z"
#define EMPTY "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"
#define WELCOME "44ce7dd67c959e0d3524ffac1771dfbba87d2b6b4b4e99e42034a8b803f8b072"
#define USUAL "x-amz-content-sha256;x-amz-date"

static const struct example {
    const char *method, *path, *query, *date, *range, *payload, *storage_class, *names, *signature;
} examples[] = {
    {"GET", "/test.txt", "", NULL, "bytes=0-9", EMPTY, NULL, "host;range;" USUAL,
     "f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41"},
    {"PUT", "/test%24file.text", "", "Fri, 24 May 2013 00:00:00 GMT", NULL, WELCOME,
     "REDUCED_REDUNDANCY", "date;host;" USUAL ";x-amz-storage-class",
     "98ad721746da40c64f1a55b78f14c238d841ea1380cd77a1b5971af0ece108bd"},
    {"GET", "/", "lifecycle=", NULL, NULL, EMPTY, NULL, "host;" USUAL,
     "fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543"},
    {"GET", "/", "max-keys=2&prefix=J", NULL, NULL, EMPTY, NULL, "host;" USUAL,
     "34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7"},
};

static void published_examples(void **state)
{
    static const struct ls_credentials key = {.id = "AKIAIOSFODNN7EXAMPLE",
                                              .secret = "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY"};

    for (size_t i = 0; i < sizeof(examples) / sizeof(examples[0]); i++) {
        const struct example *e = &examples[i];
        const struct ls_signed_header headers[] = {
            {"date", e->date},    {"host", "examplebucket.s3.amazonaws.com"},
            {"range", e->range},  {"x-amz-content-sha256", e->payload},
            {"x-amz-date", TIME}, {"x-amz-storage-class", e->storage_class}};
        struct ls_signed_request request = {.method = e->method,
                                            .path = e->path,
                                            .query = e->query,
                                            .headers = headers,
                                            .header_count = sizeof(headers) / sizeof(headers[0]),
                                            .time = TIME,
                                            .payload = e->payload,
                                            .region = "us-east-1"};
        char *found = ls_signature_make(&request, &key);
        char *wanted = ls_ctl_format("AWS4-HMAC-SHA256 Credential=%s/20130524/us-east-1/s3/"
                                     "aws4_request, SignedHeaders=%s, Signature=%s",
                                     key.id, e->names, e->signature);

        assert_string_equal(found, wanted);
        free(found);
        free(wanted);
    }
}

static void all_but_unreserved_characters_are_escaped(void **state)
{
    struct ls_ctl_buf text = {};

    ls_signature_escape(&text, "aZ9-_.~+/= %&\xc3\xa4");
    assert_string_equal(text.text, "aZ9-_.~%2B%2F%3D%20%25%26%C3%A4");
    ls_ctl_buf_free(&text);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(published_examples),
        cmocka_unit_test(all_but_unreserved_characters_are_escaped),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
