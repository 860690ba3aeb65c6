#include "proto/key_attributes.h"

#include "base/clock.h"
#include "base/require.h"

static const char *const PURPOSES[KEY_PURPOSES] = {"", "invitation", "browser", "passkey", "paper"};
static const char *const LABELS[KEY_LABELS] = {"",           "android", "iphone", "ipad",
                                               "chromebook", "linux",   "mac",    "windows"};

static size_t index_of(struct bytes name, const char *const *names, size_t count)
{
    for (size_t i = 1; i < count; i++) {
        if (bytes_equal(name, bytes_text(names[i]))) {
            return i;
        }
    }
    return 0;
}

const char *key_purpose_name(enum key_purpose purpose)
{
    require(purpose < KEY_PURPOSES);
    return PURPOSES[purpose];
}

const char *key_label_name(uint8_t label)
{
    require(label < KEY_LABELS);
    return LABELS[label];
}

enum key_purpose key_purpose_parse(struct bytes name)
{
    return (enum key_purpose)index_of(name, PURPOSES, KEY_PURPOSES);
}

uint8_t key_label_parse(struct bytes name)
{
    return (uint8_t)index_of(name, LABELS, KEY_LABELS);
}

bool key_attributes_any(const struct key_attributes *a)
{
    return a->purpose != KEY_PURPOSE_NONE || a->label != 0 || a->expires_s != 0;
}

bool key_attributes_expired(const struct key_attributes *a, uint64_t now_ns)
{
    return a->expires_s != 0 && (uint64_t)a->expires_s <= now_ns / NS_PER_S;
}
