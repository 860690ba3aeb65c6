#include "apps/formats/bank/pain_compare.h"

#define OLD_NAME "<Nm>*</Nm>"
#define OLD_ID                                                                                     \
    "<Id><PrvtId><Othr><Id>*</Id><SchmeNm><Prtry>SEPA</Prtry></SchmeNm></Othr></PrvtId></Id>"
#define OLD_CREDITOR(parts) "<OrgnlCdtrSchmeId>" parts "</OrgnlCdtrSchmeId>"
#define OLD_ACCOUNT "<OrgnlDbtrAcct><Id><Othr><Id>*</Id></Othr></Id></OrgnlDbtrAcct>"
#define AMENDMENT(parts) ("<AmdmntInfDtls>" parts "</AmdmntInfDtls>")

/* Whole lines; '*' stands for plain text. */
static const char *const IGNORED[] = {
    "",
    "<CreDtTm>*</CreDtTm>",
    "<RmtInf><Ustrd>*</Ustrd></RmtInf>",
    "<AmdmntInd>*</AmdmntInd>",
    AMENDMENT(OLD_ACCOUNT),
    AMENDMENT(OLD_CREDITOR(OLD_NAME)),
    AMENDMENT(OLD_CREDITOR(OLD_NAME) OLD_ACCOUNT),
    AMENDMENT(OLD_CREDITOR(OLD_ID)),
    AMENDMENT(OLD_CREDITOR(OLD_ID) OLD_ACCOUNT),
    AMENDMENT(OLD_CREDITOR(OLD_NAME OLD_ID)),
    AMENDMENT(OLD_CREDITOR(OLD_NAME OLD_ID) OLD_ACCOUNT),
};

struct reader {
    struct bytes text;
    size_t at, line;
};

static bool matches(struct bytes line, const char *pattern)
{
    size_t at = 0;
    for (; *pattern != '\0'; pattern++) {
        if (*pattern == '*') {
            while (at < line.size && line.data[at] != '<' && line.data[at] != '&') {
                at++;
            }
        } else if (at == line.size || line.data[at++] != (uint8_t)*pattern) {
            return false;
        }
    }
    return at == line.size;
}

static bool is_ignored(struct bytes line)
{
    for (size_t i = 0; i < sizeof IGNORED / sizeof *IGNORED; i++) {
        if (matches(line, IGNORED[i])) {
            return true;
        }
    }
    return false;
}

/* The next line that counts, without its indentation; empty at the end. */
static struct bytes next_line(struct reader *r)
{
    while (r->at < r->text.size) {
        size_t start = r->at;
        while (start < r->text.size && r->text.data[start] == ' ') {
            start++;
        }
        size_t end = start;
        while (end < r->text.size && r->text.data[end] != '\n') {
            end++;
        }
        r->at = end + 1;
        r->line++;
        const struct bytes line = bytes_of(r->text.data + start, end - start);
        if (!is_ignored(line)) {
            return line;
        }
    }
    r->line++;
    return bytes_text("");
}

bool pain_compare(struct bytes expected, struct bytes actual, struct pain_difference *ret)
{
    struct reader trusted = {.text = expected};
    struct reader untrusted = {.text = actual};
    *ret = (struct pain_difference){0};
    do {
        ret->expected = next_line(&trusted);
        ret->payment += bytes_has_prefix(ret->expected, bytes_text("<PmtId>"));
        if (!bytes_equal(ret->expected, next_line(&untrusted))) {
            ret->line = untrusted.line;
            return false;
        }
    } while (ret->expected.size > 0);
    return true;
}
