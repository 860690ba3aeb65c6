/* The schema of the reserved contract, from the tables by which its actions are decided. */
#include "ledger/query/schema.h"

#include "base/limits.h"
#include "base/require.h"
#include "ledger/governance/govern_forms.h"
#include "ledger/state/contracts.h"

static const char *const TITLES[] = {
    [ACTION_DEPLOY] = "Makes the text of a contract law",
    [ACTION_POLICY_SET] = "Sets the read policy of a deployed contract version",
    [ACTION_CONTRACT_PAUSE] = "Pauses a contract: it accepts no event and fires no timer",
    [ACTION_CONTRACT_RESUME] = "Resumes a paused contract, with a grace period in seconds",
    [ACTION_PARTY_ADD] = "Registers a party with its first Ed25519 key",
    [ACTION_KEY_ADD] = "Gives a party another key",
    [ACTION_KEY_REVOKE] = "Revokes a key of a party",
    [ACTION_KEY_CHANGE] = "Adds a key of the signing party, or revokes some of its keys, or both",
    [ACTION_PARTY_CLOSE] = "Revokes all keys of a party, so that pruning deletes it",
    [ACTION_NODE_ADD] = "Adds a node",
    [ACTION_NODE_PROMOTE] = "Gives a node a vote",
    [ACTION_NODE_DEMOTE] = "Takes a node's vote away",
    [ACTION_NODE_REMOVE] = "Removes a node",
    [ACTION_NODE_REPLACE] = "Puts a new node in the place of another",
    [ACTION_NODE_UPDATE] = "Changes the addresses or keys of a node",
    [ACTION_CERTIFICATE_REVOKE] = "Revokes a client's key or certificate, named by its hash",
    [ACTION_AUTHORITY_ADD] = "Adds a certificate authority of the institution",
    [ACTION_AUTHORITY_END] = "Ends a certificate authority of the institution",
    [ACTION_INSTITUTION_ADD] = "Admits an institution with its first authority and governance key",
    [ACTION_INSTITUTION_REMOVE] = "Lets an institution leave",
    [ACTION_SETTING_CHANGE] = "Changes a setting of the ledger",
    [ACTION_MEASURE_ADD] = "Adds a measure: measure UNIT to NUMBER",
    [ACTION_SIGHT_GRANT] = "Lets a party see rows or accounts of a contract until a day",
    [ACTION_NAME_ASSIGN] = "Assigns a party's name to an institution",
    [ACTION_ERASE] = "Erases what the record at a position says",
    [ACTION_ERASE_LIST] = "Erases the requests at ascending positions, separated by commas",
    [ACTION_PRUNE] = "Deletes the history up to a block, given with its end position and time",
    [ACTION_TIMER_RETRY] = "Fires a refused timer again",
    [ACTION_TIMER_ABANDON] = "Gives a refused timer up",
    [ACTION_TIMER_CANCEL] = "Cancels the waiting timers of a contract, or those of one event",
    [ACTION_KEYS_RESTORE] = "Gives a governance key to an institution that has lost its own",
    [ACTION_LEVEL_RAISE] = "Raises the level of the ledger",
    [ACTION_RECOVER] = "Goes on with new nodes after a majority was lost",
    [ACTION_PROPOSE] =
        "Opens a vote on an action: args is its encoded Args, times are Unix seconds",
    [ACTION_VOTE] = "Votes yes, no or abstain on a proposal",
    [ACTION_WITHDRAW] = "Withdraws a proposal",
};

static enum schema_signed signers_of(enum authority authority)
{
    switch (authority) {
    case BY_OFFICER:
        return SCHEMA_BY_OFFICER;
    case BY_PARTY:
        return SCHEMA_BY_ANYONE;
    case BY_INSTITUTION:
        return SCHEMA_BY_INSTITUTION;
    case BY_VOTE:
        return SCHEMA_BY_VOTE;
    case BY_CONTROL_BLOCK:
        return SCHEMA_BY_CONTROL_BLOCK;
    case BY_MAJORITY:
        break;
    }
    return SCHEMA_BY_MAJORITY;
}

/* Of an argument that has no size of its own. */
static uint32_t bytes_max(enum govern_arg arg, uint32_t level)
{
    if (level >= LEVEL_6 && arg == ARG_TEXT) {
        return CONTRACT_BYTES_MAX;
    }
    return level >= LEVEL_6 && arg == ARG_ARGS ? DEPLOY_ARGS_BYTES_MAX : ARGS_BYTES_MAX;
}

static struct schema_type type_of(enum govern_arg arg, uint32_t level)
{
    const struct argument_form *form = deed_argument_form(arg);
    if (form->kind == RULES_ARG_BOOL || form->kind == RULES_ARG_INT) {
        return (struct schema_type){.kind = form->kind == RULES_ARG_INT ? SCHEMA_INT : SCHEMA_BOOL};
    }
    require(form->kind == RULES_ARG_TEXT || form->kind == RULES_ARG_OCTETS);
    return (struct schema_type){
        .kind = form->kind == RULES_ARG_TEXT ? SCHEMA_STRING : SCHEMA_BYTES,
        .min_bytes = (uint32_t)form->size,
        .max_bytes = form->size == 0 ? bytes_max(arg, level) : (uint32_t)form->size,
    };
}

static struct schema_event event_of(const struct action_form *form, uint32_t level, struct arena *a)
{
    struct schema_field *fields = arena_new(a, ARGS_COUNT, sizeof *fields);
    size_t count = 0;
    for (unsigned i = 0; i < ARGS_COUNT; i++) {
        const struct argument_form *argument = deed_argument_form((enum govern_arg)i);
        const uint64_t bit = UINT64_C(1) << i;
        if ((deed_action_arguments(form, level) & bit) != 0) {
            fields[count++] = (struct schema_field){bytes_text(argument->name),
                                                    type_of((enum govern_arg)i, level),
                                                    (form->needed & bit) == 0};
        }
    }
    require((size_t)form->action < sizeof TITLES / sizeof *TITLES);
    require(TITLES[form->action] != NULL);
    return (struct schema_event){
        .name = bytes_text(form->name),
        .title = bytes_text(TITLES[form->action]),
        .arguments = {fields, count},
        .signers.kind = signers_of(form->authority),
        .legal_date.kind = SCHEMA_DATED_TODAY,
    };
}

void schema_of_governance(uint32_t level, struct arena *a, struct schema_reply *ret)
{
    require(ret != NULL);
    size_t count = 0;
    const struct action_form *forms = deed_action_forms(&count);
    struct schema_event *events = arena_new(a, count, sizeof *events);
    *ret = (struct schema_reply){
        .contract = {.name = bytes_text(GOVERNANCE_CONTRACT),
                     .version = GOVERNANCE_VERSION,
                     .title =
                         bytes_text("Who may sign, which texts are law, which nodes take part")},
        .events = events,
    };
    for (size_t i = 0; i < count; i++) {
        if (forms[i].level <= level) {
            events[ret->event_count++] = event_of(&forms[i], level, a);
        }
    }
}
