/* Parses a read policy and drives its compilation. The policy's tokens are appended to those of its
 * contract, so the contract's parser and type checker handle its expressions and definitions. */
#include <string.h>

#include "base/arena_pages.h"
#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "base/utf8.h"
#include "rules/access/policy_check.h"
#include "rules/syntax/parse.h"

struct policy_parser {
    struct parser x;
    struct policy_checker pc;
    struct pointers statements, tests;
    size_t reader_tokens; /* parsed so far, once for each subject */
    uint64_t language;
};

/* The source from token `first` to the current one, on one line and without comments. */
static struct bytes source_since(const struct parser *x, uint32_t first)
{
    const struct token *tokens = x->c->tokens;
    uint8_t *text =
        compile_new(x->c, (size_t)tokens[x->at].offset - tokens[first].offset + 1, ITEM_SIZE(char));
    size_t size = 0;
    for (uint32_t i = first; i < x->at; i++) {
        if (i > first && tokens[i - 1].offset + tokens[i - 1].size < tokens[i].offset) {
            text[size++] = ' ';
        }
        memcpy(text + size, x->c->text.data + tokens[i].offset, tokens[i].size);
        size += tokens[i].size;
    }
    return bytes_of(text, size);
}

/* ---- subjects ---- */

static bool take_kind(struct parser *x, enum rules_subject_kind *ret)
{
    for (enum rules_subject_kind k = RULES_SUBJECT_TABLE; k <= RULES_SUBJECT_ARGUMENT; k++) {
        if (parse_take(x, policy_keyword(k))) {
            *ret = k;
            return true;
        }
    }
    return false;
}

static struct rules_subject parse_subject(struct parser *x, enum rules_subject_kind kind)
{
    struct rules_subject s = {.kind = kind, .name = parse_any_name(x, "a name")};
    if (kind == RULES_SUBJECT_ARGUMENT) {
        parse_expect(x, ".", "then an argument of the event, or * for all of them");
        if (!parse_take(x, "*")) {
            s.argument = parse_any_name(x, "the name of an argument");
        }
    }
    return s;
}

static void parse_subjects(struct policy_parser *p)
{
    struct parser *x = &p->x;
    struct pointers subjects = {0};
    enum rules_subject_kind kind = RULES_SUBJECT_TABLE;
    parse_expect(x, "on", "then the data: on table rate");
    do {
        if (!take_kind(x, &kind) && subjects.count == 0) {
            compile_fail(x->c, x->at, "'table', 'account', 'emit' or 'argument' is expected here");
        }
        const uint32_t token = x->at;
        struct rules_subject *s = compile_new(x->c, 1, ITEM_SIZE(*s));
        *s = parse_subject(x, kind);
        (void)policy_check_subject(&p->pc, s, token);
        compile_push(x->c, &subjects, s);
    } while (parse_take(x, ","));
    p->pc.statement->subjects = (struct rules_subject **)subjects.at;
    p->pc.statement->subject_count = subjects.count;
}

/* ---- statements ---- */

static void add_statement(struct policy_parser *p, enum policy_statement_kind kind,
                          struct bytes title)
{
    struct policy_statement *s = compile_new(p->x.c, 1, ITEM_SIZE(*s));
    s->kind = kind;
    s->title = title;
    s->lookups = compile_new(p->x.c, p->x.p->table_count + 1, ITEM_SIZE(*s->lookups));
    compile_push(p->x.c, &p->statements, s);
    p->pc.statement = s;
}

/* Voters read descriptions beside the rules, so one must not be able to imitate further lines. */
static void begin_statement(struct policy_parser *p, enum policy_statement_kind kind)
{
    const struct bytes title = parse_string(&p->x, "a description");
    for (size_t i = 0; i < title.size; i++) {
        if (i == RULES_REASON_MAX || title.data[i] < ' ' ||
            utf8_misleading(bytes_of(title.data + i, title.size - i)) > 0) {
            compile_fail(p->x.c, p->x.at - 1,
                         "a description is one line of plain text, of at most %d bytes",
                         RULES_REASON_MAX);
        }
    }
    add_statement(p, kind, title);
}

static void record_definitions(struct policy_parser *p, size_t first)
{
    struct parser x = p->x;
    for (size_t i = first; i < x.p->definition_count; i++) {
        x.at = x.p->definitions[i]->end;
        add_statement(p, POLICY_DEFINE, source_since(&x, x.p->definitions[i]->token - 1));
    }
}

static void record_reader(struct policy_parser *p, struct pointers *readers, uint32_t first)
{
    struct bytes *source = compile_new(p->x.c, 1, ITEM_SIZE(*source));
    *source = source_since(&p->x, first);
    compile_push(p->x.c, readers, source);
    p->pc.statement->readers = (struct bytes **)readers->at;
    p->pc.statement->reader_count = readers->count;
}

static struct policy_reader_syntax parse_reader(struct policy_parser *p)
{
    struct parser *x = &p->x;
    struct policy_reader_syntax r = {.token = x->at};
    if (parse_take(x, "anyone")) {
        parse_expect(x, "as", "then a name and a condition; for all readers, write 'everybody'");
        r.variable = parse_small_name(x, "a variable");
        parse_expect(x, "if", "then the condition that a reader must meet");
        r.condition = parse_expr(x);
        return r;
    }
    if (parse_take(x, "everybody")) {
        p->pc.k.locals = NULL;
        check_name_free(&p->pc.k, bytes_text("everybody"), r.token);
    } else {
        r.party = parse_expr(x);
        r.representatives = parse_take(x, "and");
    }
    if (r.representatives) {
        parse_expect(x, "representatives", "or another 'to' in place of 'and'");
        if (p->pc.policy->mandates == NULL) {
            compile_fail(x->c, x->at - 1,
                         "a 'representatives' statement is needed above this rule");
        }
    }
    r.condition = parse_take(x, "if") ? parse_expr(x) : NULL;
    return r;
}

/* A reader is parsed once for each subject, because the type of `this` differs. */
static void parse_allow(struct policy_parser *p)
{
    struct parser *x = &p->x;
    struct pointers readers = {0};
    begin_statement(p, POLICY_ALLOW);
    parse_subjects(p);
    parse_expect(x, "to", "then who may read: to everybody");
    do {
        const uint32_t first = x->at;
        for (size_t i = 0; i < p->pc.statement->subject_count; i++) {
            x->at = first;
            const struct policy_reader_syntax reader = parse_reader(p);
            p->reader_tokens += x->at - first;
            if (p->reader_tokens > RULES_DEFINED_TOKENS_MAX) {
                compile_fail(x->c, first, "written out for every subject, the rules are too long");
            }
            policy_check_rule(&p->pc, p->pc.statement->subjects[i], &reader);
        }
        record_reader(p, &readers, first);
    } while (parse_take(x, "to"));
    if (token_is(parse_peek(x), ",")) {
        compile_fail(x->c, x->at, "each reader has its own 'to', without a comma");
    }
}

/* Emitted events and arguments have no inferred readers of their own: they follow their event. */
static void parse_only(struct policy_parser *p)
{
    struct parser *x = &p->x;
    const uint32_t first = x->at - 1;
    if (p->language < RULES_POLICY_REMOVING) {
        compile_fail(x->c, first, "'only' needs 'access 2' in the first line, and feature level 4");
    }
    begin_statement(p, POLICY_ONLY);
    parse_subjects(p);
    for (size_t i = 0; i < p->pc.statement->subject_count; i++) {
        const struct rules_subject *subject = p->pc.statement->subjects[i];
        if (subject->kind != RULES_SUBJECT_TABLE && subject->kind != RULES_SUBJECT_ACCOUNT) {
            compile_fail(x->c, first,
                         "'only' takes tables and accounts, not '%s %.*s'; it also hides the "
                         "events that touch them",
                         policy_keyword(subject->kind), BYTES_ARG(subject->name));
        }
        policy_find_target(p->pc.policy, subject)->only = true;
    }
    if (token_is(parse_peek(x), "to")) {
        compile_fail(x->c, x->at, "'only' names no readers; add them with 'allow'");
    }
}

/* An account cannot be secret: a transfer shows it to the readers of the other side. */
static void parse_secret(struct policy_parser *p)
{
    struct parser *x = &p->x;
    const uint32_t first = x->at - 1;
    if (p->language < RULES_POLICY_HIDING) {
        compile_fail(x->c, first,
                     "'secret' needs 'access 3' in the first line, and feature level 5");
    }
    begin_statement(p, POLICY_SECRET);
    parse_subjects(p);
    for (size_t i = 0; i < p->pc.statement->subject_count; i++) {
        const struct rules_subject *subject = p->pc.statement->subjects[i];
        if (subject->kind != RULES_SUBJECT_TABLE) {
            compile_fail(x->c, first, "'secret' takes tables, not '%s %.*s'",
                         policy_keyword(subject->kind), BYTES_ARG(subject->name));
        }
        if (!rules_policy_source_hides(x->c->text, subject->name)) {
            compile_fail(x->c, first, "nodes would overlook this statement; put it further up");
        }
        struct policy_target *target = policy_find_target(p->pc.policy, subject);
        target->only = target->secret = true;
    }
    if (token_is(parse_peek(x), "to")) {
        compile_fail(x->c, x->at, "'secret' names no readers; add them with 'allow'");
    }
    p->pc.policy->facts.sensitive = true;
}

static uint32_t parse_mandate_key(struct parser *x, const struct table *t)
{
    const struct bytes name = parse_any_name(x, "a key of the table");
    const uint32_t key = policy_field(t->row, name);
    if (key >= t->key_count) {
        compile_fail(x->c, x->at - 1, "%.*s has no key '%.*s'", BYTES_ARG(t->name),
                     BYTES_ARG(name));
    }
    return key;
}

static void parse_representatives(struct policy_parser *p)
{
    struct parser *x = &p->x;
    struct rules_policy *policy = p->pc.policy;
    if (policy->mandates != NULL) {
        compile_fail(x->c, x->at - 1, "a policy has at most one 'representatives' statement");
    }
    begin_statement(p, POLICY_REPRESENTATIVES);
    const uint32_t first = x->at;
    parse_expect(x, "from", "then the table of mandates");
    const struct bytes name = parse_any_name(x, "the table of mandates");
    const struct table *t = program_table(x->p, name);
    if (t == NULL || t->key_count != 2 || t->row->fields[0].type->kind != TYPE_PARTY ||
        t->row->fields[1].type->kind != TYPE_PARTY) {
        compile_fail(x->c, x->at - 1, "'%.*s' is not a table whose keys are two parties",
                     BYTES_ARG(name));
    }
    parse_expect(x, ":", "then its keys: agent for holder");
    policy->facts.agent_key = parse_mandate_key(x, t);
    parse_expect(x, "for", "then the key of the represented party");
    if (parse_mandate_key(x, t) == policy->facts.agent_key) {
        compile_fail(x->c, x->at - 1, "the represented party is the other key");
    }
    parse_expect(x, "if", "then when a mandate is in force");
    policy->mandates = t;
    policy->facts.mandate_contract = t->owner;
    policy->facts.mandate_table = t->name;
    policy_check_mandate(&p->pc, parse_expr(x));
    record_reader(p, &(struct pointers){0}, first);
}

/* ---- tests ---- */

static void parse_stored_item(struct policy_parser *p, struct policy_assertion *a)
{
    struct place *place = &a->step.place;
    *place = parse_place(&p->x);
    check_place(&p->pc.k, place);
    if (place->kind == PLACE_FIELD) {
        compile_fail(p->x.c, place->token, "a row is read as a whole; leave out the field");
    }
    a->subject.kind = place->kind == PLACE_ROW ? RULES_SUBJECT_TABLE : RULES_SUBJECT_ACCOUNT;
    a->subject.name = place->name;
    a->step.args = place->keys;
    a->step.arg_count = place->key_count;
    a->target = policy_check_subject(&p->pc, &a->subject, place->token);
}

static void parse_event_item(struct policy_parser *p, struct policy_assertion *a,
                             enum rules_subject_kind kind)
{
    struct parser *x = &p->x;
    struct step *s = &a->step;
    const uint32_t token = x->at;
    a->subject = parse_subject(x, kind);
    a->target = policy_check_subject(&p->pc, &a->subject, token);
    if (kind == RULES_SUBJECT_ARGUMENT && a->subject.argument.size == 0) {
        compile_fail(x->c, token, "a test names one argument, not *");
    }
    parse_expect(x, "(", "then the values that the rules need: (id: \"T1\")");
    parse_arguments(x, &s->args, &s->arg_names, &s->arg_count);
    parse_expect(x, ")", "after the values");
    const struct type *type = a->target->type;
    s->arg_order = compile_new(x->c, (size_t)s->arg_count + 1, ITEM_SIZE(*s->arg_order));
    for (uint32_t i = 0; i < s->arg_count; i++) {
        s->arg_order[i] = policy_field(type, s->arg_names[i]);
        if (s->arg_order[i] == type->field_count) {
            compile_fail(x->c, s->args[i]->token, "%.*s has no field '%.*s'", BYTES_ARG(type->name),
                         BYTES_ARG(s->arg_names[i]));
        }
        s->args[i] = check_into(&p->pc.k, s->args[i], type->fields[s->arg_order[i]].type);
    }
}

/* After `then`: READER (reads | does not read) ITEM, ... Each item becomes a step. */
static void parse_assertions(struct policy_parser *p, struct pointers *steps)
{
    struct parser *x = &p->x;
    struct checker *k = &p->pc.k;
    const struct node *reader = check_into(k, parse_expr(x), check_new_type(k, TYPE_PARTY));
    if (reader->kind != NODE_LITERAL) {
        compile_fail(x->c, reader->token, "a reader is a name in quotes or a party of the header");
    }
    const bool reads = parse_take(x, "reads");
    if (!reads && !(parse_take(x, "does") && parse_take(x, "not") && parse_take(x, "read"))) {
        compile_fail(x->c, x->at, "'reads' or 'does not read' is expected here");
    }
    do {
        struct policy_assertion *a = compile_new(x->c, 1, ITEM_SIZE(*a));
        enum rules_subject_kind kind = RULES_SUBJECT_TABLE;
        a->step = (struct step){.kind = STEP_THEN, .token = x->at, .line = parse_peek(x)->line};
        a->reader = reader->constant.as.text;
        a->reads = reads;
        if (take_kind(x, &kind) && kind >= RULES_SUBJECT_EMIT) {
            parse_event_item(p, a, kind);
        } else {
            parse_stored_item(p, a);
        }
        check_step_bound(k, &a->step);
        a->source = source_since(x, a->step.token);
        compile_push(x->c, steps, &a->step);
    } while (parse_take(x, ","));
}

static void parse_policy_test(struct policy_parser *p)
{
    struct parser *x = &p->x;
    struct checker *k = &p->pc.k;
    struct test *t = compile_new(x->c, 1, ITEM_SIZE(*t));
    struct pointers steps = {0};
    t->name = parse_string(x, "the title of the test");
    t->first = parse_take(x, "from") ? parse_date(x) : x->p->facts.effective;
    parse_expect(x, "{", "before the steps of the test");
    x->test = t;
    k->mode = CHECK_TEST;
    k->locals = NULL;
    k->facts = NULL;
    k->slot_count = 0;
    while (!parse_take(x, "}")) {
        if (parse_take(x, "then")) {
            parse_assertions(p, &steps);
            continue;
        }
        struct step *s = parse_step(x);
        check_step(k, s);
        check_step_bound(k, s);
        compile_push(x->c, &steps, s);
    }
    x->test = NULL;
    t->steps = (struct step **)steps.at;
    t->count = steps.count;
    t->slot_count = k->slot_count;
    compile_push(x->c, &p->tests, t);
}

/* ---- the whole source ---- */

/* Returns the version of the language. */
static uint64_t parse_policy_header(struct parser *x)
{
    const struct rules_facts *contract = &x->p->facts;
    parse_expect(x, "access", "as the first word of a read policy: access 1 for version 1");
    const uint64_t language = parse_int(x, "the version of the language", INT64_MAX);
    if (language < RULES_POLICY_ADDING || language > RULES_POLICY_HIDING ||
        (language >= RULES_POLICY_REMOVING && rules_policy_language(x->c->text) != language)) {
        compile_fail(x->c, x->at - 1, "the policy languages are 'access 1' to 'access 3'");
    }
    parse_expect(x, "for", "then the contract version: for version 1");
    parse_expect(x, "version", "then the contract version: for version 1");
    const int64_t version = (int64_t)parse_int(x, "the contract version", INT64_MAX);
    if (version != contract->version) {
        compile_fail(x->c, x->at - 1,
                     "this policy is for version %lld, but %.*s is at version %lld; review the "
                     "policy and change the number",
                     (long long)version, BYTES_ARG(contract->contract),
                     (long long)contract->version);
    }
    return language;
}

static void parse_policy_statement(struct policy_parser *p)
{
    struct parser *x = &p->x;
    if (parse_take(x, "allow")) {
        parse_allow(p);
    } else if (parse_take(x, "representatives")) {
        parse_representatives(p);
    } else if (parse_take(x, "sensitive")) {
        begin_statement(p, POLICY_SENSITIVE);
        parse_subjects(p);
        p->pc.policy->facts.sensitive = true;
    } else if (parse_take(x, "only")) {
        parse_only(p);
    } else if (parse_take(x, "secret")) {
        parse_secret(p);
    } else if (parse_take(x, "test")) {
        parse_policy_test(p);
    } else if (token_is(parse_peek(x), "uses") || token_is(parse_peek(x), "define")) {
        compile_fail(x->c, x->at, "'uses' and 'define' come before all other statements");
    } else {
        compile_fail(
            x->c, x->at,
            "a statement is expected here: allow, representatives, sensitive, only, secret, test%s",
            parse_hint(x));
    }
}

static void list_imports(struct compile *c, struct rules_policy *policy)
{
    const struct rules_program *p = policy->program;
    struct bytes *names = compile_new(c, p->table_count + 1, ITEM_SIZE(*names));
    size_t count = 0;
    for (size_t i = policy->first_import; i < p->table_count; i++) {
        size_t at = 0;
        while (at < count && !bytes_equal(names[at], p->tables[i]->owner)) {
            at++;
        }
        names[at] = p->tables[i]->owner;
        count += at == count;
    }
    policy->facts.imports = names;
    policy->facts.import_count = count;
}

/* Switches the compilation to the policy's source, and returns the index of its first token. */
static uint32_t append_tokens(struct compile *c, const struct rules_program *contract,
                              struct bytes text, struct arena *scratch)
{
    const size_t first = contract->token_count;
    c->text = text;
    lex_run(c);
    struct token *all = arena_room(scratch, first + c->token_count, sizeof *all);
    for (size_t i = 0; i < first; i++) {
        all[i] = contract->tokens[i];
        all[i].offset = 0; /* an error inside a contract's definition points at the first line */
    }
    memcpy(all + first, c->tokens, c->token_count * sizeof *all);
    c->tokens = all;
    c->token_count += (uint32_t)first;
    return (uint32_t)first;
}

static struct rules_policy *compile_policy(struct compile *c, const struct rules_program *contract,
                                           struct bytes text, struct arena *scratch)
{
    struct rules_program *program = c->program;
    if (text.size > RULES_POLICY_BYTES_MAX) {
        c->text = bytes_text("");
        compile_fail_at(c, 0, "a read policy has at most %d bytes", RULES_POLICY_BYTES_MAX);
    }
    text = arena_copy(c->arena, text);
    check_copy_tables(c);
    /* Whatever the contract's level is: ledgers at level 3 record a policy's messages. */
    program->env.level = 3;
    c->bars_first = contract->env.level >= 5;

    struct rules_policy *policy = compile_new(c, 1, ITEM_SIZE(*policy));
    policy->program = program;
    policy->first_import = program->table_count;
    policy->slot_count = POLICY_SLOT_READER + 1;
    const uint32_t first_token = append_tokens(c, contract, text, scratch);
    struct policy_parser p = {.x = {.c = c, .p = program, .at = first_token},
                              .pc = {.k = {.c = c, .p = program}, .policy = policy}};
    p.pc.k.slots = arena_new(scratch, RULES_SLOTS_MAX, sizeof *p.pc.k.slots);
    const size_t first_definition = program->definition_count;
    p.language = parse_policy_header(&p.x);
    parse_policy_declarations(&p.x);
    list_imports(c, policy);
    check_definitions(&p.pc.k);
    while (parse_peek(&p.x)->kind != TOKEN_END) {
        parse_policy_statement(&p);
    }
    record_definitions(&p, first_definition);
    policy->statements = (struct policy_statement **)p.statements.at;
    policy->statement_count = p.statements.count;
    program->tests = (struct test **)p.tests.at;
    program->test_count = policy->facts.test_count = p.tests.count;
    return policy;
}

static err compile(const struct rules_program *program, struct bytes text, bool compact,
                   struct rules_policy **ret, struct rules_diag *reterr)
{
    require(program != NULL);
    require(reterr != NULL);
    struct rules_program *copy = mem_new(1, sizeof *copy);
    *copy = *program;
    copy->tokens = NULL;
    copy->token_count = copy->test_count = copy->facts.test_count = 0;
    arena_init(&copy->arena, RULES_COMPILE_ARENA_MAX);
    if (compact) {
        arena_reserve_pages(&copy->arena, COMPACT_PAGES_BYTES);
    }
    struct arena *scratch = compile_uncharged(&copy->arena, 1, sizeof *scratch);
    arena_init(scratch, (size_t)3 * RULES_COMPILE_ARENA_MAX); /* the tokens of both, and slots */
    memset(reterr, 0, sizeof *reterr);
    struct compile *c = compile_begin(&copy->arena);
    c->env = &copy->env;
    c->program = copy;
    c->diag = reterr;
    if (setjmp(c->fail) == 0) {
        *ret = compile_policy(c, program, text, scratch);
        arena_done(scratch);
        return err_ok();
    }
    const err e = {c->code};
    arena_done(scratch);
    rules_program_free(copy);
    return e;
}

err rules_policy_compile(const struct rules_program *program, struct bytes text,
                         struct rules_policy **ret, struct rules_diag *reterr)
{
    return compile(program, text, false, ret, reterr);
}

err rules_policy_compile_compact(const struct rules_program *program, struct bytes text,
                                 struct rules_policy **ret, struct rules_diag *reterr)
{
    TRY(compile(program, text, true, ret, reterr));
    arena_freeze(&(*ret)->program->arena);
    return err_ok();
}

struct bytes rules_policy_pages(const struct rules_policy *policy)
{
    return arena_frozen_pages(&policy->program->arena);
}

void rules_policy_free(struct rules_policy *policy)
{
    if (policy != NULL) {
        rules_program_free(policy->program);
    }
}

err rules_policy_uses_check(const struct rules_policy *policy, const struct rules_program *owner,
                            struct errtext *reterr)
{
    return rules_uses_check(policy->program, owner, reterr);
}

const struct rules_policy_facts *rules_policy_facts(const struct rules_policy *policy)
{
    require(policy != NULL);
    return &policy->facts;
}

const struct rules_route *rules_policy_route(const struct rules_policy *policy, size_t index)
{
    require(index < policy->facts.route_count);
    return &policy->rules[index]->route;
}
