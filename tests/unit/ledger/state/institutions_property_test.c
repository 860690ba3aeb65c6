/* Random decisions on institutions, nodes, authorities and governance keys: whatever was accepted,
 * the ledger can decide again, everybody has a way in, and its heads can be signed. CONCORDAT_SEED
 * repeats a run, CONCORDAT_STEPS makes it longer. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "council.h"
#include "crypto/cert.h"
#include "ledger/state/institutions.h"
#include "rules/rules.h"
#include "tests/unit/rules/seed.h"

enum {
    STEPS = 600,
    LEDGER_STEPS = 60, /* then another one: names and keys are given once */
};

struct member {
    char name[16];
    enum world_key key; /* for governance */
};

struct run {
    struct world w;
    struct seed s;
    struct member members[INSTITUTIONS_MAX];
    size_t count;
    enum world_key next_key;
    uint32_t number; /* of the last request, name, and key of a node */
    unsigned accepted;
};

/* ---- requests ---- */

/* Signed by all who take part, or by one of them. True: accepted. */
static bool ask(struct run *r, const char *action, const struct buf *args, const struct member *one)
{
    struct plan plan = {.id = 1, .serial = ++r->number};
    char on_behalf[32];
    (void)snprintf(on_behalf, sizeof on_behalf, "ledger.%s",
                   one == NULL ? r->members[0].name : one->name);
    plan.on_behalf = on_behalf;
    for (size_t i = 0; i < r->count && one == NULL; i++) {
        plan.signers[plan.signer_count++] = r->members[i].key;
    }
    if (one != NULL) {
        plan.signers[plan.signer_count++] = one->key;
    }
    plan.actions[0] =
        (struct action){"ledger", action, NULL, arena_copy(&r->w.arena, buf_bytes(args))};
    struct ledger_outcome o = world_do(&r->w, &plan);
    assert_string_not_equal(world_text(&r->w, o.clause), "0.1");
    assert_string_not_equal(world_text(&r->w, o.clause), "0.2"); /* they can always decide */
    r->accepted += o.end == LEDGER_ACCEPTED;
    return o.end == LEDGER_ACCEPTED;
}

static void put_authority(struct buf *args)
{
    struct cert_key *key = cert_key_generate();
    struct cert *ca = NULL;
    struct buf der;
    assert_false(failed(cert_make_ca("ville", key, 1000000000, 3000000000, &ca)));
    buf_init(&der, CERT_BYTES_MAX);
    cert_der(ca, &der);
    rules_args_put_octets(args, "certificate", buf_bytes(&der));
    buf_done(&der);
    cert_free(ca);
    cert_key_free(key);
}

static void put_key(struct run *r, struct buf *args, enum world_key key)
{
    uint8_t public[SIGN_PUBLIC_SIZE];
    sign_key_public(r->w.keys[key], public);
    rules_args_put_octets(args, "key", bytes_of(public, sizeof public));
}

/* ---- steps ---- */

static struct member *any(struct run *r)
{
    return &r->members[seed_below(&r->s, r->count)];
}

static void join(struct run *r, struct buf *args)
{
    struct member new = {.key = r->next_key};
    if (r->next_key == WORLD_KEYS) {
        return;
    }
    (void)snprintf(new.name, sizeof new.name, "i%u", r->number);
    rules_args_put_text(args, "institution", bytes_text(new.name));
    put_authority(args);
    put_key(r, args, new.key);
    if (ask(r, "institution_add", args, NULL)) {
        r->next_key++;
        r->members[r->count++] = new;
    }
}

static void leave(struct run *r, struct buf *args)
{
    struct member *gone = any(r);
    rules_args_put_text(args, "institution", bytes_text(gone->name));
    if (ask(r, "institution_remove", args, NULL)) {
        *gone = r->members[--r->count];
    }
}

static void node_come(struct run *r, struct buf *args)
{
    char text[32];
    uint8_t head[32] = {9, (uint8_t)(r->number >> 8), (uint8_t)r->number};
    (void)snprintf(text, sizeof text, "n%u", r->number);
    rules_args_put_text(args, "institution", bytes_text(any(r)->name));
    rules_args_put_text(args, "name", bytes_text(text));
    rules_args_put_text(args, "peer", bytes_text("127.0.0.1:7009"));
    rules_args_put_text(args, "client", bytes_text("127.0.0.1:8009"));
    rules_args_put_octets(args, "transport_key", bytes_text(text));
    rules_args_put_octets(args, "head_key", bytes_of(head, sizeof head));
    (void)ask(r, "node_add", args, NULL);
}

static void node_change(struct run *r, struct buf *args)
{
    static const char *const ACTIONS[] = {"node_promote", "node_demote", "node_remove"};
    size_t count = 0;
    const struct ledger_node *nodes = ledger_nodes(r->w.ledger, &count);
    rules_args_put_int(args, "node", (int64_t)nodes[seed_below(&r->s, count)].id);
    (void)ask(r, ACTIONS[seed_below(&r->s, 3)], args, NULL);
}

static void authority_change(struct run *r, struct buf *args)
{
    const struct member *of = any(r);
    size_t count = 0;
    const struct ledger_institution *all = ledger_institutions(r->w.ledger, &count);
    if (seed_below(&r->s, 2) == 0) {
        put_authority(args);
        (void)ask(r, "authority_add", args, of);
        return;
    }
    while (!bytes_equal(all->name, bytes_text(of->name))) {
        all++;
    }
    rules_args_put_octets(args, "certificate", all->certificates[0]);
    (void)ask(r, "authority_end", args, of);
}

/* Half of them forget to make the next one first. */
static void key_change(struct run *r, struct buf *args)
{
    struct member *of = any(r);
    const enum world_key old = of->key;
    char party[32];
    (void)snprintf(party, sizeof party, "ledger.%s", of->name);
    if (seed_below(&r->s, 2) == 0 && r->next_key < WORLD_KEYS) {
        rules_args_put_text(args, "party", bytes_text(party));
        put_key(r, args, r->next_key);
        assert_true(ask(r, "key_add", args, of));
        of->key = r->next_key++;
        buf_clear(args);
    }
    rules_args_put_text(args, "party", bytes_text(party));
    put_key(r, args, old);
    assert_int_equal(ask(r, "key_revoke", args, of), of->key != old);
}

/* ---- what holds after each ---- */

static void check_state(struct run *r)
{
    size_t count = 0;
    size_t voters = 0;
    const struct ledger_institution *all = ledger_institutions(r->w.ledger, &count);
    assert_int_equal(count, r->count);
    assert_true(count >= INSTITUTIONS_MIN);
    for (size_t i = 0; i < count; i++) {
        assert_true(all[i].certificate_count > 0);
    }
    const struct ledger_node *nodes = ledger_nodes(r->w.ledger, &count);
    for (size_t i = 0; i < count; i++) {
        voters += nodes[i].wish == LEDGER_WISH_VOTER;
    }
    assert_true(voters >= VOTERS_MIN);
    (void)world_policy(&r->w, r->w.head.position); /* dies if too few have a node */
}

static void one_ledger(struct run *r)
{
    static void (*const OPERATIONS[])(struct run *, struct buf *) = {
        join, leave, node_come, node_change, node_change, authority_change, key_change};
    r->count = 3;
    r->next_key = KEY_SPARE;
    council_open(&r->w, 3);
    for (size_t i = 0; i < r->count; i++) {
        r->members[i] = (struct member){.key = council_key(3, i)};
        (void)snprintf(r->members[i].name, sizeof r->members[i].name, "%s", council_name(3, i));
    }
    for (int i = 0; i < LEDGER_STEPS; i++) {
        struct buf args;
        buf_init(&args, ARGS_BYTES_MAX);
        OPERATIONS[seed_below(&r->s, sizeof OPERATIONS / sizeof *OPERATIONS)](r, &args);
        buf_done(&args);
        check_state(r);
    }
    world_restart(&r->w);
    check_state(r);
    world_close(&r->w);
}

static void no_decision_is_the_last_one(void **state)
{
    const char *given = getenv("CONCORDAT_STEPS");
    const long steps = given == NULL ? STEPS : strtol(given, NULL, 10);
    static struct run r;
    (void)state;
    r.s = seed_start("institutions");
    for (long done = 0; done < steps; done += LEDGER_STEPS) {
        one_ledger(&r);
    }
    printf("%u of %u requests were accepted\n", r.accepted, r.number);
    assert_true(r.accepted > r.number / 4);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(no_decision_is_the_last_one),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
