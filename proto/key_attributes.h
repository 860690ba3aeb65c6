/* What a party's key is for, and where it is kept (level 4). The numbers are stored. */
#ifndef PROTO_KEY_ATTRIBUTES_H
#define PROTO_KEY_ATTRIBUTES_H

#include "base/bytes.h"

enum key_purpose {
    KEY_PURPOSE_NONE, /* as all keys below level 4: it signs anything but `key_change` */
    KEY_PURPOSE_INVITATION,
    KEY_PURPOSE_BROWSER,
    KEY_PURPOSE_PASSKEY,
    KEY_PURPOSE_PAPER,
    KEY_PURPOSES,
};

/* Governance records cannot be erased, so a label is one of these words and never free text, which
 * could be personal data. */
#define KEY_LABELS_TEXT "android, iphone, ipad, chromebook, linux, mac or windows"
#define KEY_PURPOSES_TEXT "invitation, browser, passkey or paper"

enum { KEY_LABELS = 8 }; /* 0 is none */

struct key_attributes {
    enum key_purpose purpose;
    uint8_t label;
    int64_t expires_s; /* Unix seconds; 0: never */
};

/* Static; "" for none. */
const char *key_purpose_name(enum key_purpose purpose);
const char *key_label_name(uint8_t label);

/* These return KEY_PURPOSE_NONE and 0 for an unknown name. */
enum key_purpose key_purpose_parse(struct bytes name);
uint8_t key_label_parse(struct bytes name);

bool key_attributes_any(const struct key_attributes *a);
bool key_attributes_expired(const struct key_attributes *a, uint64_t now_ns);

#endif
