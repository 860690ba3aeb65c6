/* One action of the reserved contract `ledger` while it is decided; for govern*.c alone. */
#ifndef LEDGER_GOVERN_DEED_H
#define LEDGER_GOVERN_DEED_H

#include "ledger/governance/govern_forms.h"
#include "ledger/state/govern.h"
#include "ledger/state/state.h"

enum { EFFECTS_BYTES_MAX = 32 << 10 }; /* NODES_MAX rows of some KiB, for a recovery */

struct timer;

struct deed {
    struct ledger *l;
    const struct request *request; /* NULL: a timer, or nobody asks for it yet */
    const uint8_t *salt;           /* of that request, or of the one that led to the timer */
    bool trial; /* of what institutions decide together: it is only judged, and nothing made */
    bool early; /* that trial precedes other proposals, which may deploy what it needs */
    enum govern_action action;
    struct bytes args[ARGS_COUNT]; /* data NULL: not given */
    int64_t numbers[ARGS_COUNT];   /* of those that are numbers or truths */
    uint32_t agreed;               /* institutions that signed with a governance key */
    const char *institution;       /* the one whose officer signs */
    bool governs;                  /* with its governance key */
    const char *clause;            /* NULL: accepted */
    struct errtext why;
    struct buf effects;
};

/* The action of that name, also one that stands in control blocks alone. */
enum govern_action deed_action(struct bytes name);

/* Reads the arguments; false: rejected by clause 0.1. */
bool deed_arguments(struct deed *d, struct bytes args);

/* Ends the decision with a clause and its reason. */
void deed_reject(struct deed *d, const char *clause, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));

/* Adds a remedy to the rejection, from level 3 on: earlier messages are frozen. */
void deed_advise(struct deed *d, const char *remedy);

/* The name of a renamed command for a recorded message: below level 6, the name is frozen. */
static inline const char *deed_command(const struct deed *d, const char *former, const char *name)
{
    return ledger_level(d->l) >= LEVEL_6 ? name : former;
}

/* Reads an action that institutions decide together, and its arguments; false: rejected. */
bool deed_take(struct deed *d, struct bytes action, struct bytes args);

/* Rejects it, or makes its changes. */
void deed_decide(struct deed *d);

/* How many institutions have to agree to it, and the one whose voice does not count (empty: all
 * count). */
struct deed_quorum {
    uint32_t needed;
    struct bytes but;
};
struct deed_quorum deed_quorum(const struct deed *d);

/* Its reason, cut at a whole character. */
struct bytes deed_why(const struct deed *d);

/* Whether a party has or had this Ed25519 key. */
bool deed_key_taken(const struct deed *d, const uint8_t key[32]);

/* From level 3 on, rejects a public key that no private key can belong to. */
bool deed_key_valid(struct deed *d, const uint8_t key[32]);

/* Whether an institution is one of those that decide in this block. */
bool deed_takes_part(const struct ledger *l, const char *institution);

/* govern_contracts.c */
void govern_deploy(struct deed *d);
void govern_policy_set(struct deed *d);

/* govern_brakes.c */
void govern_contract_pause(struct deed *d);
void govern_contract_resume(struct deed *d);
void govern_timer_cancel(struct deed *d);
void govern_brake_due(struct deed *d, const struct timer *timer);

/* govern_parties.c */
void govern_party_add(struct deed *d);
void govern_key_add(struct deed *d);
void govern_key_revoke(struct deed *d);
void govern_party_close(struct deed *d);
void govern_certificate_revoke(struct deed *d);

/* Rejects the argument `party` if a deleted party had that name. */
bool deed_name_available(struct deed *d);

/* govern_key_change.c */
void govern_key_change(struct deed *d);

/* govern_institutions.c */
void govern_authority_add(struct deed *d);
void govern_authority_end(struct deed *d);
void govern_institution_add(struct deed *d);
void govern_institution_remove(struct deed *d);

/* Each head needs the signatures of a majority of institutions, so that many must have a node.
 * `but` leaves, or is without one. */
void govern_heads_check(struct deed *d, struct bytes but, size_t institutions);

/* govern_nodes.c: actions on the node table, and what alone would be wrong with one. */
void govern_node(struct deed *d);
void govern_node_check(struct deed *d);

/* What an action does to the node table. */
enum ledger_node_deed govern_node_deed(enum govern_action action);

/* Of a new node that the arguments describe: what does not depend on the other nodes. */
void govern_node_described(struct deed *d);

/* Makes that node, or removes all there are. */
void govern_node_new(struct deed *d, uint64_t id, enum ledger_wish wish);
void govern_nodes_remove_all(struct deed *d);

/* govern_restore.c */
void govern_keys_restore(struct deed *d);

/* govern_settings.c; and whose threshold counts as well. */
void govern_measure_add(struct deed *d);
void govern_setting_change(struct deed *d);
enum proposal_kind govern_setting_kind(const struct deed *d);

/* Whether it is a setting_change that would let history be pruned sooner than now. */
bool govern_shortens_history(const struct deed *d);

/* govern_prune.c */
void govern_prune(struct deed *d);
void govern_prune_due(struct deed *d);

/* govern_names.c */
void govern_name_assign(struct deed *d);

/* govern_erase.c */
void govern_erase(struct deed *d);
bool govern_erase_counted(struct deed *d); /* against the block's limit; false: rejected */
bool govern_erase_retained(struct deed *d, uint64_t position); /* not pruned; false: rejected */
void govern_erase_request(struct deed *d, uint64_t position);  /* of a record that exists */

/* govern_erase_list.c */
void govern_erase_list(struct deed *d);
void govern_erase_due(struct deed *d, const struct timer *timer);

/* govern_timers.c: they change nothing but the overlay of timers. */
void govern_timer_retry(struct deed *d);
void govern_timer_abandon(struct deed *d);

/* Schedules a timer of the contract `ledger` for the next slice of a long task. */
void govern_schedule_slice(struct deed *d, const char *action, struct bytes args);

/* govern_grants.c */
void govern_read_grant(struct deed *d);

/* govern_recover.c: likewise, of the control block `recover`. */
void govern_recover(struct deed *d);
void govern_recover_check(struct deed *d);

/* govern_proposals.c */
void govern_propose(struct deed *d);
void govern_vote(struct deed *d);
void govern_withdraw(struct deed *d);

/* A date of a proposal has come. */
void govern_proposal_due(struct deed *d, const struct timer *timer);

/* What an event asks for: of a proposal, or of a vote for one, that is what it proposes, which then
 * stands in *event. False: this vote does not bring it about yet. */
bool govern_asks(const struct ledger *l, const struct envelope *e, struct event *event,
                 struct arena *a);

#endif
