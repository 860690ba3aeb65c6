/* The read policy language: errors, limits, routes and decisions. */
#include "helper.h"
#include "rules/model/json.h"
#include "rules/model/program.h"
#include "rules/tools/memory.h"
#include "rules/tools/policy_tests.h"

#define COUNT(array) (sizeof(array) / sizeof *(array))
#define HEADER "access 1 for version 1\n"
#define MANDATES "representatives \"r\" from proxy: agent for owner if now < this.until\n"

static const char CONTRACT[] =
    "rules 1 contract t.t version 1 effective 2026-01-01\n"
    "measure EUR to 0.01 party office = \"an.office\"\n"
    "uses other [id: int] { who: party, next: int } from t.other\n"
    "table file [id: int] { owner: party, team: list<party, max 2>, secret?: bool }\n"
    "table page [no: int] { file: int }\n"
    "table line [page: int, no: int] max 2000 { text: string(8) }\n"
    "table note [page: int, no: int] max 600 { text: string(8) }\n"
    "table proxy [agent: party, owner: party] { until: timestamp }\n"
    "table staff [who: party] { grade: int }\n"
    "account fee [file: int]: EUR\n"
    "define owner_of(no: int): party = file[page[no].file].owner\n"
    "on send(payee: party, memo: string(8), pin: int) signed by office dated day(now, \"UTC\") {\n"
    "  emit sent { payee: payee, kind: \"a\", mixed: payee }\n"
    "  emit sent { payee: payee, kind: \"longer\", mixed: memo }\n"
    "}\n";

static struct law contract;
static struct rules_run *state;

static int set_up(void **unused)
{
    static const char *const ROWS[] = {
        "{\"given\":\"file\",\"key\":[1],\"row\":{\"owner\":\"ann\",\"team\":[\"bob\",\"cy\"]}}",
        "{\"given\":\"page\",\"key\":[7],\"row\":{\"file\":1}}",
        "{\"given\":\"staff\",\"key\":[\"sam\"],\"row\":{\"grade\":0}}",
        "{\"given\":\"proxy\",\"key\":[\"mum\",\"ann\"],\"row\":{\"until\":\"1970-01-02T00:00:"
        "00Z\"}}",
        "{\"given\":\"proxy\",\"key\":[\"pal\",\"mum\"],\"row\":{\"until\":\"1970-01-02T00:00:"
        "00Z\"}}",
    };
    struct buf out;
    contract = law_compile(CONTRACT);
    state = rules_run_new(contract.program);
    buf_init(&out, 4096);
    for (size_t i = 0; i < COUNT(ROWS); i++) {
        struct errtext why;
        assert_false(failed(rules_run_line(state, bytes_text(ROWS[i]), &out, &why)));
    }
    buf_done(&out);
    return 0;
}

static int tear_down(void **unused)
{
    rules_run_free(state);
    law_done(&contract);
    return 0;
}

static struct rules_policy *compiled(const char *body)
{
    char text[2048];
    struct rules_policy *policy = NULL;
    struct rules_diag diag;
    (void)snprintf(text, sizeof text, HEADER "%s", body);
    if (failed(rules_policy_compile(contract.program, bytes_text(text), &policy, &diag))) {
        fail_msg("%s: %s", body, diag.message);
    }
    return policy;
}

/* `message` is part of the error, or NULL if the text must compile. */
static void expect_compile(struct bytes text, const char *message)
{
    struct rules_policy *policy = NULL;
    struct rules_diag diag;
    const bool refused = failed(rules_policy_compile(contract.program, text, &policy, &diag));
    if (message == NULL ? refused : !refused || strstr(diag.message, message) == NULL) {
        fail_msg("expected '%s', got '%s'", message != NULL ? message : "", diag.message);
    }
    rules_policy_free(policy);
}

#define ALLOW HEADER "allow \"a\" on "
#define SECRET "access 3 for version 1 secret \"s\" on "
#define ONLY "access 2 for version 1 only \"o\" on "

static void errors_name_their_cause(void **unused)
{
    static const char *const CASES[][2] = {
        {"", "'access' is expected"},
        {"access 4", "the policy languages are"},
        {"access 2 for version 1 secret \"s\" on table file", "'secret' needs 'access 3'"},
        {SECRET "account fee", "'secret' takes tables"},
        {SECRET "table other", "only its own contract's data"},
        {SECRET "table file to office", "add them with 'allow'"},
        {SECRET "table file, page only \"o\" on account fee", NULL},
        {HEADER "only \"o\" on table file", "'only' needs 'access 2'"},
        {ONLY "emit sent", "'only' takes tables and accounts"},
        {ONLY "table other", "only its own contract's data"},
        {ONLY "table file to office", "add them with 'allow'"},
        {ONLY "table file, page, account fee", NULL},
        {"access 1 for version 2", "for version 2, but t.t is at version 1"},
        {HEADER "table x [a: int] {}", "a statement is expected"},
        {HEADER "allow \"a\\nb\"", "one line of plain text"},
        {ALLOW "file", "'table', 'account', 'emit' or 'argument'"},
        {ALLOW "table file, fee", "write 'account'"},
        {ALLOW "table other to everybody", "only its own contract's data"},
        {ALLOW "emit lost", "no emitted event 'lost'"},
        {ALLOW "argument send.x", "no argument 'x'"},
        {ALLOW "table file, page to this.owner", "page has no field 'owner'"},
        {ALLOW "emit sent to this.mixed", "no field 'mixed'"},
        {ALLOW "table file to \"ann\"", "a text is never a party"},
        {ALLOW "table file to this.id > 1", "anyone as who if"},
        {ALLOW "table file to [this][0].owner", "'this' needs a field"},
        {ALLOW "table file to office, this.owner", "its own 'to'"},
        {ALLOW "table file to anyone as who if true", "would admit everybody"},
        {ALLOW "table file to office and representatives", "statement is needed"},
        {ALLOW "table file to office define a(): int = 1", "come before"},
        {ALLOW "table file to office if size(line[1]) > 0", "this expression may need"},
        {ALLOW "table file to office if size(note[1]) > 0 to office if size(note[2]) > 0",
         "steps together"},
        {HEADER "representatives \"r\" from staff", "keys are two parties"},
        {HEADER "representatives \"r\" from proxy: agent for agent", "the other key"},
        {HEADER MANDATES MANDATES, "at most one"},
        {HEADER "uses no [a: int] {} from t.other", "'no' has a meaning here already"},
        {HEADER "test \"t\" { then \"ann\" sees file[1] }", "'reads' or 'does not read'"},
        {HEADER "test \"t\" { then \"ann\" reads file[1].owner }", "as a whole"},
        {HEADER "test \"t\" {", "a test consists of"},
    };
    for (size_t i = 0; i < COUNT(CASES); i++) {
        expect_compile(bytes_text(CASES[i][0]), CASES[i][1]);
    }
}

static void limits_are_exact(void **unused)
{
    struct buf text;
    buf_init(&text, RULES_POLICY_BYTES_MAX + 1);
    buf_put_text(&text, ALLOW "table file");
    for (size_t i = 0; i < RULES_POLICY_RULES_MAX; i++) {
        buf_put_text(&text, " to office");
    }
    const size_t full = text.size;
    buf_put_text(&text, " to office");
    expect_compile(buf_bytes(&text), "at most 1024 pairs");
    for (text.size = full; text.size < RULES_POLICY_BYTES_MAX;) {
        buf_put_u8(&text, '\n');
    }
    expect_compile(buf_bytes(&text), NULL);
    buf_put_u8(&text, '\n');
    expect_compile(buf_bytes(&text), "at most 65536 bytes");
    buf_done(&text);
}

static struct rules_policy_reader reader_of(const struct bytes *party)
{
    return (struct rules_policy_reader){
        .store = &run_state(state)->store, .parties = party, .party_count = 1};
}

static void routes_and_reach_follow_the_reader_expression(void **unused)
{
    static const struct {
        const char *reader;
        enum rules_route_kind kind;
        size_t hops;
        enum rules_reach reach; /* of sam */
    } CASES[] = {
        {"everybody", RULES_ROUTE_PUBLIC, 0, RULES_REACH_ALL},
        {"office", RULES_ROUTE_HEADER, 0, RULES_REACH_NONE},
        {"anyone as w if w in staff", RULES_ROUTE_UNIFORM, 0, RULES_REACH_ALL},
        {"anyone as w if 1 / staff[w].grade == 0", RULES_ROUTE_UNIFORM, 0, RULES_REACH_NONE},
        {"this.team if this.id > 1", RULES_ROUTE_FIELD, 0, RULES_REACH_INDEXED},
        {"owner_of(this.id)", RULES_ROUTE_LOOKUP, 2, RULES_REACH_INDEXED},
        {"other[this.id].who", RULES_ROUTE_LOOKUP, 1, RULES_REACH_INDEXED},
        {"file[other[this.id].next].owner", RULES_ROUTE_SCAN, 0, RULES_REACH_SCAN},
        {"file[this.id + 1].owner", RULES_ROUTE_SCAN, 0, RULES_REACH_SCAN},
        {"office if this.id > 1", RULES_ROUTE_SCAN, 0, RULES_REACH_NONE},
        {"anyone as w if w in staff && this.id > 1", RULES_ROUTE_SCAN, 0, RULES_REACH_SCAN},
        {"anyone as w if w in staff && w == office && this.id > 1 && this.id < 9", RULES_ROUTE_SCAN,
         0, RULES_REACH_NONE},
        {"anyone as w if w == office || this.id > 1", RULES_ROUTE_SCAN, 0, RULES_REACH_SCAN},
    };
    const struct bytes sam = bytes_text("sam");
    const struct rules_policy_reader reader = reader_of(&sam);
    for (size_t i = 0; i < COUNT(CASES); i++) {
        char text[128];
        (void)snprintf(text, sizeof text, "allow \"a\" on table file to %s", CASES[i].reader);
        struct rules_policy *policy = compiled(text);
        const struct rules_route *route = rules_policy_route(policy, 0);
        assert_int_equal(route->kind, CASES[i].kind);
        assert_int_equal(route->hop_count, CASES[i].hops);
        assert_int_equal(rules_policy_reach(policy, &route->subject, &reader), CASES[i].reach);
        rules_policy_free(policy);
    }
}

/* Decides an item {"key":[...],"row":{...}} of the first rule's subject. */
static bool allows(const struct rules_policy *policy, const struct rules_policy_reader *reader,
                   const char *json, struct buf *ret_represented)
{
    struct arena arena;
    struct raw raw;
    arena_init(&arena, 1 << 20);
    assert_null(json_parse(bytes_text(json), &arena, &raw));
    const struct rules_item item = {.subject = rules_policy_route(policy, 0)->subject,
                                    .keys = json_member(&raw, "key"),
                                    .fields = json_member(&raw, "row")};
    const bool allowed = rules_policy_allows(policy, &item, reader, ret_represented);
    arena_done(&arena);
    return allowed;
}

static void a_rule_that_fails_adds_nobody(void **unused)
{
    static const struct {
        const char *rule, *reader, *item;
        bool allowed;
    } CASES[] = {
        {"table line to owner_of(this.page)", "ann", "{\"key\":[7,1]}", true},
        {"table line to owner_of(this.page)", "mum", "{\"key\":[7,1]}", false},
        {"table line to owner_of(this.page)", "ann", "{\"key\":[8,1]}", false},
        {"table line to owner_of(this.page)", "ann", "{\"key\":[7]}", false},
        {"table line to owner_of(this.no) to owner_of(this.page)", "ann", "{\"key\":[7,1]}", true},
        {"account fee to file[this.file].team", "cy", "{\"key\":[1]}", true},
        {"table file to everybody if !has(this.secret)", "x", "{\"key\":[1],\"row\":{}}", true},
        {"table file to everybody if !has(this.secret)", "x", "{\"key\":[1]}", false},
        {"table file to everybody if !has(this.secret)", "x",
         "{\"key\":[1],\"row\":{\"secret\":1}}", false},
        {"emit sent to this.payee if this.kind != \"a\"", "x",
         "{\"row\":{\"payee\":\"x\",\"kind\":\"longer\",\"new\":1}}", true},
        {"emit sent to this.payee if this.kind != \"a\"", "x", "{\"row\":{\"payee\":\"x\"}}",
         false},
    };
    for (size_t i = 0; i < COUNT(CASES); i++) {
        char text[256];
        (void)snprintf(text, sizeof text, MANDATES "allow \"a\" on %s", CASES[i].rule);
        struct rules_policy *policy = compiled(text);
        const struct bytes party = bytes_text(CASES[i].reader);
        const struct rules_policy_reader reader = reader_of(&party);
        if (allows(policy, &reader, CASES[i].item, NULL) != CASES[i].allowed) {
            fail_msg("%s: %s", CASES[i].rule, CASES[i].item);
        }
        rules_policy_free(policy);
    }
}

static void a_mandate_is_reported_expires_and_is_not_transitive(void **unused)
{
    static const char ITEM[] = "{\"key\":[1]}";
    struct rules_policy *policy = compiled(
        MANDATES "allow \"a\" on account fee to file[this.file].owner and representatives");
    const struct bytes parties[] = {bytes_text("pal"), bytes_text("mum"), bytes_text("ann")};
    struct rules_policy_reader reader = reader_of(parties);
    struct buf holder;
    buf_init(&holder, 256);
    assert_true(rules_policy_represents(policy, &reader, bytes_text("mum")));
    assert_false(allows(policy, &reader, ITEM, &holder));
    reader.party_count = 3;
    assert_true(allows(policy, &reader, ITEM, &holder));
    assert_int_equal(holder.size, 0);
    reader.party_count = 2;
    assert_true(allows(policy, &reader, ITEM, &holder));
    assert_true(bytes_equal(buf_bytes(&holder), bytes_text("ann")));
    reader.now.seconds = 86400;
    assert_false(allows(policy, &reader, ITEM, NULL));
    buf_done(&holder);
    rules_policy_free(policy);
}

static const struct rules_program *deployed_owner;

static const struct rules_program *find_owner(void *ctx, struct bytes name)
{
    return deployed_owner;
}

static void an_import_must_match_its_deployed_owner(void **unused)
{
    struct rules_policy *policy =
        compiled("uses ban [who: party] { no: int } from t.bans\n"
                 "allow \"a\" on account fee to anyone as w if !(w in ban)");
    static const char *const TABLES[] = {"ban [who: party] { no: int }",
                                         "ban [who: party] { no: date }",
                                         "x [who: party] { no: int }"};
    const struct bytes ann = bytes_text("ann");
    struct rules_policy_reader reader = reader_of(&ann);
    struct rules_store store = *reader.store;
    store.owner = find_owner;
    reader.store = &store;
    assert_false(allows(policy, &reader, "{}", NULL));
    for (size_t i = 0; i < COUNT(TABLES); i++) {
        char text[128];
        (void)snprintf(text, sizeof text,
                       "rules 1 contract t.bans version 1 effective 2026-01-01 table %s",
                       TABLES[i]);
        struct law owner = law_compile(text);
        deployed_owner = owner.program;
        assert_int_equal(allows(policy, &reader, "{}", NULL), i == 0);
        law_done(&owner);
    }
    rules_policy_free(policy);
}

static void embedded_tests_fail_with_a_reason(void **unused)
{
    static const char *const CASES[][2] = {
        {"then \"a\" reads argument send.memo(payee: \"a\")", ""},
        {"then \"a\" reads argument send.pin(payee: \"a\")",
         "a does not read argument send.pin(payee: \"a\")"},
        {"then \"a\" does not read file[1]", "the row file[1] does not exist; add it with 'given'"},
        {"given staff[\"a\"] = { grade: 1 } then \"a\" does not read staff[\"a\"]",
         "a reads staff[\"a\"] by the contract itself; 'only' can remove a header party's right"},
    };
    for (size_t i = 0; i < COUNT(CASES); i++) {
        char text[256];
        int64_t steps = 1000000;
        struct rules_test_result result;
        (void)snprintf(text, sizeof text,
                       "allow \"a\" on argument send.memo to this.payee test \"t\" { %s }",
                       CASES[i][0]);
        struct rules_policy *policy = compiled(text);
        rules_policy_test_run(policy, 0, &steps, &result);
        assert_string_equal(result.message, CASES[i][1]);
        assert_int_equal(result.passed, i == 0);
        rules_policy_free(policy);
    }
}

static void a_policy_leaves_its_contract_unchanged(void **unused)
{
    struct law own = law_compile("rules 1 contract t.t version 1 effective 2026-01-01\n"
                                 "table staff [no: int] max 2 { who: party }\n");
    const struct bytes text =
        bytes_text(HEADER "define few(): bool = size(staff) < 2\n"
                          "allow \"a\" on table staff to this.who if few()\n");
    struct rules_policy *policy = NULL;
    struct rules_diag diag;
    if (failed(rules_policy_compile(own.program, text, &policy, &diag))) {
        fail_msg("%s", diag.message);
    }
    assert_false(own.program->tables[0]->walked);
    assert_int_equal(own.program->definition_count, 0);
    law_done(&own);
    rules_policy_free(policy);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(errors_name_their_cause),
        cmocka_unit_test(a_policy_leaves_its_contract_unchanged),
        cmocka_unit_test(limits_are_exact),
        cmocka_unit_test(routes_and_reach_follow_the_reader_expression),
        cmocka_unit_test(a_rule_that_fails_adds_nobody),
        cmocka_unit_test(a_mandate_is_reported_expires_and_is_not_transitive),
        cmocka_unit_test(an_import_must_match_its_deployed_owner),
        cmocka_unit_test(embedded_tests_fail_with_a_reason),
    };
    return cmocka_run_group_tests(tests, set_up, tear_down);
}
