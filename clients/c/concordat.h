/* libconcordat: submits requests to a Concordat ledger, reads it, follows it, and verifies its
 * receipts. See libconcordat(3); build with `pkg-config --cflags --libs concordat`.
 *
 * Errors. What can fail takes `struct concordat_error **error` last. Begin with *error NULL. A
 * failure sets it and returns NULL or false. While it is set, every such function does nothing and
 * fails, so a row of calls needs one check, at its end.
 *
 * Memory. Each _free and _close accepts NULL. Requests and iterators end before their ledger, and a
 * ledger before the signer it was opened with. Everything else that is passed in is copied. Texts
 * are UTF-8; lists end with NULL.
 *
 * Threads. Calls block. A ledger, with its requests and iterators, is used by one thread at a time,
 * and not across fork(2). The library starts no thread, prints nothing and handles no signal. It
 * aborts when memory is exhausted.
 *
 * Growth. Structs that the library hands out may gain members at their end: do not copy them.
 * Those that a program fills have room in `reserved`, which it leaves zero. */
#ifndef CONCORDAT_H
#define CONCORDAT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

enum {
    CONCORDAT_ID_SIZE = 16,
    CONCORDAT_HASH_SIZE = 32,
    CONCORDAT_PUBLIC_KEY_SIZE = 32,
    CONCORDAT_SIGNATURE_SIZE = 64,
};

struct concordat_ledger;
struct concordat_signer;
struct concordat_request;
struct concordat_rows;
struct concordat_statement;
struct concordat_watch;

/* The release of the library, as "0.2.0" or "0.2.0+1a2b3c4". */
const char *concordat_version(void);

/* Frees a text or a message that the library has returned. */
void concordat_free(void *memory);

/* ---- errors ---- */

/* An indented kind is a case of the one above it. Numbers never change. */
enum concordat_kind {
    CONCORDAT_ERROR = 1, /* every error; itself: a wrong call, a file, a signer that fails */
    CONCORDAT_PROFILE_ERROR = 2,
    CONCORDAT_CERTIFICATE_ERROR = 3,
    CONCORDAT_UNKNOWN_CONTRACT = 4,
    CONCORDAT_BAD_ARGUMENT = 5,
    /*   */ CONCORDAT_BAD_UNIT = 6,
    CONCORDAT_NOT_PROVED = 7,
    CONCORDAT_REFUSED = 8, /* the request has not entered the ledger, or a read is not answered */
    /*   */ CONCORDAT_EXPIRED = 9,
    /*   */ CONCORDAT_UNKNOWN_PARTY = 10,
    /*   */ CONCORDAT_REUSED_ID = 11,
    /*   */ CONCORDAT_OTHERS_DATA = 12,
    /*   */ CONCORDAT_NOT_FOUND = 13,
    /*   */ CONCORDAT_PAUSED = 18,  /* send the same request again once the contract is resumed */
    CONCORDAT_REJECTED = 14,        /* it is recorded, and an event of it was not accepted */
    CONCORDAT_OUTCOME_UNKNOWN = 15, /* it may have entered: send the same request again */
    /*   */ CONCORDAT_NO_QUORUM = 16,
    CONCORDAT_UNAVAILABLE = 17, /* no node answers a read */
};

struct concordat_error {
    enum concordat_kind kind;
    const char *name;                  /* of the kind, as in the other libraries: "BadUnit" */
    const char *message;               /* place, cause and remedy, on one line */
    const char *remedy;                /* that alone */
    const char *reason;                /* of a refusal (ledger.proto): "EXPIRED"; else "" */
    const char *path;                  /* of a bad argument: "args.items[1].meter"; else "" */
    const struct concordat_done *done; /* of CONCORDAT_REJECTED; else NULL */
};

/* Whether it is of that kind, or a case of it. False for NULL. */
bool concordat_error_is(const struct concordat_error *error, enum concordat_kind kind);

/* Frees *error and sets it to NULL. */
void concordat_error_clear(struct concordat_error **error);

/* ---- who signs ---- */

/* Writes the Ed25519 signature (RFC 8032, pure) of a message; false: it could not. It must not call
 * the ledger for which it signs. */
typedef bool concordat_sign_function(void *context, const uint8_t *message, size_t size,
                                     uint8_t signature[CONCORDAT_SIGNATURE_SIZE]);

/* A party whose private key is elsewhere, as in an HSM. Each signature is checked. */
struct concordat_signer *concordat_signer_new(const char *party,
                                              const uint8_t public_key[CONCORDAT_PUBLIC_KEY_SIZE],
                                              concordat_sign_function *sign, void *context,
                                              struct concordat_error **error);

/* A party with a key file (PEM, mode 0600). passphrase may be NULL. */
struct concordat_signer *concordat_signer_from_file(const char *party, const char *path,
                                                    const char *passphrase,
                                                    struct concordat_error **error);

void concordat_signer_free(struct concordat_signer *signer);

/* ---- a ledger ---- */

/* Reads a profile of the command concordat(1); connects at the first call. `as` is the party whose
 * requests these are, by its key in the profile; NULL: the profile's person or auditor, if any. */
struct concordat_ledger *concordat_open(const char *profile, const char *as,
                                        struct concordat_error **error);

/* The same with a party whose key the profile need not have. If it is the profile's person or
 * auditor, it opens the sessions too. */
struct concordat_ledger *concordat_open_with(const char *profile,
                                             const struct concordat_signer *signer,
                                             struct concordat_error **error);

void concordat_close(struct concordat_ledger *ledger);

/* For how long each later call goes from node to node; 0: the default, 30 seconds. */
void concordat_set_timeout(struct concordat_ledger *ledger, uint32_t milliseconds);

/* A party by its key in the profile. The ledger owns it. */
const struct concordat_signer *concordat_party(struct concordat_ledger *ledger, const char *party,
                                               struct concordat_error **error);

/* Any unary method of the .proto files ("/concordat.v1.Operator/Status"), with the same patience.
 * Returns the encoded reply, for concordat_free. */
uint8_t *concordat_call(struct concordat_ledger *ledger, const char *method, const void *message,
                        size_t size, size_t *reply_size, struct concordat_error **error);

/* ---- writing ---- */

struct concordat_event {
    const char *contract, *action;
    /* The arguments, in one of two forms; neither: there are none. */
    const char *json;         /* {"meter": "c01", "price": "0.12 EUR/kWh"} */
    const char *const *texts; /* "meter=c01", "price=0.12 EUR/kWh": nothing needs escaping */
    const char *legal_date;   /* "2026-07-01"; NULL: as the contract computes it */
    const void *reserved[3];
};

struct concordat_options {
    /* With the same id and content it is the same request, in every language, and is recorded once.
     * One of the two; neither: a random id. */
    const char *id;        /* the application's own: "invoice 2026-117" */
    const uint8_t *raw_id; /* CONCORDAT_ID_SIZE bytes */
    const char *as; /* whose request it is; NULL: the ledger's party, else the first signer's */
    const struct concordat_signer *const *signers; /* who signs besides, or as that party */
    uint64_t not_after_ns; /* since 1970: later it cannot enter; 0: it never expires */
    bool atomic;           /* all events are accepted, or none has an effect */
    const void *reserved[4];
};

enum concordat_end { CONCORDAT_END_ACCEPTED = 1, CONCORDAT_END_REJECTED, CONCORDAT_END_FAULT };

struct concordat_outcome {
    uint64_t position;
    enum concordat_end end;
    const char *contract, *action;
    const char *clause, *text; /* which clause said no, and why; of a fault, its kind */
};

/* A request that is recorded. */
struct concordat_done {
    uint64_t height, time_ns;
    uint64_t position; /* of its first event */
    bool accepted;     /* all its events were */
    bool duplicate;    /* it had been answered before, perhaps to an attempt of the same call */
    uint8_t request_hash[CONCORDAT_HASH_SIZE];
    size_t outcome_count;
    const struct concordat_outcome *const *outcomes;
    const char *receipt; /* of its first event, if it was asked for and came in time; else NULL */
};

void concordat_done_free(struct concordat_done *done);

/* Checks the events against their contracts, encodes and signs them. Nothing is submitted: save the
 * request's bytes first, and a crash cannot pay twice. options may be NULL. */
struct concordat_request *concordat_prepare(struct concordat_ledger *ledger,
                                            const struct concordat_event *events, size_t count,
                                            const struct concordat_options *options,
                                            struct concordat_error **error);

/* A request from its bytes, also from another library's or from `concordat submit --out`. */
struct concordat_request *concordat_restore(struct concordat_ledger *ledger, const void *bytes,
                                            size_t size, struct concordat_error **error);

/* CONCORDAT_ID_SIZE bytes; the envelope, which lasts until the request is signed again. Both are
 * NULL for NULL. */
const uint8_t *concordat_request_id(const struct concordat_request *request);
const uint8_t *concordat_request_bytes(const struct concordat_request *request, size_t *size);

/* Adds a signature. */
bool concordat_request_sign(struct concordat_request *request,
                            const struct concordat_signer *signer, struct concordat_error **error);

enum { CONCORDAT_WITH_RECEIPT = 1 }; /* also waits until a majority has cosigned */

/* Sends the same bytes from node to node until the ledger's one answer comes. Succeeds if all
 * events are accepted. It may be called again at any time. */
struct concordat_done *concordat_request_send(struct concordat_request *request, unsigned flags,
                                              struct concordat_error **error);

void concordat_request_free(struct concordat_request *request);

/* Prepares one event and sends it. Without an id in the options, an unknown outcome stays so. */
struct concordat_done *concordat_submit(struct concordat_ledger *ledger, const char *contract,
                                        const char *action, const char *json,
                                        const struct concordat_options *options,
                                        struct concordat_error **error);

/* The answer to the request with the id and the party of these options, accepted or not. NULL
 * without an error: the ledger has none. */
struct concordat_done *concordat_outcome_of(struct concordat_ledger *ledger,
                                            const struct concordat_options *options,
                                            struct concordat_error **error);

/* ---- reading ---- */

/* Exactly count / 10^decimals of the unit. Programs may copy it. */
struct concordat_amount {
    int64_t count;
    uint32_t decimals;
    char unit[28]; /* "EUR" */
    char text[56]; /* "-7.85 EUR" */
};

bool concordat_amount_parse(const char *text, struct concordat_amount *amount,
                            struct concordat_error **error);

/* Keys are any texts: "c01", "2026-07-01", "12". NULL: there are none. */
bool concordat_balance(struct concordat_ledger *ledger, const char *contract, const char *family,
                       const char *const *keys, struct concordat_amount *balance,
                       struct concordat_error **error);

/* Iterators fetch page after page. What _next returns lasts until it is called again; NULL without
 * an error is the end. After an error they go on where they were. */

struct concordat_rows_options {
    /* A range, by the keys that follow those given: from <= row <= through, row < before. */
    const char *const *from, *const *through, *const *before;
    bool descending;
    uint32_t page_size; /* 0: as many as a node gives */
    /* Conditions that the node applies: "status=open", "due<2026-08-01", "answered is null". */
    const char *const *where;
    const void *reserved[3];
};

/* The rows that begin with these keys. options may be NULL. */
struct concordat_rows *concordat_rows_new(struct concordat_ledger *ledger, const char *contract,
                                          const char *table, const char *const *keys,
                                          const struct concordat_rows_options *options,
                                          struct concordat_error **error);

/* {"key":["c01"],"row":{"price":"0.12000 EUR/kWh"}} */
const char *concordat_rows_next(struct concordat_rows *rows, struct concordat_error **error);

/* Whether the caller may read only a part of the table. Known after the first _next. */
bool concordat_rows_sifted(const struct concordat_rows *rows);

void concordat_rows_free(struct concordat_rows *rows);

struct concordat_statement_options {
    uint64_t from_position, to_position; /* from <= position < to; 0: no bound */
    uint64_t since_ns, until_ns;         /* likewise, by the time of the block */
    bool newest_first;
    uint32_t page_size;
    const void *reserved[4];
};

struct concordat_posting {
    uint64_t number; /* in its account, from 1 without gap */
    uint64_t position, time_ns;
    struct concordat_amount amount;  /* negative: debited */
    struct concordat_amount balance; /* after it */
    const char *counter;             /* the account on the other side: "wallet[c01]" */
    const char *clause;
};

struct concordat_statement *
concordat_statement_new(struct concordat_ledger *ledger, const char *contract, const char *family,
                        const char *const *keys, const struct concordat_statement_options *options,
                        struct concordat_error **error);

const struct concordat_posting *concordat_statement_next(struct concordat_statement *statement,
                                                         struct concordat_error **error);

void concordat_statement_free(struct concordat_statement *statement);

/* ---- following ---- */

enum concordat_record_kind {
    CONCORDAT_RECORD_EVENT = 1,
    CONCORDAT_RECORD_TIMER,
    CONCORDAT_RECORD_GOVERNANCE,
};

/* The final outcome of one event. */
struct concordat_record {
    uint64_t position, height, time_ns;
    enum concordat_record_kind kind;
    uint8_t request_hash[CONCORDAT_HASH_SIZE]; /* zeros for a timer */
    uint32_t index;                            /* of the event in its request */
    const char *contract;
    uint64_t contract_version;
    const char *legal_date; /* "2026-07-01", or NULL */
    uint8_t digest[CONCORDAT_HASH_SIZE];
};

struct concordat_entry {
    const struct concordat_record *record;
    const char *action;
    enum concordat_end end;
    const char *outcome, *effects; /* JSON, as far as the caller may see them */
    bool sifted;                   /* the caller may read only a part of this decision */
    /* Of the request: "", NULL and "{}" for a timer, after an erasure, or if they are hidden. */
    const char *party;
    const uint8_t *request_id; /* CONCORDAT_ID_SIZE bytes */
    const char *args;          /* a JSON object */
    bool request_sifted;       /* the caller may not read the whole request */
    bool erased;
};

struct concordat_watch_options {
    const char *contract;       /* NULL: all */
    const char *const *actions; /* NULL: all */
    uint64_t from_position;     /* unless the checkpoint is there */
    const char *checkpoint;     /* a file that keeps the place, for one watch at a time; or NULL */
    bool until_now;             /* end at what is recorded; else keep following */
    /* Of the record before from_position (CONCORDAT_HASH_SIZE bytes), or NULL. The watch is refused
     * with RECORDS_REPLACED if a recovery has lost that record. */
    const uint8_t *digest;
    /* Save the checkpoint after this many entries, when idle and at the end; 0: after each. After a
     * crash, this many can come again. */
    size_t checkpoint_every;
    bool skip_pruned; /* begin at the oldest record if the position was pruned, instead of PRUNED */
    const void *reserved[1];
};

/* The records in order, over a connection of its own, going on at any node. */
struct concordat_watch *concordat_watch_new(struct concordat_ledger *ledger,
                                            const struct concordat_watch_options *options,
                                            struct concordat_error **error);

/* Notes in the checkpoint that the last entry is handled, and waits for the next one: for
 * wait_ms once it is connected, or without limit if that is negative. NULL without an error: none
 * came. */
const struct concordat_entry *concordat_watch_next(struct concordat_watch *watch, int wait_ms,
                                                   struct concordat_error **error);

/* The effects of the entry that concordat_watch_next has just returned, as a JSON list of objects
 * with named fields. Valid until the next call with this watch. It may fetch the contract. */
const char *concordat_watch_named_effects(struct concordat_watch *watch,
                                          struct concordat_error **error);

/* Whether a watch with until_now has given everything. */
bool concordat_watch_ended(const struct concordat_watch *watch);

/* Whether a node has said that the caller's read rights may hide records or effects. */
bool concordat_watch_sifted(const struct concordat_watch *watch);

/* A line for the program's log once skip_pruned has skipped records; else NULL. The watch owns
 * it. */
const char *concordat_watch_warning(const struct concordat_watch *watch);

/* The last entry does not count as handled: it comes again. */
void concordat_watch_free(struct concordat_watch *watch);

/* ---- proofs ---- */

/* Texts, for concordat_free: the receipt of a record, once a majority has cosigned it, and the
 * policy that says whose signatures count. */
char *concordat_receipt(struct concordat_ledger *ledger, uint64_t position,
                        struct concordat_error **error);
char *concordat_policy(struct concordat_ledger *ledger, struct concordat_error **error);

/* The record that a receipt proves to whoever trusts the policy. Needs no ledger. */
struct concordat_record *concordat_verify_receipt(const char *receipt, const char *policy,
                                                  struct concordat_error **error);

void concordat_record_free(struct concordat_record *record);

#ifdef __cplusplus
}
#endif

#endif
