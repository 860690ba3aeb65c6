/* Ledger-wide settings: the limits of a request, voting thresholds, the interval of signed tree
 * heads, and who may read the tree. The genesis gives the initial values. From feature level 2 the
 * institutions can change them (`setting_change`), effective from the next block. No value can lock
 * the institutions out: the lowest limits on a request's size and cost still admit the largest
 * contract.
 *
 * Stored in FAMILY_META under "setting/", name, once it has changed: u8 version, u64 height, u64
 * value. Use this module only on the event loop. */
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

/* ---- public interface ---- */

struct ledger_setting {
    struct bytes name;
    struct bytes value; /* as people write it: "4096", "true", "two_thirds", "Europe/Paris" */
    uint64_t height;    /* of the block that changed it; 0 for the genesis */
    const char *is;     /* a static, human-readable description */
};

/* Returns all SETTINGS_COUNT settings, in the arena. */
const struct ledger_setting *ledger_settings(const struct ledger *l, struct arena *a);

/* Whether read access control is on, so that clients see only what concerns their institution's
 * parties. It is on from the start if the genesis has level 2 or later, and otherwise once the
 * institutions have decided so. */
bool ledger_closed_books(const struct ledger *l);

/* Returns how many settings exist at the ledger's level. They are the first ones of the enum. */
size_t ledger_settings_count(const struct ledger *l);

/* Whether a credential reads only as the parties that it was given. This implies read access
 * control. */
bool ledger_strict_reads(const struct ledger *l);

/* ---- internal to ledger/ ---- */

struct settings {
    struct setting_value {
        uint64_t number, height;
    } now[SETTINGS_COUNT], next[SETTINGS_COUNT]; /* from the next block on */
    bool changed;
};

void settings_from_genesis(struct settings *s, const struct genesis *genesis);

/* Loads the stored settings. Fails with CORRUPT or IO. */
err settings_load(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

/* Returns the setting of that name, or SETTINGS_COUNT if there is none. */
enum setting setting_find(struct bytes name);

const char *setting_name(enum setting setting);

/* Returns the setting's current value, as people write it. */
const char *setting_text(const struct ledger *l, enum setting setting, struct arena *a);

/* Parses a value as people write it, for any setting but the zone. Fails with INVALID and says what
 * is expected. */
err setting_read(enum setting setting, struct bytes text, uint64_t *ret,
                 struct errtext *reterr) ERR_MUST_USE;

/* Changes a setting from the next block on. The change goes into the block's batch. */
void setting_put(struct ledger *l, enum setting setting, uint64_t value);

/* Puts the changes of a finished block into effect. Returns true if there were any. */
bool settings_publish(struct settings *s);

/* Returns the voting threshold for a decision of that kind. */
enum threshold_rule settings_rule(const struct ledger *l, enum proposal_kind kind);

/* For a threshold setting, returns the kind of decision that it governs. For any other setting,
 * returns the kind of a setting change. */
enum proposal_kind setting_kind(enum setting setting);

#endif
