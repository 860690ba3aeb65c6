#include "apps/formats/bank/pain_compare.h"

static const struct {
    const char *open, *close;
} IGNORED[] = {
    {"<CreDtTm>", "</CreDtTm>"},
    {"<RmtInf><Ustrd>", "</Ustrd></RmtInf>"},
    {"<AmdmntInd>", "</AmdmntInd>"},
    {"<AmdmntInfDtls><OrgnlDbtrAcct><Id><Othr><Id>",
     "</Id></Othr></Id></OrgnlDbtrAcct></AmdmntInfDtls>"},
};

struct reader {
    struct bytes text;
    size_t at, line;
};

/* Only plain text may stand between the tags. */
static bool is_ignored(struct bytes line)
{
    for (size_t i = 0; i < sizeof IGNORED / sizeof *IGNORED; i++) {
        if (!bytes_has_prefix(line, bytes_text(IGNORED[i].open))) {
            continue;
        }
        size_t at = strlen(IGNORED[i].open);
        while (at < line.size && line.data[at] != '<' && line.data[at] != '&') {
            at++;
        }
        return bytes_equal(bytes_of(line.data + at, line.size - at), bytes_text(IGNORED[i].close));
    }
    return line.size == 0;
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
