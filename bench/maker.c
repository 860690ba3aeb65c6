#include "bench/maker.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/hex.h"
#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "crypto/keyfile.h"
#include "crypto/random.h"
#include "crypto/sha256.h"
#include "crypto/sign.h"
#include "proto/service.h"
#include "rules/rules.h"

static_assert(OPTIONS_NOTE_MAX % 8 == 0, "a note is made of whole words");

enum { CENTS_MAX = 999, PREFIX_MAX = 40, MADE_BYTES_MAX = GRPC_MESSAGE_BYTES_MAX };

struct signer {
    char party[MAKER_NAME_MAX];
    struct sign_key *key;
    uint8_t public[SIGN_PUBLIC_SIZE];
    uint8_t key_id[SIGN_KEY_ID_SIZE];
};

struct maker {
    const struct options *options;
    struct rules_registry *registry;
    struct rules_program *program;
    struct bytes contract; /* its name: a view into the program */
    struct signer office;
    struct signer *debtors; /* options->keys of them */
    uint64_t random;        /* state of the generator of transfers */
    int64_t *cents;         /* of each account, as it must be */
    bool *asked;            /* of each account: cents is what a node said */
    uint32_t opened;        /* with --open: the accounts below have been credited */
    struct event *events;
    struct buf json, args, body, envelope;
};

/* splitmix64: which accounts take part need not be unpredictable, only spread. */
static uint64_t next_random(struct maker *m)
{
    m->random += UINT64_C(0x9e3779b97f4a7c15);
    uint64_t z = m->random;
    z = (z ^ (z >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
    z = (z ^ (z >> 27)) * UINT64_C(0x94d049bb133111eb);
    return z ^ (z >> 31);
}

static uint32_t next_below(struct maker *m, uint32_t bound)
{
    return (uint32_t)(next_random(m) % bound);
}

static void put_number(struct buf *to, uint32_t number)
{
    if (number >= 10) {
        put_number(to, number / 10);
    }
    buf_put_u8(to, (uint8_t)('0' + number % 10));
}

static void put_account(const struct maker *m, uint32_t number, struct buf *to)
{
    buf_put(to, m->options->prefix, strnlen(m->options->prefix, PREFIX_MAX));
    buf_put_u8(to, '.');
    put_number(to, number);
}

/* ---- opening ---- */

err maker_read_file(const char *path, struct buf *ret, struct errtext *reterr)
{
    return keyfile_read_public(path, ret, reterr);
}

static err compile(struct maker *m, struct errtext *reterr)
{
    struct buf text;
    struct rules_diag diag;
    buf_init(&text, CONTRACT_BYTES_MAX);
    err e = maker_read_file(m->options->contract, &text, reterr);
    if (!failed(e)) {
        struct rules_env env = {m->registry, sha256, RULES_LEVEL_LAST};
        e = rules_compile(&env, buf_bytes(&text), &m->program, &diag);
        if (failed(e)) {
            (void)err_fail(reterr, e.code, "%s:%u:%u: %s", m->options->contract, diag.line,
                           diag.column, diag.message);
        } else {
            m->contract = rules_program_facts(m->program)->contract;
        }
    }
    buf_done(&text);
    return e;
}

static void signer_identify(struct signer *s)
{
    sign_key_public(s->key, s->public);
    sign_key_id(s->public, s->key_id);
}

/* Ed25519 signatures are deterministic, so each run derives the same keys, and only the holder of
 * the office's key can. */
static void derive_debtors(struct maker *m)
{
    for (uint32_t i = 0; i < m->options->keys; i++) {
        struct signer *s = &m->debtors[i];
        struct signature signature;
        uint8_t seed[SHA256_SIZE];
        maker_account(m, i, s->party);
        sign_message(m->office.key, bytes_text(s->party), signature.value);
        sha256(signature.value, sizeof signature.value, seed);
        s->key = sign_key_from_seed(seed);
        signer_identify(s);
    }
}

void maker_list_keys(const struct maker *m)
{
    for (uint32_t i = 0; i < m->options->keys; i++) {
        char key[SIGN_PUBLIC_TEXT_SIZE];
        sign_public_print(m->debtors[i].public, key);
        printf("%s %s\n", m->debtors[i].party, key);
    }
}

err maker_open(const struct options *options, struct maker **ret, struct errtext *reterr)
{
    struct maker *m = mem_new(1, sizeof *m);
    m->options = options;
    m->debtors = mem_new(options->keys + 1, sizeof *m->debtors);
    m->registry = rules_registry_default();
    m->random = random_u64();
    m->cents = mem_new(options->accounts, sizeof *m->cents);
    m->asked = mem_new(options->accounts, sizeof *m->asked);
    m->events = mem_new(options->events, sizeof *m->events);
    buf_init(&m->json, ARGS_BYTES_MAX);
    buf_init(&m->args, MADE_BYTES_MAX);
    buf_init(&m->body, MADE_BYTES_MAX);
    buf_init(&m->envelope, MADE_BYTES_MAX);
    err e = compile(m, reterr);
    if (!failed(e)) {
        e = sign_key_read(options->party_key, &m->office.key, reterr);
    }
    if (failed(e)) {
        maker_free(m);
        return e;
    }
    snprintf(m->office.party, sizeof m->office.party, "%s", options->party);
    signer_identify(&m->office);
    derive_debtors(m);
    *ret = m;
    return err_ok();
}

void maker_free(struct maker *m)
{
    if (m == NULL) {
        return;
    }
    sign_key_free(m->office.key);
    for (uint32_t i = 0; i < m->options->keys; i++) {
        sign_key_free(m->debtors[i].key);
    }
    free(m->debtors);
    rules_program_free(m->program);
    rules_registry_free(m->registry);
    buf_done(&m->json);
    buf_done(&m->args);
    buf_done(&m->body);
    buf_done(&m->envelope);
    free(m->events);
    free(m->cents);
    free(m->asked);
    free(m);
}

/* ---- making ---- */

static uint32_t transfers_of_event(const struct maker *m)
{
    return m->options->list > 0 ? m->options->list : 1;
}

static const char *action_of(const struct maker *m)
{
    return m->options->list > 0 ? "pay_all" : "pay";
}

/* A debtor that signs pays all the transfers of its request. */
static void choose(struct maker *m, const struct made *made, struct transfer *t)
{
    const struct options *o = m->options;
    t->debtor = o->keys == 0           ? next_below(m, o->accounts)
                : t == made->transfers ? next_below(m, o->keys)
                                       : made->transfers[0].debtor;
    if (o->open) {
        m->opened += m->opened % o->accounts == t->debtor ? 1 : 0; /* the debit opens it */
        t->creditor = m->opened++ % o->accounts;
    } else {
        t->creditor = next_below(m, o->accounts - 1);
        t->creditor += t->creditor >= t->debtor ? 1 : 0;
    }
    t->cents = 1 + next_below(m, CENTS_MAX);
    require(t->debtor != t->creditor);
    require(t->creditor < m->options->accounts);
}

/* A note is like a document that somebody enclosed: nothing in it compresses. */
static void put_note(struct maker *m)
{
    uint8_t note[OPTIONS_NOTE_MAX];
    char digits[2 * OPTIONS_NOTE_MAX + 1];
    for (uint32_t i = 0; i < m->options->note; i += 8) {
        uint64_t word = next_random(m);
        memcpy(note + i, &word, sizeof word);
    }
    hex_encode(bytes_of(note, m->options->note), digits);
    buf_put_text(&m->json, ",\"note\":\"");
    buf_put_text(&m->json, digits);
    buf_put_text(&m->json, "\"");
}

/* Not by printf, which took a third of the generator's time. */
static void put_transfer(struct maker *m, const struct transfer *t)
{
    buf_put_text(&m->json, "{\"debtor\":\"");
    put_account(m, t->debtor, &m->json);
    buf_put_text(&m->json, "\",\"creditor\":\"");
    put_account(m, t->creditor, &m->json);
    buf_put_text(&m->json, "\",\"amount\":\"");
    put_number(&m->json, t->cents / 100);
    buf_put_text(&m->json, t->cents % 100 < 10 ? ".0" : ".");
    put_number(&m->json, t->cents % 100);
    buf_put_text(&m->json, " EUR\"");
    if (m->options->note > 0) {
        put_note(m);
    }
    buf_put_u8(&m->json, '}');
}

/* Chooses the transfers of one event, and appends its arguments to m->args. */
static err put_args(struct maker *m, struct made *made, size_t event, struct errtext *reterr)
{
    const uint32_t count = transfers_of_event(m);
    buf_clear(&m->json);
    buf_put_text(&m->json, m->options->list > 0 ? "{\"items\":[" : "");
    for (uint32_t i = 0; i < count; i++) {
        struct transfer *t = &made->transfers[event * count + i];
        choose(m, made, t);
        buf_put_text(&m->json, i > 0 ? "," : "");
        put_transfer(m, t);
    }
    buf_put_text(&m->json, m->options->list > 0 ? "]}" : "");
    return rules_args_from_json(m->program, bytes_text(action_of(m)), buf_bytes(&m->json), &m->args,
                                reterr);
}

static err make_events(struct maker *m, struct made *made, struct errtext *reterr)
{
    size_t at = 0;
    buf_clear(&m->args);
    for (uint32_t i = 0; i < m->options->events; i++) {
        size_t before = m->args.size;
        TRY(put_args(m, made, i, reterr));
        m->events[i] = (struct event){.contract = m->contract,
                                      .action = bytes_text(action_of(m)),
                                      .args = {NULL, m->args.size - before}};
    }
    if (m->args.overflow) {
        return err_fail(reterr, ERR_LIMIT, "the arguments of a request are too large");
    }
    for (uint32_t i = 0; i < m->options->events; i++) {
        m->events[i].args.data = m->args.data + at; /* only now the buffer stays where it is */
        at += m->events[i].args.size;
    }
    return err_ok();
}

static void made_init(const struct maker *m, struct made *ret)
{
    if (ret->transfers == NULL) {
        ret->transfers =
            mem_new((size_t)m->options->events * transfers_of_event(m), sizeof *ret->transfers);
        buf_init(&ret->message, MADE_BYTES_MAX);
    }
    buf_clear(&ret->message);
}

void maker_ask(struct maker *m, struct made *ret)
{
    char account[MAKER_NAME_MAX];
    made_init(m, ret);
    ret->transfers[0] = (struct transfer){.debtor = next_below(m, m->options->accounts)};
    maker_account(m, ret->transfers[0].debtor, account);
    buf_clear(&m->json);
    buf_printf(&m->json, "wallet[%s]", account);
    struct balance_request q = {.account = {.contract = m->contract, .place = buf_bytes(&m->json)},
                                .local = m->options->local};
    balance_request_encode(&q, &ret->message);
}

bool maker_told(struct maker *m, const struct made *made, int64_t cents)
{
    uint32_t account = made->transfers[0].debtor;
    require(account < m->options->accounts);
    if (!m->asked[account]) {
        m->asked[account] = true;
        m->cents[account] = cents;
    }
    return m->cents[account] == cents;
}

err maker_make(struct maker *m, struct made *ret, struct errtext *reterr)
{
    struct body body = {.event_count = m->options->events, .events = m->events};
    struct signature signature;
    uint8_t input[SIGNING_INPUT_SIZE];
    made_init(m, ret);
    TRY(make_events(m, ret, reterr));
    const struct signer *signer =
        m->options->keys > 0 ? &m->debtors[ret->transfers[0].debtor] : &m->office;
    body.on_behalf = bytes_text(signer->party);
    memcpy(body.ledger_id, m->options->ledger_id, sizeof body.ledger_id);
    random_bytes(body.request_id, sizeof body.request_id);
    random_bytes(body.salt, sizeof body.salt);
    memcpy(ret->request_id, body.request_id, sizeof ret->request_id);
    buf_clear(&m->body);
    body_encode(&body, &m->body);
    request_signing_input(buf_bytes(&m->body), input);
    memcpy(signature.key_id, signer->key_id, sizeof signature.key_id);
    sign_message(signer->key, bytes_of(input, sizeof input), signature.value);
    buf_clear(&m->envelope);
    envelope_encode(buf_bytes(&m->body), &signature, 1, &m->envelope);
    struct submit_request request = {.envelope = buf_bytes(&m->envelope),
                                     .wait = m->options->cosigned ? WAIT_COSIGNED : WAIT_COMMITTED};
    submit_request_encode(&request, &ret->message);
    return ret->message.overflow
               ? err_fail(reterr, ERR_LIMIT, "a request is larger than a message may be")
               : err_ok();
}

void made_done(struct made *made)
{
    buf_done(&made->message);
    free(made->transfers);
    *made = (struct made){0};
}

/* ---- keeping account ---- */

bool maker_finished(const struct maker *m)
{
    return m->opened >= m->options->accounts;
}

void maker_accepted(struct maker *m, const struct made *made, size_t index)
{
    require(index < m->options->events);
    const uint32_t count = transfers_of_event(m);
    for (uint32_t i = 0; i < count; i++) {
        const struct transfer *t = &made->transfers[index * count + i];
        m->cents[t->debtor] -= t->cents;
        m->cents[t->creditor] += t->cents;
    }
}

void maker_account(const struct maker *m, uint32_t number, char *ret_text)
{
    struct buf name;
    buf_init(&name, MAKER_NAME_MAX);
    put_account(m, number, &name);
    buf_put_u8(&name, 0);
    require(!name.overflow);
    memcpy(ret_text, name.data, name.size);
    buf_done(&name);
}

int64_t maker_cents(const struct maker *m, uint32_t number)
{
    require(number < m->options->accounts);
    return m->cents[number];
}
