/* The difference between two texts of a contract, clause by clause. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdlib.h>

#include "cli/governance/proposal_diff.h"

#define HEAD "rules 1\ncontract a.b version 1 effective 2026-01-01\n\"Title\"\n\n"
#define ON "on pay(x: int) signed by p {\n"

static void assert_difference(const char *before, const char *after, const char *expected)
{
    json_t *parts = proposal_diff_of_texts(bytes_text(before), bytes_text(after));
    char *text = json_dumps(parts, JSON_COMPACT);
    assert_string_equal(text, expected);
    free(text);
    json_decref(parts);
}

static void only_what_differs_is_told(void **state)
{
    (void)state;
    const char *text = HEAD ON "  clause 1 \"One\"\n  require x > 0 else \"no\"\n}\n";
    assert_difference(text, text, "[]");
    /* Blanks, and where a line begins, say nothing. */
    assert_difference(text, HEAD "\n" ON "clause 1 \"One\"\n\n    require x > 0 else \"no\"  \n}",
                      "[]");
    assert_difference(text, HEAD ON "  clause 1 \"One\"\n  require x > 1 else \"no\"\n}\n",
                      "[{\"part\":\"clause 1 \\\"One\\\"\",\"change\":\"changed\",\"lines\":["
                      "\"- require x > 0 else \\\"no\\\"\",\"+ require x > 1 else \\\"no\\\"\"]}]");
}

static void parts_come_and_go(void **state)
{
    (void)state;
    const char *one = "table t [a: int] { b: int }\n" ON "  clause 1 \"One\"\n  stop\n}\n";
    const char *two = ON "  clause 2 \"Two\"\n  clause 1 \"Eins\"\n  begin\n  stop\n}\n";
    assert_difference(one, two,
                      "[{\"part\":\"clause 2 \\\"Two\\\"\",\"change\":\"new\",\"lines\":["
                      "\"+ clause 2 \\\"Two\\\"\"]},"
                      "{\"part\":\"clause 1 \\\"Eins\\\"\",\"change\":\"changed\",\"lines\":["
                      "\"- clause 1 \\\"One\\\"\",\"+ clause 1 \\\"Eins\\\"\",\"+ begin\"]},"
                      "{\"part\":\"table t [a: int] { b: int }\",\"change\":\"gone\",\"lines\":["
                      "\"- table t [a: int] { b: int }\"]}]");
    /* Two examples may begin with the same words. */
    assert_difference("test \"a b\" {\n x\n}\n", "test \"a b\" {\n x\n}\ntest \"a c\" {\n y\n}\n",
                      "[{\"part\":\"test \\\"a c\\\"\",\"change\":\"new\",\"lines\":["
                      "\"+ test \\\"a c\\\" {\",\"+ y\",\"+ }\"]}]");
}

#define REFUND "on refund(x: int) signed by p {\n"
#define CLAUSE(number) "  clause " #number "\n  step" #number "\n"
#define MOVED(number, from, to)                                                                    \
    "{\"part\":\"clause " #number "\",\"change\":\"changed\",\"lines\":[\"- // inside: " from      \
    "\",\"+ // inside: " to "\"]}"

static void a_clause_that_moves_has_changed(void **state)
{
    (void)state;
    const char *text = ON CLAUSE(1) CLAUSE(2) CLAUSE(3) "}\n" REFUND CLAUSE(4) "}\n";
    assert_difference(text, ON CLAUSE(1) CLAUSE(3) "}\n" REFUND CLAUSE(2) CLAUSE(4) "}\n",
                      "[" MOVED(2, "on pay, after clause 1", "on refund") "]");
    assert_difference(
        text, ON CLAUSE(2) CLAUSE(1) CLAUSE(3) "}\n" REFUND CLAUSE(4) "}\n",
        "[" MOVED(2, "on pay, after clause 1", "on pay") "," MOVED(
            1, "on pay", "on pay, after clause 2") "," MOVED(3, "on pay, after clause 2",
                                                             "on pay, after clause 1") "]");
    /* The order of events says nothing. */
    assert_difference(text, REFUND CLAUSE(4) "}\n" ON CLAUSE(1) CLAUSE(2) CLAUSE(3) "}\n", "[]");
}

static void layout_does_not_decide_where_a_declaration_begins(void **state)
{
    (void)state;
    const char *text = ON CLAUSE(1) "}\n" REFUND "  signed by q\n" CLAUSE(2) "}\n";
    assert_difference(text, ON CLAUSE(1) "}\n " REFUND "  signed by q\n" CLAUSE(2) "}\n", "[]");
    assert_difference(text, ON CLAUSE(1) "} " REFUND "signed by q\n" CLAUSE(2) "}\n", "[]");
    assert_difference("on a()\n  signed by p {\n" CLAUSE(1) "}\n",
                      "on a()\nsigned by p {\nclause 1\nstep1\n}\n", "[]");
    /* Some commands leave tests out, so a test must not absorb what follows it. */
    const char *added = "[{\"part\":\"term t: int\",\"change\":\"new\",\"lines\":["
                        "\"+ term t: int\"]}]";
    assert_difference("test \"a\" { }\n", "test \"a\" { }\n  term t: int\n", added);
    assert_difference("test \"a\" { }\n", "test \"a\" { } term t: int\n", added);
}

static void any_bytes_are_compared(void **state)
{
    (void)state;
    assert_difference("", "", "[]");
    assert_difference("", "}\n", "[{\"part\":\"}\",\"change\":\"new\",\"lines\":[\"+ }\"]}]");
    assert_difference("\n\n{", "{", "[]");
}

static void a_heading_is_read_in_any_layout(void **state)
{
    (void)state;
    static const char *const TEXTS[] = {
        "rules 1\ncontract a.b version 3 effective 2026-01-01 replaces 2\n",
        "rules 1\ncontract a.b version 3 effective 2026-01-01\n  replaces 2\n",
        "rules 1 contract a . b // replaces 1\nversion 3 effective 2026-1-1 replaces 0x2 \"Title\"",
    };
    for (size_t i = 0; i < sizeof TEXTS / sizeof *TEXTS; i++) {
        assert_string_equal(proposal_heading(bytes_text(TEXTS[i])).line,
                            "contract a.b version 3 effective 2026-01-01 replaces 2");
    }
    assert_int_equal(proposal_heading(bytes_text(HEAD)).replaces, 0);
    assert_string_equal(proposal_heading(bytes_text("rules 1 contract a version")).line, "");
    assert_string_equal(proposal_heading(bytes_of(NULL, 0)).line, "");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_what_differs_is_told),
        cmocka_unit_test(parts_come_and_go),
        cmocka_unit_test(a_clause_that_moves_has_changed),
        cmocka_unit_test(any_bytes_are_compared),
        cmocka_unit_test(layout_does_not_decide_where_a_declaration_begins),
        cmocka_unit_test(a_heading_is_read_in_any_layout),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
