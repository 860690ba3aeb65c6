/* What the institutions have agreed on besides contracts, nodes and members: what a request may
 * cost, how many have to agree to what, how often heads are signed, who may read the tree. Genesis
 * is the first state of each; from level 2 on they decide on another value (`setting_change`),
 * which counts from the next block on.
 *
 * No value keeps them from deciding on the next one: the least size and cost of a request leave
 * room for the largest contract.
 *
 * Stored in FAMILY_META under "setting/", name, once it has changed: u8 version, u64 height, u64
 * value. Loop only. */
#ifndef LEDGER_STATE_SETTINGS_H
#define LEDGER_STATE_SETTINGS_H

#include "ledger/ledger.h"
#include "proto/genesis.h"

enum setting {
    SETTING_BODY_BYTES_MAX,
    SETTING_EVENTS_MAX,
    SETTING_REQUEST_STEPS_MAX,
    SETTING_REQUEST_EFFECTS_MAX,
    SETTING_REQUEST_BYTES_MAX,
    SETTING_HEAD_INTERVAL_MS,
    SETTING_PUBLIC_READING,
    SETTING_CLOSED_BOOKS,
    SETTING_ZONE,                  /* its value is in ledger/state/days.h */
    SETTING_AGREE_CONTRACT_DEPLOY, /* thresholds */
    SETTING_AGREE_INSTITUTION_ADD,
    SETTING_AGREE_INSTITUTION_REMOVE,
    SETTING_AGREE_NODE_ADD,
    SETTING_AGREE_NODE_REPLACE,
    SETTING_AGREE_NODE_REMOVE,
    SETTING_AGREE_MEASURE_ADD,
    SETTING_AGREE_SETTING_CHANGE,
    SETTING_STRICT_READS, /* level 3 */
    SETTING_HISTORY_DAYS, /* level 4 */
    SETTINGS_COUNT,
};

/* ---- for everybody ---- */

struct ledger_setting {
    struct bytes name;
    struct bytes value; /* as people write it: "4096", "true", "two_thirds", "Europe/Paris" */
    uint64_t height;    /* of the block that changed it; 0: it is that of genesis */
    const char *is;     /* what it is, for people. Static */
};

/* All of them, in the arena: SETTINGS_COUNT. */
const struct ledger_setting *ledger_settings(const struct ledger *l, struct arena *a);

/* Whether clients see only what concerns their institution's parties: from the start in a ledger
 * that is founded at level 2 or later, else once the institutions have decided so. */
bool ledger_closed_books(const struct ledger *l);

/* How many of the settings exist at the ledger's level: the first ones. */
size_t ledger_settings_count(const struct ledger *l);

/* Whether a credential reads only as the parties that it was given. Implies closed books. */
bool ledger_strict_reads(const struct ledger *l);

/* ---- for this folder ---- */

struct settings {
    struct setting_value {
        uint64_t number, height;
    } now[SETTINGS_COUNT], next[SETTINGS_COUNT]; /* from the next block on */
    bool changed;
};

void settings_found(struct settings *s, const struct genesis *genesis);

/* Reads the stored ones. CORRUPT, IO. */
err settings_load(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

/* The setting of that name; SETTINGS_COUNT: there is none. */
enum setting setting_find(struct bytes name);

const char *setting_name(enum setting setting);

/* Its value today, as people write it. */
const char *setting_text(const struct ledger *l, enum setting setting, struct arena *a);

/* Reads a value as people write it. INVALID: what is expected. */
err setting_read(enum setting setting, struct bytes text, uint64_t *ret,
                 struct errtext *reterr) ERR_MUST_USE;

/* Into the batch; counts from the next block on. */
void setting_put(struct ledger *l, enum setting setting, uint64_t value);

/* The block is finished: what it has changed counts; true if it has changed anything. */
bool settings_publish(struct settings *s);

/* How many have to agree to a decision of that kind. */
enum threshold_rule settings_rule(const struct ledger *l, enum proposal_kind kind);

/* The kind of decision whose threshold a setting is; that of settings themselves for all others. */
enum proposal_kind setting_kind(enum setting setting);

#endif
