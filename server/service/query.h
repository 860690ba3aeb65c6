/* What the calls that read have in common: query.c decodes, waits until the read is linearizable
 * (or not, when the caller wants what this node has) and then serves; the kinds say how. */
#ifndef SERVER_QUERY_H
#define SERVER_QUERY_H

#include "base/arena.h"
#include "base/buf.h"
#include "base/err.h"
#include "ledger/ledger.h"
#include "net/grpc.h"
#include "proto/service.h"
#include "server/access/access_control.h"
#include "server/refusal.h"

struct node;
struct marks_wait;

/* One kind of query. decode and serve work on its request; serve writes the reply or fills in the
 * refusal; an err is the database's. */
struct query_kind {
    const char *path;
    size_t bytes_max; /* of a request; 0: QUERY_BYTES_MAX */
    err (*decode)(struct bytes wire, struct arena *a, void **ret, bool *ret_local,
                  struct errtext *reterr);
    /* Refuses what the caller may not see, or notes in the request what is left out for it: who
     * lives as long. query_everybody: there is no secret in it. */
    void (*permit)(const struct principal *who, void *request, struct refusal *no);
    err (*serve)(struct node *n, const void *request, struct arena *a, struct buf *reply,
                 struct refusal *no, struct errtext *reterr);
    /* NULL, or called before all else, in turns with other long reads (read_scheduler.h), until
     * *ret_more is false: it reads some 0.1 ms worth at a time into its request. An err as of
     * serve. */
    err (*piece)(struct node *n, void *request, struct arena *a, bool *ret_more,
                 struct errtext *reterr);
    /* NULL, or called before serve. True: end marks are gathered first; size, account and end of
     * the wait are set, and the request may keep it for serve. */
    bool (*prepare)(struct node *n, void *request, struct arena *a, struct marks_wait *w);
    /* NULL, or called last, whatever the end: frees what the request holds outside the arena. */
    void (*done)(struct node *n, void *request);
};

/* A decode function for the message of that name, which has a field `local`. */
#define QUERY_DECODE(name)                                                                         \
    static err decode_##name(struct bytes wire, struct arena *a, void **ret, bool *ret_local,      \
                             struct errtext *reterr)                                               \
    {                                                                                              \
        struct name *request;                                                                      \
        err e = name##_decode(wire, a, &request, reterr);                                          \
        if (!failed(e)) {                                                                          \
            *ret = request;                                                                        \
            *ret_local = request->local;                                                           \
        }                                                                                          \
        return e;                                                                                  \
    }

void query_init(struct node *n);
void query_call(struct grpc_call *call, struct bytes message);
void query_cancel(struct grpc_call *call);

void query_everybody(const struct principal *who, void *request, struct refusal *no);

/* The place that a request names: in JSON, in the arena, if its keys stand beside the name. */
struct bytes query_place(struct bytes place, const struct bytes *keys, size_t key_count,
                         struct arena *a);
/* Makes the place of an account name its keys, so that nothing else needs to look at them. */
void query_account(struct account *account, struct arena *a);

/* The part of a list that a reply shows. */
struct query_page {
    size_t from, count;
    struct buf next; /* the token of what follows, or empty; freed by who asked for the page */
};

struct query_page query_page_of(struct bytes token, uint32_t page_size, size_t all);

/* The state that an answer speaks of. */
void query_at(const struct node *n, struct at *ret);

/* NOT_FOUND, INVALID, LIMIT, AGAIN and DENIED are refusals; the rest is a broken database. */
err query_or_refuse(err e, struct refusal *no, const struct errtext *why) ERR_MUST_USE;

/* The one answer to a request, in the arena; or the refusal: it is not recorded, or was void. An
 * err is the database's. */
err query_answer(const struct node *n, const struct ledger_request_id *request, struct arena *a,
                 struct ledger_answer *ret, struct refusal *no,
                 struct errtext *reterr) ERR_MUST_USE;

/* The kinds of receipts.c. */
extern const struct query_kind RECEIPT_KINDS[];
extern const size_t RECEIPT_KIND_COUNT;

/* Those of balances.c, rows.c, rows_batch.c, statement.c and timers.c. */
extern const struct query_kind BALANCES_KIND, ROWS_KIND, ROWS_BATCH_KIND, STATEMENT_KIND,
    TIMERS_KIND;

/* Those of proposals.c and backtest.c. */
extern const struct query_kind PROPOSALS_KIND, TRIAL_KIND;

/* Those of accounts.c and trial_balance.c. */
extern const struct query_kind ACCOUNTS_KIND, TRIAL_BALANCE_KIND;

/* That of trust_list.c. */
extern const struct query_kind TRUST_LIST_KIND;

/* Those of keys.c, names.c, classify.c and departed.c. */
extern const struct query_kind KEYS_KIND, PARTIES_KIND, CHECK_NAMES_KIND, CLASSIFY_KIND,
    DEPARTED_KIND;

/* Those of schema.c. */
extern const struct query_kind SCHEMA_KIND, SCHEMAS_KIND;

/* That of erasure.c. */
extern const struct query_kind ERASURE_KIND, HISTORY_KIND;

/* The kinds of archive.c. */
extern const struct query_kind ARCHIVE_KINDS[];
extern const size_t ARCHIVE_KIND_COUNT;

/* Adds to a named contract whether it is paused, and its grace period. */
void query_describe_pause(const struct ledger *l, struct contract_info *info);

#endif
