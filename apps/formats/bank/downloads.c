#include "apps/formats/bank/downloads.h"

#include <ctype.h>
#include <stdlib.h>

#include "base/hex.h"
#include "base/map.h"

enum { NEAR_DAYS = LINE_WEEK / 2 }; /* between a notification and its line */

/* Only letters and digits count. Accented letters do not either, since encodings differ. */
static size_t put_plain(char *to, size_t at, struct bytes text)
{
    for (size_t i = 0; i < text.size; i++) {
        const bool has_combining_accent = i + 1 < text.size && text.data[i + 1] == 0xcc;
        if (isalnum(text.data[i]) && !has_combining_accent) {
            to[at++] = (char)tolower(text.data[i]);
        }
    }
    to[at] = ' ';
    return at + 1;
}

static void add_texts(const struct hmac *salt, const struct camt_payment *p,
                      uint8_t digest[SHA256_SIZE])
{
    const char *const texts[] = {p->name,  p->iban,    p->end_to_end, p->mandate,
                                 p->batch, p->message, p->text};
    char plain[SHA256_SIZE + sizeof *p];
    size_t size = SHA256_SIZE;
    memcpy(plain, digest, SHA256_SIZE);
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        size = put_plain(plain, size, bytes_text(texts[i]));
    }
    hmac_make(salt, bytes_of(plain, size), digest);
}

static void digest_payments(const struct hmac *salt, const struct camt_payment *payments,
                            size_t count, char ret[LINE_DIGEST_SIZE])
{
    uint8_t digest[SHA256_SIZE] = {0};
    for (size_t i = 0; i < count; i++) {
        add_texts(salt, &payments[i], digest);
    }
    hex_encode(bytes_of(digest, LINE_DIGEST_SIZE / 2), ret);
}

/* Only some payments of an itemized line may be stored, so those do not count. */
void download_digest(const struct hmac *salt, const struct line_details *details,
                     char ret[LINE_DIGEST_SIZE])
{
    digest_payments(salt, details->payments, details->is_itemized ? 0 : details->count, ret);
}

/* Itemized rows of one day and amount must not get each other's payments, so here those count. */
static void tell_itemized_apart(const struct hmac *salt, struct line_list rows)
{
    for (size_t at = 0; at < rows.count;) {
        const struct line_list equal = lines_equal_to(rows, rows.at[at]->day, rows.at[at]->cents);
        size_t itemized = 0;
        for (size_t i = 0; i < equal.count; i++) {
            itemized += equal.at[i]->details.is_itemized;
        }
        for (size_t i = 0; i < equal.count && itemized > 1; i++) {
            const struct line_details *d = &equal.at[i]->details;
            digest_payments(salt, d->payments, d->count, equal.at[i]->digest);
        }
        lines_sort(equal);
        at += equal.count;
    }
}

static struct bank_line *row_of(const struct camt *c, const struct camt_statement *s,
                                const struct camt_entry *e, struct arena *a)
{
    struct bank_line *row = arena_new(a, 1, sizeof *row);
    *row = (struct bank_line){
        .bank_ref = e->ref[0] == '\0' ? NULL : e->ref,
        .day = e->day,
        .cents = e->cents,
        .rest = e->cents,
        .details = {&c->payments[e->first], e->count, e->count > 1, camt_file_name(s)}};
    for (size_t i = 0; i < e->count; i++) {
        row->is_mixed |= (row->details.payments[i].cents > 0) != (e->cents > 0) || e->cents == 0;
    }
    return row;
}

/* An opening balance is dated the day before the statement or on its first day, and a bank may date
 * an entry outside the statement's days. */
static struct download download_of(const struct camt *c, const struct camt_statement *last,
                                   const struct hmac *salt, struct arena *a)
{
    const struct camt_statement *first = last;
    size_t count = last->count;
    for (; first->previous != NULL; first = first->previous) {
        count += first->previous->count;
    }
    struct download d = {
        .file = camt_file_name(last),
        .source = last->source,
        .first =
            first->opening_day < last->closing_day ? first->opening_day + 1 : last->closing_day,
        .last = last->closing_day,
        .has_balances = last->has_balances,
        .opening = first->opening,
        .rows.at = (struct bank_line **)arena_new(a, count + 1, sizeof(struct bank_line *))};
    for (const struct camt_statement *s = last; s != NULL; s = s->previous) {
        for (size_t i = s->first; i < s->first + s->count; i++) {
            struct bank_line *row = row_of(c, s, &c->entries[i], a);
            download_digest(salt, &row->details, row->digest);
            d.rows.at[d.rows.count++] = row;
            d.first = row->day < d.first ? row->day : d.first;
            d.last = row->day > d.last ? row->day : d.last;
        }
    }
    d.opens_on_first = first->opening_day == d.first;
    lines_sort(d.rows);
    tell_itemized_apart(salt, d.rows);
    return d;
}

size_t downloads_make(const struct camt *c, const struct hmac *salt, struct arena *a,
                      struct download **ret)
{
    struct download *all = arena_new(a, c->statement_count + 1, sizeof *all);
    size_t count = 0;
    for (size_t i = 0; i < c->statement_count; i++) {
        const struct camt_statement *s = &c->statements[i];
        if (!s->partial && !s->is_continued && (s->has_balances || s->count > 0)) {
            all[count++] = download_of(c, s, salt, a);
        }
    }
    *ret = all;
    return count;
}

/* ---- notifications ---- */

struct notices {
    const struct camt *camt;
    struct line_account *account;
    struct arena *arena;
    struct map by_ref; /* the account's lines */
};

static void index_references(struct notices *n)
{
    for (size_t i = 0; i < n->account->lines.count; i++) {
        struct bank_line *line = n->account->lines.at[i];
        const char *name = line->name != NULL ? line->name : line->bank_ref;
        if (name != NULL) {
            map_put(&n->by_ref, bytes_text(name), line);
        }
    }
}

static bool has_other_account(const struct bank_line *line, const struct bank_line *row)
{
    const char *own = line->details.count == 1 ? line->details.payments->iban : "";
    const char *other = row->details.count == 1 ? row->details.payments->iban : "";
    return own[0] != '\0' && other[0] != '\0' && strcmp(own, other) != 0;
}

/* The number of lines that the row may be, and one of them. Until its own statement is recorded, an
 * equal amount is another payment. */
static size_t find_lines(const struct notices *n, const struct bank_line *row,
                         struct bank_line **ret)
{
    size_t count = 0;
    *ret = row->bank_ref == NULL ? NULL : map_get(&n->by_ref, bytes_text(row->bank_ref));
    if (*ret != NULL && (*ret)->cents == row->cents && abs((*ret)->day - row->day) <= NEAR_DAYS) {
        return 1;
    }
    if (row->day > lines_last_day(n->account)) {
        return 0;
    }
    for (int32_t day = row->day - NEAR_DAYS; day <= row->day + NEAR_DAYS; day++) {
        const struct line_list equal = lines_equal_to(n->account->lines, day, row->cents);
        *ret = equal.count > 0 ? equal.at[0] : *ret;
        count += equal.count;
    }
    return count == 1 && has_other_account(*ret, row) ? 0 : count;
}

/* False if no line fits. If several do, none gets the details. */
static bool add_details(const struct notices *n, const struct bank_line *row)
{
    struct bank_line *line = NULL;
    const size_t count = find_lines(n, row, &line);
    if (count == 1) {
        line->is_in_files = true;
    }
    if (count == 1 && line->rest == line->cents) {
        line->details = row->details;
        line->is_mixed |= line->is_new && row->is_mixed;
    }
    return count > 0;
}

/* A notification may have an entry for each payment of what the statement shows as one line. */
static bool add_as_one(const struct notices *n, const struct camt_statement *s)
{
    const struct camt_entry *entries = &n->camt->entries[s->first];
    struct camt_entry all = {.day = entries->day, .first = entries->first};
    bool all_have_lines = true;
    for (const struct camt_entry *e = entries; e < entries + s->count; e++) {
        struct bank_line *line = NULL;
        all_have_lines &= find_lines(n, row_of(n->camt, s, e, n->arena), &line) > 0;
        all.cents += e->cents;
        all.count += e->count;
    }
    return !all_have_lines && add_details(n, row_of(n->camt, s, &all, n->arena));
}

static void add_notification(const struct notices *n, const struct camt_statement *s,
                             struct line_list *unknown)
{
    if (s->count > 1 && add_as_one(n, s)) {
        return;
    }
    for (size_t i = s->first; i < s->first + s->count; i++) {
        struct bank_line *row = row_of(n->camt, s, &n->camt->entries[i], n->arena);
        if (row->day >= n->account->floor && !add_details(n, row)) {
            lines_append(unknown, row);
        }
    }
}

void downloads_add_details(const struct camt *c, struct line_account *account, struct arena *a,
                           struct line_list *unknown)
{
    struct notices n = {.camt = c, .account = account, .arena = a};
    bool is_indexed = false;
    for (size_t i = 0; i < c->statement_count; i++) {
        if (!c->statements[i].partial) {
            continue;
        }
        if (!is_indexed) {
            index_references(&n);
            is_indexed = true;
        }
        add_notification(&n, &c->statements[i], unknown);
    }
    map_done(&n.by_ref);
}
