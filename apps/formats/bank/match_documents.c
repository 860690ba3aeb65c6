#include "apps/formats/bank/match_documents.h"

#include <ctype.h>

enum { KEY_SIZE = 160, SHORTENED_LENGTH_MIN = 5 };

/* Runs of letters and runs of digits, in lower case and without what separated them. */
struct key {
    char text[KEY_SIZE];
    size_t size, runs;
    bool has_letter, has_digit;
};

struct spelling {
    const struct match_document *document;
    size_t runs; /* typed in more runs than these, it needs the amount */
    bool is_shortened;
    struct spelling *next;
};

void named_add(struct named *n, const char *who)
{
    n->several |= n->who != NULL && strcmp(n->who, who) != 0;
    if (n->who == NULL) {
        n->who = who;
    }
}

/* Advances *at past the next run and returns it; empty at the end. */
static struct bytes next_run(const char **at)
{
    while (**at != '\0' && !isalnum((uint8_t)(**at))) {
        (*at)++;
    }
    const char *start = *at;
    while (isdigit((uint8_t)*start) ? isdigit((uint8_t)(**at)) : isalpha((uint8_t)(**at))) {
        (*at)++;
    }
    return bytes_of(start, (size_t)(*at - start));
}

/* False if the run is empty or does not fit. */
static bool append(struct key *k, struct bytes run)
{
    if (run.size == 0 || run.size > sizeof k->text - k->size) {
        return false;
    }
    for (size_t i = 0; i < run.size; i++) {
        k->text[k->size++] = (char)tolower(run.data[i]);
    }
    k->has_digit |= isdigit(run.data[0]) != 0;
    k->has_letter |= isalpha(run.data[0]) != 0;
    k->runs++;
    return true;
}

static struct bytes without_zeros(struct bytes run)
{
    while (run.size > 1 && run.data[0] == '0') {
        run = bytes_of(run.data + 1, run.size - 1);
    }
    return run;
}

static void add_spelling(struct map *index, const struct key *k, struct spelling s, struct arena *a)
{
    struct spelling *copy = arena_new(a, 1, sizeof *copy);
    *copy = s;
    copy->next = map_put(index, bytes_of(k->text, k->size), copy);
}

static void add_document(struct map *index, const struct match_document *d, struct arena *a)
{
    struct key full = {.size = 0};
    struct key unpadded = {.size = 0};
    struct key unprefixed = {.size = 0};
    const char *at = d->number;
    for (struct bytes run = next_run(&at); run.size > 0; run = next_run(&at)) {
        if (!append(&full, run) || !append(&unpadded, without_zeros(run)) ||
            (full.has_digit && !append(&unprefixed, run))) {
            return;
        }
    }
    if (!full.has_digit) {
        return;
    }
    const bool distinctive = full.has_letter && !d->needs_amount;
    add_spelling(index, &full,
                 (struct spelling){.document = d, .runs = distinctive ? full.runs : 0}, a);
    if (unpadded.size < full.size && unpadded.size >= SHORTENED_LENGTH_MIN) {
        add_spelling(index, &unpadded, (struct spelling){.document = d, .is_shortened = true}, a);
    }
    if (unprefixed.size < full.size && unprefixed.size >= SHORTENED_LENGTH_MIN) {
        add_spelling(index, &unprefixed, (struct spelling){.document = d, .is_shortened = true}, a);
    }
}

void match_documents_index(struct match_contract *c, struct arena *a)
{
    for (size_t i = 0; i < c->document_count; i++) {
        add_document(&c->by_number, &c->documents[i], a);
    }
}

struct scan {
    const struct map *index;
    const char *at;
    int64_t cents;
    struct key last;       /* the last complete number */
    size_t last_run;       /* the size of its last run */
    int64_t further_cents; /* by which the payment exceeds that document */
};

static struct named look_up(struct scan *scan, const struct key *k, size_t last_run,
                            int64_t cents_max)
{
    struct named found = {.is_shortened = true};
    const bool telling = k->has_letter || k->size >= SHORTENED_LENGTH_MIN;
    const struct spelling *s = telling ? map_get(scan->index, bytes_of(k->text, k->size)) : NULL;
    for (; s != NULL; s = s->next) {
        const int64_t cents = s->document->cents;
        if (cents > cents_max || (k->runs > s->runs && cents != scan->cents)) {
            continue;
        }
        named_add(&found, s->document->who);
        found.needs_account |= s->document->needs_account;
        found.is_shortened &= s->is_shortened;
        if (!s->is_shortened) {
            scan->last = *k;
            scan->last_run = last_run;
            scan->further_cents = scan->cents - cents;
        }
    }
    return found;
}

/* A run may be the end of a further number, as in "FA-2027-0036 + 37". */
static struct named continue_series(struct scan *scan, struct bytes run)
{
    struct key k = scan->last;
    if (run.size == 0 || run.size > scan->last_run) {
        return (struct named){0};
    }
    k.size -= run.size;
    k.runs--;
    (void)append(&k, run);
    return look_up(scan, &k, scan->last_run, scan->further_cents);
}

/* The longest number that begins with the next run. Advances past it, or else past that run. */
static struct named find_next(struct scan *scan)
{
    struct named longest = {0};
    struct key k = {.size = 0};
    const char *end = scan->at;
    const struct bytes first = next_run(&scan->at);
    for (struct bytes run = next_run(&end); append(&k, run); run = next_run(&end)) {
        const struct named found = look_up(scan, &k, run.size, INT64_MAX);
        if (found.who != NULL) {
            longest = found;
            scan->at = end;
        }
    }
    return longest.who != NULL ? longest : continue_series(scan, first);
}

static struct scan scan_of(const struct match_contract *c, const struct camt_payment *p)
{
    return (struct scan){
        .index = &c->by_number, .at = c->document_count > 0 ? p->text : "", .cents = p->cents};
}

struct named match_documents_find(const struct match_contract *c, const struct camt_payment *p,
                                  const struct name_visitor *each)
{
    struct named all = {.is_shortened = true};
    for (struct scan scan = scan_of(c, p); *scan.at != '\0';) {
        const struct named one = find_next(&scan);
        if (one.who == NULL) {
            continue;
        }
        named_add(&all, one.who);
        all.several |= one.several;
        all.needs_account |= one.needs_account;
        all.is_shortened &= one.is_shortened;
        if (each != NULL) {
            each->visit(each->context, c, one.who);
        }
    }
    return all;
}

void match_documents_blank(const struct match_contract *c, const struct camt_payment *p, char *copy)
{
    for (struct scan scan = scan_of(c, p); *scan.at != '\0';) {
        const char *start = scan.at;
        if (find_next(&scan).who != NULL) {
            memset(copy + (start - p->text), ' ', (size_t)(scan.at - start));
        }
    }
}

const char *match_documents_outside(const struct match *m, const struct camt_payment *p)
{
    const char *contract = match_documents_find(&m->outside, p, NULL).who;
    for (size_t i = 0; i < m->contract_count && contract != NULL; i++) {
        if (match_documents_find(&m->contracts[i], p, NULL).who != NULL) {
            return NULL;
        }
    }
    return contract;
}
