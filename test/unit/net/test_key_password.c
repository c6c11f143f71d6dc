/* A TLS key that is encrypted: its password file, and the errors when that does not help. */
#include "certs.h"

#include <openssl/pem.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

static const char *dir;
static char key[CERT_PATH_SIZE];
static char cert[CERT_PATH_SIZE];
static char password[CERT_PATH_SIZE];

static int make_locked_key(void **state)
{
    dir = cert_dir();
    cert_make(dir, "locked", NULL, -1, 300);
    snprintf(key, sizeof(key), "%s/locked.key", dir);
    snprintf(cert, sizeof(cert), "%s/locked.pem", dir);
    snprintf(password, sizeof(password), "%s/password", dir);

    BIO *file = BIO_new_file(key, "r");
    EVP_PKEY *pair = PEM_read_bio_PrivateKey(file, NULL, NULL, NULL);
    BIO_free(file);
    file = BIO_new_file(key, "w");
    int written = PEM_write_bio_PrivateKey(file, pair, EVP_aes_256_cbc(),
                                           (const unsigned char *)"secret", 6, NULL, NULL);
    BIO_free(file);
    EVP_PKEY_free(pair);
    return written == 1 ? 0 : -1;
}

static int remove_files(void **state)
{
    cert_remove(dir, "locked");
    unlink(password);
    return rmdir(dir);
}

static void write_password(const char *text)
{
    BIO *file = BIO_new_file(password, "w");

    assert_true(BIO_puts(file, text) > 0);
    BIO_free(file);
}

/* error NULL: the key loads. */
static void assert_load(const char *password_file, const char *error)
{
    struct ls_tls_files files = {.key = key, .cert = cert, .password_file = password_file};
    struct ls_error err = {};
    struct ls_tls *tls;

    assert_int_equal(ls_tls_create(&files, &tls, &err), error == NULL ? LS_OK : LS_E_INVAL);
    assert_true(error == NULL || strstr(err.text, error) != NULL);
    ls_tls_destroy(tls);
}

static void test_errors_name_the_password(void **state)
{
    assert_load(NULL, "needs a password. Put it");
    assert_load(password, "/password' cannot be read (No such file");
    write_password("wrong\n");
    assert_load(password, "does not decrypt it");
}

static void test_file_as_people_save_it(void **state)
{
    static const char *const texts[] = {"secret", "secret\r\nmore\r\n", "\xEF\xBB\xBFsecret\n"};

    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        write_password(texts[i]);
        assert_load(password, NULL);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_errors_name_the_password),
        cmocka_unit_test(test_file_as_people_save_it),
    };
    return cmocka_run_group_tests(tests, make_locked_key, remove_files);
}
