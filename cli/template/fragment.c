#include "cli/template/fragment.h"

#include <stdlib.h>

#include "base/limits.h"
#include "cli/template/tokens.h"
#include "rules/model/compile.h"
#include "rules/model/program.h"
#include "rules/tools/contract_zone.h"

static const struct party *find_role(const struct rules_program *p, const char *role)
{
    for (size_t i = 0; i < p->party_count; i++) {
        if (bytes_equal(p->parties[i]->name, bytes_text(role))) {
            return p->parties[i];
        }
    }
    return NULL;
}

/* The next multiple of ten, which leaves room for the author's own. */
static uint32_t first_free_clause(const struct rules_program *p, struct arena *a)
{
    unsigned long highest = 0;
    for (const struct token *t = p->tokens; t->kind != TOKEN_END; t++) {
        if (token_is(t, "clause")) {
            const unsigned long number = strtoul(arena_text(a, t[1].text), NULL, 10);
            highest = number > highest ? number : highest;
        }
    }
    return (uint32_t)((highest / 10) + 1) * 10;
}

struct placeholder {
    const char *name;
    struct bytes value;
};

static void fill(const struct placeholder *all, size_t count, struct buf *out)
{
    for (size_t at = 0; at < BANK_FRAGMENT.size;) {
        const struct bytes rest = bytes_of(BANK_FRAGMENT.data + at, BANK_FRAGMENT.size - at);
        const struct placeholder *p = all;
        while (p < all + count && !bytes_has_prefix(rest, bytes_text(p->name))) {
            p++;
        }
        buf_put_bytes(out, p < all + count ? p->value : bytes_of(rest.data, 1));
        at += p < all + count ? strlen(p->name) : 1;
    }
}

static bool declares(const struct token *t)
{
    return token_is(t, "table") || token_is(t, "account") || token_is(t, "define") ||
           token_is(t, "on") || token_is(t, "term") || token_is(t, "party") ||
           token_is(t, "parameter");
}

static err check_names(const struct rules_program *p, struct bytes fragment, struct arena *a,
                       struct errtext *reterr)
{
    struct source_tokens added;
    TRY(tokens_read(fragment, a, &added, reterr));
    for (const struct token *t = added.at; t->kind != TOKEN_END; t++) {
        for (const struct token *own = p->tokens;
             declares(t) && t[1].kind == TOKEN_NAME && own->kind != TOKEN_END; own++) {
            if (declares(own) && own[1].kind == TOKEN_NAME && bytes_equal(own[1].text, t[1].text)) {
                return err_fail(reterr, ERR_INVALID,
                                "line %u declares '%.*s', as the bank events do; rename it, unless "
                                "they were added before",
                                own->line, BYTES_ARG(t[1].text));
            }
        }
    }
    return err_ok();
}

err fragment_add_bank(const struct rules_program *program, const struct fragment_request *request,
                      struct arena *a, struct fragment_result *ret, struct errtext *reterr)
{
    enum { NAMED = 4 };
    const struct party *signer = find_role(program, request->signer);
    const struct family *family = program_family(program, bytes_text(request->account));
    const struct bytes zone = contract_zone_name(program);
    if (signer == NULL) {
        return err_fail(reterr, ERR_INVALID,
                        "the header has no line 'party %s = ...' for the signer", request->signer);
    }
    if (family == NULL || family->key_count != 1 || family->keys[0].type->kind != TYPE_PARTY ||
        strcmp(family->facts.measure.unit, "EUR") != 0) {
        return err_fail(reterr, ERR_INVALID,
                        "the bank events need the line 'account %s [who: party]: EUR overdraft "
                        "unlimited'",
                        request->account);
    }
    const uint32_t first = first_free_clause(program, a);
    struct placeholder all[NAMED + FRAGMENT_CLAUSES] = {
        {"{signer}", signer->name},
        {"{party}", signer->text},
        {"{account}", family->name},
        {"{zone}", zone.size > 0 ? zone : bytes_text("UTC")}};
    for (uint32_t i = 0; i < FRAGMENT_CLAUSES; i++) {
        all[NAMED + i] = (struct placeholder){arena_printf(a, "{%u}", i),
                                              bytes_text(arena_printf(a, "%u", first + i))};
    }
    const struct bytes own = program->facts.text;
    struct buf text;
    buf_init_in(&text, a, own.size + (4 * BANK_FRAGMENT.size));
    buf_put_bytes(&text, own);
    buf_put_text(&text, own.data[own.size - 1] == '\n' ? "" : "\n");
    const size_t start = text.size;
    fill(all, sizeof all / sizeof *all, &text);
    TRY(check_names(program, bytes_of(text.data + start, text.size - start), a, reterr));
    *ret = (struct fragment_result){buf_bytes(&text), first, family->unlimited};
    return err_ok();
}
