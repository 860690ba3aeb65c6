#include "council.h"

#include <stdio.h>
#include <string.h>

#include "base/require.h"
#include "proto/block.h"
#include "proto/genesis.h"
#include "rules/rules.h"

static const struct {
    const char *name;
    enum world_key key;
} THREE[] = {{"energie", KEY_GOVERN_ENERGIE},
             {"social", KEY_GOVERN_SOCIAL},
             {"ville", KEY_GOVERN_VILLE}},
  FIVE[] = {{"energie", KEY_GOVERN_ENERGIE},
            {"nord", KEY_SPARE},
            {"social", KEY_GOVERN_SOCIAL},
            {"sud", KEY_SPARE + 1},
            {"ville", KEY_GOVERN_VILLE}};

const char *council_name(size_t institutions, size_t i)
{
    return institutions == 3 ? THREE[i].name : FIVE[i].name;
}

enum world_key council_key(size_t institutions, size_t i)
{
    return institutions == 3 ? THREE[i].key : FIVE[i].key;
}

/* ---- founding ---- */

static void add_institution(struct world *w, struct genesis *g, const char *name,
                            enum world_key key)
{
    struct arena *a = &w->arena;
    struct institution *new = &g->institutions[g->institution_count++];
    struct node_entry *node = &g->nodes[g->node_count++];
    *new = (struct institution){
        .name = bytes_text(name), .ca_cert_count = 1, .governance_key_count = 1};
    new->ca_certs = arena_new(a, 1, sizeof(struct bytes));
    new->ca_certs[0] = bytes_text(arena_printf(a, "certificate of %s", name));
    new->governance_keys = arena_new(a, 1, 32);
    sign_key_public(w->keys[key], new->governance_keys[0]);
    *node = (struct node_entry){.id = g->node_count, .institution = bytes_text(name)};
    node->name = bytes_text("one");
    node->peer_address = bytes_text(arena_printf(a, "127.0.0.1:%u", 7000 + g->node_count));
    node->client_address = bytes_text(arena_printf(a, "127.0.0.1:%u", 8000 + g->node_count));
    node->transport_key = bytes_text(arena_printf(a, "transport key %u", g->node_count));
    sign_key_public(w->keys[key + 2], node->head_key);
}

void council_open(struct world *w, size_t institutions)
{
    struct world first;
    struct world of = {.accounts_lag = 0};
    struct genesis *g = NULL;
    struct institution all[COUNCIL_MAX];
    struct node_entry nodes[COUNCIL_MAX];
    world_open_texts(&first, NULL, 0);
    err e = genesis_decode(buf_bytes(&first.genesis), &first.arena, &g, NULL);
    require(!failed(e));
    memcpy(all, g->institutions, 3 * sizeof(*all));
    memcpy(nodes, g->nodes, 3 * sizeof(*nodes));
    g->institutions = all;
    g->nodes = nodes;
    g->level = 2;
    g->draft = true;
    if (institutions == 5) {
        add_institution(&first, g, "nord", KEY_SPARE);
        add_institution(&first, g, "sud", KEY_SPARE + 1);
    }
    genesis_sort(g);
    buf_init(&of.genesis, GENESIS_BYTES_MAX);
    genesis_encode(g, &of.genesis);
    require(!of.genesis.overflow);
    world_twin(w, &of);
    buf_done(&of.genesis);
    world_close(&first);
}

/* ---- requests ---- */

int64_t council_now(const struct world *w)
{
    return (int64_t)(w->time_ns / 1000000000);
}

static struct plan plan_of(struct world *w, uint32_t serial, const char *action, struct buf *args)
{
    struct plan plan = {.serial = serial, .signer_count = 1};
    require(!args->overflow);
    plan.actions[0] =
        (struct action){"ledger", action, NULL, arena_copy(&w->arena, buf_bytes(args))};
    buf_done(args);
    return plan;
}

struct plan council_propose(struct world *w, uint32_t serial, const struct ask *ask)
{
    struct buf args;
    buf_init(&args, ARGS_BYTES_MAX);
    rules_args_put_text(&args, "action", bytes_text(ask->action));
    rules_args_put_octets(&args, "args", ask->args);
    rules_args_put_int(&args, "closes", council_now(w) + ask->closes);
    if (ask->from != 0) {
        rules_args_put_int(&args, "from", council_now(w) + ask->from);
    }
    if (ask->note != NULL) {
        rules_args_put_text(&args, "note", bytes_text(ask->note));
    }
    if (ask->trial != NULL) {
        rules_args_put_text(&args, "trial", bytes_text(ask->trial));
    }
    if (ask->after != 0) {
        rules_args_put_int(&args, "after", ask->after);
    }
    return plan_of(w, serial, "propose", &args);
}

struct plan council_vote(struct world *w, uint32_t serial, uint64_t number, const char *vote)
{
    struct buf args;
    buf_init(&args, 256);
    rules_args_put_int(&args, "proposal", (int64_t)number);
    rules_args_put_text(&args, "vote", bytes_text(vote));
    return plan_of(w, serial, "vote", &args);
}

struct plan council_withdraw(struct world *w, uint32_t serial, uint64_t number)
{
    struct buf args;
    buf_init(&args, 256);
    rules_args_put_int(&args, "proposal", (int64_t)number);
    return plan_of(w, serial, "withdraw", &args);
}

struct bytes council_contract(struct world *w, uint64_t version)
{
    char replaces[40] = "";
    if (version > 1) {
        (void)snprintf(replaces, sizeof(replaces), " replaces %llu",
                       (unsigned long long)version - 1);
    }
    return world_args_text(
        w,
        bytes_text(arena_printf(&w->arena,
                                "rules 1\ncontract test.tiny version %llu effective 2026-07-01%s\n"
                                "party teller = \"teller\"\n"
                                "table seen [who: party] { since: date }\n"
                                "on look(who: party) signed by teller dated day(now, \"UTC\") {\n"
                                "  clause 1 \"Who comes is noted\"\n"
                                "  set seen[who] = { since: day(now, \"UTC\") }\n}\n",
                                (unsigned long long)version, replaces)));
}

struct bytes council_address(struct world *w, int64_t port)
{
    struct buf args;
    buf_init(&args, 256);
    rules_args_put_int(&args, "node", 1);
    rules_args_put_text(&args, "client",
                        bytes_text(arena_printf(&w->arena, "127.0.0.1:%lld", (long long)port)));
    struct bytes copy = arena_copy(&w->arena, buf_bytes(&args));
    buf_done(&args);
    return copy;
}

struct ledger_proposal council_show(struct world *w, uint64_t number)
{
    struct ledger_proposals_query q = {.number = number};
    struct ledger_proposals found;
    struct errtext why = {{0}};
    err e = ledger_query_proposals(w->ledger, &q, &w->arena, &found, &why);
    if (failed(e)) {
        die("proposal %llu: %s", (unsigned long long)number, why.text);
    }
    require(found.count == 1);
    return found.list[0];
}

struct bytes council_args(struct world *w, struct buf *args)
{
    require(!args->overflow);
    const struct bytes copy = arena_copy(&w->arena, buf_bytes(args));
    buf_done(args);
    return copy;
}

struct plan council_majority(const char *action, struct bytes args)
{
    static uint32_t serial;
    serial++;
    return (struct plan){.actions = {{"ledger", action, NULL, args}},
                         .signers = {KEY_GOVERN_ENERGIE, KEY_GOVERN_SOCIAL},
                         .signer_count = 2,
                         .on_behalf = "ledger.energie",
                         .id = 0xc0,
                         .serial = serial};
}

const char *council_decide(struct world *w, const char *action, struct bytes args)
{
    const struct plan plan = council_majority(action, args);
    return world_text(w, world_do(w, &plan).clause);
}

void council_raise(struct world *w, uint32_t level)
{
    struct buf bytes;
    buf_init(&bytes, ARGS_BYTES_MAX);
    rules_args_put_int(&bytes, "level", level);
    rules_args_put_bool(&bytes, "draft", true);
    struct plan plan = council_majority("level_raise", council_args(w, &bytes));
    plan.signers[plan.signer_count++] = KEY_GOVERN_VILLE;
    struct bytes envelope = world_envelope(w, &plan);
    w->time_ns += 1000000000;
    struct block block = {.is_control = true,
                          .height = w->head.height + 1,
                          .time_ns = w->time_ns,
                          .envelopes = &envelope,
                          .envelope_count = 1};
    memcpy(block.previous, w->head.block_hash, sizeof(block.previous));
    buf_init_in(&bytes, &w->arena, BLOCK_BYTES_MAX);
    block_encode(&block, &bytes);
    (void)world_apply_block(w, buf_bytes(&bytes));
}
