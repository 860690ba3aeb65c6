/* Calls apps/ballot/format for ballot_test.py.
 *
 *   tally UUID KEY FINGERPRINT BALLOT...   a verdict per ballot, then the encrypted tally
 *   code UUID                              a new voting code and its credential
 *   options FILE [BUDGET]                  the arguments of `create`, or the faults
 *   archive BALLOT...                      a .bel file, and its digest on standard error */
#include "apps/ballot/format/bel.h"
#include "apps/ballot/format/code.h"
#include "apps/ballot/format/options.h"
#include "apps/ballot/format/tally.h"
#include "base/require.h"
#include "tests/unit/findings_print.h"

enum { OUTPUT_BYTES_MAX = 1 << 16 };

static void print_tally(char **words, struct buf *out)
{
    static struct ballot ballot;
    struct ballot_rules rules = {
        .uuid = words[0], .key = words[1], .options = 3, .least = 1, .most = 2};
    struct ballot_tally tally;
    snprintf(rules.fingerprint, sizeof rules.fingerprint, "%s", words[2]);
    ballot_tally_init(&tally, rules.options);
    for (char **text = words + 3; *text != NULL; text++) {
        struct errtext why;
        if (failed(ballot_parse(&rules, bytes_text(*text), &ballot, &why)) ||
            failed(ballot_verify(&rules, &ballot, &why))) {
            puts(why.text);
        } else {
            puts("valid");
            ballot_tally_add(&tally, &ballot);
        }
    }
    ballot_tally_print(&tally, out);
    ballot_tally_done(&tally);
}

static void print_code(const char *uuid)
{
    char code[] = BALLOT_CODE_PATTERN;
    char credential[GROUP_POINT_DIGITS + 1];
    ballot_code_fill(code);
    ballot_code_credential(uuid, code, credential);
    printf("%s %s", code, credential);
}

static void print_options(char **words, struct buf *out)
{
    static const char *const COUNTED[] = {"Stage=admitted", NULL};
    static const char *const SKIPPED[] = {"Stage=withdrawn", NULL};
    const struct ballot_sheet sheet = {
        .path = words[0],
        .budget = words[1],
        .further = {.count_status = COUNTED, .skip_status = SKIPPED}};
    struct findings findings = {0};
    json_t *arguments = ballot_options_read(&sheet, &findings);
    if (findings.fault_count == 0) {
        json_dumpf(arguments, stdout, 0);
    } else {
        findings_print(&findings, "", out);
    }
    json_decref(arguments);
    findings_done(&findings);
}

static void print_archive(char **ballots)
{
    struct bel archive;
    bel_init(&archive, stdout, 1);
    (void)bel_setup(&archive, (struct bel_setup){"election", "trustees", "credentials"});
    for (char **text = ballots; *text != NULL; text++) {
        bel_ballot(&archive, bytes_text(*text));
    }
    bel_tally(&archive, "tally", 1);
    bel_share(&archive, 1, "share");
    bel_result(&archive, "result");
    const struct bel_hash digest = bel_digest(&archive);
    fputs(digest.hex, stderr);
}

int main(int argc, char **argv)
{
    struct buf out;
    require(argc >= 3);
    buf_init(&out, OUTPUT_BYTES_MAX);
    if (strcmp(argv[1], "tally") == 0) {
        print_tally(argv + 2, &out);
    } else if (strcmp(argv[1], "code") == 0) {
        print_code(argv[2]);
    } else if (strcmp(argv[1], "options") == 0) {
        print_options(argv + 2, &out);
    } else {
        print_archive(argv + 2);
    }
    if (out.size > 0) {
        fwrite(out.data, 1, out.size, stdout);
    }
    buf_done(&out);
    return 0;
}
