#include "apps/common/dues/dues.h"

#include <stdlib.h>

#include "apps/common/dues/dues_run.h"
#include "base/mem.h"
#include "base/require.h"
#include "clients/core/state_cache.h"

bool dues_supports(const struct law *law)
{
    const struct bank_schema schema = bank_schema_of(law->programs[0]);
    return schema.orders_max > 0 && (schema.who_is_party || bank_schema_has_bills(&schema));
}

struct dues *dues_new(const struct dues_request *request)
{
    const struct archive_request *source = &request->archive->request;
    const struct session *session = source->law->session;
    const struct person *own =
        request->list->found ? people_find(&request->list->people, source->issuer) : NULL;
    struct dues *d = mem_new(1, sizeof *d);
    struct bank_tables *b = &d->tables;
    d->request = *request;
    d->own = own != NULL ? holders_account(own) : (struct sepa_holder){.party = source->issuer};
    *b = (struct bank_tables){.settings = {.directory = request->directory,
                                           .only = request->only,
                                           .local = source->local},
                              .folder = *source->folder,
                              .session = {.given = session->given,
                                          .registry = session->registry,
                                          .profile = session->profile,
                                          .client = session->client,
                                          .clock = session->clock},
                              .issuer = source->issuer,
                              .holders.source = *request->list,
                              .own = &d->own,
                              .schema = bank_schema_of(source->law->programs[0])};
    arena_init(&b->arena, SIZE_MAX / 2);
    arena_init(&b->session.arena, SESSION_ARENA);
    buf_init(&b->session.request, session->request.size_max);
    buf_init(&b->session.token, session->token.size_max);
    return d;
}

void dues_free(struct dues *d)
{
    if (d == NULL) {
        return;
    }
    struct bank_tables *b = &d->tables;
    state_cache_free(d->mirror);
    bank_invoices_done(&d->invoices);
    bank_related_free(d->related);
    bank_history_done(&d->history);
    archive_done(&d->bank_files);
    free(b->batches);
    free(b->orders);
    free(b->bookings);
    buf_done(&b->session.token);
    buf_done(&b->session.request);
    arena_done(&b->session.arena);
    arena_done(&b->arena);
    free(d);
}

/* Either side may fetch older versions of the contract, so the tables have it only during a call.
 */
static void enter(struct dues *d, const char *party)
{
    require(d->request.only == NULL || strcmp(d->request.only, party) == 0);
    d->tables.law = *d->request.archive->request.law;
    d->tables.session.why.text[0] = '\0';
    arena_reset(&d->tables.session.arena);
}

static err leave(struct dues *d, err e)
{
    struct law *law = d->request.archive->request.law;
    *law = d->tables.law;
    if (failed(e) && d->tables.session.why.text[0] != '\0') {
        law->session->why = d->tables.session.why;
        law->session->refusal = d->tables.session.refusal;
    }
    return e;
}

err dues_of_party(struct dues *d, const char *party, struct arena *a, struct dues_cases *ret)
{
    enter(d, party);
    return leave(d, d->tables.schema.who_is_party ? dues_read_account(d, party, a, ret)
                                                  : dues_read_bills(d, party, a, ret));
}

err dues_of_bill(struct dues *d, const struct dues_bill *bill, struct arena *a,
                 struct dues_case *ret)
{
    enter(d, bill->payer);
    return leave(d, dues_plan_bill(d, bill, a, ret));
}

err dues_means_of_debt(struct dues *d, const char *party, int32_t day, struct dues_means *ret)
{
    enter(d, party);
    return leave(d, dues_find_means(d, party, true, day, ret));
}

err dues_of_orders(struct dues *d, const char *party, const char *id, struct arena *a,
                   struct dues_case *ret)
{
    *ret = (struct dues_case){.id = id, .reference = id, .last_issued = NO_DAY};
    enter(d, party);
    return leave(d, dues_add_orders(d, party, a, ret));
}

err dues_last_debit(struct dues *d, const char *party, const char *id, int32_t *ret)
{
    enter(d, party);
    return leave(d, dues_find_last_debit(d, party, id, ret));
}
