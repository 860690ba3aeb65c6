/* The actions of the reserved contract `ledger`, and their arguments. */
#ifndef LEDGER_GOVERNANCE_GOVERN_FORMS_H
#define LEDGER_GOVERNANCE_GOVERN_FORMS_H

#include "rules/rules.h"

enum { GOVERNANCE_VERSION = 1 };

/* The action in the records of its timers. */
#define GOVERNANCE_TIMER_EVENT "proposal_due"

struct deed;

enum govern_action {
    ACTION_NONE,
    ACTION_DEPLOY,
    ACTION_POLICY_SET,
    ACTION_CONTRACT_PAUSE,
    ACTION_CONTRACT_RESUME,
    ACTION_PARTY_ADD,
    ACTION_KEY_ADD,
    ACTION_KEY_REVOKE,
    ACTION_KEY_CHANGE,
    ACTION_PARTY_CLOSE,
    ACTION_NODE_ADD,
    ACTION_NODE_PROMOTE,
    ACTION_NODE_DEMOTE,
    ACTION_NODE_REMOVE,
    ACTION_NODE_REPLACE,
    ACTION_NODE_UPDATE,
    ACTION_CERTIFICATE_REVOKE,
    ACTION_AUTHORITY_ADD,
    ACTION_AUTHORITY_END,
    ACTION_INSTITUTION_ADD,
    ACTION_INSTITUTION_REMOVE,
    ACTION_SETTING_CHANGE,
    ACTION_MEASURE_ADD,
    ACTION_SIGHT_GRANT,
    ACTION_NAME_ASSIGN,
    ACTION_ERASE,
    ACTION_ERASE_LIST,
    ACTION_PRUNE,
    ACTION_TIMER_RETRY,
    ACTION_TIMER_ABANDON,
    ACTION_TIMER_CANCEL,
    ACTION_KEYS_RESTORE,
    ACTION_LEVEL_RAISE,
    ACTION_RECOVER,
    ACTION_PROPOSE,
    ACTION_VOTE,
    ACTION_WITHDRAW,
};

/* All arguments that an action may have; the number is that of the table in govern.c. */
enum govern_arg {
    ARG_TEXT,
    ARG_PARTY,
    ARG_KEY,
    ARG_NODE,
    ARG_INSTITUTION,
    ARG_NAME,
    ARG_VALUE,
    ARG_LINE,
    ARG_PEER,
    ARG_CLIENT,
    ARG_TRANSPORT,
    ARG_TRANSPORT_NEXT,
    ARG_HEAD,
    ARG_HEAD_NEXT,
    ARG_CERTIFICATE, /* its hash */
    ARG_AUTHORITY,   /* a whole one */
    ARG_LEVEL,
    ARG_DRAFT,
    ARG_EPOCH,
    ARG_HEIGHT,
    ARG_BASE,
    ARG_NODES,
    ARG_AUTHORITIES,
    ARG_ACTION,
    ARG_ARGS,
    ARG_CLOSES,
    ARG_FROM,
    ARG_NOTE,
    ARG_PROPOSAL,
    ARG_VOTE,
    ARG_TRIAL,
    ARG_CONTRACT,
    ARG_PLACE,
    ARG_UNTIL,
    ARG_POSITION,
    ARG_POSITIONS,
    ARG_VERSION,
    ARG_POLICY,
    ARG_PURPOSE,
    ARG_LABEL,
    ARG_EXPIRES,
    ARG_REVOKE,
    ARG_TIME,
    ARG_GRACE,
    ARG_EVENT,
    ARG_AFTER,
    ARG_DIGEST,
    ARGS_COUNT,
};

/* Who must sign. */
enum authority {
    BY_MAJORITY,
    BY_OFFICER,
    BY_PARTY,         /* the party on whose behalf the request is made */
    BY_INSTITUTION,   /* a governance key of the institution concerned */
    BY_VOTE,          /* a majority, and only through a proposal */
    BY_CONTROL_BLOCK, /* a majority, and only in a control block */
};

/* The definition of an action. Below its feature level the action is unknown. `decide` either
 * rejects the action or makes its changes; for a majority's action, it makes none in a dry run. */
struct action_form {
    const char *name;
    enum govern_action action;
    enum authority authority;
    uint32_t level;
    void (*decide)(struct deed *d);
    uint64_t needed, optional; /* arguments */
};

struct argument_form {
    const char *name;
    enum rules_arg_kind kind;
    size_t size; /* 0: any */
};

/* Return the tables by which all actions are parsed. */
const struct action_form *deed_action_forms(size_t *ret_count);
const struct argument_form *deed_argument_form(enum govern_arg arg);

/* Whether a proposal can ask for the action, once the action exists. */
bool deed_is_voted_on(const struct action_form *form, uint32_t level);

/* The arguments that an action takes at a feature level, as a bit set. */
uint64_t deed_action_arguments(const struct action_form *form, uint32_t level);

#endif
