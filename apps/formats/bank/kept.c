#include "apps/formats/bank/kept.h"

#include <stddef.h>
#include <stdio.h>

#include "apps/formats/bank/match_floor.h"
#include "apps/formats/bank/statement.h"
#include "apps/formats/text/day_text.h"
#include "base/require.h"
#include "input/json_access.h"
#include "rules/model/civil.h"

enum { KEY_SIZE = 96 };

static const char *const FORMATS[] = {[CAMT_053] = "camt.053",
                                      [CAMT_052] = "camt.052",
                                      [CAMT_054] = "camt.054",
                                      [CAMT_MT940] = "mt940",
                                      [CAMT_TABLE] = "table"};

/* The members of a struct camt_payment. Those that are empty, false or 0 are not written. */
enum kind { TEXT, FLAG, CENTS };
#define MEMBER(name, kind)                                                                         \
    {#name, kind, offsetof(struct camt_payment, name), sizeof((struct camt_payment){0}.name)}
static const struct member {
    const char *name;
    enum kind kind;
    size_t offset, size;
} MEMBERS[] = {
    MEMBER(cents, CENTS),     MEMBER(instructed, CENTS),    MEMBER(charges, CENTS),
    MEMBER(end_to_end, TEXT), MEMBER(mandate, TEXT),        MEMBER(batch, TEXT),
    MEMBER(message, TEXT),    MEMBER(iban, TEXT),           MEMBER(name, TEXT),
    MEMBER(text, TEXT),       MEMBER(reason, TEXT),         MEMBER(returned, FLAG),
    MEMBER(fee, FLAG),        MEMBER(return_in_text, FLAG), MEMBER(ordered, FLAG),
    MEMBER(untyped, FLAG),    MEMBER(appended, CENTS),
};
#define MEMBERS_END (MEMBERS + sizeof MEMBERS / sizeof *MEMBERS)

/* ---- writing ---- */

struct keeping {
    const struct match *match;
    json_t *statements;
    /* Their values are objects in `statements`. */
    struct map by_statement, by_movement, by_payment, by_likeness;
};

/* A text of a damaged file may not be UTF-8. */
static json_t *text_json(const char *text)
{
    json_t *valid = json_string(text);
    return valid != NULL ? valid : json_string("?");
}

static json_t *member_json(const struct camt_payment *p, const struct member *member)
{
    const char *at = (const char *)p + member->offset;
    int64_t cents = 0;
    switch (member->kind) {
    case TEXT:
        return *at == '\0' ? NULL : text_json(at);
    case FLAG:
        return *at == 0 ? NULL : json_true();
    case CENTS:
        memcpy(&cents, at, sizeof cents);
        break;
    }
    return cents == 0 ? NULL : json_integer(cents);
}

static const struct camt_statement *first_page(const struct camt_statement *s)
{
    while (s->previous != NULL) {
        s = s->previous;
    }
    return s;
}

static struct bytes likeness(const struct camt_statement *first, const struct movement *v,
                             char ret[KEY_SIZE])
{
    (void)snprintf(ret, KEY_SIZE, "%p %d %lld", (const void *)first, v->entry->day,
                   (long long)v->entry->cents);
    return bytes_text(ret);
}

#define ADDRESS(pointer) bytes_of(&(pointer), sizeof(void *))

/* Pages that continue each other become one statement. */
static json_t *statement_of(struct keeping *k, const struct camt_statement *s)
{
    const struct camt_statement *first = first_page(s);
    json_t *statement = map_get(&k->by_statement, ADDRESS(first));
    if (statement == NULL) {
        statement = json_pack("{s:s,s:b,s:o,s:[],s:[]}", "format", FORMATS[s->format], "partial",
                              s->partial, "opening_day", day_to_json(first->opening_day), "peers",
                              "entries");
        if (camt_file_name(first) != NULL) {
            json_object_set_new(statement, "file", text_json(camt_file_name(first)));
        }
        json_array_append_new(k->statements, statement);
        map_put(&k->by_statement, ADDRESS(first), statement);
    }
    json_object_set_new(statement, "closing_day", day_to_json(s->closing_day));
    if (s->has_balances) {
        json_set_int(statement, "opening", first->opening);
        json_set_int(statement, "closing", s->closing);
    }
    return statement;
}

/* The reference may be that of another format, or have a higher number than the spare one. Returns
 * whether it is such a generated one. */
static bool reported_ref(const struct movement *v, char ret[CAMT_REF_SIZE])
{
    const char *spare = v->entry->spare;
    size_t size = strlen(v->ref);
    size -= v->ref[size - 1] == '@';
    if (size < CAMT_REF_SIZE) {
        memcpy(ret, v->ref, size);
        ret[size] = '\0';
    } else {
        memcpy(ret, v->entry->ref, CAMT_REF_SIZE);
    }
    const char *number = strrchr(spare, '-');
    return number != NULL && strncmp(ret, spare, (size_t)(number - spare) + 1) == 0;
}

static json_t *entry_of(struct keeping *k, const struct movement *v)
{
    char key[KEY_SIZE];
    const struct camt_entry *e = v->entry;
    json_t *entry = map_get(&k->by_movement, ADDRESS(v));
    if (entry == NULL) {
        json_t *statement = statement_of(k, v->statement);
        char ref[CAMT_REF_SIZE];
        const bool generated = reported_ref(v, ref);
        /* The next import must ask again about the booking that has its bank reference. */
        const char *own = generated && v->renamed && v->doubt != NULL ? e->ref : ref;
        entry = json_pack("{s:s,s:s,s:o,s:b,s:I,s:b,s:[]}", "ref", own, "spare",
                          generated ? ref : e->spare, "day", day_to_json(e->day), "value_dated",
                          e->value_dated, "cents", (json_int_t)e->cents, "itemized", e->count > 1,
                          "payments");
        json_array_append_new(json_object_get(statement, "entries"), entry);
        map_put(&k->by_movement, ADDRESS(v), entry);
        map_put(&k->by_likeness, likeness(first_page(v->statement), v, key), statement);
    }
    return entry;
}

static void keep(struct keeping *k, const struct movement *v, const struct camt_payment *p,
                 const struct match_booking *part, const char *why, const char *withdrawn)
{
    if (v->recalled || !match_floor_may_keep(k->match, v, p)) {
        return;
    }
    json_t *payment = map_get(&k->by_payment, ADDRESS(p));
    if (payment == NULL) {
        const ptrdiff_t index = p - &k->match->camt->payments[v->entry->first];
        require(index >= 0 && (size_t)index < v->entry->count);
        payment =
            json_pack("{s:I,s:[]}", "no", (json_int_t)(p->no != 0 ? p->no : index + 1), "open");
        for (const struct member *member = MEMBERS; member < MEMBERS_END; member++) {
            json_t *value = member_json(p, member);
            if (value != NULL) {
                json_object_set_new(payment, member->name, value);
            }
        }
        json_array_append_new(json_object_get(entry_of(k, v), "payments"), payment);
        map_put(&k->by_payment, ADDRESS(p), payment);
    }
    json_array_append_new(json_object_get(payment, "open"),
                          json_pack("{s:o,s:I,s:o,s:s*}", "ref", text_json(part->ref), "cents",
                                    (json_int_t)part->cents, "why", text_json(why),
                                    "withdrawn_order", withdrawn));
}

static void add_peers(struct keeping *k)
{
    char key[KEY_SIZE];
    struct bytes ref;
    void *value = NULL;
    for (size_t at = 0; map_next(&k->match->movements, &at, &ref, &value);) {
        const struct movement *v = value;
        for (const struct listing *l = v->listings; l != NULL; l = l->next) {
            /* A peer of an earlier import is booked, and no entry of this one. */
            const struct camt_entry booked = {.day = v->day, .cents = v->cents};
            const struct movement like = {.entry = v->entry != NULL ? v->entry : &booked};
            json_t *statement = map_get(&k->by_likeness, likeness(l->first, &like, key));
            if (statement != NULL) {
                json_array_append_new(json_object_get(statement, "peers"), text_json(v->ref));
            }
        }
    }
}

json_t *kept_statements(const struct match *m, const char *const *whys)
{
    struct keeping k = {.match = m, .statements = json_array()};
    struct map *const maps[] = {&k.by_statement, &k.by_movement, &k.by_payment, &k.by_likeness};
    for (size_t i = 0; i < sizeof maps / sizeof *maps; i++) {
        map_init(maps[i], 0, 0);
    }
    for (size_t i = 0; i < m->left_count; i++) {
        const struct match_left *l = &m->left[i];
        if (!l->is_settled) {
            keep(&k, l->movement, l->payment, &l->booking, l->why, l->withdrawn);
        }
    }
    for (size_t i = 0; i < m->step_count && whys != NULL; i++) {
        const struct match_step *s = &m->steps[i];
        if (whys[i] != NULL) {
            keep(&k, s->movement, s->payment, &s->booking, whys[i],
                 match_step_is_withdrawn_transfer(s) ? s->withdrawn->id : NULL);
        }
    }
    if (json_array_size(k.statements) > 0) {
        add_peers(&k);
    }
    for (size_t i = 0; i < sizeof maps / sizeof *maps; i++) {
        map_done(maps[i]);
    }
    return k.statements;
}

json_t *kept_decision(const struct match_decision *d)
{
    return json_pack("{s:o,s:o,s:I,s:s*}", "ref", text_json(d->ref), "day", day_to_json(d->day),
                     "cents", (json_int_t)d->cents, "order", d->order);
}

/* ---- reading ---- */

static bool read_day(const json_t *object, const char *name, int32_t *ret)
{
    const char *text = json_get_text_or_null(object, name);
    return text != NULL && civil_day_parse(bytes_text(text), ret) == NUM_OK;
}

/* A missing one is 0. */
static bool read_cents(const json_t *object, const char *name, int64_t *ret)
{
    const json_t *value = json_object_get(object, name);
    *ret = json_integer_value(value);
    return (value == NULL || json_is_integer(value)) && *ret >= -STATEMENT_CENTS_MAX &&
           *ret <= STATEMENT_CENTS_MAX;
}

/* A missing one is "". */
static bool read_text(const json_t *object, const char *name, char *ret, size_t size)
{
    const json_t *value = json_object_get(object, name);
    const char *text = value == NULL ? "" : json_string_value(value);
    return text != NULL && (size_t)snprintf(ret, size, "%s", text) < size;
}

static bool read_member(const json_t *payment, const struct member *member, struct camt_payment *p)
{
    char *at = (char *)p + member->offset;
    const bool flag = json_get_bool(payment, member->name);
    int64_t cents = 0;
    switch (member->kind) {
    case TEXT:
        return read_text(payment, member->name, at, member->size);
    case FLAG:
        memcpy(at, &flag, sizeof flag);
        return true;
    case CENTS:
        break;
    }
    const bool valid = read_cents(payment, member->name, &cents);
    memcpy(at, &cents, sizeof cents);
    return valid;
}

static bool add_payment(struct camt *c, const struct place *at, const json_t *payment)
{
    const json_int_t no = json_get_int(payment, "no");
    struct camt_payment p = {.no = (uint32_t)no};
    bool valid = no > 0 && no <= CAMT_ITEMS_MAX;
    for (const struct member *member = MEMBERS; member < MEMBERS_END; member++) {
        valid = valid && read_member(payment, member, &p);
    }
    return valid && p.cents != 0 && p.charges >= 0 && statement_add_payment(c, at, &p);
}

static bool add_entry(struct camt *c, const struct place *at, const json_t *entry)
{
    const json_t *payments = json_object_get(entry, "payments");
    const bool itemized = json_get_bool(entry, "itemized");
    struct camt_entry e = {.first = c->payment_count,
                           .value_dated = json_get_bool(entry, "value_dated")};
    bool valid = read_text(entry, "ref", e.ref, sizeof e.ref) && e.ref[0] != '\0' &&
                 read_text(entry, "spare", e.spare, sizeof e.spare) &&
                 strchr(e.spare, '-') != NULL && read_day(entry, "day", &e.day) &&
                 read_cents(entry, "cents", &e.cents) && json_array_size(payments) > 0;
    for (size_t i = 0; i < json_array_size(payments); i++) {
        valid = valid && add_payment(c, at, json_array_get(payments, i));
    }
    /* An empty payment stands for the settled ones, so that the others keep their references. */
    valid = valid && (!itemized || statement_add_payment(c, at, &(struct camt_payment){0}));
    e.count = c->payment_count - e.first;
    return valid && statement_add_entry(c, at, &e);
}

static bool read_format(const json_t *statement, enum camt_format *ret)
{
    const char *name = json_get_text_or_null(statement, "format");
    for (size_t i = 0; i < sizeof FORMATS / sizeof *FORMATS && name != NULL; i++) {
        if (strcmp(name, FORMATS[i]) == 0) {
            *ret = (enum camt_format)i;
            return true;
        }
    }
    return false;
}

bool kept_add_statement(struct camt *c, const json_t *statement)
{
    const json_t *entries = json_object_get(statement, "entries");
    const json_t *peers = json_object_get(statement, "peers");
    struct camt_statement s = {.kept = true,
                               .first = c->entry_count,
                               .partial = json_get_bool(statement, "partial"),
                               .has_balances = json_object_get(statement, "opening") != NULL,
                               .peer_count = json_array_size(peers)};
    bool valid = read_format(statement, &s.format) &&
                 read_day(statement, "opening_day", &s.opening_day) &&
                 read_day(statement, "closing_day", &s.closing_day) &&
                 read_cents(statement, "opening", &s.opening) &&
                 read_cents(statement, "closing", &s.closing) && json_array_size(entries) > 0;
    const char *file = json_get_text_or_null(statement, "file");
    s.at.file = file == NULL ? NULL : arena_text(&c->names, bytes_text(file));
    s.peers = (const char **)arena_new(&c->names, s.peer_count + 1, sizeof *s.peers);
    for (size_t i = 0; i < s.peer_count && valid; i++) {
        const char *ref = json_string_value(json_array_get(peers, i));
        valid = ref != NULL;
        s.peers[i] = valid ? arena_text(&c->names, bytes_text(ref)) : NULL;
    }
    for (size_t i = 0; i < json_array_size(entries); i++) {
        valid = valid && add_entry(c, &s.at, json_array_get(entries, i));
    }
    return valid && statement_add(c, s);
}

bool kept_read_decision(const json_t *decision, struct match_decision *ret)
{
    *ret = (struct match_decision){.ref = json_get_text_or_null(decision, "ref"),
                                   .order = json_get_text_or_null(decision, "order")};
    return ret->ref != NULL && read_day(decision, "day", &ret->day) &&
           read_cents(decision, "cents", &ret->cents) && ret->cents != 0;
}
