#include "apps/formats/bank/downloads.h"

#include <ctype.h>
#include <stdio.h>

#include "base/hex.h"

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

/* Only some payments of an itemized line may be stored, so those do not count. */
void download_digest(const struct hmac *salt, const struct line_details *details,
                     char ret[LINE_DIGEST_SIZE])
{
    char text[sizeof(struct camt_payment)];
    uint8_t digest[SHA256_SIZE];
    size_t size = 0;
    if (!details->is_itemized && details->count > 0) {
        const struct camt_payment *p = details->payments;
        size = put_plain(text, size, bytes_text(p->name));
        size = put_plain(text, size, bytes_text(p->iban));
        size = put_plain(text, size, bytes_text(p->end_to_end));
        size = put_plain(text, size, bytes_text(p->mandate));
        size = put_plain(text, size, bytes_of(p->text, camt_main_text_size(p)));
    }
    hmac_make(salt, bytes_of(text, size), digest);
    hex_encode(bytes_of(digest, LINE_DIGEST_SIZE / 2), ret);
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
    lines_sort(d.rows);
    return d;
}

size_t downloads_make(const struct camt *c, const struct hmac *salt, struct arena *a,
                      struct download **ret)
{
    struct download *all = arena_new(a, c->statement_count + 1, sizeof *all);
    bool *is_continued = arena_new(a, c->statement_count + 1, sizeof *is_continued);
    size_t count = 0;
    for (size_t i = 0; i < c->statement_count; i++) {
        if (c->statements[i].previous != NULL) {
            is_continued[c->statements[i].previous - c->statements] = true;
        }
    }
    for (size_t i = 0; i < c->statement_count; i++) {
        const struct camt_statement *s = &c->statements[i];
        if (!s->partial && !is_continued[i] && (s->has_balances || s->count > 0)) {
            all[count++] = download_of(c, s, salt, a);
        }
    }
    *ret = all;
    return count;
}

/* ---- notifications ---- */

static bool has_reference(const struct bank_line *line, const char *ref)
{
    const char *name = line->name != NULL ? line->name : line->bank_ref;
    return ref != NULL && name != NULL && strcmp(name, ref) == 0;
}

/* False if no line has its amount. If several have, only the bank's reference chooses one. */
static bool add_details(struct line_account *account, const struct bank_line *row)
{
    const struct line_list near =
        lines_between(account->lines, row->day - (LINE_WEEK / 2), row->day + (LINE_WEEK / 2));
    struct bank_line *found = NULL;
    size_t count = 0;
    for (size_t i = 0; i < near.count; i++) {
        if (near.at[i]->cents != row->cents) {
            continue;
        }
        found = near.at[i];
        count++;
        if (has_reference(found, row->bank_ref)) {
            count = 1;
            break;
        }
    }
    if (count == 1) {
        found->is_in_files = true;
        if (found->rest == found->cents) {
            found->details = row->details;
        }
    }
    return count > 0;
}

/* A notification may have an entry for each payment of what the statement shows as one line. */
static bool add_as_one(const struct camt *c, const struct camt_statement *s,
                       struct line_account *account, struct arena *a)
{
    struct camt_entry all = c->entries[s->first];
    for (size_t i = s->first + 1; i < s->first + s->count; i++) {
        all.cents += c->entries[i].cents;
        all.count += c->entries[i].count;
    }
    return s->count > 1 && add_details(account, row_of(c, s, &all, a));
}

void downloads_add_details(const struct camt *c, struct line_account *account, struct arena *a,
                           struct line_list *unknown)
{
    for (const struct camt_statement *s = c->statements; s < c->statements + c->statement_count;
         s++) {
        const size_t before = unknown->count;
        for (size_t i = s->first; i < s->first + s->count && s->partial; i++) {
            struct bank_line *row = row_of(c, s, &c->entries[i], a);
            if (row->day >= account->floor && !add_details(account, row)) {
                lines_append(unknown, row);
            }
        }
        if (s->count > 0 && unknown->count - before == s->count && add_as_one(c, s, account, a)) {
            unknown->count = before;
        }
    }
}
