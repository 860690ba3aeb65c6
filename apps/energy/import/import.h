/* An import: slots of meter files become typed events, events become requests with fixed
 * boundaries, requests go out in a window until each has its answer. The same files, contract and
 * key always make the same requests, byte for byte, so an import that was interrupted is simply run
 * again.
 *
 * Each event is a unit. The first pass over the files finds out what is to be done with it:
 *
 *   not settled       NEW      sent as it is                              > DONE or REFUSED
 *   settled the same  SAME     nothing
 *   settled otherwise CORRECT  sent by the event that corrects, with its next number
 *                     KEPT     the contract takes no such correction: told, not sent
 *   incomplete        WAITS    the contract wants readings that are not there yet: told, not sent
 *
 * Where a community records days as curves, the NEW and CORRECT units of a day are sent together,
 * and share their outcome (by_day.h).
 *
 * A request that was refused before gives the old answer for ever (OLD). Its units are judged anew
 * on the present state and, if they would be accepted, sent in a request with another id. */
#ifndef CLI_IMPORT_H
#define CLI_IMPORT_H

#include "apps/common/lists/list_import.h"
#include "apps/energy/import/allocation.h"
#include "apps/energy/import/billed_readings.h"
#include "apps/energy/import/by_day.h"
#include "apps/energy/import/settle.h"
#include "apps/energy/import/settled.h"
#include "apps/energy/import/slots.h"
#include "apps/energy/import/summary.h"
#include "cli/common/unsigned.h"
#include "clients/core/request.h"
#include "clients/core/state_cache.h"

enum { IMPORT_REASONS_MAX = 64, IMPORT_ARENA = 64 << 20 };

enum unit_state {
    UNIT_NEW,
    UNIT_SAME,
    UNIT_CORRECT,
    UNIT_KEPT,
    UNIT_WAITS,
    UNIT_KNOWN, /* settled, but the contract does not keep the amount */
    UNIT_SENT,
    UNIT_DONE,
    UNIT_REFUSED,
    UNIT_OLD,
};

struct unit {
    uint32_t start_s; /* Unix time until 2106 */
    uint32_t number;  /* CORRECT: of the correction; in_curves: of the day's next event */
    uint16_t readings;
    uint16_t series;    /* the same for all units of one event and meter; see undivided.h */
    uint8_t may_cover;  /* the quarter-hours whose energy its recorded readings may have */
    uint8_t state, was; /* was: what the first pass found */
    uint8_t intake;     /* CORRECT: of the plan */
    bool in_curves;     /* sent with its whole day; true for all units of a day, or none */
    bool had_curves;    /* in_curves: the first pass found some for its day */
    bool changes_bill;  /* its month is billed, and it has another energy than the ledger */
};

struct import_reason {
    char clause[16], text[240]; /* clause: "" where the contract was not asked */
    size_t count;
    int64_t first_start_s, last_start_s;
};

struct import_reasons {
    struct import_reason list[IMPORT_REASONS_MAX];
    size_t count;
};

struct import_counts {
    /* Units; skipped: settled already, or their request had been answered before this run. */
    size_t accepted, rejected, faults, skipped, kept, waiting;
    size_t fresh, corrected; /* found by the first pass, or accepted */
    size_t slots, readings, requests;
    size_t planned; /* requests with something new, found by the first pass */
};

/* Units of one request. */
struct import_cut {
    uint32_t from, until;
    uint32_t day_parts; /* events that bring one day as curves; 0: an event for each unit */
    uint8_t id[REQUEST_ID_SIZE];
    bool reused; /* the ledger has this id with another body; its outcome is still to be read */
};

struct import {
    struct session *session;
    struct law *law;
    struct plan *plan;
    struct meter *meter;
    const char **arguments;  /* of each intake */
    struct signers signers;  /* one; none when only checking */
    uint64_t rate;           /* readings a second at most; 0: as fast as the nodes answer */
    const char *unsigned_as; /* not NULL: this party's requests are kept, and not sent */
    struct unsigned_requests unsent;
    struct summary summary;
    struct allocation allocation;
    struct billed_readings billed;
    bool by_operator;        /* see operator_shares.h; there are no units then */
    struct list_import days; /* its events */
    struct unit *units;      /* owned */
    size_t unit_count, unit_room;
    struct state_cache *mirror;
    struct law_event foreign; /* the first event that --as cannot sign; or no facts */
    struct import_counts counts;
    struct import_reasons refused, kept, waits; /* by the ledger; not sent */
    struct import_reasons expired;              /* not sent either: before the retention floor */
    struct settle_days unsettled;               /* owned; see import_settling.h */
    struct settle_result settlement;
    struct errtext why;
    /* A pass over the files: */
    struct slots slots;
    struct settled *settled;
    struct by_day day;
    struct arena arena;        /* arguments of the request that is being made */
    struct slot_value *merged; /* owned; see import_merge */
    struct slot_event ahead;   /* of unit next_unit */
    bool has_ahead, in_slot;
    size_t next_unit;
    enum unit_state turn;    /* which units are sent */
    uint32_t attempt;        /* how often requests of the same events were refused before */
    struct event *events;    /* owned; EVENTS_MAX */
    struct import_cut *cuts; /* owned; of requests that were sent in this turn */
    size_t cut_count;
    struct request_fill fill; /* of the request that the first pass is in */
    int32_t fill_legal;
    bool fill_new;
    err failure;
};

/* The first pass: types all events and finds out what each is. Faults of the plan: whatever the
 * contract's types refuse, and readings from before its first day. DENIED, TIMEOUT. */
err import_judge(struct import *im) ERR_MUST_USE;

/* Finds out whether settled slots whose amounts the contract does not keep came from these very
 * files: then their requests have an answer. party: who signed them. */
err import_recall(struct import *im, const char *party) ERR_MUST_USE;

/* Adds the days of the units that are left to be sent to im->billed. */
void import_note_billed_days(struct import *im);

/* Sends what is new, what corrects, and what was refused before but would not be now. DENIED: a
 * request was refused; TIMEOUT: no answer for the client's deadline. With unsigned_as, requests
 * that have no answer yet go into `unsent` instead. */
err import_send(struct import *im) ERR_MUST_USE;

/* Frees what it has; accepts an all-zero struct. */
void import_done(struct import *im);

/* ---- between its parts ---- */

/* Begins a pass over the files; import_next_event gives im->ahead, the event of im->next_unit. */
void import_begin(struct import *im);
bool import_next_event(struct import *im);

/* Sets im->foreign. The signers are those of the version in force on the event's legal date. */
void import_note_signers(struct import *im, const struct law_event *e);

/* After a pass: reports readings from outside a membership. */
void import_note_outside(struct import *im);

/* Types an event; views in the arena. INVALID with the path. */
err import_type(struct import *im, const struct slot_event *e, struct arena *a,
                struct law_event *ret) ERR_MUST_USE;

/* The event's values over those that are settled: a blank does not remove a settled reading. Says
 * whether any is settled, and whether all are the same. */
struct import_compared {
    bool settled, same, unknown;
    bool lowers;      /* some reading is less than what is settled */
    size_t cancelled; /* settled readings outside a membership, which become zero */
    const struct slot_value *values;
    size_t count;
};
err import_merge(struct import *im, const struct slot_event *e,
                 struct import_compared *ret) ERR_MUST_USE;

/* Tries an event on the state as it is: would the ledger accept it? If not, the reason is added. */
err import_try(struct import *im, const struct slot_event *e, bool *ret_accepted,
               struct import_reasons *reasons) ERR_MUST_USE;

/* The same for the curves that im->day has so far. The reason is added for each unit from..until
 * in that state. */
struct import_day_trial {
    size_t from, until;
    enum unit_state state;
    struct import_reasons *reasons;
};
err import_try_day(struct import *im, const struct import_day_trial *trial,
                   bool *ret_accepted) ERR_MUST_USE;

void import_reason(struct import_reasons *list, struct bytes clause, struct bytes text,
                   int64_t start_s);

#endif
