/* The definitions that InnoDB gets in place of those for MyISAM, Aria and MEMORY. */
#include "plugin/sql/engines.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static struct ls_engines_conversion convert(const char *text, const char *default_engine)
{
    return ls_engines_convert(&(struct ls_sql_text){text, strlen(text), 0}, default_engine);
}

static void squeeze(char *text)
{
    char *to = text;

    for (const char *at = text; *at != '\0'; at++) {
        if (*at != ' ' || strchr(" ,)", at[1]) == NULL) {
            *to++ = *at;
        }
    }
    *to = '\0';
}

static void assert_with(const char *default_engine, const char *text, const char *engine,
                        const char *wanted)
{
    const struct ls_engines_conversion c = convert(text, default_engine);

    assert_non_null(c.text);
    assert_int_equal(c.len, strlen(c.text));
    squeeze(c.text);
    assert_string_equal(c.text, wanted);
    assert_string_equal(c.engine, engine);
    free(c.text);
}

static void assert_becomes(const char *text, const char *engine, const char *wanted)
{
    assert_with("InnoDB", text, engine, wanted);
}

static void spellings(void **state)
{
    assert_becomes("CREATE TABLE t (a INT) ENGINE=MyISAM", "MyISAM",
                   "CREATE TABLE t (a INT) ENGINE= InnoDB");
    assert_becomes("create table t (a INT) engine`heap`comment 'x'", "MEMORY",
                   "create table t (a INT) engine InnoDB comment 'x'");
    assert_becomes("CREATE TABLE t (a INT) /*!40101 ENGINE = 'Maria'*/", "Aria",
                   "CREATE TABLE t (a INT) /*!40101 ENGINE = InnoDB */");
    assert_becomes("CREATE TABLE t (a INT) ENGINE=CSV WITH SYSTEM VERSIONING ENGINE=Aria", "Aria",
                   "CREATE TABLE t (a INT) ENGINE=CSV WITH SYSTEM VERSIONING ENGINE= InnoDB");
}

static void what_stays(void **state)
{
    static const char *const texts[] = {
        "CREATE TABLE t (a INT)",
        "CREATE TABLE t (a INT) ENGINE=MyISAM ENGINE=InnoDB ROW_FORMAT=COMPRESSED",
        "CREATE TABLE t (a INT) ENGINE=MRG_MyISAM",
        "CREATE TEMPORARY TABLE t (a INT) ENGINE=MEMORY",
        "CREATE TABLE t (a INT, CHECK (engine = 'MyISAM')) COMMENT 'ENGINE=MyISAM' -- ENGINE=Aria",
        "CREATE TABLE t SELECT engine memory FROM u WHERE engine = 'MyISAM'",
        "CREATE TABLE t (SELECT 1 FROM u PARTITION (p) WHERE engine = 'MyISAM')",
        "CREATE SEQUENCE s ENGINE=MyISAM",
        "ALTER TABLE t CHANGE engine memory INT",
        "ALTER TABLE t ADD a INT, ORDER BY b, engine",
        "CREATE TABLE t (a INT) ENGINE",
        "CREATE TABLE",
    };

    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        assert_null(convert(texts[i], "InnoDB").text);
    }
}

static void default_engine(void **state)
{
    assert_with("MyISAM", "CREATE TABLE t (a INT)/*!99999 X */", "MyISAM",
                "CREATE TABLE t (a INT) ENGINE=InnoDB /*!99999 X */");
    assert_with("Aria", "CREATE TABLE d.t(SELECT 1)", "Aria",
                "CREATE TABLE d.t ENGINE=InnoDB (SELECT 1)");
    assert_with("Aria", "ALTER TABLE t ENGINE='DEFAULT'", "Aria", "ALTER TABLE t ENGINE= InnoDB");
    assert_null(convert("CREATE TABLE t (a INT) ENGINE=CSV", "MyISAM").text);
    assert_null(convert("ALTER TABLE t ADD a INT", "MyISAM").text);
    assert_null(convert("CREATE TABLE t LIKE u", "MyISAM").text);
    assert_true(convert("CREATE TABLE t (LIKE u)", "InnoDB").is_like);
}

static void options(void **state)
{
    assert_becomes("CREATE TABLE t (row_format INT) ROW_FORMAT=FIXED, ENGINE=Aria TRANSACTIONAL 1 "
                   "PAGE_CHECKSUM=1 KEY_BLOCK_SIZE=1024 INDEX DIRECTORY='/x' MAX_ROWS=9",
                   "Aria",
                   "CREATE TABLE t (row_format INT) ROW_FORMAT= DEFAULT, ENGINE= InnoDB "
                   "TRANSACTIONAL DEFAULT PAGE_CHECKSUM= DEFAULT KEY_BLOCK_SIZE=0 ENGINE = InnoDB "
                   "MAX_ROWS=9");
    assert_becomes("ALTER TABLE t ADD row_format INT, ENGINE=MyISAM ROW_FORMAT=FIXED", "MyISAM",
                   "ALTER TABLE t ADD row_format INT, ENGINE= InnoDB ROW_FORMAT= DEFAULT");
}

static void keys(void **state)
{
    assert_becomes("CREATE TABLE t (a INT, UNIQUE USING HASH (a), KEY (a) USING HASH) ENGINE HEAP",
                   "MEMORY", "CREATE TABLE t (a INT, UNIQUE (a), KEY (a)) ENGINE InnoDB");
    assert_becomes("CREATE TABLE t (a INT REFERENCES p (a) ON DELETE CASCADE, b INT, CONSTRAINT "
                   "`c` FOREIGN KEY n (a, b) REFERENCES d.p (a, b), FOREIGN KEY (b) REFERENCES p) "
                   "ENGINE MyISAM",
                   "MyISAM", "CREATE TABLE t (a INT, b INT, KEY (a, b), KEY (b)) ENGINE InnoDB");
}

static void partitions(void **state)
{
    assert_becomes("CREATE TABLE t (engine INT) PARTITION BY HASH (engine) (PARTITION p STORAGE "
                   "ENGINE = MyISAM) SELECT 1 engine",
                   "MyISAM",
                   "CREATE TABLE t (engine INT) PARTITION BY HASH (engine) (PARTITION p STORAGE "
                   "ENGINE = InnoDB) SELECT 1 engine");
    assert_becomes("ALTER TABLE t ADD PARTITION (PARTITION p VALUES IN (1) ENGINE Aria)", "Aria",
                   "ALTER TABLE t ADD PARTITION (PARTITION p VALUES IN (1) ENGINE InnoDB)");
    assert_becomes("CREATE TABLE t (a INT) PARTITION BY LIST (a) (PARTITION p VALUES IN (1) ENGINE "
                   "Aria)",
                   "Aria",
                   "CREATE TABLE t (a INT) PARTITION BY LIST (a) (PARTITION p VALUES IN (1) ENGINE "
                   "InnoDB)");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(spellings), cmocka_unit_test(what_stays), cmocka_unit_test(default_engine),
        cmocka_unit_test(options),   cmocka_unit_test(keys),       cmocka_unit_test(partitions),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
