#include "apps/formats/table/code_page.h"

#include <iconv.h>

#include "base/require.h"

enum {
    BLOCK_BYTES = 4096,
    CLEAR_MAJORITY = 4, /* some Central European words look Western, such as "Kočce" */
};

/* The stronger evidence comes last. */
enum evidence { NO_EVIDENCE, DOUBTFUL, WESTERN, CENTRAL, EVIDENCE_KINDS };

/* Sets of bytes, each with its reading in Windows-1250 and, if that differs, in Windows-1252. */
#define CZECH_IN_BOTH "\xe1\xed\xfa\xfd\x9a\x9e\xc1\xcd\xda\xdd\x8a\x8e" /* á í ú ý š ž */
#define CZECH_ONLY "\xe8\xec\xf2\xf8\xf9\xc8\xcc\xd2\xd8\xd9"            /* č ě ň ř ů; è ì ò ø ù */
#define OTHER_CENTRAL                                                                              \
    "\xe3\xe6\xf0\xf1\xf5\xfe\xc3\xc6\xd0\xd1\xd5\xde" /* ă ć đ ń ő ţ; ã æ ð ñ õ þ */
#define SMALL_OR_SIGN "\x9d\x9f\xb3\xb9\xba\xbe\xbf"   /* ť ź ł ą ş ľ ż; Ÿ ³ ¹ º ¾ ¿ */
#define CAPITAL_OR_SIGN "\x8d\x8f\xa3\xa5\xaf\xbc"     /* Ť Ź Ł Ą Ż Ľ; £ ¥ ¯ ¼ */
#define WESTERN_ONLY "\xe0\xe5\xc0\xc5"                /* the rare ŕ ĺ; à å */
#define VOWELS "aeiouyAEIOUY\xe1\xe9\xed\xf3\xfa\xfd"

struct survey {
    char word[CODE_PAGE_WORD_MAX + 1];
    size_t size;
    bool begins_cell; /* the word does */
    uint64_t line;
    size_t words[EVIDENCE_KINDS];
    size_t countries[EVIDENCE_KINDS]; /* cells that are a country's code */
    enum evidence example_evidence;
    char example[CODE_PAGE_WORD_MAX + 1];
    uint64_t example_line;
};

static bool is_one_of(char c, const char *set)
{
    return c != '\0' && strchr(set, c) != NULL;
}

static bool is_ascii_letter(char c)
{
    return (c | 0x20) >= 'a' && (c | 0x20) <= 'z';
}

/* French has è before consonants and an e, or before a final s: Hélène, Lefèvre, près. */
static bool follows_french_grave(const char *rest)
{
    const size_t consonants = strspn(rest, "bcdfghlmnpqrstvzBCDFGHLMNPQRSTVZ");
    return consonants > 0 && (is_one_of(rest[consonants], "eEuU") || strcmp(rest, "s") == 0 ||
                              strcmp(rest, "S") == 0);
}

static enum evidence weigh_letter(const char *word, size_t i)
{
    const char c = word[i];
    const char next = word[i + 1];
    const bool is_inside = i > 0 && is_ascii_letter(word[i - 1]);
    if (is_one_of(c, CZECH_ONLY) && strpbrk(word, CZECH_IN_BOTH) != NULL) {
        return strstr(word, "\xf0") == NULL ? CENTRAL : DOUBTFUL; /* Faroese has ø, í and ð */
    }
    if (is_one_of(c, SMALL_OR_SIGN CAPITAL_OR_SIGN) && strlen(word) > 3) { /* not m³ or nº */
        const bool is_letter = is_inside || (i == 0 && is_one_of(c, CAPITAL_OR_SIGN));
        return is_letter && is_ascii_letter(next) ? CENTRAL : DOUBTFUL;
    }
    if (is_one_of(c, WESTERN_ONLY) ||
        (is_one_of(c, "\xe8\xc8") && follows_french_grave(word + i + 1) &&
         (i > 0 || next == 'v')) ||
        (is_one_of(c, "\xf1\xd1") && is_one_of(next, VOWELS)) ||         /* Muñoz */
        (is_one_of(c, "\xe3\xf5\xc3\xd5") && is_one_of(next, "oeOE")) || /* João */
        strcmp(word, "o\xf9") == 0) {
        return WESTERN;
    }
    return is_one_of(c, CZECH_ONLY OTHER_CENTRAL) ? DOUBTFUL : NO_EVIDENCE;
}

/* Codes that are also common words or provinces, such as SI and RO, say nothing. */
static enum evidence weigh_country(const char *cell)
{
    if (strlen(cell) != 2) {
        return NO_EVIDENCE;
    }
    if (strstr("CZ SK PL HU", cell) != NULL) {
        return CENTRAL;
    }
    return strstr("AT BE CH DE DK ES FI FO FR IS IT LU NL NO PT SE", cell) != NULL ? WESTERN
                                                                                   : NO_EVIDENCE;
}

static void end_word(struct survey *v, bool ends_cell)
{
    enum evidence found = NO_EVIDENCE;
    require(v->size <= CODE_PAGE_WORD_MAX);
    v->word[v->size] = '\0';
    for (size_t i = 0; i < v->size; i++) {
        const enum evidence one =
            is_ascii_letter(v->word[i]) ? NO_EVIDENCE : weigh_letter(v->word, i);
        found = one > found ? one : found;
    }
    v->words[found]++;
    v->countries[v->begins_cell && ends_cell ? weigh_country(v->word) : NO_EVIDENCE]++;
    if (found != WESTERN && found > v->example_evidence) {
        v->example_evidence = found;
        v->example_line = v->line;
        memcpy(v->example, v->word, sizeof v->example);
    }
    v->size = 0;
    v->begins_cell = ends_cell;
}

static void take_byte(struct survey *v, char c)
{
    /* Quotation marks, dashes, the euro sign and the no-break space are the same in both. */
    const bool is_sign = is_one_of(c, "\x80\x84\x85\x91\x92\x93\x94\x96\x97\xa0\xab\xb0\xbb");
    if (!is_ascii_letter(c) && ((uint8_t)c < 0x80 || is_sign)) {
        end_word(v, is_one_of(c, ";,|\t\"\r\n"));
        v->line += c == '\n';
    } else if (v->size < CODE_PAGE_WORD_MAX) {
        v->word[v->size++] = c;
    }
}

static enum code_page_verdict verdict_of(const struct survey *v)
{
    const bool is_in_central_europe = v->countries[CENTRAL] > v->countries[WESTERN];
    const size_t central = v->words[CENTRAL] + (is_in_central_europe ? v->words[DOUBTFUL] : 0);
    /* Members in Western countries outweigh a few foreign names, such as the Faroese Sørvágur. */
    const size_t western = v->words[WESTERN] + (is_in_central_europe ? 0 : v->countries[WESTERN]);
    if (central > CLEAR_MAJORITY * western) {
        return CODE_PAGE_CENTRAL;
    }
    return central > 0 || v->words[DOUBTFUL] > western ? CODE_PAGE_DOUBTFUL : CODE_PAGE_PLAUSIBLE;
}

/* It ends before a byte that Windows-1252 does not have. */
static void convert_example(struct source *s, struct survey *v, struct code_page_check *to)
{
    char *in = v->example;
    char *out = to->example;
    size_t left = strlen(in);
    size_t room = sizeof to->example - 1;
    require(s->convert != NULL);
    (void)iconv(s->convert, &in, &left, &out, &room);
}

struct code_page_check code_page_check(struct source *s)
{
    struct survey v = {.line = 1, .begins_cell = true};
    uint8_t block[BLOCK_BYTES];
    if (s->encoding != SOURCE_CP1252) {
        return (struct code_page_check){.verdict = CODE_PAGE_PLAUSIBLE};
    }
    source_rewind(s);
    for (size_t size = 0; (size = source_bytes(s, block, sizeof block)) > 0;) {
        for (size_t i = 0; i < size; i++) {
            take_byte(&v, (char)block[i]);
        }
    }
    end_word(&v, true);
    struct code_page_check check = {.verdict = verdict_of(&v), .line = v.example_line};
    convert_example(s, &v, &check);
    return check;
}
