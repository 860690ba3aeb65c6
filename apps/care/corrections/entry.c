#include "apps/care/corrections/entry.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "apps/formats/text/locale.h"
#include "base/mem.h"
#include "base/require.h"
#include "crypto/sha256.h"

static const char *const KIND_NAMES[KINDS] = {"paper", "review", "recalculation", "correction",
                                              "move"};
static const char *const CAUSE_NAMES[] = {"rate",   "agreement", "hours",
                                          "budget", "death",     "review"};
enum { CAUSES = sizeof CAUSE_NAMES / sizeof *CAUSE_NAMES };
static_assert(1 << (CAUSES - 1) == CAUSE_REVIEW, "each cause has its name");

static const struct {
    const char *code, *why, *remedy;
} OBSTACLE_TEXTS[OBSTACLES] = {
    [OBSTACLE_NONE] = {"", "", ""},
    [OBSTACLE_IN_REVIEW] = {"in_review", "it still waits for its review",
                            "decide it, then recalculate"},
    [OBSTACLE_TOO_CLOSE] = {"too_close", "you are too close to its client or caregiver",
                            "leave it to another officer"},
    [OBSTACLE_CORRECTION_WAITS] = {"correction_waits", "a manual correction or a move waits",
                                   "confirm or drop that first, then recalculate"},
    [OBSTACLE_BUDGET_SHORT] = {"budget_short", "the budget that would take its days is short",
                               "that budget's funder raises it with `amend`; then recalculate"},
    [OBSTACLE_COMPETES] = {"competes",
                           "its amount depends on what is left after the change of claim",
                           "confirm that one, then recalculate"},
    [OBSTACLE_SHARES_HOURS] = {"shares_hours", "it shares a month's agreed hours with claim",
                               "confirm that one, then recalculate"},
    [OBSTACLE_BELOW_FLOOR] = {"below_floor", "it lies before the retention floor",
                              "it can no longer be changed; drop the proposal"},
    [OBSTACLE_UNKNOWN_CAREGIVER] = {"unknown_caregiver", "its caregiver was not recorded",
                                    "name her with the event `name_caregiver`"},
    [OBSTACLE_OWN_ENTRY] = {"own_entry", "you have entered or proposed it yourself",
                            "leave it to another officer"},
    [OBSTACLE_DECIDED_BEFORE] = {"decided_before", "you have decided this claim before",
                                 "leave it to another officer"},
    [OBSTACLE_SAME_INSTITUTION] = {"same_institution",
                                   "an officer of your own institution has proposed it",
                                   "leave it to an officer of the other institution"},
    [OBSTACLE_OTHER_FUNDER] = {"other_funder", "its days go to another funder's budget",
                               "an officer of that funder confirms it"},
    [OBSTACLE_STALE] = {"stale", "its facts have changed since it was proposed",
                        "the first officer runs `concordat care recalculate` again"},
    [OBSTACLE_STALE_CORRECTION] =
        {"stale_correction", "today's facts give another amount",
         "the first officer enters it again, with `allow` for days that count all the same"},
    [OBSTACLE_STALE_REVIEW] = {"stale_review", "its facts have changed since it was entered",
                               "withdraw a paper claim with --drop and import the days that still "
                               "count, or send `propose` again with only those"},
    [OBSTACLE_REPLACED] = {"replaced", "another proposal was made after this list",
                           "run the command again, and read the new one"},
    [OBSTACLE_NO_PROPOSAL] = {"no_proposal", "it is held for a review that nobody has proposed",
                              "an officer sends `propose`, or allows all its hours with `concordat "
                              "care confirm --propose`"},
    [OBSTACLE_NOT_DROPPABLE] = {"not_droppable", "the proposal of a review cannot be dropped",
                                "replace it with the event `propose`"},
    [OBSTACLE_REJECTED] = {"rejected", "the contract rejects it:",
                           "remove that cause, or correct the claim by hand"},
};

/* Words of the contract's reasons, which deployed versions keep. */
static const struct {
    const char *words;
    enum obstacle obstacle;
} REJECTIONS[] = {
    {"too close", OBSTACLE_TOO_CLOSE},
    {"SAME_PERSON", OBSTACLE_OWN_ENTRY},
    {"has entered this claim", OBSTACLE_OWN_ENTRY},
    {"has decided this claim before", OBSTACLE_DECIDED_BEFORE},
    {"SAME_INSTITUTION", OBSTACLE_SAME_INSTITUTION},
    {"before the retention floor", OBSTACLE_BELOW_FLOOR},
    {"still waits for its review", OBSTACLE_IN_REVIEW},
    {"a correction or a split waits", OBSTACLE_CORRECTION_WAITS},
    {"that budget is short", OBSTACLE_BUDGET_SHORT},
    {"name the caregiver first", OBSTACLE_UNKNOWN_CAREGIVER},
    {"has changed: enter the", OBSTACLE_STALE},
    {"has changed: propose again", OBSTACLE_STALE_REVIEW},
    {"a claim has this number", OBSTACLE_STALE},
    {"another proposal was made", OBSTACLE_REPLACED},
};

void entries_add(struct entries *list, struct entry *entry)
{
    if (list->count == list->capacity) {
        list->capacity = (2 * list->capacity) + 64;
        list->items = mem_resize(list->items, list->capacity, sizeof(struct entry *));
    }
    list->items[list->count++] = entry;
}

void entries_done(struct entries *list)
{
    free(list->items);
    *list = (struct entries){0};
}

void entries_move_blocked(struct entries *list, struct entries *blocked)
{
    size_t kept = 0;
    for (size_t i = 0; i < list->count; i++) {
        if (list->items[i]->obstacle == OBSTACLE_NONE) {
            list->items[kept++] = list->items[i];
        } else {
            entries_add(blocked, list->items[i]);
        }
    }
    list->count = kept;
}

const char *entry_kind_name(enum entry_kind kind)
{
    require(kind < KINDS);
    return KIND_NAMES[kind];
}

unsigned entry_causes_parse(const json_t *words)
{
    unsigned causes = 0;
    for (size_t i = 0; i < json_array_size(words); i++) {
        const char *word = json_string_value(json_array_get(words, i));
        for (unsigned bit = 0; word != NULL && bit < CAUSES; bit++) {
            causes |= strcmp(word, CAUSE_NAMES[bit]) == 0 ? 1U << bit : 0;
        }
    }
    return causes;
}

json_t *entry_causes_json(unsigned causes)
{
    json_t *words = json_array();
    for (unsigned bit = 0; bit < CAUSES; bit++) {
        if ((causes & (1U << bit)) != 0) {
            json_array_append_new(words, json_string(CAUSE_NAMES[bit]));
        }
    }
    return words;
}

void entry_reject(struct entry *entry, const char *rejection)
{
    for (size_t i = 0; i < sizeof REJECTIONS / sizeof *REJECTIONS; i++) {
        if (strstr(rejection, REJECTIONS[i].words) != NULL) {
            entry->obstacle = REJECTIONS[i].obstacle;
            entry->detail = NULL;
            return;
        }
    }
    entry->obstacle = OBSTACLE_REJECTED;
    entry->detail = rejection;
}

const char *obstacle_code(enum obstacle obstacle)
{
    require(obstacle < OBSTACLES);
    return OBSTACLE_TEXTS[obstacle].code;
}

const char *obstacle_why(const struct entry *entry, struct arena *a)
{
    const char *why = OBSTACLE_TEXTS[entry->obstacle].why;
    return entry->detail == NULL ? why : arena_printf(a, "%s %s", why, entry->detail);
}

const char *obstacle_remedy(enum obstacle obstacle)
{
    require(obstacle < OBSTACLES);
    return OBSTACLE_TEXTS[obstacle].remedy;
}

const char *entry_paying_budget(const struct entry *entry)
{
    return entry->to_budget != NULL ? entry->to_budget : entry->claim->budget;
}

int64_t entry_budget_difference(const struct entry *entry)
{
    return (entry->after - entry->own_after) - (entry->before - entry->claim->own);
}

bool entry_is_review(const struct entry *entry)
{
    return entry->kind == KIND_PAPER || entry->kind == KIND_REVIEW;
}

bool entry_needs_recalculation(const struct entry *entry)
{
    return entry_is_review(entry) && entry_budget_difference(entry) < 0;
}

void entry_set_own(struct entry *entry, int64_t own_after)
{
    entry->after += entry_is_review(entry) ? own_after - entry->own_after : 0;
    entry->own_after = own_after;
    entry->knows_own = true;
}

bool entry_has_own(const struct entry *entry)
{
    return entry->knows_own && (entry->claim->own > 0 || entry->own_after > 0);
}

int64_t entry_own_at_most(const struct entry *entry)
{
    const struct care_claim *c = entry->claim;
    return entry_is_review(entry) && !entry->knows_own && c->may_top_up && c->claimed > entry->after
               ? c->claimed - entry->after
               : 0;
}

bool entry_equals(const struct entry *one, const struct entry *other)
{
    require(one->claim == other->claim);
    return one->before == other->before && one->after == other->after &&
           one->moved == other->moved && one->is_split == other->is_split &&
           one->causes == other->causes &&
           strcmp(entry_paying_budget(one), entry_paying_budget(other)) == 0;
}

bool entry_lacks_budget(const struct entry *entry)
{
    return (entry->causes & CAUSE_BUDGET) != 0 && entry->to_budget == NULL &&
           entry->after < entry->before;
}

const char *entry_money(struct arena *a, int64_t cents)
{
    return arena_printf(a, "%s EUR", locale_digits(a, cents, EUR_DECIMALS, EUR_DECIMALS));
}

const char *entry_one_line(struct arena *a, const char *text)
{
    char *copy = arena_text(a, bytes_text(text));
    for (char *c = strpbrk(copy, "\n\t"); c != NULL; c = strpbrk(c, "\n\t")) {
        *c = ' ';
    }
    return copy;
}

bool entry_money_parse(const char *text, int64_t *ret_cents)
{
    const size_t size = text == NULL ? 0 : strcspn(text, " ");
    int128 count = 0;
    unsigned decimals = 0;
    if (size == 0 || strcmp(text + size, " EUR") != 0 ||
        num_decimal_parse(bytes_of(text, size), &count, &decimals) != NUM_OK ||
        decimals > EUR_DECIMALS) {
        return false;
    }
    count *= num_power10(EUR_DECIMALS - decimals);
    if (num_abs(count) >= FIGURE_MAX) {
        return false;
    }
    *ret_cents = (int64_t)count;
    return true;
}

static void add_text(struct sha256 *hash, const char *text)
{
    sha256_add_u64(hash, strlen(text));
    sha256_add_bytes(hash, bytes_text(text));
}

static int compare_entries(const void *left, const void *right)
{
    const struct entry *one = *(struct entry *const *)left;
    const struct entry *other = *(struct entry *const *)right;
    const int order = strcmp(one->claim->id, other->claim->id);
    return order != 0 ? order : (int)one->kind - (int)other->kind;
}

/* Between budget, own money and caregiver, what one side gives is what the others get. */
static int64_t changing_hands(const struct entry *entry)
{
    return (llabs(entry_budget_difference(entry)) + llabs(entry->own_after - entry->claim->own) +
            llabs(entry->after - entry->before)) /
           2;
}

struct list_totals entries_totals(const struct entries *list)
{
    struct list_totals totals = {0};
    struct entries sorted = {0};
    struct sha256 hash;
    uint8_t digest[SHA256_SIZE];
    for (size_t i = 0; i < list->count; i++) {
        entries_add(&sorted, list->items[i]);
    }
    if (sorted.count > 1) {
        qsort(sorted.items, sorted.count, sizeof(struct entry *), compare_entries);
    }
    sha256_init(&hash);
    for (size_t i = 0; i < sorted.count; i++) {
        const struct entry *entry = sorted.items[i];
        totals.before += entry->before;
        totals.after += entry->after;
        totals.moved += entry->moved;
        totals.control += changing_hands(entry) + entry->moved;
        add_text(&hash, entry->claim->id);
        add_text(&hash, entry_paying_budget(entry));
        sha256_add_u64(&hash, (uint64_t)entry->proposal);
        sha256_add_u64(&hash, (uint64_t)entry->before);
        sha256_add_u64(&hash, (uint64_t)entry->after);
        sha256_add_u64(&hash, (uint64_t)entry->own_after);
        sha256_add_u64(&hash, (uint64_t)entry->moved);
    }
    sha256_end(&hash, digest);
    for (size_t i = 0; i < LIST_CHECKSUM_SIZE / 2; i++) {
        snprintf(totals.checksum + (2 * i), 3, "%02x", digest[i]);
    }
    entries_done(&sorted);
    return totals;
}
