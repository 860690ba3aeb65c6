#include "apps/formats/bank/status.h"

#include <ctype.h>
#include <stdio.h>

#include "apps/formats/bank/statement.h"
#include "apps/formats/table/words.h"
#include "base/require.h"
#include "rules/model/civil.h"

#define GROUP "/OrgnlGrpInfAndSts"
#define BATCH "/OrgnlPmtInfAndSts"
#define LINE "/TxInfAndSts"

enum { COUNT_DIGITS_MAX = 15 }; /* Max15NumericText */

enum status_meaning status_meaning(const char *status)
{
    /* ISO's external code sets for the status of a group and of a transaction. */
    static const char *const CODES[] = {
        [STATUS_ACCEPTED] = "ACCC ACCP ACFC ACIS ACPD ACSC ACSP ACTC ACWC ACWP RCVC",
        [STATUS_PENDING] = "BLCK PATC PDNG RCVD RVNC",
        [STATUS_PARTIAL] = "PART",
        [STATUS_REJECTED] = "RJCT CANC",
        [STATUS_MISMATCH] = "RVCM RVMC RVNA RVNM",
    };
    for (enum status_meaning i = STATUS_ACCEPTED; i <= STATUS_MISMATCH; i++) {
        if (strlen(status) == strlen("RJCT") && words_have(CODES[i], status)) {
            return i;
        }
    }
    return status[0] == '\0' ? STATUS_NONE : STATUS_UNKNOWN;
}

static bool is(const char *path, const char *one)
{
    return strcmp(path, one) == 0;
}

bool status_is_settled(const char *status)
{
    return is(status, "ACSC") || is(status, "ACCC");
}

/* Removes the element from the start of the path, if the path lies below it. */
static bool enter(const char **path, const char *element)
{
    const size_t size = strlen(element);
    const bool below = strncmp(*path, element, size) == 0 && (*path)[size] == '/';
    *path += below ? size : 0;
    return below;
}

bool status_begin(struct camt *c, struct status_reader *r, const char *file, const char *path)
{
    struct status_item item = {.file = file, .cents = STATUS_UNSTATED, .count = STATUS_UNSTATED};
    if (is(path, "")) {
        item.level = STATUS_GROUP;
        *r = (struct status_reader){.group = c->status_count};
    } else if (is(path, BATCH)) {
        item.level = STATUS_BATCH;
        r->batch = c->status_count;
    } else if (is(path, BATCH LINE) || is(path, LINE)) {
        item.level = STATUS_LINE;
    } else {
        return true;
    }
    return statement_add_status(c, &item);
}

static int64_t count_of(struct bytes text)
{
    int64_t count = 0;
    for (size_t i = 0; i < text.size; i++) {
        if (!isdigit(text.data[i]) || i == COUNT_DIGITS_MAX) {
            return STATUS_INVALID;
        }
        count = count * 10 + (text.data[i] - '0');
    }
    return text.size == 0 ? STATUS_UNSTATED : count;
}

static int64_t cents_of(struct bytes text, bool euros)
{
    int64_t cents = 0;
    return euros && statement_cents(text, &cents) ? cents : STATUS_INVALID;
}

static void keep_code(char to[SEPA_ID_SIZE], struct bytes text)
{
    statement_keep(to, SEPA_ID_SIZE, text);
    for (char *at = to; *at != '\0'; at++) {
        *at = (char)toupper((unsigned char)*at);
    }
}

static void take_tally(struct status_reader *r, struct status_item *item, const char *path,
                       struct bytes text)
{
    if (is(path, "/NbOfTxsPerSts/DtldNbOfTxs")) {
        r->tally = count_of(text);
    } else if (is(path, "/NbOfTxsPerSts/DtldSts")) {
        keep_code(r->tally_status, text);
    } else if (is(path, "/NbOfTxsPerSts")) {
        if (status_meaning(r->tally_status) == STATUS_REJECTED && r->tally > 0) {
            item->rejected_count = r->tally;
        }
        r->tally = 0;
        r->tally_status[0] = '\0';
    }
}

/* Of several reasons, one that stops further orders counts. */
static void take_reason(struct status_item *item, struct bytes text)
{
    char code[SEPA_ID_SIZE];
    keep_code(code, text);
    if (item->reason[0] == '\0' ||
        (sepa_final_return(item->reason) == NULL && sepa_final_return(code) != NULL)) {
        memcpy(item->reason, code, sizeof code);
    }
}

/* Banks also put these codes after another reason, or among their own codes and words. */
static void find_duplicate_code(struct status_item *item, struct bytes text)
{
    static const char *const CODES[] = {"AM05", "DU01", "DU02", "DU03", "DU04", "DU05", "DUPL"};
    for (size_t start = 0, end = 0; start < text.size; start = ++end) {
        char word[SEPA_ID_SIZE];
        while (end < text.size && isalnum(text.data[end])) {
            end++;
        }
        keep_code(word, bytes_of(text.data + start, end - start));
        for (size_t i = 0; i < sizeof CODES / sizeof *CODES; i++) {
            if (is(word, CODES[i])) {
                item->duplicate = CODES[i];
            }
        }
    }
}

/* The schema allows one status. Two different ones are kept together, which is no known code. */
static void take_status(struct status_item *item, struct bytes text)
{
    char code[SEPA_ID_SIZE];
    keep_code(code, text);
    if (!is(item->status, code)) {
        statement_append(item->status, sizeof item->status, bytes_text(code));
    }
}

/* A time without an offset counts as UTC, since it is compared only with others of that bank. */
static int64_t milliseconds_of(struct bytes text)
{
    char given[SEPA_ID_SIZE];
    char zoned[SEPA_ID_SIZE + 1];
    struct civil_time time;
    KEEP(given, text);
    (void)snprintf(zoned, sizeof zoned, "%sZ", given);
    if (civil_time_parse(bytes_text(given), &time) != NUM_OK &&
        civil_time_parse(bytes_text(zoned), &time) != NUM_OK) {
        return 0;
    }
    return time.seconds > 0 ? time.seconds * 1000 + time.nanos / 1000000 : 0;
}

static void take_field(struct status_item *item, const char *path, struct bytes text, bool euros)
{
    if (is(path, "/OrgnlMsgId") || is(path, "/OrgnlPmtInfId") || is(path, "/OrgnlEndToEndId")) {
        KEEP(item->id, text);
    } else if (is(path, "/GrpSts") || is(path, "/PmtInfSts") || is(path, "/TxSts")) {
        take_status(item, text);
    } else if (is(path, "/StsRsnInf/Rsn/Cd")) {
        take_reason(item, text);
        find_duplicate_code(item, text);
    } else if (is(path, "/StsRsnInf/Rsn/Prtry") || is(path, "/StsRsnInf/AddtlInf")) {
        statement_append(item->text, sizeof item->text, text);
        find_duplicate_code(item, text);
    } else if (is(path, "/OrgnlNbOfTxs")) {
        item->count = count_of(text);
    } else if (is(path, "/OrgnlCtrlSum") || is(path, "/OrgnlTxRef/Amt/InstdAmt") ||
               (is(path, "/OrgnlTxRef/IntrBkSttlmAmt") && item->cents == STATUS_UNSTATED)) {
        item->cents = cents_of(text, euros);
    } else if (is(path, "/OrgnlTxRef/Cdtr/Nm") || is(path, "/OrgnlTxRef/Cdtr/Pty/Nm")) {
        KEEP(item->name, text);
    }
}

void status_end(struct camt *c, struct status_reader *r, const char *path, struct bytes text,
                bool euros)
{
    require(r->group < c->status_count);
    if (is(path, "/GrpHdr/CreDtTm")) {
        c->statuses[r->group].created_ms = milliseconds_of(text);
        return;
    }
    const bool in_batch = enter(&path, BATCH);
    size_t at = r->batch;
    if (enter(&path, LINE)) {
        at = c->status_count - 1;
    } else if (!in_batch && enter(&path, GROUP)) {
        at = r->group;
    } else if (!in_batch) {
        return;
    }
    take_field(&c->statuses[at], path, text, euros);
    take_tally(r, &c->statuses[at], path, text);
}
