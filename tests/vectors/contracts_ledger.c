/* A ledger on a real database whose clock follows the lines that it reads, for
 * contracts_succession.py. It is founded at level 1. Each line is answered by lines of JSON, then
 * an empty one.
 *
 *   {"deploy":PATH}  {"raise":LEVEL}  {"restart":true}
 *   {"contract":NAME,"event":...,"by":[...],"now":...,"args":{...},"legal":DAY}  {"tick":...}
 *                    the outcome and effects of each record; signers get a key when they first sign
 *   {"state":NAME}   every row and balance of the contract
 *
 *   contracts_ledger FOUNDED */
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/require.h"
#include "ledger/state/level.h"
#include "proto/block.h"
#include "proto/genesis.h"
#include "rules/model/civil.h"
#include "rules/model/compile.h"
#include "rules/rules.h"
#include "world.h"

#define SECOND_NS UINT64_C(1000000000)

struct stage {
    struct world w;
    const char *parties[WORLD_KEYS]; /* by their key */
    struct arena page;               /* of the records that are being printed */
    uint32_t serial;
    uint64_t told; /* position of the first record that is not printed */
};

static void must(err e, const struct errtext *why)
{
    if (failed(e)) {
        die("%s", why->text);
    }
}

static const char *text_of(const json_t *line, const char *name)
{
    return json_string_value(json_object_get(line, name));
}

static uint64_t time_of(const char *text)
{
    struct civil_time t;
    require(civil_time_parse(bytes_text(text), &t) == NUM_OK);
    return (uint64_t)t.seconds * SECOND_NS;
}

/* The small ledger of the tests, founded at another time and with the local currency. */
static void found(struct world *w, const char *time)
{
    static struct world first;
    struct world of = {0};
    struct genesis *g = NULL;
    world_open(&first, NULL, 0);
    require(!failed(genesis_decode(buf_bytes(&first.genesis), &first.arena, &g, NULL)));
    struct bytes *measures = arena_new(&first.arena, g->measure_count + 1, sizeof *measures);
    memcpy(measures, g->measures, g->measure_count * sizeof *measures);
    measures[g->measure_count++] = bytes_text("measure CIG to 0.01");
    g->measures = measures;
    g->created_ns = time_of(time);
    genesis_sort(g);
    buf_init(&of.genesis, GENESIS_BYTES_MAX);
    genesis_encode(g, &of.genesis);
    world_twin(w, &of);
    buf_done(&of.genesis);
    world_close(&first);
}

/* ---- governance ---- */

static struct plan of_majority(struct stage *s, const char *action, struct bytes args)
{
    return (struct plan){.actions = {{"ledger", action, NULL, args}},
                         .signers = {KEY_GOVERN_VILLE, KEY_GOVERN_SOCIAL},
                         .signer_count = 2,
                         .on_behalf = "ledger.ville",
                         .serial = ++s->serial};
}

static void govern(struct stage *s, const struct plan *plan, const char *what)
{
    struct ledger_outcome o = world_do(&s->w, plan);
    if (o.end != LEDGER_ACCEPTED) {
        die("%s: %.*s", what, BYTES_ARG(o.text));
    }
}

static void deploy(struct stage *s, const char *path)
{
    char *text = arena_new(&s->w.arena, CONTRACT_BYTES_MAX, 1);
    FILE *f = fopen(path, "rb");
    require(f != NULL);
    size_t size = fread(text, 1, CONTRACT_BYTES_MAX, f);
    require(fclose(f) == 0);
    struct plan plan =
        of_majority(s, "contract_deploy", world_args_text(&s->w, bytes_of(text, size)));
    govern(s, &plan, path);
}

static void raise_level(struct stage *s, int64_t level)
{
    struct world *w = &s->w;
    struct buf args;
    struct buf bytes;
    buf_init(&args, ARGS_BYTES_MAX);
    buf_init(&bytes, BLOCK_BYTES_MAX);
    rules_args_put_int(&args, "level", level);
    struct plan plan = of_majority(s, "level_raise", buf_bytes(&args));
    struct bytes envelope = world_envelope(w, &plan);
    struct block block = {.is_control = true,
                          .height = w->head.height + 1,
                          .time_ns = w->time_ns + SECOND_NS,
                          .envelopes = &envelope,
                          .envelope_count = 1};
    memcpy(block.previous, w->head.block_hash, sizeof(block.previous));
    block_encode(&block, &bytes);
    world_apply_block(w, buf_bytes(&bytes));
    require(ledger_level(w->ledger) == level);
    buf_done(&bytes);
    buf_done(&args);
}

static enum world_key key_of(struct stage *s, const char *party)
{
    enum world_key key = KEY_ENEDIS;
    for (; s->parties[key] != NULL; key++) {
        require(key + 1 < WORLD_KEYS);
        if (strcmp(s->parties[key], party) == 0) {
            return key;
        }
    }
    s->parties[key] = world_text(&s->w, bytes_text(party));
    struct plan plan = {
        .actions = {{"ledger", "party_add", NULL, world_args_key(&s->w, party, key)}},
        .signers = {KEY_OFFICER_VILLE},
        .on_behalf = "ledger.ville.anne",
        .serial = ++s->serial};
    govern(s, &plan, party);
    return key;
}

/* ---- business ---- */

/* The next block has that time, unless the ledger is past it. */
static void wait_for(struct world *w, const char *time)
{
    if (time_of(time) - SECOND_NS > w->time_ns) {
        w->time_ns = time_of(time) - SECOND_NS;
    }
}

static void submit(struct stage *s, const json_t *line)
{
    const json_t *by = json_object_get(line, "by");
    const char *legal = text_of(line, "legal");
    char *args = json_dumps(json_object_get(line, "args"), JSON_COMPACT);
    struct plan plan = {.actions = {{text_of(line, "contract"), text_of(line, "event"), args}},
                        .on_behalf = json_string_value(json_array_get(by, 0))};
    require(args != NULL && json_array_size(by) <= SIGNATURES_MAX);
    for (size_t i = 0; i < json_array_size(by); i++) {
        plan.signers[plan.signer_count++] = key_of(s, json_string_value(json_array_get(by, i)));
    }
    plan.actions[0].has_legal =
        legal != NULL && rules_day_parse(bytes_text(legal), &plan.actions[0].legal);
    plan.serial = ++s->serial;
    wait_for(&s->w, text_of(line, "now"));
    (void)world_do(&s->w, &plan);
    free(args);
}

static void print_records(struct stage *s)
{
    struct errtext why;
    while (s->told < s->w.head.position) {
        struct ledger_records page;
        struct ledger_records_query query = {.from = s->told};
        arena_reset(&s->page);
        must(ledger_query_records(s->w.ledger, &query, &s->page, &page, &why), &why);
        for (size_t i = 0; i < page.count; i++) {
            const struct ledger_record *r = &page.records[i];
            if (!bytes_equal(r->outcome.contract, bytes_text("ledger"))) {
                printf("{\"contract\":\"%.*s\",\"outcome\":%.*s,\"effects\":%.*s}\n",
                       BYTES_ARG(r->outcome.contract), BYTES_ARG(r->outcome_json),
                       BYTES_ARG(r->effects_json));
            }
        }
        s->told = page.next;
    }
}

static void print_state(struct world *w, struct bytes name)
{
    struct errtext why;
    struct ledger_contract contract;
    require(ledger_contract_find(w->ledger, name, 0, &contract));
    for (size_t i = 0; i < rules_program_facts(contract.program)->table_count; i++) {
        const struct rules_table_facts *table = rules_program_table(contract.program, i);
        struct ledger_rows rows = {0};
        struct ledger_rows_query query = {.place = {name, table->name}};
        if (bytes_equal(table->owner, name)) {
            must(ledger_query_rows(w->ledger, &query, &w->arena, &rows, &why), &why);
        }
        require(rows.token.size == 0);
        for (size_t k = 0; k < rows.count; k++) {
            printf("[\"%.*s\",%.*s]\n", BYTES_ARG(table->name), BYTES_ARG(rows.json[k]));
        }
    }
    struct ledger_accounts all;
    struct ledger_accounts_query query = {0};
    must(ledger_query_accounts(w->ledger, &query, &w->arena, &all, &why), &why);
    require(all.token.size == 0);
    for (size_t i = 0; i < all.count; i++) {
        const struct ledger_place *place = &all.accounts[i].place;
        struct ledger_balance balance;
        if (bytes_equal(place->contract, name) && !all.accounts[i].issuance) {
            must(ledger_query_balance(w->ledger, place, &w->arena, &balance, &why), &why);
            json_t *pair =
                json_pack("[s,s]", world_text(w, place->place), world_text(w, balance.amount));
            require(json_dumpf(pair, stdout, JSON_COMPACT) == 0);
            json_decref(pair);
            printf("\n");
        }
    }
}

static void obey(struct stage *s, const json_t *line)
{
    if (text_of(line, "deploy") != NULL) {
        deploy(s, text_of(line, "deploy"));
    } else if (json_object_get(line, "raise") != NULL) {
        raise_level(s, json_integer_value(json_object_get(line, "raise")));
    } else if (json_object_get(line, "restart") != NULL) {
        world_restart(&s->w);
    } else if (text_of(line, "state") != NULL) {
        print_state(&s->w, bytes_text(text_of(line, "state")));
    } else if (text_of(line, "tick") != NULL) {
        wait_for(&s->w, text_of(line, "tick"));
        do {
            world_apply(&s->w, NULL, 0);
        } while (ledger_timer_next_ns(s->w.ledger) <= s->w.time_ns);
    } else {
        submit(s, line);
    }
    print_records(s);
}

int main(int argc, char **argv)
{
    static struct stage s = {
        .parties = {[KEY_ENEDIS] = "enedis", [KEY_PMO] = "pmo.roquefort", [KEY_TELLER] = "teller"}};
    if (argc != 2) {
        (void)fprintf(stderr, "usage: contracts_ledger FOUNDED\n");
        return 2;
    }
    found(&s.w, argv[1]);
    arena_init(&s.page, (size_t)1 << 30);
    char *text = NULL;
    size_t room = 0;
    while (getline(&text, &room, stdin) > 0) {
        json_t *line = json_loads(text, 0, NULL);
        require(line != NULL);
        obey(&s, line);
        json_decref(line);
        printf("\n");
        require(fflush(stdout) == 0);
    }
    free(text);
    arena_done(&s.page);
    world_close(&s.w);
    return 0;
}
