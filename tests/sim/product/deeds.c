#include "tests/sim/product/deeds.h"

#include "base/limits.h"
#include "base/require.h"
#include "ledger/state/level.h"
#include "rules/rules.h"
#include "tests/sim/product/signing.h"
#include "tests/sim/product/world.h"

/* ---- nodes ---- */

uint64_t member_number(struct member_deed deed)
{
    require(deed.node < 256 && deed.fresh < 256 && deed.serial < 256 && deed.opener < 16);
    return MEMBER_NUMBERS | (uint64_t)(deed.epoch - 1) << 32 | (uint64_t)deed.opener << 28 |
           (uint64_t)deed.what << 24 | deed.node << 16 | deed.fresh << 8 | deed.serial;
}

struct member_deed member_deed_of(uint64_t number)
{
    require(number >= MEMBER_NUMBERS && number < RAISE_NUMBERS);
    return (struct member_deed){.what = (enum member_what)(number >> 24 & 15),
                                .opener = number >> 28 & 15,
                                .epoch = (uint32_t)(number >> 32 & 0xff) + 1,
                                .node = number >> 16 & 0xff,
                                .fresh = number >> 8 & 0xff,
                                .serial = number & 0xff};
}

/* Within the year that a proposal may be open; a history does not last so long. */
enum { NODES_CLOSE_WEEK = 40 };

const char *member_event(struct member_deed deed, struct bytes change, struct buf *ret_args)
{
    static const char *const DEEDS[] = {"node_add", "node_promote", "node_demote", "node_remove",
                                        "node_replace"};
    if (deed.opener == 0) {
        buf_put_bytes(ret_args, change);
        return DEEDS[deed.what];
    }
    rules_args_put_text(ret_args, "action", bytes_text(DEEDS[deed.what]));
    rules_args_put_octets(ret_args, "args", change);
    rules_args_put_int(ret_args, "closes", council_seconds(NODES_CLOSE_WEEK, 0));
    return "propose";
}

/* ---- the level ---- */

uint64_t raise_number(struct raise_deed deed)
{
    require(deed.level < 256 && deed.serial < 256);
    return RAISE_NUMBERS | (uint64_t)deed.level << 16 | (uint64_t)deed.draft << 9 |
           (uint64_t)deed.enough << 8 | deed.serial;
}

struct raise_deed raise_deed_of(uint64_t number)
{
    require(number >= RAISE_NUMBERS && number < COUNCIL_NUMBERS);
    return (struct raise_deed){.level = number >> 16 & 0xff,
                               .draft = (number >> 9 & 1) != 0,
                               .enough = (number >> 8 & 1) != 0,
                               .serial = number & 0xff};
}

bool raise_is_right(struct raise_deed deed)
{
    const struct ledger_level_facts *facts = ledger_level_facts(deed.level);
    return deed.enough && facts != NULL && (deed.draft || !facts->draft);
}

/* ---- what is decided together ---- */

/* What a number says of a proposal that is about no setting begins here. */
enum {
    SUBJECT_KEYS = 64,
    SUBJECT_JOIN = 192,
    SUBJECT_LEAVE = 200,
    SUBJECT_BRAKE = 208,
    SUBJECTS = 256
};
static_assert((COUNCIL_SETTINGS + 1) * COUNCIL_VALUES <= (int)SUBJECT_KEYS, "settings come before");

static bool is_decision(enum council_what what)
{
    return what == COUNCIL_PROPOSE || what == COUNCIL_CHANGE;
}

static uint32_t subject_of(struct council_deed deed)
{
    const uint32_t key = deed.key.institution * SIM_KEYS + deed.key.number;
    if (deed.what == COUNCIL_KEY_ADD || deed.what == COUNCIL_KEY_REVOKE) {
        return (uint32_t)deed.key.officer << 7 | key;
    }
    if (!is_decision(deed.what)) {
        return deed.proposal;
    }
    return deed.about == ABOUT_KEYS    ? SUBJECT_KEYS + key
           : deed.about == ABOUT_BRAKE ? SUBJECT_BRAKE + deed.brake
           : deed.about == ABOUT_JOIN  ? SUBJECT_JOIN + deed.key.institution
           : deed.about == ABOUT_LEAVE ? SUBJECT_LEAVE + deed.key.institution
                                       : deed.setting * COUNCIL_VALUES + deed.value;
}

static void subject_read(uint32_t subject, struct council_deed *ret)
{
    const bool of_key = ret->what == COUNCIL_KEY_ADD || ret->what == COUNCIL_KEY_REVOKE;
    const uint32_t key = of_key ? subject & 127 : subject - SUBJECT_KEYS;
    if (is_decision(ret->what) && subject >= SUBJECT_BRAKE) {
        ret->about = ABOUT_BRAKE;
        ret->brake = (enum brake_deed)(subject - SUBJECT_BRAKE);
    } else if (!of_key && is_decision(ret->what) && subject >= SUBJECT_JOIN) {
        ret->about = subject >= SUBJECT_LEAVE ? ABOUT_LEAVE : ABOUT_JOIN;
        ret->key.institution = (subject - SUBJECT_JOIN) % SIM_INSTITUTIONS_MAX;
    } else if (of_key || (is_decision(ret->what) && subject >= SUBJECT_KEYS)) {
        ret->about = ABOUT_KEYS;
        ret->key = (struct key_name){key / SIM_KEYS, of_key && subject >> 7 != 0, key % SIM_KEYS};
    } else if (is_decision(ret->what)) {
        ret->setting = subject / COUNCIL_VALUES;
        ret->value = subject % COUNCIL_VALUES;
    } else {
        ret->proposal = subject;
    }
}

uint64_t council_number(struct council_deed deed)
{
    const uint32_t subject = subject_of(deed);
    if (deed.after != 0) {
        require(deed.what == COUNCIL_PROPOSE && deed.from == 0 && deed.after <= COUNCIL_AFTER_MAX);
        deed.ballot = 1 + deed.after / 16;
        deed.from = deed.after % 16;
    }
    const uint32_t ballot = deed.by_officer ? 1 : deed.ballot;
    require(deed.institution < 8 && subject < SUBJECTS && ballot < 4 && deed.week < 16);
    require(deed.closes < 1024 && deed.from < 16 && deed.serial < 64);
    return COUNCIL_NUMBERS | (uint64_t)deed.week << 36 | (uint64_t)deed.what << 33 |
           (uint64_t)deed.institution << 30 | (uint64_t)subject << 22 | ballot << 20 |
           deed.closes << 10 | deed.from << 6 | deed.serial;
}

struct council_deed council_deed_of(uint64_t number)
{
    if (number < RAISE_NUMBERS) {
        const struct member_deed node = member_deed_of(number);
        require(node.opener != 0);
        return (struct council_deed){.what = COUNCIL_PROPOSE,
                                     .about = ABOUT_NODES,
                                     .institution = node.opener - 1,
                                     .node = node,
                                     .week = NODES_CLOSE_WEEK};
    }
    require(number >= COUNCIL_NUMBERS && number < RECOVERY_NUMBERS);
    struct council_deed deed = {.what = (enum council_what)(number >> 33 & 7),
                                .institution = number >> 30 & 7,
                                .ballot = number >> 20 & 3,
                                .week = number >> 36 & 15,
                                .closes = number >> 10 & 1023,
                                .from = number >> 6 & 15,
                                .serial = number & 63};
    deed.by_officer = deed.what >= COUNCIL_KEY_ADD && deed.ballot != 0;
    if (deed.what == COUNCIL_PROPOSE && deed.ballot != 0) {
        deed.after = (deed.ballot - 1) * 16 + deed.from;
        deed.ballot = deed.from = 0;
    }
    subject_read(number >> 22 & 0xff, &deed);
    return deed;
}

const struct council_setting *council_setting(uint32_t setting)
{
    static const struct council_setting ALL[COUNCIL_SETTINGS + 1] = {
        {"events_max", {"4096", "2048", "1", "0"}},
        {"head_interval_ms", {"1000", "500", "2000", "soon"}},
        {"public_reading", {"false", "true", "true", "maybe"}},
        {"agree_institution_add", {"majority", "two_thirds", "all_but_concerned", "nobody"}},
        {"agree_institution_remove", {"majority", "two_thirds", "all_but_concerned", ""}},
        {"agree_setting_change", {"majority", "two_thirds", "all_but_concerned", "Majority"}},
        {"body_bytes_max", {"1048576"}},
        {"request_steps_max", {"500000000"}},
        {"request_effects_max", {"4000000"}},
        {"request_bytes_max", {"1073741824"}},
        {"agree_contract_deploy", {"majority"}},
        {"agree_node_add", {"majority"}},
        {"agree_node_replace", {"majority"}},
        {"agree_node_remove", {"majority"}},
        {"colour", {"red", "green", "blue", "none"}},
    };
    require(setting <= COUNCIL_SETTINGS);
    return &ALL[setting];
}

int64_t council_seconds(uint32_t weeks, uint32_t seconds)
{
    return (int64_t)(SIM_EPOCH_NS / NS_PER_S) + weeks * WEEK_S + seconds;
}

/* ---- names ---- */

const char *key_party(struct key_name key)
{
    static const char *const PARTIES[SIM_INSTITUTIONS_MAX][2] = {
        {"ledger.inst1", "ledger.inst1.anne"}, {"ledger.inst2", "ledger.inst2.anne"},
        {"ledger.inst3", "ledger.inst3.anne"}, {"ledger.inst4", "ledger.inst4.anne"},
        {"ledger.inst5", "ledger.inst5.anne"}, {"ledger.inst6", "ledger.inst6.anne"},
        {"ledger.inst7", "ledger.inst7.anne"}, {"ledger.inst8", "ledger.inst8.anne"}};
    require(key.institution < SIM_INSTITUTIONS_MAX);
    return PARTIES[key.institution][key.officer];
}

static struct bytes institution_name(uint32_t institution)
{
    const char *party = key_party((struct key_name){.institution = institution});
    return bytes_text(party + sizeof "ledger." - 1);
}

const char *council_party(struct council_deed deed)
{
    return key_party((struct key_name){
        .institution = deed.what == COUNCIL_CHANGE ? 0 : deed.institution,
        .officer = deed.by_officer,
    });
}

/* ---- arguments ---- */

static void put_key(struct key_name key, struct buf *ret)
{
    uint8_t public[32];
    signing_public(key, public);
    rules_args_put_octets(ret, "key", bytes_of(public, sizeof public));
}

static const char *put_brake(enum brake_deed brake, struct buf *ret)
{
    rules_args_put_text(ret, "contract", bytes_text(SWARM_CONTRACT));
    if (brake == DEED_RESUME_AT_ONCE || brake == DEED_RESUME_BRIEF_GRACE) {
        rules_args_put_int(ret, "grace", brake == DEED_RESUME_AT_ONCE ? 0 : BRIEF_GRACE_S);
    }
    if (brake == DEED_CANCEL_BREED) {
        rules_args_put_text(ret, "event", bytes_text("breed"));
    }
    return brake == DEED_PAUSE        ? "contract_pause"
           : brake >= DEED_CANCEL_ALL ? "timer_cancel"
                                      : "contract_resume";
}

/* What they vote on, or have signed together. */
static const char *put_decision(struct council_deed deed, struct bytes authority, struct buf *ret)
{
    if (deed.about == ABOUT_BRAKE) {
        return put_brake(deed.brake, ret);
    }
    if (deed.about != ABOUT_SETTING) {
        rules_args_put_text(ret, "institution", institution_name(deed.key.institution));
    }
    if (deed.about == ABOUT_JOIN) {
        rules_args_put_octets(ret, "certificate", authority);
    }
    if (deed.about == ABOUT_KEYS || deed.about == ABOUT_JOIN) {
        put_key(deed.key, ret);
    }
    if (deed.about != ABOUT_SETTING) {
        return deed.about == ABOUT_KEYS   ? "keys_restore"
               : deed.about == ABOUT_JOIN ? "institution_add"
                                          : "institution_remove";
    }
    const struct council_setting *setting = council_setting(deed.setting);
    rules_args_put_text(ret, "name", bytes_text(setting->name));
    rules_args_put_text(ret, "value", bytes_text(setting->values[deed.value]));
    return "setting_change";
}

static void put_proposal(struct council_deed deed, struct bytes authority, struct buf *ret)
{
    struct buf decision;
    buf_init(&decision, ARGS_BYTES_MAX);
    const char *action = put_decision(deed, authority, &decision);
    rules_args_put_text(ret, "action", bytes_text(action));
    rules_args_put_octets(ret, "args", buf_bytes(&decision));
    rules_args_put_int(ret, "closes", council_seconds(deed.week, deed.closes));
    if (deed.from > 0) {
        rules_args_put_int(ret, "from", council_seconds(deed.week, deed.closes + deed.from - 1));
    }
    if (deed.after > 0) {
        rules_args_put_int(ret, "after", deed.after);
    }
    buf_done(&decision);
}

const char *council_event(struct council_deed deed, struct bytes authority, struct buf *ret_args)
{
    static const char *const WORDS[] = {"perhaps", "yes", "no", "abstain"};
    switch (deed.what) {
    case COUNCIL_PROPOSE:
        put_proposal(deed, authority, ret_args);
        return "propose";
    case COUNCIL_CHANGE:
        return put_decision(deed, authority, ret_args);
    case COUNCIL_VOTE:
        rules_args_put_int(ret_args, "proposal", deed.proposal);
        rules_args_put_text(ret_args, "vote", bytes_text(WORDS[deed.ballot]));
        return "vote";
    case COUNCIL_WITHDRAW:
        rules_args_put_int(ret_args, "proposal", deed.proposal);
        return "withdraw";
    case COUNCIL_KEY_ADD:
    case COUNCIL_KEY_REVOKE:
        rules_args_put_text(ret_args, "party", bytes_text(key_party(deed.key)));
        put_key(deed.key, ret_args);
        return deed.what == COUNCIL_KEY_ADD ? "key_add" : "key_revoke";
    }
    require(false);
    return NULL;
}
