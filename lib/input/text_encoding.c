#include "input/text_encoding.h"

#include <errno.h>
#include <iconv.h>
#include <string.h>

#include "base/require.h"
#include "base/utf8.h"

enum { BLOCK_BYTES = 16 << 10, SAMPLE_SIZE = 128 };

static const char WESTERN[] = "windows-1252", CENTRAL[] = "windows-1250";

static const char *named;

static bool is_known(const char *name)
{
    iconv_t converter = iconv_open("UTF-8", name);
    if ((intptr_t)converter == -1) {
        return false;
    }
    iconv_close(converter);
    return name[0] != '\0' && strchr(name, '/') == NULL; /* not the locale's, and no //IGNORE */
}

bool text_encoding_set(const char *name)
{
    named = name != NULL && is_known(name) ? name : NULL;
    return named == name;
}

const char *text_encoding_named(void)
{
    return named;
}

/* ---- converting ---- */

static uint64_t count_lines(const char *text, const char *end)
{
    uint64_t count = 0;
    for (; (text = memchr(text, '\n', (size_t)(end - text))) != NULL; text++) {
        count++;
    }
    return count;
}

static bool is_in_word(char c)
{
    return (uint8_t)c > ' ' && strchr(";,|\"<>", c) == NULL;
}

static void copy_word(const char *begin, const char *flaw, const char *end, struct text_flaw *ret)
{
    const char *from = flaw;
    size_t size = 0;
    while (from > begin && is_in_word(from[-1]) && (size_t)(flaw - from) < sizeof ret->word / 2) {
        from--;
    }
    while (from + size < end && is_in_word(from[size]) && size + 1 < sizeof ret->word) {
        size++;
    }
    snprintf(ret->word, sizeof ret->word, "%.*s", (int)size, from);
}

bool text_convert(FILE *in, const char *encoding, FILE *out, struct text_flaw *ret)
{
    char raw[BLOCK_BYTES];
    char text[BLOCK_BYTES];
    iconv_t converter = iconv_open("UTF-8", encoding);
    const size_t unit = strncmp(encoding, "UTF-16", strlen("UTF-16")) == 0 ? 2 : 1;
    uint64_t line = 1;
    bool is_stuck = false;
    require((intptr_t)converter != -1);
    for (size_t left = 0; !is_stuck && (left += fread(raw + left, 1, sizeof raw - left, in)) > 0;) {
        const char *end = raw + left;
        char *from = raw;
        char *to = text;
        size_t room = sizeof text - 1;
        const bool stopped = iconv(converter, &from, &left, &to, &room) == (size_t)-1;
        const bool is_flaw = stopped && (errno == EILSEQ || (errno == EINVAL && feof(in)));
        line += count_lines(text, to);
        /* iconv passes code points beyond Unicode. */
        is_stuck = ret != NULL && (is_flaw || !utf8_valid(bytes_of(text, (size_t)(to - text))));
        if (is_stuck) {
            ret->line = line;
            copy_word(raw, from, end, ret);
        } else if (is_flaw) {
            const size_t skipped = unit < left ? unit : left;
            *to++ = '?';
            from += skipped;
            left -= skipped;
        }
        if (out != NULL) {
            fwrite(text, 1, (size_t)(to - text), out);
        }
        memmove(raw, from, left);
    }
    iconv_close(converter);
    return !is_stuck;
}

/* ---- choosing ---- */

const char *text_skip_mark(FILE *in)
{
    static const struct {
        const char *mark, *encoding;
    } MARKS[] = {{UTF8_MARK, "UTF-8"}, {"\xff\xfe", "UTF-16LE"}, {"\xfe\xff", "UTF-16BE"}};
    uint8_t head[3];
    fseek(in, 0, SEEK_SET);
    const struct bytes begin = bytes_of(head, fread(head, 1, sizeof head, in));
    for (size_t i = 0; i < sizeof MARKS / sizeof *MARKS; i++) {
        if (bytes_has_prefix(begin, bytes_text(MARKS[i].mark))) {
            fseek(in, (long)strlen(MARKS[i].mark), SEEK_SET);
            return MARKS[i].encoding;
        }
    }
    fseek(in, 0, SEEK_SET);
    return NULL;
}

static bool reads_whole(FILE *in, const char *encoding, struct text_flaw *ret)
{
    const long begin = ftell(in);
    const bool whole = text_convert(in, encoding, NULL, ret);
    fseek(in, begin, SEEK_SET);
    return whole;
}

/* UTF-16 without a mark would pass as UTF-8, with a zero byte beside each letter. */
static bool begins_with_zero(FILE *in)
{
    const int first = fgetc(in);
    const int second = fgetc(in);
    fseek(in, 0, SEEK_SET);
    return first == 0 || second == 0;
}

static void decode_word(char *word, const char *encoding, char ret[SAMPLE_SIZE])
{
    FILE *in = fmemopen(word, strlen(word), "r");
    FILE *out = fmemopen(ret, SAMPLE_SIZE, "w");
    require(in != NULL && out != NULL);
    ret[0] = '\0';
    (void)text_convert(in, encoding, out, NULL);
    fclose(out);
    fclose(in);
}

/* Replaces the word by the first that the two code pages read differently, if a line has one. */
static void prefer_telling_word(FILE *in, struct text_flaw *flaw)
{
    char line[BLOCK_BYTES];
    bool is_telling[UINT8_MAX + 1] = {};
    for (unsigned byte = INT8_MAX + 1; byte <= UINT8_MAX; byte++) {
        char letter[] = {(char)byte, '\0'};
        char western[SAMPLE_SIZE];
        char central[SAMPLE_SIZE];
        decode_word(letter, WESTERN, western);
        decode_word(letter, CENTRAL, central);
        is_telling[byte] = strcmp(western, central) != 0;
    }
    for (uint64_t number = 1; fgets(line, sizeof line, in) != NULL;) {
        const char *end = line + strlen(line);
        for (const char *at = line; at < end && number >= flaw->line; at++) {
            if (is_telling[(uint8_t)*at]) {
                flaw->line = number;
                copy_word(line, at, end, flaw);
                return;
            }
        }
        number += count_lines(line, end);
    }
}

static void ask_for_encoding(FILE *in, struct text_flaw *flaw, const char *path, struct findings *f)
{
    char western[SAMPLE_SIZE];
    char central[SAMPLE_SIZE];
    char both[(2 * SAMPLE_SIZE) + sizeof " / "];
    prefer_telling_word(in, flaw);
    decode_word(flaw->word, WESTERN, western);
    decode_word(flaw->word, CENTRAL, central);
    const struct place at = {.file = path, .line = flaw->line};
    snprintf(both, sizeof both, "%s / %s", western, central);
    find_fault(f, &at, bytes_text(strcmp(western, central) == 0 ? western : both),
               "this is not UTF-8; save the file as UTF-8, or name its encoding, such as "
               "--encoding windows-1252 (Western Europe) or windows-1250 (Central Europe)");
    findings_suggest(f, "encoding", WESTERN);
    findings_suggest(f, "encoding", CENTRAL);
}

const char *text_encoding_of(FILE *in, const char *declared, const char *path, struct findings *f)
{
    struct text_flaw flaw = {.line = 1};
    const char *encoding = text_skip_mark(in);
    const bool is_wide = encoding == NULL && begins_with_zero(in);
    if (encoding == NULL && !is_wide && reads_whole(in, "UTF-8", &flaw)) {
        return "UTF-8";
    }
    if (encoding == NULL) {
        const bool declares_other =
            declared != NULL && is_known(declared) && strcasecmp(declared, "UTF-8") != 0;
        encoding = declares_other ? declared : named;
    }
    if (encoding != NULL && reads_whole(in, encoding, &flaw)) {
        return encoding;
    }
    const struct place at = {.file = path, .line = flaw.line};
    if (encoding != NULL) {
        find_fault(f, &at, bytes_of(NULL, 0),
                   "this is not %s; save the file again as UTF-8, or check its encoding", encoding);
    } else if (is_wide) {
        find_fault(f, &at, bytes_of(NULL, 0),
                   "this is not UTF-8; save the file as UTF-8, or name its encoding, such as "
                   "--encoding UTF-16LE");
        findings_suggest(f, "encoding", "UTF-16LE");
    } else {
        ask_for_encoding(in, &flaw, path, f);
    }
    return NULL;
}
