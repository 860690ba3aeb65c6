/* The settings file of a contract template (docs/reference/contract-settings.md). */
#ifndef CLI_TEMPLATE_SETTINGS_H
#define CLI_TEMPLATE_SETTINGS_H

#include "base/arena.h"
#include "base/buf.h"
#include "base/err.h"

enum {
    SETTINGS_BYTES_MAX = 64 << 10, /* they are repeated in the contract, which has 512 KiB */
    SETTINGS_COUNT_MAX = 256,      /* ten times those of the largest delivered template */
    SETTING_VALUES_MAX = 128,      /* of a term: ten years of monthly prices */
    SETTING_TEXT_MAX = 256,        /* bytes of a key or value */
    SETTING_UNDATED = INT32_MIN,
};

/* The top-level keys. Those from SETTING_PARTY on hold a mapping. */
enum setting_kind {
    SETTING_NAME,
    SETTING_TITLE,
    SETTING_EFFECTIVE,
    SETTING_ZONE,
    SETTING_EXACT_READS, /* only of released templates */
    SETTING_PARTY,
    SETTING_TERM,
    SETTING_USES,
    SETTING_MEASURE,
    SETTING_KINDS,
};

struct setting_value {
    const char *text;
    int32_t from; /* a day, or SETTING_UNDATED */
};

struct template_setting {
    enum setting_kind kind;
    const char *name; /* within a mapping; otherwise "" */
    const struct setting_value *values;
    size_t count;         /* at least 1; only a term has more, in order of date */
    size_t line;          /* in the settings file, or 0 */
    const char *comment;  /* of a template's default, or NULL */
    bool needs_review;    /* the template says "check before use" */
    const char *stand_in; /* of a role whose comment says "if omitted: ROLE", or NULL */
    const char *upgraded; /* of a term whose comment says "if upgraded: VALUE", or NULL */
    bool is_optional;     /* of a default: without this setting, the contract is not read at all */
    bool is_omitted;      /* it is printed as a comment */
};

struct template_settings {
    struct template_setting list[SETTINGS_COUNT_MAX];
    size_t count;
};

/* Reads YAML in UTF-8 or UTF-16. INVALID or LIMIT, with the line. */
err template_settings_parse(struct bytes yaml, struct arena *a, struct template_settings *ret,
                            struct errtext *reterr) ERR_MUST_USE;

/* Appends YAML that parses to the same settings, with `prefix` before each line. */
void template_settings_print(const struct template_settings *s, const char *prefix,
                             struct buf *out);

/* Adds a setting, or replaces the one with its key. Fails with LIMIT. */
err template_settings_put(struct template_settings *s, struct template_setting setting,
                          struct errtext *reterr) ERR_MUST_USE;

/* Adds those of `more` whose key is absent. Fails with LIMIT. */
err template_settings_complete(struct template_settings *s, const struct template_settings *more,
                               struct errtext *reterr) ERR_MUST_USE;

/* The setting, or its first value; NULL if it is absent. */
const struct template_setting *template_settings_find(const struct template_settings *s,
                                                      enum setting_kind kind, const char *name);
const char *template_settings_text(const struct template_settings *s, enum setting_kind kind,
                                   const char *name);

struct template_setting setting_of(enum setting_kind kind, const char *name, const char *text,
                                   struct arena *a);
bool setting_equal(const struct template_setting *a, const struct template_setting *b);

/* Whether only released templates have this term, so that a deployed contract may name it. */
bool setting_is_obsolete_term(const struct template_setting *s);

/* "terms.vat", and "19 pct, 20 pct from 2027-01-01". */
const char *setting_key(const struct template_setting *s, struct arena *a);
const char *setting_display(const struct template_setting *s, struct arena *a);

/* "2027-01-01". */
const char *setting_day(int32_t day, struct arena *a);

/* `text`, followed by " from DATE" if it is dated. */
const char *setting_dated(const char *text, int32_t from, struct arena *a);

/* A string literal that is valid in both YAML and a contract. */
const char *setting_quote(const char *text, struct arena *a);

/* Fails with INVALID, naming the setting and its line. */
err setting_refuse(const struct template_setting *s, struct errtext *reterr, const char *fmt, ...)
    ERR_PRINTF(3, 4);

#endif
