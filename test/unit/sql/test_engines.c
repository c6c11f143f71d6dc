/* The definitions that InnoDB gets in place of those for MyISAM, Aria and MEMORY. */
#include "plugin/sql/engines.h"
#include "plugin/sql/ignored_keys.h"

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
    char *label = strstr(c.text, LS_ENGINES_LABEL);
    assert_true(label != NULL || strstr(text, "ADD PARTITION") != NULL);
    if (label != NULL) {
        memset(label, ' ', strlen(LS_ENGINES_LABEL));
    }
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

static void own_row_length(void **state)
{
    assert_becomes("CREATE TABLE t (a INT) ENGINE=Aria AVG_ROW_LENGTH=50", "Aria",
                   "CREATE TABLE t (a INT) ENGINE= InnoDB AVG_ROW_LENGTH= 1266000000");
}

static void keys(void **state)
{
    assert_becomes("CREATE TABLE t (a INT, UNIQUE USING HASH (a), KEY (a) USING HASH) ENGINE HEAP",
                   "MEMORY", "CREATE TABLE t (a INT, UNIQUE (a), KEY (a)) ENGINE InnoDB");
}

static void foreign_keys(void **state)
{
    static const char *const cases[][2] = {
        {"CREATE TABLE t (a INT REFERENCES p (a) ON DELETE CASCADE, b INT, CONSTRAINT `c` FOREIGN "
         "KEY n (a, b) REFERENCES d.p (a, b), FOREIGN KEY m (b) REFERENCES p)",
         "CREATE TABLE t (a INT, b INT, KEY `c` (a, b), KEY m (b))"},
        {"CREATE TABLE t (a INT CONSTRAINT c REFERENCES p, b INT UNIQUE REFERENCES p)",
         "CREATE TABLE t (a INT, KEY c (a), b INT UNIQUE)"},
        {"CREATE TABLE t (FOREIGN KEY (a) REFERENCES p, a INT, KEY c (`A`, b), CONSTRAINT c "
         "FOREIGN KEY (a) REFERENCES p) SELECT 1, 2",
         "CREATE TABLE t ( a INT, KEY c (`A`, b)) SELECT 1, 2"},
        {"CREATE TABLE t (FOREIGN KEY m (a) REFERENCES p, FOREIGN KEY n (a) REFERENCES q)",
         "CREATE TABLE t ( KEY n (a))"},
        {"ALTER TABLE t ADD CONSTRAINT c FOREIGN KEY (x) REFERENCES p (a) MATCH FULL ON DELETE SET "
         "NULL ON UPDATE NO ACTION PARTITION BY HASH (x)",
         "ALTER TABLE t ADD KEY c (x) PARTITION BY HASH (x)"},
        {"ALTER TABLE t NOWAIT ADD FOREIGN KEY (a) REFERENCES p", "ALTER TABLE t NOWAIT"},
        {"ALTER TABLE t ADD FOREIGN KEY (b) REFERENCES p, FORCE", "ALTER TABLE t FORCE"},
        {"ALTER TABLE t ADD FOREIGN KEY (b, c) REFERENCES p", "ALTER TABLE t ADD KEY (b, c)"},
        {"ALTER TABLE t DROP FOREIGN KEY i, DROP KEY i, ADD FOREIGN KEY IF NOT EXISTS i (b) "
         "REFERENCES p",
         "ALTER TABLE t DROP FOREIGN KEY i, DROP KEY i, ADD KEY IF NOT EXISTS i (b)"},
        {"ALTER TABLE t DROP PRIMARY KEY, ADD FOREIGN KEY (a) REFERENCES p",
         "ALTER TABLE t DROP PRIMARY KEY, ADD KEY (a)"},
        {"ALTER TABLE t ADD COLUMN x INT REFERENCES p (a) AFTER a, FORCE",
         "ALTER TABLE t ADD COLUMN x INT AFTER a, ADD KEY (x), FORCE"},
        {"ALTER TABLE t ADD (x INT KEY, FOREIGN KEY (x) REFERENCES p), FORCE",
         "ALTER TABLE t ADD (x INT KEY), FORCE"},
        {"ALTER TABLE t /*!40000 ADD FOREIGN KEY (a) */ REFERENCES p", "ALTER TABLE t /*!40000 */"},
        {"ALTER TABLE t ADD `references` INT COMMENT 'FOREIGN KEY', DROP KEY i", NULL},
        {"CREATE TABLE t (a INT, KEY (a))", NULL},
        {"CREATE TABLE t (FOREIGN KEY", NULL},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        size_t len = 0;
        char *text = ls_ignored_keys_rewrite(
            &(struct ls_sql_text){cases[i][0], strlen(cases[i][0]), 0},
            cases[i][0][0] == 'A' ? "`PRIMARY` (`a`), `i` (`b`, `c`(10))" : "", &len);

        if (cases[i][1] == NULL) {
            assert_null(text);
            continue;
        }
        assert_non_null(text);
        squeeze(text);
        assert_string_equal(text, cases[i][1]);
        free(text);
    }
}

static void variables(void **state)
{
    static const struct {
        const char *query;
        bool selects;
    } cases[] = {
        {"SELECT NAME_CONST('v',1)", true},
        {"SELECT (SELECT 1 FROM u WHERE a), 1 + NAME_CONST('v',1) FROM u", true},
        {"SELECT * FROM (SELECT EXTRACT(DAY FROM NAME_CONST('v',1))) d", true},
        {"SELECT a FROM u UNION VALUES ( NAME_CONST('v',1))", true},
        {"SELECT a FROM u WHERE a IN (SELECT 1) AND (b = NAME_CONST('v',1))", false},
        {"SELECT 'NAME_CONST('", false},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const struct ls_sql_text text = {cases[i].query, strlen(cases[i].query), 0};

        assert_int_equal(ls_engines_selects_variable(&text), cases[i].selects);
    }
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

static void assert_other(const char *default_engine, const char *text, const char *wanted)
{
    const struct ls_engines_conversion c = convert(text, default_engine);

    assert_string_equal(c.other, wanted);
    free(c.text);
}

static void other_engines(void **state)
{
    assert_other("InnoDB", "CREATE TABLE t (a INT) ENGINE='CSV' SELECT 1 engine", "CSV");
    assert_other("InnoDB", "ALTER TABLE t ADD engine INT, ENGINE CONNECT", "CONNECT");
    assert_other("CSV", "CREATE TABLE t (a INT) ENGINE=DEFAULT", "CSV");
    assert_other("CSV", "CREATE TABLE t SELECT 1", "CSV");
    assert_other("CSV", "CREATE TABLE t (a INT) ENGINE=innodb", "");
    assert_other("CSV", "CREATE TABLE t (a INT) ENGINE=Aria", "");
    assert_other("CSV", "CREATE TABLE t LIKE u", "");
    assert_other("CSV", "ALTER TABLE t FORCE", "");
    assert_other("InnoDB", "CREATE TABLE t (engine INT) PARTITION BY HASH (engine DIV 2)", "");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(spellings),      cmocka_unit_test(what_stays),
        cmocka_unit_test(default_engine), cmocka_unit_test(options),
        cmocka_unit_test(keys),           cmocka_unit_test(partitions),
        cmocka_unit_test(foreign_keys),   cmocka_unit_test(variables),
        cmocka_unit_test(own_row_length), cmocka_unit_test(other_engines),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
