/* concordat ballot: secret ballots for participatory budgets and associations. */
#include "apps/ballot/commands.h"

#include "apps/ballot/election/archive.h"
#include "apps/ballot/election/roles.h"
#include "apps/ballot/election/status.h"

#define AS_OPTION {"as", "PARTY", "signing party; default: the profile's person", false}

enum ending { THEN_EXIT, THEN_STATUS };

static struct election_options read_options(const struct given *g)
{
    struct election_options options = {.as = given_value(g, "as"),
                                       .node = given_value(g, "node"),
                                       .title = given_value(g, "title"),
                                       .budget = given_value(g, "budget"),
                                       .rule = given_value(g, "rule"),
                                       .decimal = given_value(g, "decimal"),
                                       .opens = given_value(g, "opens"),
                                       .closes = given_value(g, "closes"),
                                       .seats = given_value(g, "seats"),
                                       .min = given_value(g, "min"),
                                       .max = given_value(g, "max"),
                                       .min_votes = given_value(g, "min-votes"),
                                       .min_turnout = given_value(g, "min-turnout"),
                                       .codes = given_value(g, "codes"),
                                       .pdf = given_value(g, "pdf"),
                                       .html = given_value(g, "html"),
                                       .url = given_value(g, "url"),
                                       .lang = given_value(g, "lang"),
                                       .secret = given_value(g, "secret"),
                                       .ballots = given_value(g, "ballots"),
                                       .reason = given_value(g, "reason"),
                                       .save = given_value(g, "out"),
                                       .signers = given_all(g, "as"),
                                       .trustees = given_all(g, "trustee"),
                                       .boxes = given_all(g, "box"),
                                       .from = given_all(g, "from"),
                                       .to = given_all(g, "to"),
                                       .contracts = given_all(g, "contract"),
                                       .further = further_column_options_read(g),
                                       .meeting = given_has(g, "meeting"),
                                       .json = g->json};
    if (g->command == &BALLOT_SERVE) {
        options.job = g->arguments[0];
        options.file = g->arguments[1];
    } else if (g->argument_count > 2) {
        options.file = g->arguments[2];
    }
    return options;
}

static int run(const struct given *g, err (*work)(struct election *e), enum ending ending)
{
    const struct session_policy policy = {.silence_ns = 3 * CLIENT_ATTEMPT_NS};
    struct session s;
    struct election e;
    const int code = session_open_with(g, policy, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    const struct election_options options = read_options(g);
    election_init(&e, &s, &options);
    e.contract = g->arguments[0];
    e.id = g->argument_count > 1 ? g->arguments[1] : NULL;
    err result = work(&e);
    const bool unfinished = e.awaits_signature;
    if (!failed(result) && ending == THEN_STATUS && !unfinished) {
        result = election_show(&e);
    }
    election_done(&e);
    return failed(result) ? session_fail(&s, result)
                          : session_close(&s, unfinished ? EXIT_REFUSED : EXIT_DONE);
}

static const struct option NEW_OPTIONS[] = {
    {"title", "TEXT", "the title or question that voters see", false},
    {"budget", "AMOUNT", "the money to allocate, as in '50000 EUR'", false},
    {"seats", "N", "without a budget: the number of winners; default: 1", false},
    {"min", "N", "fewest choices on a ballot; default: 0, which allows a blank vote", false},
    {"max", "N", "most choices on a ballot; default: all options, or --seats", false},
    {"rule", "RULE", "at a project that does not fit: skip (default) or stop", false},
    {"min-votes", "N", "votes that a winner needs; default: 1", false},
    {"min-turnout", "N", "voters below which nothing is decrypted; default and minimum: 5", false},
    {"opens", "TIME", "as --closes; default: as soon as the setup is complete", false},
    {"closes", "TIME", "'2027-06-30 20:00' in the contract's time zone, or RFC 3339", false},
    {"meeting", NULL, "let clerk and observer together close the vote early", false},
    {"trustee", "PARTY", "one for each institution, 3 to 7; a majority decrypts", true},
    {"box", "PARTY", "the `public_party` of a gateway that takes ballots", true},
    {"decimal", "SIGN", "point or comma, if amounts are ambiguous", false},
    FURTHER_COLUMN_OPTIONS,
    AS_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static int run_new(const struct given *g)
{
    return run(g, clerk_create, THEN_STATUS);
}

const struct command BALLOT_NEW = {
    "ballot new",
    "CONTRACT ELECTION OPTIONS",
    3,
    3,
    "Create a secret ballot (clerk)\n\n"
    "For participatory budgets and associations, not for political elections. OPTIONS\n"
    "is a CSV or .xlsx file with the columns name, cost (with --budget) and optionally\n"
    "description. Name every further column with --ignore-column or --status-column.\n"
    "In a tie the earlier row wins. An election cannot be changed.",
    NEW_OPTIONS,
    "  concordat ballot new votes.lac budget-2027 projects.csv --title 'Budget 2027' \\\n"
    "      --budget '100000 EUR' --max 3 --box ville.box \\\n"
    "      --closes \"$(date -d '+60 days' +%F) 20:00\" \\\n"
    "      --trustee ville.trustee --trustee energie.trustee --trustee social.trustee\n",
    run_new};

static const struct option ROLL_OPTIONS[] = {
    {"codes", "FILE", "the secret voting codes; created by the first run", false},
    {"pdf", "FILE", "write the letters for printing, 1,000 per file", false},
    {"html", "FILE", "write the letters to one HTML file", false},
    {"url", "URL", "the gateway to which the letters lead", false},
    {"from", "LINE", "the sender: name, then address lines", true},
    {"lang", "LANGUAGE", "language if the list gives none: en, fr, nl or de; default: LANG", false},
    {"to", "VOTER", "write only the letter for this member number or party", true},
    AS_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static int run_roll(const struct given *g)
{
    return run(g, registrar_enrol, THEN_STATUS);
}

const struct command BALLOT_FIX_ROLL = {
    "ballot fix-roll",
    "CONTRACT ELECTION VOTERS",
    3,
    3,
    "Fix the roll and write voting letters (registrar)\n\n"
    "VOTERS is a people list with member number, name and address. Only public\n"
    "credentials reach the ledger, and no voter can be added later. Repeat the command\n"
    "to resume or to reprint. Delete the codes and letter files after mailing.",
    ROLL_OPTIONS,
    "  concordat ballot fix-roll votes.lac budget-2027 voters.xlsx --codes codes.json \\\n"
    "      --pdf letters.pdf --url https://vote.example.org --from 'Ville de Saint-Lac'\n",
    run_roll};

static const struct option TRUSTEE_OPTIONS[] = {
    {"secret", "FILE", "your key for this election; `ballot keygen` creates it", false},
    AS_OPTION,
    {"node", "NAME", "your own institution's node", false},
    {"deadline", "SECONDS", "timeout when it does not respond; default: 20", false},
    {NULL, NULL, NULL, false},
};

static int run_keys(const struct given *g)
{
    return run(g, trustee_make_keys, THEN_STATUS);
}

const struct command BALLOT_KEYGEN = {
    "ballot keygen",
    "CONTRACT ELECTION",
    2,
    2,
    "Take part in the key ceremony (trustee)\n\n"
    "Run it whenever `ballot status` names you, up to four times. The last run confirms\n"
    "the options, the keys and the roll. Needs belenios-tool 3; keep the same version\n"
    "until the count. Keep the key file away from nodes and gateways.",
    TRUSTEE_OPTIONS,
    "  concordat ballot keygen votes.lac budget-2027 --secret budget.key --node ville\n",
    run_keys};

static int run_count(const struct given *g)
{
    return run(g, trustee_count, THEN_STATUS);
}

const struct command BALLOT_COUNT = {
    "ballot count",
    "CONTRACT ELECTION",
    2,
    2,
    "Check all ballots and decrypt their sum (trustee)\n\n"
    "Posts your partial decryption and, once a majority has done so, the result. Run it\n"
    "again if `ballot status` still names you. Needs belenios-tool 3.",
    TRUSTEE_OPTIONS,
    "  concordat ballot count votes.lac budget-2027 --secret budget.key --node ville\n",
    run_count};

static const struct option PAPER_OPTIONS[] = {
    {"ballots", "N", "the number of valid paper ballots", false},
    {"reason", "TEXT", "why earlier totals are replaced; it is public", false},
    {"decimal", "SIGN", "point or comma, if numbers are ambiguous", false},
    {"as", "PARTY", "clerk or observer; default: the profile's person, or both", true},
    {"out", "FILE", "if a signature is missing, write the request for `concordat request sign`",
     false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static int run_paper(const struct given *g)
{
    return run(g, clerk_count_paper, THEN_STATUS);
}

const struct command BALLOT_ENTER_PAPER = {
    "ballot enter-paper",
    "CONTRACT ELECTION TOTALS",
    3,
    3,
    "Enter or correct paper totals (clerk and observer)\n\n"
    "TOTALS is a CSV or .xlsx file with the columns name and votes, and a row for each\n"
    "option. Winners follow from online and paper votes together, but paper is shown\n"
    "apart, because nobody can recount it from the archive. Possible from the close\n"
    "until certification; after the count, it restarts the objection period.",
    PAPER_OPTIONS,
    "  concordat ballot enter-paper votes.lac budget-2027 paper.csv --ballots 412 \\\n"
    "      --as greffe.lac --out paper.request\n",
    run_paper};

static const struct option READ_OPTIONS[] = {SESSION_OPTIONS, {NULL, NULL, NULL, false}};

static int run_status(const struct given *g)
{
    return run(g, election_show, THEN_EXIT);
}

const struct command BALLOT_STATUS = {"ballot status",
                                      "CONTRACT [ELECTION]",
                                      1,
                                      2,
                                      "Show an election, its result, and who must do what next\n\n"
                                      "Without ELECTION, lists the contract's elections.",
                                      READ_OPTIONS,
                                      "  concordat ballot status votes.lac budget-2027\n",
                                      run_status};

static int run_export(const struct given *g)
{
    return run(g, bulletin_export, THEN_EXIT);
}

const struct command BALLOT_EXPORT = {
    "ballot export",
    "CONTRACT ELECTION FILE",
    3,
    3,
    "Check all ballots and write the archive (observer)\n\n"
    "Leaves out invalid ballots and copies, and names the boxes that sent them. After\n"
    "the count, exits with 1 unless the archive is the one that the trustees reported.\n"
    "It does not check tally and decryption; the manual's recount.py does.",
    READ_OPTIONS,
    "  concordat ballot export votes.lac budget-2027 budget-2027.bel\n",
    run_export};

static const struct option CAST_OPTIONS[] = {AS_OPTION, SESSION_OPTIONS, {NULL, NULL, NULL, false}};

static int run_cast(const struct given *g)
{
    return run(g, box_cast_file, THEN_EXIT);
}

const struct command BALLOT_CAST = {
    "ballot cast",
    "CONTRACT ELECTION FILE",
    3,
    3,
    "Check and submit encrypted ballots (ballot box)\n\n"
    "FILE has one Belenios ballot per line. Exits with 1 if any is refused. Repeating\n"
    "the command records nothing twice.",
    CAST_OPTIONS,
    "  concordat ballot cast votes.lac budget-2027 ballots.jsonl --as ville.box\n",
    run_cast};

static const struct option SERVE_OPTIONS[] = {
    {"contract", "NAME", "a contract that requests may name", true},
    AS_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static int run_serve(const struct given *g)
{
    return run(g, box_serve, THEN_EXIT);
}

const struct command BALLOT_SERVE = {
    "ballot serve",
    "JOB FILE",
    2,
    2,
    "Answer a request of the voting booth (gateway)\n\n"
    "JOB is ballot-status, ballot-cast or ballot-archive. FILE and the output are JSON.",
    SERVE_OPTIONS,
    "  concordat ballot serve ballot-status request.json --contract votes.lac\n",
    run_serve};
