/* Contracts by name, version and legal date. A version counts from the block after the one that
 * deployed it. It is compiled when it is first looked up; superseded versions that are no longer
 * used give their programs up again. Programs and texts beyond the memory budget are evicted
 * (storage/spill.h), which their users cannot notice. */
#ifndef LEDGER_CONTRACTS_H
#define LEDGER_CONTRACTS_H

#include "ledger/ledger.h"
#include "ledger/state/level.h"
#include "ledger/state/measures.h"
#include "rules/rules.h"
#include "storage/kv.h"
#include "storage/spill.h"

/* The reserved contract of governance, whose actions are in ledger/state/govern.h. */
#define GOVERNANCE_CONTRACT "ledger"

/* Calls of contracts_trim, so blocks or seconds, for which an unused program is kept at least. */
enum { CONTRACTS_IDLE_TRIMS = 4096 };

/* A killed node compiles again what its unflushed blocks have deployed, or were the first to use.
 * So many bytes of text take about half a second. */
enum { CONTRACTS_UNFLUSHED_BYTES_MAX = 1 << 20 };

struct contract_names {
    struct bytes *list;
    size_t count;
};

struct contract_entry {
    struct ledger_contract is; /* its program is owned, or NULL */
    struct contract_names events, uses;
    struct contract_names roles, holders; /* of the header's parties, in the same order */
    uint64_t replaces;
    struct arena arena; /* of all but the program and the text */
    struct arena text_arena;
    struct spill_region *program_pages, *text_pages; /* owned, or NULL */
    bool used;                                       /* since the last sweep */
    uint32_t compilations; /* what refers to the program is invalid once this has changed */
};

/* The facts of a version that ledger_contracts has listed, without compiling it. */
const struct contract_entry *ledger_contract_entry(const struct ledger *l,
                                                   const struct ledger_contract *contract);

/* For reads: the version in force on a day or, before any is, the earliest. NULL: no such contract.
 * Its program is compiled. */
const struct contract_entry *ledger_contract_in_force(const struct ledger *l, struct bytes name,
                                                      int32_t day);

struct contracts {
    struct kv *kv;                   /* not owned, as the next two */
    const struct measures *measures; /* each is compiled with those before its block, */
    const struct levels *levels;     /* by the level that judges that block */
    struct spill *spill;             /* not owned; may be NULL */
    struct contract_entry *list;     /* owned; by name, then version */
    size_t count, capacity, trims;
    size_t unflushed_bytes; /* of the texts compiled since contracts_committed began a flush */
};

void contracts_init(struct contracts *c, struct kv *kv, const struct measures *measures,
                    const struct levels *levels, struct spill *spill);

/* Frees the programs; accepts an all-zero struct. */
void contracts_done(struct contracts *c);

/* Reads and parses the stored texts, and compiles none. CORRUPT, IO. */
err contracts_load(struct contracts *c, struct errtext *reterr) ERR_MUST_USE;

void contracts_trim(struct contracts *c);

/* After the commit of each block. */
void contracts_committed(struct contracts *c);

/* One version, or the highest if version is 0, deployed below that height; NULL if none. */
const struct ledger_contract *contracts_find(const struct contracts *c, struct bytes name,
                                             uint64_t version, uint64_t below);

/* The version in force on a day (rules 8.2) among those deployed below that height, or NULL;
 * *ret_known says whether the contract exists at all. */
const struct rules_program *contracts_pick(const struct contracts *c, struct bytes name,
                                           int32_t day, uint64_t below, bool *ret_known);

/* Whether any version of a contract, deployed below that height, uses a table of the owner. */
bool contracts_use(const struct contracts *c, struct bytes user, struct bytes owner,
                   uint64_t below);

/* Whether any version of a contract has that event. */
bool contracts_have_event(const struct contracts *c, struct bytes name, struct bytes event);

/* Why a text is not deployed: the number after "1." of the clause. Stable. */
enum deploy_end {
    DEPLOY_OK = 0,
    DEPLOY_TEXT = 1,    /* 1.1 it does not compile, or is over a limit of the language */
    DEPLOY_NAME = 2,    /* 1.2 the name is reserved */
    DEPLOY_VERSION = 3, /* 1.3 not above the version on the ledger, or breaks what it kept */
    DEPLOY_USES = 4,    /* 1.4 a `uses` table does not fit the contract it belongs to */
    DEPLOY_TEST = 5,    /* 1.5 an example in the text fails */
    DEPLOY_LIMIT = 6,   /* 1.6 no room for more contracts */
    DEPLOY_POLICY = 7,  /* the caller's check of its read policy, which has clauses of its own */
};

/* The caller's last check of a text that has passed all others. */
struct deploy_check {
    bool (*passes)(void *ctx, const struct rules_program *program);
    void *ctx;
};

/* Checks a text as rules 8.2 demands; accepted, it is kept with that height and added to the batch.
 * Without a batch it is only checked. Otherwise reterr says why and nothing changes.
 * *ret has no program. `last` may be NULL. */
enum deploy_end contracts_deploy(struct contracts *c, struct bytes text, uint64_t height,
                                 const struct deploy_check *last, struct kv_batch *batch,
                                 const struct ledger_contract **ret, struct errtext *reterr);

/* Makes only those checks whose failure no other deployment can cure: all but the fit with the
 * replaced version and `uses`. */
enum deploy_end contracts_check_early(struct contracts *c, struct bytes text, uint64_t height,
                                      const struct deploy_check *last, struct errtext *reterr);

#endif
