#include "cli/governance/version_list.h"

#include "base/require.h"
#include "base/scoped.h"
#include "clients/core/contract_fetch.h"

err version_fetch(struct session *s, struct bytes contract, uint64_t version,
                  struct get_contract_reply **ret)
{
    const struct get_contract_request q = {.name = contract, .version = version};
    struct bytes answer;
    get_contract_request_encode(&q, &s->request);
    TRY(session_ask(s, METHOD_GET_CONTRACT, &answer));
    return get_contract_reply_decode(answer, &s->arena, ret, &s->why);
}

static err fetch_source(void *ctx, int64_t number, struct bytes *ret, struct errtext *reterr)
{
    const struct contract_versions *c = ctx;
    struct get_contract_reply *r = NULL;
    require(reterr == &c->session->why);
    TRY(version_fetch(c->session, bytes_text(c->name), (uint64_t)number, &r));
    *ret = r->text;
    return err_ok();
}

void version_list_add(struct version_list *list, const struct contract_info *info)
{
    if (list->last == NULL || !bytes_equal(bytes_text(list->last->name), info->name)) {
        struct contract_versions *c = arena_new(list->arena, 1, sizeof *c);
        *c = (struct contract_versions){.name = arena_text(list->arena, info->name),
                                        .session = list->session,
                                        .history = {.source = fetch_source, .ctx = c}};
        *(list->last == NULL ? &list->first : &list->last->next) = c;
        list->last = c;
        list->capacity = 0;
    }
    struct version_history *h = &list->last->history;
    if (h->count == list->capacity) {
        list->capacity = 2 * list->capacity + 1;
        list->versions = arena_new(list->arena, list->capacity, sizeof *list->versions);
        for (size_t i = 0; i < h->count; i++) {
            list->versions[i] = h->versions[i];
        }
        h->versions = list->versions;
    }
    list->versions[h->count++] =
        (struct deployed_version){(int64_t)info->version, info->effective_date};
}

static err fetch_pages(struct session *s, struct arena *page, struct version_list *list)
{
    struct list_contracts_request q = {.page_size = PAGE_SIZE_MAX};
    do {
        struct list_contracts_reply *r = NULL;
        struct bytes answer;
        list_contracts_request_encode(&q, &s->request);
        arena_reset(page);
        TRY(session_ask_into(s, METHOD_LIST_CONTRACTS, page, &answer));
        TRY(list_contracts_reply_decode(answer, page, &r, &s->why));
        for (size_t i = 0; i < r->contract_count; i++) {
            version_list_add(list, &r->contracts[i]);
        }
        q.page_token = r->next_page_token;
    } while (q.page_token.size > 0);
    return err_ok();
}

err version_list_fetch(struct session *s, struct arena *a, struct version_list *ret)
{
    SCOPED(arena) page = arena_empty(SESSION_ARENA);
    *ret = (struct version_list){.session = s, .arena = a};
    TRY(fetch_pages(s, &page, ret));
    for (struct contract_versions *c = ret->first; c != NULL; c = c->next) {
        TRY(law_ledger_day(s, &c->history.today));
    }
    return err_ok();
}

const struct contract_versions *version_list_find(const struct version_list *list,
                                                  struct bytes name)
{
    const struct contract_versions *c = list->first;
    while (c != NULL && !bytes_equal(bytes_text(c->name), name)) {
        c = c->next;
    }
    return c;
}

err version_list_warn_unfinished(const struct version_list *list)
{
    for (const struct contract_versions *c = list->first; c != NULL; c = c->next) {
        struct version_history h = c->history;
        if (h.count == 1) {
            continue;
        }
        TRY(law_ledger_day(list->session, &h.today));
        const struct deployed_version *older = version_history_unfinished(&h);
        if (older != NULL) {
            char day[11];
            rules_day_print(older->effective, day);
            report_warning(
                "%s: from %s, version %lld applies without the changes of newer "
                "versions; repeat `concordat proposal new upgrades`%s, or propose a version for "
                "that day",
                c->name, day, (long long)older->number,
                older->effective > h.today ? "" : " with --repair");
        }
    }
    return err_ok();
}
