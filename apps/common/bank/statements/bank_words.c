#include "apps/common/bank/statements/bank_words.h"

#include "apps/formats/bank/csv.h"
#include "base/scoped.h"

/* ---- reading ---- */

static err add_word(struct bank_tables *b, struct match *m, struct map *by_ref, struct match_word w)
{
    struct match_word *added = &m->words[m->word_count++];
    *added = w;
    return map_put(by_ref, bytes_text(w.ref), added) == NULL
               ? err_ok()
               : err_fail(&b->session.why, ERR_INVALID, "'%s' is given twice", w.ref);
}

static err take_share(struct bank_tables *b, struct match *m, struct map *by_ref, const char *text)
{
    const char *equals = strrchr(text, '=');
    const char *colon = equals == NULL ? NULL : strrchr(equals, ':');
    int64_t cents = 0;
    if (colon == NULL || !csv_cents(bytes_text(colon + 1), &cents) || cents <= 0) {
        return err_fail(&b->session.why, ERR_INVALID,
                        "--split %s: expected REF=WHO:AMOUNT, with a positive amount such as 12.50",
                        text);
    }
    const char *ref = arena_text(&b->arena, bytes_of(text, (size_t)(equals - text)));
    const char *who = arena_text(&b->arena, bytes_of(equals + 1, (size_t)(colon - equals - 1)));
    if (map_get(by_ref, bytes_text(ref)) == NULL) {
        struct match_share *shares = arena_new(&b->arena, MATCH_SHARES_MAX, sizeof *shares);
        TRY(add_word(b, m, by_ref, (struct match_word){.ref = ref, .shares = shares}));
    }
    struct match_word *w = map_get(by_ref, bytes_text(ref));
    if (w->share_count == MATCH_SHARES_MAX) {
        return err_fail(&b->session.why, ERR_INVALID,
                        "--split %s: a payment can have up to %d shares", ref, MATCH_SHARES_MAX);
    }
    w->shares[w->share_count++] = (struct match_share){who, cents};
    return err_ok();
}

static err take_assignment(struct bank_tables *b, struct match *m, struct map *by_ref,
                           const char *text)
{
    const char *equals = strrchr(text, '=');
    if (equals == NULL || equals == text || equals[1] == '\0') {
        return err_fail(&b->session.why, ERR_INVALID, "--assign %s: REF=WHO is expected", text);
    }
    const char *ref = arena_text(&b->arena, bytes_of(text, (size_t)(equals - text)));
    return add_word(b, m, by_ref, (struct match_word){.ref = ref, .to = equals + 1});
}

err bank_words_read(struct bank_tables *b, struct match *m, bool *ret_skips_gap)
{
    const struct given *g = b->session.given;
    const char *text;
    SCOPED(map) by_ref = {0};
    m->fees = given_value(g, "fees");
    m->words = arena_new(&b->arena, g->value_count + 1, sizeof *m->words);
    for (size_t i = 0; (text = given_each(g, "split", i)) != NULL; i++) {
        TRY(take_share(b, m, &by_ref, text));
    }
    for (size_t i = 0; (text = given_each(g, "assign", i)) != NULL; i++) {
        TRY(take_assignment(b, m, &by_ref, text));
    }
    for (size_t i = 0; (text = given_each(g, "undo", i)) != NULL; i++) {
        TRY(add_word(b, m, &by_ref, (struct match_word){.ref = text, .undo = true}));
    }
    for (size_t i = 0; (text = given_each(g, "skip", i)) != NULL; i++) {
        if (strcmp(text, "fees") == 0) {
            m->skips_fees = true;
        } else if (strcmp(text, "gap") == 0) {
            *ret_skips_gap = true;
        } else {
            TRY(add_word(b, m, &by_ref, (struct match_word){.ref = text}));
        }
    }
    return err_ok();
}

/* ---- names ---- */

static bool is_order(const struct match *m, const char *name)
{
    for (size_t i = 0; i < m->order_count; i++) {
        if (strcmp(m->orders[i].id, name) == 0 || strcmp(m->orders[i].batch, name) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_booking(const struct match *m, const char *name)
{
    for (size_t i = 0; i < m->booking_count; i++) {
        if (bytes_equal(match_line_name(m->bookings[i].ref), bytes_text(name))) {
            return true;
        }
    }
    for (size_t i = 0; i < m->skip_count; i++) {
        if (bytes_equal(match_line_name(m->skips[i].ref), bytes_text(name))) {
            return true;
        }
    }
    return false;
}

static err resolve_shares(struct bank_account *a, struct match_word *w)
{
    for (size_t i = 0; i < w->share_count; i++) {
        TRY(bank_account_resolve(a, &w->shares[i].who));
        for (size_t k = 0; k < i; k++) {
            if (strcmp(w->shares[k].who, w->shares[i].who) == 0) {
                return err_fail(&a->tables->session.why, ERR_INVALID, "'%s' is given twice",
                                w->shares[i].who);
            }
        }
    }
    return err_ok();
}

err bank_words_resolve(struct bank_account *a, struct match *m)
{
    for (struct match_word *w = m->words; w < m->words + m->word_count; w++) {
        TRY(resolve_shares(a, w));
        if (w->to == NULL || is_order(m, w->to)) {
            continue;
        }
        const err e = bank_account_resolve(a, &w->to);
        w->names_booking = err_is(e, ERR_INVALID) && is_booking(m, w->to);
        TRY(w->names_booking ? err_ok() : e);
    }
    return m->fees == NULL ? err_ok() : bank_account_resolve_fees(a, &m->fees);
}

err bank_words_check(struct bank_tables *b, const struct match *m)
{
    if (m->failure != NULL) {
        return err_fail(&b->session.why, ERR_INVALID, "%s; nothing was recorded", m->failure);
    }
    for (const struct match_word *w = m->words; w < m->words + m->word_count; w++) {
        if (!w->is_used) {
            return err_fail(&b->session.why, ERR_INVALID,
                            "no line has the reference '%s'; nothing was recorded", w->ref);
        }
    }
    return err_ok();
}
