/* Modules and procedures: what a source expands to, and where its mistakes are reported. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "base/arena.h"
#include "crypto/sha256.h"
#include "rules/modules/expand.h"
#include "rules/modules/notice.h"

struct example {
    const char *source;
    const char *module; /* the text of every module that it includes */
    const char *result; /* without the notice, or FILE:LINE:COLUMN: and the message's beginning */
};

static const struct example EXPANSIONS[] = {
    {/* A name is passed as it is; anything else is computed once. */
     "procedure pay(who, amount) {\n  transfer amount from box to wallet[who]\n}\n"
     "on a(p: party) signed by x dated d() {\n  do pay(p, fee * 2)\n}\n",
     NULL,
     "on a(p: party) signed by x dated d() {\n  let amount = fee * 2\n"
     "  transfer amount from box to wallet[p]\n}\n"},
    {/* Variables are renamed; fields, labels and definitions of the same name are not. */
     "procedure p(v) { let n = v.n + n(1)  set t[n] = { n: n } }\n"
     "on a(n: int) signed by x dated d() {\n  do p(n)\n  do p(n)\n}\n",
     NULL,
     "on a(n: int) signed by x dated d() {\n  let n_2 = n.n + n(1) set t[n_2] = { n: n_2 }\n"
     "  let n_3 = n.n + n(1) set t[n_3] = { n: n_3 }\n}\n"},
    {/* So is one that the header has, or that a `map` of the caller has. */
     "table left { n: int }\nprocedure p() { let left = 1  let i = [1].sum(j, j) }\n"
     "on a() signed by x dated d() {\n  do p()\n  require [1].all(i, [2].all(j, j > i))\n}\n",
     NULL,
     "table left { n: int }\non a() signed by x dated d() {\n"
     "  let left_2 = 1 let i_2 = [1].sum(j, j)\n  require [1].all(i, [2].all(j, j > i))\n}\n"},
    {/* Several statements leave the caller's line, and take their comments along. */
     "// Gone with it.\nprocedure p() {\n  remove t[1]  // one\n  remove t[2]\n}\n\n"
     "on a() signed by x dated d() {\n  if y { do p() } else { remove t[3] }\n}\n",
     NULL,
     "on a() signed by x dated d() {\n  if y {\n    remove t[1]  // one\n    remove t[2]\n"
     "  } else { remove t[3] }\n}\n"},
    {/* An optional line stays optional, with all that it inserts. */
     "procedure p(k) {\n  if k > 0 {\n    remove t[k]\n  }\n}\n"
     "on a() signed by x dated d() {\n  //+ do p(1)\n}\n",
     NULL, "on a() signed by x dated d() {\n  //+ if 1 > 0 {\n  //+   remove t[1]\n  //+ }\n}\n"},
    {/* Only the first call inserts clauses, also those of the procedures that it calls. */
     "procedure p() {\n  remove t[1]\n  clause 2 \"b\"\n  do q()\n}\n"
     "procedure q() {\n  if y {\n    clause 3 \"c\"\n    remove t[2]\n  }\n}\n"
     "on a() signed by x dated d() {\n  do p()\n}\n"
     "on b() signed by x dated d() {\n  clause 4 \"d\"\n  do p()\n  remove t[3]\n}\n",
     NULL,
     "on a() signed by x dated d() {\n  remove t[1]\n  clause 2 \"b\"\n"
     "  if y {\n    clause 3 \"c\"\n    remove t[2]\n  }\n}\n"
     "on b() signed by x dated d() {\n  clause 4 \"d\"\n  remove t[1]\n"
     "  if y {\n    remove t[2]\n  }\n  remove t[3]\n}\n"},
    {/* Parameters, defaults and types. */
     "party boss = \"b\"\ninclude m(signer: boss and clerk)\n",
     "// About it.\nmodule m(signer, ways: \"a\" | \"b\")\n\non e(way: ways) signed by signer "
     "dated d() { set t = { signer: 1 } }\n",
     "party boss = \"b\"\n"
     "on e(way: \"a\" | \"b\") signed by boss and clerk dated d() { set t = { signer: 1 } }\n"},
    {/* Conditions on Boolean parameters. */
     "include m(yes: true, no: false)\n",
     "module m(yes, no)\nif yes {\n  table a { n: int }\n} else {\n  table b { n: int }\n}\n"
     "// Gone with it.\nif no { table c { n: int } }\non e() signed by x dated d() {\n"
     "  if yes && k > 0 { remove t[1] } else { remove t[2] }\n"
     "  if no && k > 0 { remove t[3] } else if k > 1 { remove t[4] }\n"
     "  if k > 2 { remove t[5] } else if !yes { remove t[6] }\n"
     "  if k > 3 { remove t[7] } else if yes { remove t[8] } else { remove t[9] }\n"
     "  if no && k > 4 || k < 0 { remove t[10] }\n}\n",
     "table a { n: int }\non e() signed by x dated d() {\n"
     "  if k > 0 { remove t[1] } else { remove t[2] }\n  if k > 1 { remove t[4] }\n"
     "  if k > 2 { remove t[5] }\n  if k > 3 { remove t[7] } else { remove t[8] }\n"
     "  if false && k > 4 || k < 0 { remove t[10] }\n}\n"},
    {/* The contract fills in what the module needs; an optional procedure may be missing. */
     "define due(): int = 1\ninclude m() from clause 60\nprocedure book(n) { add n to t.n }\n",
     "module m()\nneeds define due(): list<int, max 3>\nneeds procedure book(n)\n"
     "needs procedure? tell(n)\non e() signed by x dated d() {\n  clause 20 \"a\"\n"
     "  do tell(due())\n  clause 21.1 \"b\"\n  do book(1)\n}\n",
     "define due(): int = 1\non e() signed by x dated d() {\n  clause 60 \"a\"\n"
     "  clause 61.1 \"b\"\n  add 1 to t.n\n}\n"},
    {/* Clauses of the ledger and of the contract keep their numbers in a module's tests. */
     "include m() from clause 60\n",
     "module m()\non e() signed by x dated d() { clause 20 \"a\" }\ntest \"t\" {\n"
     "  when e() by \"x\" rejected by clause 0.4\n  when f() by \"x\" rejected by clause 3\n"
     "  when e() by \"x\" rejected by clause 20\n}\n",
     "on e() signed by x dated d() { clause 60 \"a\" }\ntest \"t\" {\n"
     "  when e() by \"x\" rejected by clause 0.4\n  when f() by \"x\" rejected by clause 3\n"
     "  when e() by \"x\" rejected by clause 60\n}\n"},
    {/* A module without clauses moves those that its tests cite, apart from the ledger's. */
     "include m() from clause 60\n",
     "module m()\ntest \"t\" {\n  when e() by \"x\" rejected by clause 0.4\n"
     "  when e() by \"x\" rejected by clause 22\n  when e() by \"x\" rejected by clause 20\n}\n",
     "test \"t\" {\n  when e() by \"x\" rejected by clause 0.4\n"
     "  when e() by \"x\" rejected by clause 62\n  when e() by \"x\" rejected by clause 60\n}\n"},
    {/* Comparisons that hold leave nothing behind. */
     "include m(a: w[1], b: w[ 1 ])\n",
     "module m(a, b, c: false)\nneeds a == b else \"no\"\nneeds a != w else \"no\"\n"
     "if c { needs a != b else \"no\" }\ntable t { n: int }\n",
     "table t { n: int }\n"},
    {/* A caller that uses a name without declaring it does not get a procedure's variable. */
     "procedure p() { let k = 1 }\nprocedure q() {\n  do r()\n  remove t[l]\n}\n"
     "procedure r() { let l = 1 }\n"
     "on a() signed by x dated d() {\n  do p()\n  remove t[k]\n  do q()\n}\n",
     NULL,
     "on a() signed by x dated d() {\n  let k_2 = 1\n  remove t[k]\n  let l_2 = 1\n"
     "  remove t[l]\n}\n"},
    {/* Labels stay apart, and `with` turns one into code. */
     "include m() with holds\n",
     "module m()\n//+holds table a { n: int }\n//+care table b { n: int }\n",
     "table a { n: int }\n//+care table b { n: int }\n"},
    {/* A table without a period leaves its reason in the text. */
     "table a { n: int }\ntable b { n: int }\nkeep a,\n    b forever \"sums\"\n", NULL,
     "table a { n: int }\ntable b { n: int }\n// Kept forever: a, b \"sums\"\n"},
    {/* The reason does not go with a declaration below it. */
     "table a { n: int }\nkeep a forever \"sums\"\nprocedure p() { }\n"
     "on e() signed by x dated d() { do p() }\n",
     NULL, "table a { n: int }\n// Kept forever: a \"sums\"\non e() signed by x dated d() {}\n"},
    {/* Nor with a `keep`. No hold counts for an office, and `prepare` may add to a tally. */
     "table a { n: int }\ntable t [k: date] { by: party }\ndefine floor_of(): int = 1\n"
     "keep a forever \"sums\"\nkeep t[k] {\n  clause 5 \"c\" signed by boss dated k since k of "
     "nobody\n"
     "  prepare { tally s: int do count(s) }\n}\nprocedure count(sum) { add a.to to sum }\n",
     NULL,
     "table a { n: int }\ntable t [k: date] { by: party }\ndefine floor_of(): int = 1\n"
     "// Kept forever: a \"sums\"\n\n"
     "define t_is_past_floor(k: date,\n    floor: date): bool = has(t[k])\n    && k < floor\n"
     "on forget_t(k: date)\n    signed by boss dated k {\n  clause 5 \"c\"\n"
     "  let floor = floor_of(\"cases\")\n  require t_is_past_floor(k, floor)\n"
     "      else \"the retention period is not over\"\n  tally s: int add a.to to s\n"
     "  add 1 to retention_count.deletions\n  remove t[k]\n}\n"},
    {/* A named signer needs no further check. */
     "table t [k: date] {}\ndefine floor_of(): int = 1\n"
     "keep t[k] { clause 5 \"c\" signed by boss dated k since k }\n",
     NULL,
     "table t [k: date] {}\ndefine floor_of(): int = 1\n\n"
     "define t_is_past_floor(k: date,\n    floor: date): bool = has(t[k])\n    && k < floor\n"
     "on forget_t(k: date)\n    signed by boss dated k {\n  clause 5 \"c\"\n"
     "  let floor = floor_of(\"cases\")\n  require t_is_past_floor(k, floor)\n"
     "      else \"the retention period is not over\"\n"
     "  add 1 to retention_count.deletions\n  remove t[k]\n}\n"},
    {/* Section words are names too. Rows go at once, by a scan, or a few at a time. */
     "table t [since: date] { of: party }\ntable s [d: date, n: int] max 9 {}\n"
     "table u [d: date, n: int] {}\ndefine floor_of(): int = 1\n"
     "keep t[since] {\n  clause 5 \"c\"\n  since since, x if a || b\n  of this.of\n"
     "  while !paid(since) else \"unpaid\"\n  with s[since], u[since, <= 9]\n"
     "  then { emit gone { who: this.of } }\n}\n",
     NULL,
     "table t [since: date] { of: party }\ntable s [d: date, n: int] max 9 {}\n"
     "table u [d: date, n: int] {}\ndefine floor_of(): int = 1\n\n"
     "define t_has_hold(since: date,\n    held_in: \"contract\" | \"register\"): bool =\n"
     "    has_hold(t[since].of, held_in)\n"
     "define t_is_past_floor(since: date,\n    floor: date): bool = has(t[since])\n"
     "    && since < floor\n    && (!(a || b) || x < floor)\n"
     "    && !t_has_hold(since, \"register\")\n"
     "on forget_t(since: date)\n    signed by anyone as signer dated retention_today() {\n"
     "  clause 5 \"c\"\n  require may_forget(signer) else \"not a custodian of this data\"\n"
     "  let floor = floor_of(\"cases\")\n  require t_is_past_floor(since, floor)\n"
     "      else \"the retention period is not over\"\n"
     "  require !t_has_hold(since, \"contract\") else \"under a legal hold\"\n"
     "  require paid(since)\n      else \"unpaid\"\n  add 1 to retention_count.deletions\n"
     "  for turn in retention_turns() {\n    if has(u[since, <= 9]) {\n"
     "      remove u[since, u[since, <= 9].n]\n    }\n  }\n  if !has(u[since, <= 9]) {\n"
     "    emit gone { who: t[since].of }\n"
     "    for dependent in s[since] { remove s[since, dependent.n] }\n    remove t[since]\n  "
     "}\n}\n"},
    {/* A unit is not the parameter of the same name. */
     "procedure p(h) { require h > 2 h && r < 3 EUR/h }\n"
     "on a(n: h) signed by x dated d() { do p(n) }\n",
     NULL, "on a(n: h) signed by x dated d() { require n > 2 h && r < 3 EUR/h }\n"},
};

#define EVENT(statements) "on a(n: int) signed by x dated d() {\n" statements "\n}\n"

#define TABLE "table t [k: int] { d: date }\ndefine floor_of(): int = 1\n"
#define KEEP(sections) TABLE "keep t[k] {\n  clause 1 \"c\"\n  since this.d\n" sections "\n}\n"

static const struct example MISTAKES[] = {
    {KEEP("") "table u { n: int }\n", NULL, "s.rules:8:7: no `keep` says how long the rows of 'u'"},
    {KEEP("") "keep t forever \"why\"\n", NULL, "s.rules:8:1: 't' is not kept forever: forget_t"},
    {TABLE "keep t until \"it ends\"\n", NULL, "s.rules:3:1: no event removes rows of 't'"},
    {TABLE "keep t forever\n", NULL, "s.rules:3:8: expected `forever \"why\"`"},
    {TABLE "keep u forever \"why\"\n", NULL, "s.rules:3:6: the contract has no table 'u'"},
    {TABLE "keep t[a, b] { }\n", NULL, "s.rules:3:6: the table 't' has 1 key"},
    {TABLE "keep t[1] { }\n", NULL, "s.rules:3:8: expected a new name for this key"},
    {TABLE "keep t[k] { since this.d }\n", NULL, "s.rules:3:1: this `keep` needs a `clause`"},
    {TABLE "keep t[k] { clause 1 \"c\" }\n", NULL, "s.rules:3:1: this `keep` needs `since`"},
    {"table t [k: int] {}\nkeep t[k] { clause 1 \"c\" since d }\n", NULL,
     "s.rules:2:1: a `keep` with a period needs `include retention"},
    {KEEP("  of"), NULL, "s.rules:6:3: expected the content of `of`"},
    {KEEP("  of a\n  whlie !b"), NULL, "s.rules:7:3: `whlie` is no section of `keep`"},
    {KEEP("  while a > 0 EUR wiht t[k]"), NULL, "s.rules:6:19: `wiht` is no section of `keep`"},
    {"table t [k: party] {}\nkeep t[k] { clause 1 \"c\" since d }\n", NULL,
     "s.rules:2:1: rows of 't' name a party, but no legal hold"},
    {KEEP("  with u[k]") "table u [k: int] { who?: party }\n", NULL,
     "s.rules:3:1: rows of 'u' name a party"},
    {KEEP("  with u[k]") "record R { who: party }\ntable u [k: int] { all: list<R, max 3> }\n",
     NULL, "s.rules:3:1: rows of 'u' name a party"},
    {KEEP("  prepare { transfer x from a to b }"), NULL, "s.rules:6:13: `prepare` also runs"},
    {KEEP("  prepare { tally s: int add 1 to t[k].n }"), NULL, "s.rules:6:26: `prepare` also runs"},
    {KEEP("  prepare { do p() }") "procedure p() { do q() }\nprocedure q() { emit e { } }\n", NULL,
     "s.rules:9:17: `prepare` also runs"},
    {KEEP("") "include m()\n", "module m()\nneeds procedure? check(d) for t\n",
     "s.rules:3:1: this forgets rows of 't', which prevent repeats, so their module needs "
     "`procedure check(d)`"},
    {"include m()\n", "module m()\nneeds procedure? check(d) for t\n",
     "m.rules:2:31: the contract has no table 't'"},
    {KEEP("  of a if"), NULL, "s.rules:6:8: an expression is missing"},
    {KEEP("  dated a\n  dated b"), NULL, "s.rules:7:3: `dated` is given twice"},
    {KEEP("  with t[k, 2]"), NULL, "s.rules:6:8: expected the first keys of 't'"},
    {KEEP("  then { require a }"), NULL, "s.rules:6:10: `require` has no place here"},
    {KEEP("  gradually { remove t[1] }"), NULL, "s.rules:7:1: expected `until`"},
    {KEEP("  page 0"), NULL, "s.rules:6:8: expected a number of rows"},
    {KEEP("  //+ of a"), NULL, "s.rules:6:7: a `keep` has no optional lines"},
    {"include m() with holds\n", "module m()\n", "s.rules:1:18: no line of the module begins"},
    {"procedure p() {\n  //+ remove t[1]\n}\n" EVENT("  //+holds do p()"), NULL,
     "s.rules:2:7: this line is inserted under another mark"},
    {EVENT("  do p()"), NULL, "s.rules:2:6: there is no procedure 'p'"},
    {"procedure p(a) { }\n" EVENT("  do p()"), NULL, "s.rules:3:6: `p(a)` takes 1 argument"},
    {"procedure p(a) { }\n" EVENT("  do p(a: 1)"), NULL, "s.rules:3:8: expected a value"},
    {"procedure p(a: int) { }\n", NULL, "s.rules:1:13: a parameter of a procedure is a name"},
    {"procedure p() { }\n", NULL, "s.rules:1:11: nothing calls the procedure 'p'"},
    {"procedure p() { }\nprocedure p() { }\n", NULL, "s.rules:2:11: the procedure 'p' is already"},
    {"procedure p() { do p() }\n" EVENT("  do p()"), NULL, "s.rules:1:20: 'p' calls itself"},
    {"procedure p() { remove t[n] }\n" EVENT("  do p()"), NULL,
     "s.rules:1:26: 'n' belongs to the caller"},
    {"procedure p() { clause 1 \"c\" }\n" EVENT("  do p()\n  remove t[1]"), NULL,
     "s.rules:3:3: this inserts a clause"},
    {"define f(): int = do p()\n", NULL, "s.rules:1:19: `do` is a statement"},
    {EVENT("  include m()"), NULL, "s.rules:2:3: `include` is a declaration"},
    {"procedure p() { if y { }\n", NULL, "s.rules:1:15: this '{' has no '}'"},
    {"include m()\n", NULL, "s.rules:1:9: no such module"},
    {"include m()\n", "module other()\n", "m.rules:1:1: this file must begin with `module m("},
    {"include m()\n", "module m(a)\n", "s.rules:1:9: the module 'm' needs the argument 'a'"},
    {"include m(b: 1)\n", "module m(a)\n",
     "s.rules:1:11: the module has no parameter 'b'; it has a"},
    {"include m(a: 1, a: 2)\n", "module m(a)\n", "s.rules:1:17: 'a' is given twice"},
    {"include m(a: 1 + 2)\n", "module m(a)\n", "s.rules:1:16: a module takes names, values"},
    {"include m()\n", "module m()\ninclude m()\n", "m.rules:2:9: the module 'm' includes itself"},
    {"include m()\n", "module m()\nneeds define f(a: int): EUR/kWh\n",
     "s.rules:1:1: the module needs `define f(a: int): EUR/kWh`, which"},
    {"include m(a: walet)\n", "module m(a)\nneeds account a\n",
     "s.rules:1:14: the module needs `account walet`"},
    {"include m()\ndefine f(): int = 1\n", "module m()\nneeds define f(): int\n",
     "s.rules:2:8: the module needs this definition, so it must stand above"},
    {"include m()\nprocedure p() { }\n", "module m()\nneeds procedure? p(a)\n",
     "s.rules:2:11: the module needs `procedure? p(a)`; this has other parameters"},
    {"include m(a: b/c)\n", "module m(a)\n", "s.rules:1:15: a module takes names, values"},
    {"include m(a: 1)\n", "module m(a, b: a)\n", "m.rules:1:16: a default cannot name another"},
    {"include m(n: 1)\n", "module m(n)\n" EVENT("  remove t[n]"),
     "m.rules:2:6: 'n' is a parameter"},
    {"include m(\n//+ a: true\n)\n", "module m(a: false)\n", "s.rules:2:5: either all lines"},
    {"procedure p(a) { }\n" EVENT("  do p(1\n  //+ + 1\n  )"), NULL,
     "s.rules:4:7: either all lines"},
    {"procedure p() { }\n" EVENT("  if y { } else do p()"), NULL, "s.rules:3:17: `do` is a whole"},
    {"procedure p() { }\n" EVENT("  do p() else \"no\""), NULL, "s.rules:3:3: `do` is a whole"},
    {"include m(a: w[1])\n", "module m(a, b: w)\nneeds a == b else \"they differ\"\n",
     "s.rules:1:1: they differ"},
    {"include m()\n", "module m(a: x and y)\nneeds a != x and y else \"give a\"\n",
     "s.rules:1:1: give a"},
    {"include m(a: 1)\n", "module m(a)\nneeds b != 1 else \"no\"\n",
     "m.rules:2:7: 'b' is not a parameter"},
    {"include m(a: 1)\n", "module m(a)\nneeds a == 1\ntable t { n: int }\n",
     "m.rules:2:1: expected `needs PARAMETER"},
    {"include m(a: \"no\")\n", "module m(a)\nif !a { table t { n: int } }\n",
     "s.rules:1:14: expected `true` or `false`"},
    {"include m() from clause 0\n", "module m()\n", "s.rules:1:25: expected a whole number"},
};

static err find_module(void *ctx, const char *name, const struct source_file *from,
                       struct source_file *ret, struct errtext *reterr)
{
    const struct example *example = ctx;
    assert_string_equal(name, "m");
    assert_non_null(from);
    if (example->module == NULL) {
        return err_fail(reterr, ERR_NOT_FOUND, "no such module");
    }
    *ret = (struct source_file){"m.rules", bytes_text(example->module)};
    return err_ok();
}

static err expand(struct example example, struct arena *a, struct expansion *ret,
                  struct expand_error *reterr)
{
    const struct expand_request request = {
        {"s.rules", bytes_text(example.source)}, sha256, &example, find_module};
    arena_init(a, EXPAND_ARENA_MAX);
    return expand_source(&request, a, ret, reterr);
}

static void expands_each_form(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof EXPANSIONS / sizeof *EXPANSIONS; i++) {
        struct arena a;
        struct expansion e;
        struct expand_error error;
        if (failed(expand(EXPANSIONS[i], &a, &e, &error))) {
            fail_msg("example %zu, line %u: %s", i, error.place.line, error.why.text);
        }
        assert_string_equal(strstr(arena_text(&a, e.text), "\n\n") + 2, EXPANSIONS[i].result);
        arena_done(&a);
    }
}

static void reports_each_mistake_where_it_was_made(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof MISTAKES / sizeof *MISTAKES; i++) {
        struct arena a;
        struct expansion e;
        struct expand_error error;
        if (!failed(expand(MISTAKES[i], &a, &e, &error))) {
            fail_msg("expected %s", MISTAKES[i].result);
        }
        const char *said = arena_printf(&a, "%s:%u:%u: %s", error.place.file->path,
                                        error.place.line, error.place.column, error.why.text);
        assert_string_equal(arena_printf(&a, "%.*s", (int)strlen(MISTAKES[i].result), said),
                            MISTAKES[i].result);
        arena_done(&a);
    }
}

static void leaves_an_ordinary_contract_unchanged(void **state)
{
    (void)state;
    const char *source = "term  include: int = 1\ndefine do(procedure: int): int = procedure\n"
                         "//+ not code at all $\n" EVENT("  let do = 1\n  require (do > 0)");
    struct arena a;
    struct expansion e;
    struct expand_error error;
    assert_false(failed(expand((struct example){.source = source}, &a, &e, &error)));
    assert_false(e.is_generated);
    assert_string_equal(arena_text(&a, e.text), source);
    arena_done(&a);
}

static void locates_a_token_of_a_procedure_and_its_call(void **state)
{
    (void)state;
    const struct example example = {"include m()\nprocedure p(k) {\n  remove wrong[k]\n}\n",
                                    "module m()\nneeds procedure p(k)\n" EVENT("  do p(n)"), NULL};
    struct arena a;
    struct expansion e;
    struct expand_error error;
    assert_false(failed(expand(example, &a, &e, &error)));
    const struct source_place place = expansion_locate(&e, 7, 10);
    assert_string_equal(place.file->path, "s.rules");
    assert_int_equal(place.line, 3);
    assert_int_equal(place.column, 10);
    assert_true(place.via->is_call);
    assert_string_equal(place.via->file->path, "m.rules");
    assert_int_equal(place.via->line, 4);
    assert_false(place.via->via->is_call);
    assert_int_equal(place.via->via->line, 1);
    assert_int_equal(expansion_locate(&e, 7, 0).column, 3);
    arena_done(&a);
}

static void the_notice_shows_an_edit(void **state)
{
    (void)state;
    const struct example example = {"include m()\n", "module m()\ntable t { n: int }\n", NULL};
    struct arena a;
    struct expansion e;
    struct expand_error error;
    struct notice n;
    assert_false(failed(expand(example, &a, &e, &error)));
    assert_true(notice_read(e.text, sha256, &n));
    assert_false(n.is_edited);
    assert_int_equal(n.module_count, 1);
    assert_string_equal(n.modules[0].hash,
                        notice_entry_of(bytes_text("m"), bytes_text(example.module), sha256).hash);
    assert_true(notice_read(bytes_of(e.text.data, e.text.size - 2), sha256, &n));
    assert_true(n.is_edited);
    assert_false(notice_read(bytes_text(example.source), sha256, &n));
    const struct bytes reduced = notice_reduce(e.text, &a);
    assert_false(notice_read(reduced, sha256, &n));
    notice_read_reduced(reduced, &n);
    assert_int_equal(n.module_count, 1);
    assert_string_equal(
        arena_text(&a, reduced),
        arena_printf(&a, "// Module: m %s\n\ntable t { n: int }\n", n.modules[0].hash));
    arena_done(&a);
}

static void refuses_calls_that_multiply(void **state)
{
    (void)state;
    char source[4096] = "procedure p0() { }\n" EVENT("  do p15()");
    for (int i = 1; i < EXPAND_DEPTH_MAX; i++) {
        const size_t size = strlen(source);
        (void)snprintf(source + size, sizeof source - size,
                       "procedure p%d() { do p%d() do p%d() do p%d() do p%d() }\n", i, i - 1, i - 1,
                       i - 1, i - 1);
    }
    struct arena a;
    struct expansion e;
    struct expand_error error;
    assert_true(err_is(expand((struct example){.source = source}, &a, &e, &error), ERR_LIMIT));
    arena_done(&a);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(expands_each_form),
        cmocka_unit_test(reports_each_mistake_where_it_was_made),
        cmocka_unit_test(leaves_an_ordinary_contract_unchanged),
        cmocka_unit_test(locates_a_token_of_a_procedure_and_its_call),
        cmocka_unit_test(the_notice_shows_an_edit),
        cmocka_unit_test(refuses_calls_that_multiply),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
