#include "ledger/state/govern.h"

#include <stdio.h>

#include "base/require.h"
#include "base/utf8.h"
#include "crypto/public_key.h"
#include "ledger/governance/govern_deed.h"
#include "ledger/state/level.h"
#include "ledger/state/outcome.h"
#include "ledger/state/settings.h"
#include "ledger/state/timers.h"

#define ARG(name) (UINT64_C(1) << ARG_##name)
#define ARGS_NEW_NODE (ARG(NAME) | ARG(PEER) | ARG(CLIENT) | ARG(TRANSPORT) | ARG(HEAD))
#define ARGS_KEY_ATTRIBUTES (ARG(PURPOSE) | ARG(LABEL) | ARG(EXPIRES))

static void raise(struct deed *d);

static const struct action_form ACTIONS[] = {
    {"contract_deploy", ACTION_DEPLOY, BY_MAJORITY, LEVEL_1, govern_deploy, ARG(TEXT), ARG(POLICY)},
    {"policy_set", ACTION_POLICY_SET, BY_MAJORITY, LEVEL_3, govern_policy_set,
     ARG(CONTRACT) | ARG(VERSION) | ARG(POLICY), 0},
    {"contract_pause", ACTION_CONTRACT_PAUSE, BY_MAJORITY, LEVEL_5, govern_contract_pause,
     ARG(CONTRACT), 0},
    {"contract_resume", ACTION_CONTRACT_RESUME, BY_MAJORITY, LEVEL_5, govern_contract_resume,
     ARG(CONTRACT), ARG(GRACE)},
    {"party_add", ACTION_PARTY_ADD, BY_OFFICER, LEVEL_1, govern_party_add, ARG(PARTY) | ARG(KEY),
     ARGS_KEY_ATTRIBUTES},
    {"key_add", ACTION_KEY_ADD, BY_OFFICER, LEVEL_1, govern_key_add, ARG(PARTY) | ARG(KEY),
     ARGS_KEY_ATTRIBUTES},
    {"key_revoke", ACTION_KEY_REVOKE, BY_OFFICER, LEVEL_1, govern_key_revoke, ARG(PARTY) | ARG(KEY),
     0},
    {"key_change", ACTION_KEY_CHANGE, BY_PARTY, LEVEL_4, govern_key_change, 0,
     ARG(KEY) | ARGS_KEY_ATTRIBUTES | ARG(REVOKE)},
    {"party_close", ACTION_PARTY_CLOSE, BY_OFFICER, LEVEL_4, govern_party_close, ARG(PARTY), 0},
    {"certificate_revoke", ACTION_CERTIFICATE_REVOKE, BY_OFFICER, LEVEL_2,
     govern_certificate_revoke, ARG(CERTIFICATE), 0},
    {"authority_add", ACTION_AUTHORITY_ADD, BY_INSTITUTION, LEVEL_2, govern_authority_add,
     ARG(AUTHORITY), 0},
    {"authority_end", ACTION_AUTHORITY_END, BY_INSTITUTION, LEVEL_2, govern_authority_end,
     ARG(AUTHORITY), 0},
    {"institution_add", ACTION_INSTITUTION_ADD, BY_MAJORITY, LEVEL_2, govern_institution_add,
     ARG(INSTITUTION) | ARG(AUTHORITY) | ARG(KEY), 0},
    {"institution_remove", ACTION_INSTITUTION_REMOVE, BY_MAJORITY, LEVEL_2,
     govern_institution_remove, ARG(INSTITUTION), 0},
    {"node_add", ACTION_NODE_ADD, BY_MAJORITY, LEVEL_1, govern_node,
     ARG(INSTITUTION) | ARGS_NEW_NODE, 0},
    {"node_promote", ACTION_NODE_PROMOTE, BY_MAJORITY, LEVEL_1, govern_node, ARG(NODE), 0},
    {"node_demote", ACTION_NODE_DEMOTE, BY_MAJORITY, LEVEL_1, govern_node, ARG(NODE), 0},
    {"node_remove", ACTION_NODE_REMOVE, BY_MAJORITY, LEVEL_1, govern_node, ARG(NODE), 0},
    {"node_replace", ACTION_NODE_REPLACE, BY_MAJORITY, LEVEL_1, govern_node,
     ARG(NODE) | ARGS_NEW_NODE, 0},
    {"node_update", ACTION_NODE_UPDATE, BY_MAJORITY, LEVEL_1, govern_node, ARG(NODE),
     ARG(PEER) | ARG(CLIENT) | ARG(TRANSPORT_NEXT) | ARG(HEAD_NEXT)},
    {"setting_change", ACTION_SETTING_CHANGE, BY_MAJORITY, LEVEL_2, govern_setting_change,
     ARG(NAME) | ARG(VALUE), 0},
    {"measure_add", ACTION_MEASURE_ADD, BY_MAJORITY, LEVEL_2, govern_measure_add, ARG(LINE), 0},
    {"name_assign", ACTION_NAME_ASSIGN, BY_MAJORITY, LEVEL_2, govern_name_assign,
     ARG(PARTY) | ARG(INSTITUTION), 0},
    {"sight_grant", ACTION_SIGHT_GRANT, BY_MAJORITY, LEVEL_2, govern_read_grant,
     ARG(PARTY) | ARG(CONTRACT) | ARG(PLACE) | ARG(UNTIL), 0},
    {"erase", ACTION_ERASE, BY_MAJORITY, LEVEL_2, govern_erase, ARG(POSITION), 0},
    {"erase_list", ACTION_ERASE_LIST, BY_MAJORITY, LEVEL_3, govern_erase_list, ARG(POSITIONS), 0},
    {"prune", ACTION_PRUNE, BY_VOTE, LEVEL_4, govern_prune, ARG(HEIGHT) | ARG(POSITION) | ARG(TIME),
     0},
    {"timer_retry", ACTION_TIMER_RETRY, BY_OFFICER, LEVEL_2, govern_timer_retry,
     ARG(CONTRACT) | ARG(POSITION), 0},
    {"timer_abandon", ACTION_TIMER_ABANDON, BY_MAJORITY, LEVEL_2, govern_timer_abandon,
     ARG(CONTRACT) | ARG(POSITION), 0},
    {"timer_cancel", ACTION_TIMER_CANCEL, BY_MAJORITY, LEVEL_5, govern_timer_cancel, ARG(CONTRACT),
     ARG(EVENT)},
    {"keys_restore", ACTION_KEYS_RESTORE, BY_VOTE, LEVEL_2, govern_keys_restore,
     ARG(INSTITUTION) | ARG(KEY), 0},
    {"level_raise", ACTION_LEVEL_RAISE, BY_CONTROL_BLOCK, LEVEL_1, raise, ARG(LEVEL), ARG(DRAFT)},
    {"recover", ACTION_RECOVER, BY_CONTROL_BLOCK, LEVEL_1, govern_recover,
     ARG(EPOCH) | ARG(HEIGHT) | ARG(BASE) | ARG(NODES), ARG(AUTHORITIES)},
    {"propose", ACTION_PROPOSE, BY_INSTITUTION, LEVEL_2, govern_propose,
     ARG(ACTION) | ARG(ARGS) | ARG(CLOSES), ARG(FROM) | ARG(NOTE) | ARG(TRIAL) | ARG(AFTER)},
    {"vote", ACTION_VOTE, BY_INSTITUTION, LEVEL_2, govern_vote, ARG(PROPOSAL) | ARG(VOTE),
     ARG(DIGEST)},
    {"withdraw", ACTION_WITHDRAW, BY_INSTITUTION, LEVEL_2, govern_withdraw, ARG(PROPOSAL), 0},
};
enum { ACTIONS_COUNT = sizeof(ACTIONS) / sizeof(ACTIONS[0]) };

static const struct argument_form ARGUMENTS[ARGS_COUNT] = {
    [ARG_TEXT] = {"text", RULES_ARG_TEXT, 0},
    [ARG_PARTY] = {"party", RULES_ARG_TEXT, 0},
    [ARG_KEY] = {"key", RULES_ARG_OCTETS, SIGN_PUBLIC_SIZE},
    [ARG_NODE] = {"node", RULES_ARG_INT, 0},
    [ARG_INSTITUTION] = {"institution", RULES_ARG_TEXT, 0},
    [ARG_NAME] = {"name", RULES_ARG_TEXT, 0},
    [ARG_VALUE] = {"value", RULES_ARG_TEXT, 0},
    [ARG_LINE] = {"line", RULES_ARG_TEXT, 0},
    [ARG_PEER] = {"peer", RULES_ARG_TEXT, 0},
    [ARG_CLIENT] = {"client", RULES_ARG_TEXT, 0},
    [ARG_TRANSPORT] = {"transport_key", RULES_ARG_OCTETS, 0},
    [ARG_TRANSPORT_NEXT] = {"next_transport_key", RULES_ARG_OCTETS, 0},
    [ARG_HEAD] = {"head_key", RULES_ARG_OCTETS, SIGN_PUBLIC_SIZE},
    [ARG_HEAD_NEXT] = {"next_head_key", RULES_ARG_OCTETS, SIGN_PUBLIC_SIZE},
    [ARG_CERTIFICATE] = {"certificate", RULES_ARG_OCTETS, 32},
    [ARG_AUTHORITY] = {"certificate", RULES_ARG_OCTETS, 0},
    [ARG_LEVEL] = {"level", RULES_ARG_INT, 0},
    [ARG_DRAFT] = {"draft", RULES_ARG_BOOL, 0},
    [ARG_EPOCH] = {"epoch", RULES_ARG_INT, 0},
    [ARG_HEIGHT] = {"height", RULES_ARG_INT, 0},
    [ARG_BASE] = {"base", RULES_ARG_OCTETS, 32},
    [ARG_NODES] = {"nodes", RULES_ARG_OCTETS, 0},
    [ARG_AUTHORITIES] = {"authorities", RULES_ARG_OCTETS, 0},
    [ARG_ACTION] = {"action", RULES_ARG_TEXT, 0},
    [ARG_ARGS] = {"args", RULES_ARG_OCTETS, 0},
    [ARG_CLOSES] = {"closes", RULES_ARG_INT, 0},
    [ARG_FROM] = {"from", RULES_ARG_INT, 0},
    [ARG_NOTE] = {"note", RULES_ARG_TEXT, 0},
    [ARG_PROPOSAL] = {"proposal", RULES_ARG_INT, 0},
    [ARG_VOTE] = {"vote", RULES_ARG_TEXT, 0},
    [ARG_TRIAL] = {"trial", RULES_ARG_TEXT, 0},
    [ARG_CONTRACT] = {"contract", RULES_ARG_TEXT, 0},
    [ARG_PLACE] = {"place", RULES_ARG_TEXT, 0},
    [ARG_UNTIL] = {"until", RULES_ARG_TEXT, 0},
    [ARG_POSITION] = {"position", RULES_ARG_INT, 0},
    [ARG_POSITIONS] = {"positions", RULES_ARG_TEXT, 0},
    [ARG_VERSION] = {"version", RULES_ARG_INT, 0},
    [ARG_POLICY] = {"policy", RULES_ARG_TEXT, 0},
    [ARG_PURPOSE] = {"purpose", RULES_ARG_TEXT, 0},
    [ARG_LABEL] = {"label", RULES_ARG_TEXT, 0},
    [ARG_EXPIRES] = {"expires", RULES_ARG_INT, 0},
    [ARG_REVOKE] = {"revoke", RULES_ARG_OCTETS, 0},
    [ARG_TIME] = {"time", RULES_ARG_INT, 0},
    [ARG_GRACE] = {"grace", RULES_ARG_INT, 0},
    [ARG_EVENT] = {"event", RULES_ARG_TEXT, 0},
    [ARG_AFTER] = {"after", RULES_ARG_INT, 0},
    [ARG_DIGEST] = {"digest", RULES_ARG_OCTETS, 32},
};

uint64_t deed_action_arguments(const struct action_form *form, uint32_t level)
{
    const uint64_t later = (level < LEVEL_3 ? ARG(AUTHORITIES) | ARG(POLICY) : 0) |
                           (level < LEVEL_4 ? ARGS_KEY_ATTRIBUTES : 0) |
                           (level < LEVEL_5 ? ARG(AFTER) | ARG(DIGEST) : 0);
    return (form->needed | form->optional) & ~later;
}

bool deed_is_voted_on(const struct action_form *form, uint32_t level)
{
    return form->authority == BY_MAJORITY || form->authority == BY_VOTE ||
           (form->action == ACTION_KEY_REVOKE && level >= LEVEL_3);
}

const struct action_form *deed_action_forms(size_t *ret_count)
{
    *ret_count = ACTIONS_COUNT;
    return ACTIONS;
}

const struct argument_form *deed_argument_form(enum govern_arg arg)
{
    require(arg < ARGS_COUNT);
    return &ARGUMENTS[arg];
}

static const struct action_form *form_of(enum govern_action action)
{
    for (size_t i = 0; i < ACTIONS_COUNT; i++) {
        if (ACTIONS[i].action == action) {
            return &ACTIONS[i];
        }
    }
    return NULL;
}

enum govern_action deed_action(struct bytes name)
{
    for (size_t i = 0; i < ACTIONS_COUNT; i++) {
        if (bytes_equal(name, bytes_text(ACTIONS[i].name))) {
            return ACTIONS[i].action;
        }
    }
    return ACTION_NONE;
}

bool govern_needs_control_block(struct bytes action)
{
    const struct action_form *form = form_of(deed_action(action));
    return form != NULL && form->authority == BY_CONTROL_BLOCK;
}

int64_t govern_cost(struct bytes action)
{
    return deed_action(action) == ACTION_DEPLOY ? DEPLOY_STEPS : 1000;
}

void deed_reject(struct deed *d, const char *clause, const char *fmt, ...)
{
    d->clause = clause;
    va_list args;
    va_start(args, fmt);
    (void)vsnprintf(d->why.text, sizeof(d->why.text), fmt, args);
    va_end(args);
}

void deed_advise(struct deed *d, const char *remedy)
{
    if (ledger_level(d->l) >= LEVEL_3) {
        const size_t size = strlen(d->why.text);
        (void)snprintf(d->why.text + size, sizeof(d->why.text) - size, "; %s", remedy);
    }
}

/* ---- arguments ---- */

enum rules_arg_kind govern_arg_kind(struct bytes name)
{
    for (unsigned i = 0; i < ARGS_COUNT; i++) {
        if (bytes_equal(name, bytes_text(ARGUMENTS[i].name))) {
            return ARGUMENTS[i].kind;
        }
    }
    return RULES_ARG_NONE;
}

static const char *kind_expected(enum rules_arg_kind kind)
{
    switch (kind) {
    case RULES_ARG_TEXT:
        return "string";
    case RULES_ARG_OCTETS:
        return "bytes";
    case RULES_ARG_INT:
        return "int";
    case RULES_ARG_BOOL:
        return "bool";
    case RULES_ARG_NONE:
    case RULES_ARG_DATE:
        break;
    }
    require(false); /* no action takes another kind */
    return "?";
}

/* Reads one argument into the deed; false if its name or kind is not what the action takes. */
static bool argument_take(struct deed *d, const struct action_form *form,
                          const struct rules_arg *arg)
{
    int size = (int)(arg->name.size < 64 ? arg->name.size : 64);
    const uint64_t declared =
        deed_action_arguments(form, d->l == NULL ? LEVEL_1 : ledger_level(d->l));
    for (unsigned i = 0; i < ARGS_COUNT; i++) {
        if (!bytes_equal(arg->name, bytes_text(ARGUMENTS[i].name)) ||
            (declared & (UINT64_C(1) << i)) == 0) {
            continue;
        }
        if (d->args[i].data != NULL) {
            deed_reject(d, "0.1", "args.%s: given twice", ARGUMENTS[i].name);
            return false;
        }
        if (arg->kind != ARGUMENTS[i].kind) {
            deed_reject(d, "0.1", "args.%s: %s expected", ARGUMENTS[i].name,
                        kind_expected(ARGUMENTS[i].kind));
            return false;
        }
        if (ARGUMENTS[i].size != 0 && arg->bytes.size != ARGUMENTS[i].size) {
            deed_reject(d, "0.1", "args.%s: %zu bytes expected", ARGUMENTS[i].name,
                        ARGUMENTS[i].size);
            return false;
        }
        d->args[i] = arg->bytes.data == NULL ? bytes_of("", 0) : arg->bytes;
        d->numbers[i] = arg->kind == RULES_ARG_BOOL ? arg->truth : arg->number;
        return true;
    }
    deed_reject(d, "0.1", "args.%.*s: not declared", size, (const char *)arg->name.data);
    return false;
}

bool deed_arguments(struct deed *d, struct bytes args)
{
    const struct action_form *form = form_of(d->action);
    size_t at = 0;
    require(form != NULL);
    for (;;) {
        struct rules_arg arg;
        bool more = false;
        if (failed(rules_args_next(args, &at, &arg, &more))) {
            deed_reject(d, "0.1", "args: not an Args message");
            return false;
        }
        if (!more) {
            break;
        }
        if (!argument_take(d, form, &arg)) {
            return false;
        }
    }
    for (unsigned i = 0; i < ARGS_COUNT; i++) {
        if ((form->needed & (UINT64_C(1) << i)) != 0 && d->args[i].data == NULL) {
            deed_reject(d, "0.1", "args.%s: missing", ARGUMENTS[i].name);
            return false;
        }
    }
    return true;
}

bool deed_key_taken(const struct deed *d, const uint8_t key[32])
{
    uint8_t id[32];
    const struct ledger_key *found = NULL;
    sign_key_id(key, id);
    return parties_find_key(&d->l->parties, id, &found) != NULL;
}

bool deed_key_valid(struct deed *d, const uint8_t key[32])
{
    if (ledger_level(d->l) >= LEVEL_3 && !public_key_valid(key)) {
        deed_reject(d, "3.6", "not a valid Ed25519 public key; copy the .pub file again");
        return false;
    }
    return true;
}

/* ---- signers ---- */

bool deed_takes_part(const struct ledger *l, const char *institution)
{
    size_t count = 0;
    const struct ledger_institution *all = ledger_institutions(l, &count);
    for (size_t i = 0; i < count; i++) {
        if (bytes_equal(all[i].name, bytes_text(institution))) {
            return true;
        }
    }
    return false;
}

/* Institutions that signed with a governance key. Each has one party for all its keys, and no party
 * signs twice, so counting signers counts institutions. */
static uint32_t governance_signers(const struct ledger *l, const struct request *request)
{
    uint32_t count = 0;
    for (size_t i = 0; i < request->signer_count; i++) {
        const struct party *party = request->parties[i];
        count += party->kind == PARTY_GOVERNANCE && deed_takes_part(l, party->institution);
    }
    return count;
}

/* Whose threshold counts for an action. */
static enum threshold_rule rule_of(const struct deed *d)
{
    switch (d->action) {
    case ACTION_DEPLOY:
    case ACTION_POLICY_SET:
        return settings_rule(d->l, PROPOSAL_CONTRACT_DEPLOY);
    case ACTION_INSTITUTION_ADD:
        return settings_rule(d->l, PROPOSAL_INSTITUTION_ADD);
    case ACTION_INSTITUTION_REMOVE:
        return settings_rule(d->l, PROPOSAL_INSTITUTION_REMOVE);
    case ACTION_NODE_ADD:
    case ACTION_NODE_PROMOTE:
        return settings_rule(d->l, PROPOSAL_NODE_ADD);
    case ACTION_NODE_REPLACE:
    case ACTION_NODE_UPDATE:
        return settings_rule(d->l, PROPOSAL_NODE_REPLACE);
    case ACTION_NODE_DEMOTE:
    case ACTION_NODE_REMOVE:
        return settings_rule(d->l, PROPOSAL_NODE_REMOVE);
    case ACTION_MEASURE_ADD:
        return settings_rule(d->l, PROPOSAL_REGISTRY_EXTEND);
    case ACTION_SETTING_CHANGE:
        return settings_rule(d->l, PROPOSAL_LIMITS_CHANGE);
    default:
        return THRESHOLD_MAJORITY;
    }
}

/* Whom an action is about. */
static struct bytes concerned(const struct deed *d)
{
    const int64_t node = d->numbers[ARG_NODE];
    const struct node_row *row = node <= 0 ? NULL : nodes_find(&d->l->nodes, (uint64_t)node);
    return row == NULL ? d->args[ARG_INSTITUTION] : bytes_text(row->institution);
}

struct deed_quorum deed_quorum(const struct deed *d)
{
    size_t members = 0;
    const bool by_kind = level_at_least(d->l, next_height(d->l), LEVEL_2);
    const enum threshold_rule rule = by_kind ? rule_of(d) : THRESHOLD_MAJORITY;
    (void)ledger_institutions(d->l, &members);
    uint32_t needed = threshold_count(rule, (uint32_t)members);
    if (d->action == ACTION_SETTING_CHANGE) {
        /* A threshold is lowered by no fewer than it asks for. */
        const uint32_t own =
            threshold_count(settings_rule(d->l, govern_setting_kind(d)), (uint32_t)members);
        needed = own > needed ? own : needed;
    }
    return (struct deed_quorum){
        .needed = needed,
        .but = rule == THRESHOLD_ALL_BUT_CONCERNED ? concerned(d) : bytes_of(NULL, 0),
    };
}

static bool majority_authorised(struct deed *d)
{
    const struct deed_quorum q = deed_quorum(d);
    for (size_t i = 0; i < d->request->signer_count && q.but.size > 0; i++) {
        const struct party *party = d->request->parties[i];
        if (party->kind == PARTY_GOVERNANCE && bytes_equal(bytes_text(party->institution), q.but)) {
            d->agreed--;
        }
    }
    if (d->agreed < q.needed) {
        deed_reject(d, "0.2", "signed by governance keys of %u institutions; %u are needed",
                    d->agreed, q.needed);
        return false;
    }
    return true;
}

/* The institution whose officer (or governance key) signed on_behalf. */
static bool officer_authorised(struct deed *d)
{
    for (size_t i = 0; i < d->request->signer_count; i++) {
        const struct party *party = d->request->parties[i];
        if (party->kind != PARTY_PLAIN &&
            bytes_equal(d->request->signers[i], d->request->envelope->body.on_behalf)) {
            d->institution = party->institution;
            d->governs = party->kind == PARTY_GOVERNANCE;
            if (!deed_takes_part(d->l, d->institution)) {
                deed_reject(d, "0.2", "%s has left the ledger", d->institution);
            }
            return d->clause == NULL;
        }
    }
    deed_reject(d, "0.2",
                "on_behalf must be an officer or governance key: ledger.INSTITUTION.NAME");
    return false;
}

static bool institution_authorised(struct deed *d)
{
    if (officer_authorised(d) && !d->governs) {
        deed_reject(d, "3.5", "a governance key of %s has to sign that", d->institution);
    }
    return d->clause == NULL;
}

static bool authorised(struct deed *d, enum authority by)
{
    switch (by) {
    case BY_OFFICER:
        return officer_authorised(d);
    case BY_PARTY:
        return true; /* on_behalf signs every request */
    case BY_INSTITUTION:
        return institution_authorised(d);
    case BY_VOTE:
        deed_reject(d, "20.1",
                    "institutions vote on that, so that the one concerned can object: `concordat "
                    "propose`");
        return false;
    case BY_MAJORITY:
    case BY_CONTROL_BLOCK:
        break;
    }
    return majority_authorised(d);
}

/* ---- decisions ---- */

static void raise_check(struct deed *d)
{
    const char *obstacle = level_obstacle(d->l, d->numbers[ARG_LEVEL]);
    if (obstacle != NULL) {
        deed_reject(d, "7.1", "level %lld: %s", (long long)d->numbers[ARG_LEVEL], obstacle);
    }
}

/* ["level_raise","11",0,2,true] */
static void raise(struct deed *d)
{
    const int64_t level = d->numbers[ARG_LEVEL];
    raise_check(d);
    if (d->clause != NULL) {
        return;
    }
    level_raise(d->l, (uint32_t)level, d->numbers[ARG_DRAFT] != 0);
    buf_printf(&d->effects, "[[\"level_raise\",\"11\",0,%lld,%s]]", (long long)level,
               d->numbers[ARG_DRAFT] != 0 ? "true" : "false");
}

/* Arguments, signers and date. */
static void event_check(struct deed *d, const struct event *event, bool is_control)
{
    const struct action_form *form = form_of(d->action);
    if (form == NULL || (form->authority == BY_CONTROL_BLOCK) != is_control ||
        !level_at_least(d->l, d->l->apply.head.height, form->level)) {
        deed_reject(d, "0.1", "event: '%.*s' is not declared", (int)event->action.size,
                    (const char *)event->action.data);
        return;
    }
    if (!deed_arguments(d, event->args)) {
        return;
    }
    if (!authorised(d, form->authority)) {
        return;
    }
    if (event->has_legal_date && event->legal_date != d->l->apply.day) {
        char day[11];
        rules_day_print(d->l->apply.day, day);
        deed_reject(d, "0.3", "the legal date is %s", day);
    }
}

err govern_would_accept(const struct ledger *l, const struct request *request,
                        struct errtext *reterr)
{
    require(l != NULL);
    require(request->governance);
    const struct event *event = &request->envelope->body.events[0];
    struct deed d = {.l = (struct ledger *)(uintptr_t)l, /* nothing is made */
                     .request = request,
                     .agreed = governance_signers(l, request),
                     .action = deed_action(event->action)};
    event_check(&d, event, true);
    if (d.clause == NULL) {
        (d.action == ACTION_RECOVER ? govern_recover_check : raise_check)(&d);
    }
    return d.clause == NULL
               ? err_ok()
               : err_fail(reterr, ERR_DENIED, "clause %s: %.200s", d.clause, d.why.text);
}

bool govern_is_key_change(const struct ledger *l, const struct request *request)
{
    const struct body *body = &request->envelope->body;
    return request->governance && body->event_count == 1 && ledger_level(l) >= LEVEL_4 &&
           deed_action(body->events[0].action) == ACTION_KEY_CHANGE;
}

err govern_try_key_change(const struct ledger *l, const struct request *request,
                          struct errtext *reterr)
{
    require(govern_is_key_change(l, request));
    struct deed d = {.l = (struct ledger *)(uintptr_t)l, /* nothing is made */
                     .request = request,
                     .trial = true,
                     .action = ACTION_KEY_CHANGE};
    if (deed_arguments(&d, request->envelope->body.events[0].args)) {
        deed_decide(&d);
    }
    return d.clause == NULL ? err_ok()
                            : err_fail(reterr, ERR_DENIED, "clause %s: %.*s", d.clause,
                                       (int)deed_why(&d).size, d.why.text);
}

uint32_t govern_raise_asked(const struct event *event, bool *ret_draft)
{
    struct deed d = {.action = deed_action(event->action)};
    bool raises = d.action == ACTION_LEVEL_RAISE && deed_arguments(&d, event->args);
    *ret_draft = raises && d.numbers[ARG_DRAFT] != 0;
    return raises ? (uint32_t)d.numbers[ARG_LEVEL] : 0;
}

/* ---- what institutions decide together ---- */

bool deed_take(struct deed *d, struct bytes action, struct bytes args)
{
    const struct action_form *form = form_of(deed_action(action));
    const int size = (int)(action.size < NAME_BYTES_MAX ? action.size : NAME_BYTES_MAX);
    const char *name = (const char *)action.data;
    if (form == NULL || !level_at_least(d->l, next_height(d->l), form->level)) {
        deed_reject(d, "0.1", "args.action: '%.*s' is not declared", size, name);
    } else if (form->authority == BY_CONTROL_BLOCK) {
        deed_reject(d, "20.1",
                    "'%.*s' needs a block of its own, so institutions sign it in a request that "
                    "goes round",
                    size, name);
    } else if (!deed_is_voted_on(form, ledger_level(d->l))) {
        deed_reject(d, "20.1", "'%.*s' is each institution's own decision: nobody votes on it",
                    size, name);
    } else {
        d->action = form->action;
        return deed_arguments(d, args);
    }
    return false;
}

void deed_decide(struct deed *d)
{
    form_of(d->action)->decide(d);
}

/* ---- outcomes ---- */

struct bytes deed_why(const struct deed *d)
{
    struct bytes b = bytes_text(d->why.text);
    while (b.size > 0 && !utf8_valid(b)) {
        b.size--;
    }
    return b;
}

static void outcome_of(struct deed *d, struct bytes event, struct arena *a, struct rules_out *ret)
{
    require(!d->effects.overflow);
    struct outcome_form form = {
        .event = event,
        .version = GOVERNANCE_VERSION,
        .now_ns = d->l->apply.head.time_ns,
        .has_legal = true,
        .legal = d->l->apply.day,
        .clause = d->clause,
        .why = deed_why(d),
    };
    if (d->clause == NULL) {
        form.effects = arena_copy(a, buf_bytes(&d->effects));
    }
    outcome_make(&form, a, ret);
    buf_done(&d->effects);
}

void govern_apply(struct ledger *l, const struct request *request, const struct event *event,
                  struct arena *a, struct rules_out *ret)
{
    require(l != NULL);
    require(request->governance);
    struct deed d = {.l = l,
                     .request = request,
                     .salt = request->envelope->body.salt,
                     .agreed = governance_signers(l, request),
                     .action = deed_action(event->action)};
    buf_init(&d.effects, EFFECTS_BYTES_MAX);
    event_check(&d, event, l->apply.is_control);
    if (d.clause == NULL) {
        deed_decide(&d);
    }
    outcome_of(&d, event->action, a, ret);
}

static bool is_of_timers(enum govern_action action)
{
    return action == ACTION_TIMER_RETRY || action == ACTION_TIMER_ABANDON;
}

static bool is_brake(enum govern_action action)
{
    return action == ACTION_CONTRACT_PAUSE || action == ACTION_CONTRACT_RESUME ||
           action == ACTION_TIMER_CANCEL;
}

bool govern_has_dry_run(struct bytes action, size_t events)
{
    const enum govern_action a = deed_action(action);
    const bool alone = a == ACTION_DEPLOY || a == ACTION_POLICY_SET || a == ACTION_SETTING_CHANGE ||
                       a == ACTION_MEASURE_ADD || a == ACTION_INSTITUTION_ADD || is_brake(a) ||
                       a == ACTION_INSTITUTION_REMOVE; /* the next would not see what they make */
    return is_of_timers(a) || (alone && events == 1);
}

void govern_try(struct ledger *l, const struct request *request, const struct event *event,
                bool counted, struct rules_out *ret)
{
    require(govern_has_dry_run(event->action, 1));
    struct deed d = {.l = l,
                     .request = request,
                     .agreed = INSTITUTIONS_MAX + 1, /* also if one does not count */
                     .action = deed_action(event->action)};
    d.trial = !is_of_timers(d.action);
    buf_init(&d.effects, EFFECTS_BYTES_MAX);
    event_check(&d, event, false);
    if (d.clause == NULL) {
        deed_decide(&d);
    }
    d.agreed = governance_signers(l, request);
    if (d.clause == NULL && counted && form_of(d.action)->authority == BY_MAJORITY &&
        !majority_authorised(&d)) {
        const struct errtext few = d.why;
        deed_reject(&d, d.clause, "%.200s; with them it would be accepted", few.text);
    }
    outcome_of(&d, event->action, &l->apply.event_arena, ret);
}

void govern_timer(struct ledger *l, const struct timer *timer, struct arena *a,
                  struct rules_out *ret)
{
    require(l != NULL);
    struct deed d = {.l = l, .salt = timer->salt, .action = deed_action(timer->event)};
    buf_init(&d.effects, EFFECTS_BYTES_MAX);
    if (d.action == ACTION_PRUNE) {
        govern_prune_due(&d);
    } else if (is_brake(d.action)) {
        govern_brake_due(&d, timer);
    } else {
        (d.action == ACTION_ERASE ? govern_erase_due : govern_proposal_due)(&d, timer);
    }
    outcome_of(&d, timer->event, a, ret);
}
