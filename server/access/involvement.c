#include "server/access/involvement.h"

#include <stdlib.h>

#include "base/mem.h"
#include "rules/access/subjects.h"
#include "server/access/contract_view.h"

enum { REFERS_TO_PARTY = 1, REFERS_TO_OTHERS = 2 };

struct search {
    struct contract_view view;
    struct bytes party;
    unsigned *item;             /* flags of the current item */
    uint8_t *tables, *families; /* flags by index in the program */
    struct involvement found;
};

/* Returns false, so that rules_filter_owns visits every party. */
static bool mark(const void *ctx, struct bytes party)
{
    const struct search *x = ctx;
    const struct rules_rights *rights = x->view.book.rights;
    bool in_header = false;
    for (size_t i = 0; i < rights->viewer_count; i++) {
        in_header |= bytes_equal(party, rights->viewers[i].party);
    }
    if (bytes_equal(party, x->party)) {
        *x->item |= REFERS_TO_PARTY;
    } else if (!in_header) {
        *x->item |= REFERS_TO_OTHERS;
    }
    return false;
}

static void on_party(void *ctx, struct bytes party)
{
    (void)mark(ctx, party);
}

static bool has_representatives(const struct rules_policy *policy, const struct rules_subject *s)
{
    for (size_t i = 0; policy != NULL && i < rules_policy_facts(policy)->route_count; i++) {
        const struct rules_route *route = rules_policy_route(policy, i);
        if (route->representatives && route->subject.kind == s->kind &&
            bytes_equal(route->subject.name, s->name)) {
            return true;
        }
    }
    return false;
}

static void on_item(void *ctx, const struct rules_item *item)
{
    struct search *x = ctx;
    const struct rules_permissions *book = &x->view.book;
    *x->item = 0;
    (void)rules_filter_owns(book, item, &(struct rules_reader){.owns = mark, .ctx = x});
    const unsigned named = *x->item;
    *x->item = 0;
    if (book->policy != NULL) {
        rules_policy_parties(book->policy, item, &x->view.reader, x, on_party);
    }
    const bool has_principal = has_representatives(book->policy, &item->subject);
    const bool is_principal_unknown = has_principal && *x->item == 0;
    *x->item |= named;
    const bool only_others = *x->item == REFERS_TO_OTHERS;
    x->found.party |= (*x->item & REFERS_TO_PARTY) != 0;
    x->found.others |= (*x->item & REFERS_TO_OTHERS) != 0;
    /* The rows that said whose case it is have been deleted. That makes it nobody else's. */
    if (is_principal_unknown) {
        return;
    }
    x->found.shared |= only_others && has_principal;
    const struct rules_declared declared = rules_declared_find(book->program, item->subject.name);
    if (*x->item != 0 && declared.prefix.size > 0 && declared.subject.kind == item->subject.kind) {
        uint8_t *flags = item->subject.kind == RULES_SUBJECT_TABLE ? x->tables : x->families;
        flags[declared.index] |= only_others ? REFERS_TO_OTHERS : REFERS_TO_PARTY;
        x->found.shared |= flags[declared.index] == (REFERS_TO_PARTY | REFERS_TO_OTHERS);
    }
}

struct involvement involvement_of(const struct principal *s, const struct ledger_record *r,
                                  struct bytes party)
{
    unsigned item = 0;
    struct search x = {.party = party, .item = &item};
    if (view_open(s, r->record.contract, &x.view)) {
        const struct rules_facts *facts = rules_program_facts(x.view.book.program);
        x.tables = mem_new(facts->table_count + facts->family_count + 1, 1);
        x.families = x.tables + facts->table_count;
        rules_filter_each_item(r->effects_json, &x, on_item);
        free(x.tables);
    }
    return x.found;
}
