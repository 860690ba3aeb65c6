#include "ledger/state/settings.h"

#include <stdio.h>

#include "base/cursor.h"
#include "base/require.h"
#include "ledger/state/state.h"
#include "ledger/tables/range.h"

#define SETTING_PREFIX "setting/" /* of FAMILY_META */

enum { SETTING_VERSION = 1, SETTING_NAME_MAX = 40 };

enum form { NUMBER, NUMBER_OR_ZERO, TRUTH, RULE, ZONE };

static const struct {
    const char *name;
    enum form form;
    uint64_t least, most; /* of a number */
    const char *is;
} FORMS[SETTINGS_COUNT] = {
    [SETTING_BODY_BYTES_MAX] = {"body_bytes_max", NUMBER, 2 * ARGS_BYTES_MAX, BODY_BYTES_MAX,
                                "bytes of a request"},
    [SETTING_EVENTS_MAX] = {"events_max", NUMBER, 1, EVENTS_MAX, "events of a request"},
    [SETTING_REQUEST_STEPS_MAX] = {"request_steps_max", NUMBER, DEPLOY_STEPS, REQUEST_STEPS_MAX,
                                   "steps that a request may take"},
    [SETTING_REQUEST_EFFECTS_MAX] = {"request_effects_max", NUMBER, 1, REQUEST_EFFECTS_MAX,
                                     "effects that a request may have"},
    [SETTING_REQUEST_BYTES_MAX] = {"request_bytes_max", NUMBER, 1, REQUEST_BYTES_MAX,
                                   "bytes that the effects of a request may take"},
    [SETTING_HEAD_INTERVAL_MS] = {"head_interval_ms", NUMBER, HEAD_INTERVAL_MS_MIN,
                                  HEAD_INTERVAL_MS_MAX,
                                  "milliseconds between signed heads: how long a receipt takes"},
    [SETTING_PUBLIC_READING] = {"public_reading", TRUTH, 0, 1,
                                "whether anybody may read the tree of records"},
    [SETTING_CLOSED_BOOKS] = {"closed_books", TRUTH, 0, 1,
                              "whether clients see only what concerns their institution's parties"},
    [SETTING_ZONE] = {"zone", ZONE, 0, 0, "whose days count for requests without a date"},
    [SETTING_AGREE_CONTRACT_DEPLOY] = {"agree_contract_deploy", RULE, 0, 0,
                                       "who has to agree to a contract"},
    [SETTING_AGREE_INSTITUTION_ADD] = {"agree_institution_add", RULE, 0, 0,
                                       "who has to agree when an institution joins"},
    [SETTING_AGREE_INSTITUTION_REMOVE] = {"agree_institution_remove", RULE, 0, 0,
                                          "who has to agree when an institution is removed"},
    [SETTING_AGREE_NODE_ADD] = {"agree_node_add", RULE, 0, 0,
                                "who has to agree to a new node, or to its vote"},
    [SETTING_AGREE_NODE_REPLACE] = {"agree_node_replace", RULE, 0, 0,
                                    "who has to agree when a node is replaced or updated"},
    [SETTING_AGREE_NODE_REMOVE] = {"agree_node_remove", RULE, 0, 0,
                                   "who has to agree when a node is removed, or loses its vote"},
    [SETTING_AGREE_MEASURE_ADD] = {"agree_measure_add", RULE, 0, 0,
                                   "who has to agree to another measure"},
    [SETTING_AGREE_SETTING_CHANGE] = {"agree_setting_change", RULE, 0, 0,
                                      "who has to agree to another setting"},
    [SETTING_STRICT_READS] = {"strict_reads", TRUTH, 0, 1,
                              "whether a credential reads only as the parties that it was given"},
    [SETTING_HISTORY_DAYS] = {"history_days", NUMBER_OR_ZERO, HISTORY_DAYS_MIN, HISTORY_DAYS_MAX,
                              "days after which a vote may prune history; 0: never"},
};

static const char *const RULES[] = {
    [THRESHOLD_MAJORITY] = "majority",
    [THRESHOLD_TWO_THIRDS] = "two_thirds",
    [THRESHOLD_ALL_BUT_CONCERNED] = "all_but_concerned",
};
enum { RULES_COUNT = sizeof(RULES) / sizeof(RULES[0]) };

/* SETTINGS_COUNT: no setting says it. */
static enum setting agree_of(enum proposal_kind kind)
{
    switch (kind) {
    case PROPOSAL_CONTRACT_DEPLOY:
        return SETTING_AGREE_CONTRACT_DEPLOY;
    case PROPOSAL_INSTITUTION_ADD:
        return SETTING_AGREE_INSTITUTION_ADD;
    case PROPOSAL_INSTITUTION_REMOVE:
        return SETTING_AGREE_INSTITUTION_REMOVE;
    case PROPOSAL_NODE_ADD:
        return SETTING_AGREE_NODE_ADD;
    case PROPOSAL_NODE_REPLACE:
        return SETTING_AGREE_NODE_REPLACE;
    case PROPOSAL_NODE_REMOVE:
        return SETTING_AGREE_NODE_REMOVE;
    case PROPOSAL_REGISTRY_EXTEND:
        return SETTING_AGREE_MEASURE_ADD;
    case PROPOSAL_LIMITS_CHANGE:
        return SETTING_AGREE_SETTING_CHANGE;
    default:
        return SETTINGS_COUNT;
    }
}

enum proposal_kind setting_kind(enum setting setting)
{
    for (enum proposal_kind kind = PROPOSAL_CONTRACT_DEPLOY; kind <= PROPOSAL_ERASE; kind++) {
        if (setting != SETTINGS_COUNT && agree_of(kind) == setting) {
            return kind;
        }
    }
    return PROPOSAL_LIMITS_CHANGE;
}

enum threshold_rule settings_rule(const struct ledger *l, enum proposal_kind kind)
{
    const enum setting setting = agree_of(kind);
    return setting == SETTINGS_COUNT ? genesis_threshold(l->genesis, kind)
                                     : (enum threshold_rule)l->settings.now[setting].number;
}

/* ---- as stored ---- */

void settings_from_genesis(struct settings *s, const struct genesis *genesis)
{
    const struct genesis_limits *limits = &genesis->limits;
    *s = (struct settings){.now = {
                               [SETTING_BODY_BYTES_MAX] = {limits->body_bytes_max, 0},
                               [SETTING_EVENTS_MAX] = {limits->events_max, 0},
                               [SETTING_REQUEST_STEPS_MAX] = {limits->request_steps_max, 0},
                               [SETTING_REQUEST_EFFECTS_MAX] = {limits->request_effects_max, 0},
                               [SETTING_REQUEST_BYTES_MAX] = {limits->request_bytes_max, 0},
                               [SETTING_HEAD_INTERVAL_MS] = {genesis->head_interval_ms, 0},
                               [SETTING_PUBLIC_READING] = {genesis->public_reading, 0},
                               [SETTING_CLOSED_BOOKS] = {genesis->level >= LEVEL_2, 0},
                               [SETTING_STRICT_READS] = {genesis->strict_reads, 0},
                           }};
    for (enum proposal_kind kind = PROPOSAL_CONTRACT_DEPLOY; kind <= PROPOSAL_ERASE; kind++) {
        if (agree_of(kind) != SETTINGS_COUNT) {
            s->now[agree_of(kind)].number = genesis_threshold(genesis, kind);
        }
    }
    memcpy(s->next, s->now, sizeof(s->next));
}

static bool entry_read(struct ledger *l, struct bytes key, struct bytes value)
{
    const size_t prefix = sizeof(SETTING_PREFIX) - 1;
    const enum setting setting = setting_find(bytes_of(key.data + prefix, key.size - prefix));
    struct cursor c = cursor_of(value);
    const uint8_t version = cursor_u8(&c);
    const uint64_t height = cursor_u64(&c);
    const uint64_t number = cursor_u64(&c);
    if (!cursor_done(&c) || version != SETTING_VERSION || setting == SETTINGS_COUNT) {
        return false;
    }
    l->settings.now[setting] = l->settings.next[setting] = (struct setting_value){number, height};
    return true;
}

err settings_load(struct ledger *l, struct errtext *reterr)
{
    require(l != NULL);
    struct kv_iter *it =
        range_open(l->kv, FAMILY_META, bytes_text(SETTING_PREFIX), bytes_of(NULL, 0));
    struct bytes key;
    struct bytes value;
    bool sound = true;
    while (sound && kv_iter_next(it, &key, &value)) {
        sound = entry_read(l, key, value);
    }
    TRY(kv_iter_close(it, reterr));
    return sound ? err_ok() : err_fail(reterr, ERR_CORRUPT, "a stored setting does not decode");
}

void setting_put(struct ledger *l, enum setting setting, uint64_t value)
{
    require(setting < SETTINGS_COUNT && setting != SETTING_ZONE);
    buf_clear(&l->key);
    buf_put_text(&l->key, SETTING_PREFIX);
    buf_put_text(&l->key, FORMS[setting].name);
    buf_clear(&l->value);
    buf_put_u8(&l->value, SETTING_VERSION);
    buf_put_u64(&l->value, l->apply.head.height);
    buf_put_u64(&l->value, value);
    kv_batch_put(l->batch, l->kv, FAMILY_META, buf_bytes(&l->key), buf_bytes(&l->value));
    l->settings.next[setting] = (struct setting_value){value, l->apply.head.height};
    l->settings.changed = true;
}

bool settings_publish(struct settings *s)
{
    const bool changed = s->changed;
    memcpy(s->now, s->next, sizeof(s->now));
    s->changed = false;
    return changed;
}

/* ---- as people write them ---- */

const char *setting_name(enum setting setting)
{
    require(setting < SETTINGS_COUNT);
    return FORMS[setting].name;
}

enum setting setting_find(struct bytes name)
{
    enum setting i = 0;
    while (i < SETTINGS_COUNT && !bytes_equal(name, bytes_text(FORMS[i].name))) {
        i++;
    }
    return i;
}

/* Decimal digits, at most 18. */
static bool number_read(struct bytes text, uint64_t *ret)
{
    *ret = 0;
    for (size_t i = 0; i < text.size && i < 18; i++) {
        if (text.data[i] < '0' || text.data[i] > '9') {
            return false;
        }
        *ret = *ret * 10 + (uint64_t)(text.data[i] - '0');
    }
    return text.size > 0 && text.size <= 18;
}

err setting_read(enum setting setting, struct bytes text, uint64_t *ret, struct errtext *reterr)
{
    const char *name = FORMS[setting].name;
    switch (FORMS[setting].form) {
    case NUMBER:
        return number_read(text, ret) && *ret >= FORMS[setting].least && *ret <= FORMS[setting].most
                   ? err_ok()
                   : err_fail(reterr, ERR_INVALID, "%s: a number from %llu to %llu is expected",
                              name, (unsigned long long)FORMS[setting].least,
                              (unsigned long long)FORMS[setting].most);
    case NUMBER_OR_ZERO:
        return number_read(text, ret) &&
                       (*ret == 0 || (*ret >= FORMS[setting].least && *ret <= FORMS[setting].most))
                   ? err_ok()
                   : err_fail(reterr, ERR_INVALID,
                              "%s: 0 or a number from %llu to %llu is expected", name,
                              (unsigned long long)FORMS[setting].least,
                              (unsigned long long)FORMS[setting].most);
    case TRUTH:
        *ret = bytes_equal(text, bytes_text("true"));
        return *ret != 0 || bytes_equal(text, bytes_text("false"))
                   ? err_ok()
                   : err_fail(reterr, ERR_INVALID, "%s: true or false is expected", name);
    case ZONE:
        require(false); /* ledger/state/days.h has it */
        break;
    case RULE:
        for (*ret = THRESHOLD_MAJORITY; *ret < RULES_COUNT; (*ret)++) {
            if (bytes_equal(text, bytes_text(RULES[*ret]))) {
                return err_ok();
            }
        }
        break;
    }
    return err_fail(reterr, ERR_INVALID, "%s: %s, %s or %s is expected", name,
                    RULES[THRESHOLD_MAJORITY], RULES[THRESHOLD_TWO_THIRDS],
                    RULES[THRESHOLD_ALL_BUT_CONCERNED]);
}

const char *setting_text(const struct ledger *l, enum setting setting, struct arena *a)
{
    const uint64_t value = l->settings.now[setting].number;
    switch (FORMS[setting].form) {
    case NUMBER:
    case NUMBER_OR_ZERO:
        return arena_printf(a, "%llu", (unsigned long long)value);
    case TRUTH:
        return value != 0 ? "true" : "false";
    case RULE:
        return RULES[value];
    case ZONE:
        break;
    }
    return arena_text(a, ledger_zone(l));
}

bool ledger_closed_books(const struct ledger *l)
{
    require(l != NULL);
    return l->settings.now[SETTING_CLOSED_BOOKS].number != 0;
}

bool ledger_strict_reads(const struct ledger *l)
{
    require(l != NULL);
    return l->settings.now[SETTING_STRICT_READS].number != 0;
}

size_t ledger_settings_count(const struct ledger *l)
{
    if (ledger_level(l) < LEVEL_3) {
        return SETTING_STRICT_READS;
    }
    return ledger_level(l) < LEVEL_4 ? SETTING_HISTORY_DAYS : SETTINGS_COUNT;
}

const struct ledger_setting *ledger_settings(const struct ledger *l, struct arena *a)
{
    require(l != NULL);
    struct ledger_setting *list = arena_new(a, SETTINGS_COUNT, sizeof(*list));
    for (enum setting i = 0; i < SETTINGS_COUNT; i++) {
        list[i] = (struct ledger_setting){
            .name = bytes_text(FORMS[i].name),
            .value = bytes_text(setting_text(l, i, a)),
            .height = i == SETTING_ZONE ? days_zone(&l->days, next_height(l))->height
                                        : l->settings.now[i].height,
            .is = FORMS[i].is,
        };
    }
    return list;
}
