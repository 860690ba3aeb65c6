/* concordat community new: the settings, contract, key, profile and member list of a community. */
#include "apps/energy/commands.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/scoped.h"
#include "cli/common/keygen.h"
#include "cli/common/passphrase.h"
#include "cli/common/person_profile.h"
#include "cli/common/profile_options.h"
#include "cli/common/prompt.h"
#include "cli/common/show.h"
#include "cli/governance/optional_contracts.h"
#include "cli/governance/provenance_show.h"
#include "cli/governance/templates.h"
#include "crypto/keyfile.h"
#include "storage/dir.h"

enum { COMMUNITY_NAME_MAX = 32 }; /* leaves room for a member number in a party name */

static const struct option OPTIONS[] = {
    {"seller", "community|producers",
     "who invoices the members: the community (the default) or each producer", false},
    {"country", "AT|FR", "defaults for time zone, VAT and the member list's language", false},
    {"title", "TEXT", "full name of the community", false},
    {"effective", "DATE", "first day of the first month to bill, as YYYY-MM-01", false},
    {"zone", "ZONE", "time zone, such as Europe/Vienna", false},
    {"vat", "PERCENT", "VAT rate", false},
    {"exemption", "TEXT", "why the community charges no VAT, printed beside such lines", false},
    {"price", "PRICE", "what members pay the community in EUR per shared kWh", false},
    {"fee", "PRICE", "the community's fee in EUR per shared kWh", false},
    {"monthly-fee", "AMOUNT", "the community's fee in EUR per member and month", false},
    {"surplus-price", "PRICE", "what the supplier pays in EUR per surplus kWh; 0: nothing", false},
    {"shares", "ledger|operator",
     "bill the shares that the ledger computes (the default), or the grid\n"
     "operator's allocation",
     false},
    {"manager", "PARTY", "the manager's party name; default: NAME.office", false},
    {"grid", "PARTY", "who signs the readings; default: the manager", false},
    {"settings", "FILE", "settings to start from; default: those of an earlier run", false},
    {"dir", "DIR", "output directory; default: NAME", false},
    {"passphrase", NULL, "encrypt the key; prompts twice unless --passphrase-file is set", false},
    {"no-key", NULL, "create no key and no profile, as the manager has them", false},
    {NULL, NULL, NULL, false},
};

static const struct country {
    const char *code, *zone, *vat;
    const char *invoice_prefix, *credit_prefix;
    /* Of the member list: its headings, and those that are added if the producers sell. */
    const char *header, *sale_headings, *rows;
    const char *language_option;
} COUNTRIES[] = {
    {"", NULL, NULL, "INV-", "SB-",
     "Member number;Name;Street;Postcode;City;Country;VAT number;Register;Note;IBAN;Mandate;"
     "Mandate date;Creditor ID;Meter;Price (EUR/kWh);Since"
     ";VAT rate (%);Email;VAT exemption;Tax since;Price since;Share (%);Rank;Rounds;Key since;"
     "Schedule;Markup (EUR/kWh);Lowest price (EUR/kWh);Highest price (EUR/kWh)",
     ";Excise (EUR/MWh);Invoice prefix;First number", "organiser\r\nsupplier\r\n", ""},
    {"AT", "Europe/Vienna", "20", "RE-", "GS-",
     "Mitgliedsnummer;Name;Straße;PLZ;Ort;Land;UID;ZVR;Hinweis;IBAN;Mandatsreferenz;Mandatsdatum;"
     "Gläubiger-ID;Zählpunkt;Preis (EUR/kWh);Beitritt"
     ";Steuersatz (%);E-Mail;Steuerbefreiung;Steuer ab;Preis ab;Anteil (%);Rang;Runden;"
     "Schlüssel ab;Preisplan;Aufschlag (EUR/kWh);Mindestpreis (EUR/kWh);Höchstpreis (EUR/kWh)",
     ";Elektrizitätsabgabe (EUR/MWh);Rechnungspräfix;Erste Rechnungsnummer",
     "Gemeinschaft\r\nAbnehmer\r\n", " --lang de"},
    {"FR", "Europe/Paris", "20", "FA-", "AF-",
     "Numéro d'adhérent;Nom;Rue;Code postal;Ville;Pays;TVA;SIREN;Mention;IBAN;RUM;Date du mandat;"
     "ICS;PRM;Prix (EUR/kWh);Date d'entrée"
     ";Taux de TVA (%);Courriel;Exonération de TVA;Taxes depuis;Prix depuis;Part (%);Rang;Tours;"
     "Clé depuis;Grille tarifaire;Majoration (EUR/kWh);Prix plancher (EUR/kWh);"
     "Prix plafond (EUR/kWh)",
     ";Accise (EUR/MWh);Préfixe de facture;Premier numéro", "PMO\r\nAcheteur\r\n", " --lang fr"},
};

struct question {
    const char *option; /* NULL: only a settings file can change it */
    enum setting_kind kind;
    const char *name;
    const char *fallback; /* NULL: an answer is required */
    const char *prompt;   /* NULL: not asked */
    const char *unit;     /* of a bare number, or NULL */
};

struct setup {
    const struct given *given;
    const char *name, *dir, *manager;
    const struct country *country;
    struct prompt prompt;
    bool interactive;
    bool tries_each;    /* value, before the contract is built with all of them */
    const char *seller; /* as it was given or answered, in lower case; or NULL */
    struct template_input input;
    struct template_build built;
    struct errtext why;
};

#define TEXT(s, ...) arena_printf(&(s)->input.arena, __VA_ARGS__)

static const char *path_of(struct setup *s, const char *stem, const char *extension)
{
    return TEXT(s, "%s/%s.%s", s->dir, stem, extension);
}

/* *ret is NULL for an empty line. */
static err ask(struct setup *s, const char *question, const char *shown, const char **ret)
{
    SCOPED_FREE char *line =
        prompt_next(&s->prompt, shown == NULL ? TEXT(s, "%s: ", question)
                                              : TEXT(s, "%s [%s]: ", question, shown));
    const bool ended = line == NULL || s->prompt.dropped;
    *ret = ended || line[0] == '\0' ? NULL : TEXT(s, "%s", line);
    return ended ? err_fail(&s->why, ERR_INVALID, "cancelled; nothing was written") : err_ok();
}

static err choose_country(struct setup *s)
{
    const char *code = given_value(s->given, "country");
    if (code == NULL && s->interactive && s->input.settings.count == 0) {
        TRY(ask(s, "Country (AT, FR, or empty for another)", NULL, &code));
    }
    for (size_t i = 0; i < sizeof COUNTRIES / sizeof *COUNTRIES; i++) {
        if (strcasecmp(code == NULL ? "" : code, COUNTRIES[i].code) == 0) {
            s->country = &COUNTRIES[i];
            return err_ok();
        }
    }
    return err_fail(&s->why, ERR_INVALID,
                    "--country: expected AT or FR; elsewhere, give --zone and --vat instead");
}

/* A build takes tens of megabytes, and each answer is tried, so it has an arena of its own. */
static err try_build(struct setup *s, const struct template_settings *settings)
{
    SCOPED(arena) scratch = arena_empty(TEMPLATE_ARENA_MAX);
    struct template_build built;
    struct contract_template from = s->input.from;
    from.arena = &scratch;
    const err e =
        template_build(&from, settings, bytes_of(NULL, 0), &s->input.env, &built, &s->why);
    template_close(&built.compiled);
    return e;
}

/* Keeps the value only if the contract compiles with it. */
static err try_value(struct setup *s, const struct question *q, const char *value)
{
    struct template_settings settings = s->input.settings;
    if (value == NULL) {
        return err_fail(&s->why, ERR_INVALID, "a value is required");
    }
    char *text = TEXT(s, "%s", value);
    const size_t digits = strspn(text, "0123456789.,");
    if (q->unit != NULL) {
        char *comma = memchr(text, ',', digits);
        if (comma != NULL) {
            *comma = '.';
        }
        if (text[digits] == '\0') {
            text = TEXT(s, "%s %s", text, q->unit);
        }
        if (digits == 0) {
            return err_fail(&s->why, ERR_INVALID, "expected a number that is not negative");
        }
    }
    /* A month is closed under the version in force on its first day. */
    if (q->kind == SETTING_EFFECTIVE &&
        strcmp(text + strnlen(text, sizeof "YYYY-MM" - 1), "-01") != 0) {
        return err_fail(&s->why, ERR_INVALID, "expected the first of a month, as in 2027-01-01");
    }
    TRY(template_settings_put(&settings, setting_of(q->kind, q->name, text, &s->input.arena),
                              &s->why));
    if (s->tries_each) {
        TRY(try_build(s, &settings));
    }
    s->input.settings = settings;
    return err_ok();
}

/* An option outranks an answer, then comes the settings file, then the fallback. */
static err resolve(struct setup *s, const struct question *q)
{
    const char *value = q->option == NULL ? NULL : given_value(s->given, q->option);
    const char *saved = template_settings_text(&s->input.settings, q->kind, q->name);
    const bool asks = value == NULL && s->interactive && q->prompt != NULL;
    for (;;) {
        if (asks) {
            TRY(ask(s, q->prompt, saved != NULL ? saved : q->fallback, &value));
        }
        if (value == NULL && saved != NULL) {
            return err_ok();
        }
        const err e = try_value(s, q, value != NULL ? value : q->fallback);
        if (!failed(e) || q->option == NULL) {
            return e;
        }
        if (!asks) {
            return err_wrapf(&s->why, e, "--%s", q->option);
        }
        complain(EXIT_USAGE, "%s", s->why.text);
    }
}

static err resolve_roles(struct setup *s)
{
    const struct template_settings *settings = &s->input.settings;
    const char *before = template_settings_text(settings, SETTING_PARTY, "organiser");
    const char *signer = template_settings_text(settings, SETTING_PARTY, "grid");
    const struct question manager = {
        "manager", SETTING_PARTY, "organiser", TEXT(s, "%s.office", s->name), NULL, NULL};
    TRY(resolve(s, &manager));
    s->manager = template_settings_text(settings, SETTING_PARTY, "organiser");
    const struct question grid = {
        "grid", SETTING_PARTY, "grid", s->manager, "Party that signs the readings", NULL};
    if (before != NULL && signer != NULL && strcmp(before, signer) == 0) {
        TRY(try_value(s, &grid, s->manager));
    }
    return resolve(s, &grid);
}

static err add_optional_contracts(struct setup *s)
{
    struct template_input *in = &s->input;
    const uint32_t on = optional_contracts_available(s->given, in);
    for (size_t i = 0; i < in->from.optional.count; i++) {
        const char *name = in->from.optional.list[i].contract;
        if ((on >> i & 1) != 0 &&
            template_settings_find(&in->settings, SETTING_USES, name) == NULL) {
            TRY(template_settings_put(&in->settings,
                                      setting_of(SETTING_USES, name, name, &in->arena), &s->why));
        }
    }
    return err_ok();
}

static bool producers_sell(const struct setup *s)
{
    const char *seller = template_settings_text(&s->input.settings, SETTING_TERM, "seller");
    return seller != NULL && strcmp(seller, "producers") == 0;
}

static err resolve_seller(struct setup *s)
{
    const struct question seller = {"seller", SETTING_TERM, "seller", NULL, NULL, NULL};
    if (s->seller != NULL) {
        TRY(try_value(s, &seller, s->seller));
    }
    if (producers_sell(s) && given_has(s->given, "price")) {
        return err_fail(
            &s->why, ERR_INVALID,
            "--price needs --seller community; producers' prices go in the member list");
    }
    return err_ok();
}

/* It is asked for only where the community charges no VAT. */
static err resolve_exemption(struct setup *s)
{
    const struct question exemption = {
        "exemption", SETTING_TERM, "exemption", "", "Reason for charging no VAT", NULL};
    const char *vat = template_settings_text(&s->input.settings, SETTING_TERM, "vat");
    const bool asks = s->interactive && vat[strspn(vat, "0.")] == ' ';
    return asks || given_has(s->given, "exemption") ? resolve(s, &exemption) : err_ok();
}

static err resolve_all(struct setup *s)
{
    const struct template_settings *sample = &s->input.from.defaults;
    const struct question name = {NULL, SETTING_NAME, "", TEXT(s, "solar.%s", s->name), NULL, NULL};
    const struct question questions[] = {
        {"title", SETTING_TITLE, "", s->name, "Full name", NULL},
        {"effective", SETTING_EFFECTIVE, "", NULL, "First day (YYYY-MM-01)", NULL},
        {"zone", SETTING_ZONE, "", s->country->zone, "Time zone", NULL},
        {"vat", SETTING_TERM, "vat", s->country->vat, "VAT in percent", "pct"},
        {"price", SETTING_TERM, "energy_price",
         template_settings_text(sample, SETTING_TERM, "energy_price"),
         "Members' price in EUR per shared kWh", "EUR/kWh"},
        {"fee", SETTING_TERM, "member_fee",
         template_settings_text(sample, SETTING_TERM, "member_fee"), "Fee in EUR per shared kWh",
         "EUR/kWh"},
        {"monthly-fee", SETTING_TERM, "monthly_fee", "0", "Fee in EUR per member and month", "EUR"},
        {"surplus-price", SETTING_TERM, "surplus_price",
         template_settings_text(sample, SETTING_TERM, "surplus_price"),
         "Price in EUR per surplus kWh", "EUR/kWh"},
        {"shares", SETTING_TERM, "shares", "ledger",
         "Bill the shares of the ledger, or of the grid operator (ledger, operator)", NULL},
        {NULL, SETTING_TERM, "invoice_prefix", s->country->invoice_prefix, NULL, NULL},
        {NULL, SETTING_TERM, "credit_prefix", s->country->credit_prefix, NULL, NULL},
        {NULL, SETTING_PARTY, "supplier", TEXT(s, "%s.supplier", s->name), NULL, NULL},
        {NULL, SETTING_PARTY, "tax_office", TEXT(s, "%s.tax", s->name), NULL, NULL},
    };
    const char *saved = template_settings_text(&s->input.settings, SETTING_NAME, "");
    if (saved != NULL && strcmp(saved, name.fallback) != 0) {
        return err_fail(&s->why, ERR_INVALID,
                        "the settings are those of %s, not %s; remove their name and parties",
                        saved, name.fallback);
    }
    TRY(try_value(s, &name, name.fallback));
    TRY(resolve_seller(s));
    for (size_t i = 0; i < sizeof questions / sizeof *questions; i++) {
        struct question q = questions[i];
        if (producers_sell(s) && strcmp(q.name, "energy_price") == 0) {
            q.prompt = NULL;
        }
        TRY(resolve(s, &q));
    }
    TRY(resolve_exemption(s));
    TRY(resolve_roles(s));
    return template_build(&s->input.from, &s->input.settings, bytes_of(NULL, 0), &s->input.env,
                          &s->built, &s->why);
}

/* Each try compiles the contract three times. Without questions, it only serves to name the option
 * that is wrong. */
static err resolve_and_build(struct setup *s)
{
    TRY(choose_country(s));
    TRY(add_optional_contracts(s));
    const struct template_settings before = s->input.settings;
    if (!s->interactive && !failed(resolve_all(s))) {
        return err_ok();
    }
    template_close(&s->built.compiled);
    s->input.settings = before;
    s->tries_each = true;
    return resolve_all(s);
}

static void ignore_file(const char *what, const char *path)
{
}

static err write_profile(struct setup *s)
{
    const char *path = path_of(s, "profile", "json");
    struct profile p;
    err e = err_ok();
    if (access(path, F_OK) != 0) {
        TRY(profile_load(s->given, &p, &s->why));
        e = person_profile_write(&p, s->manager, false, s->dir, &s->why);
    } else {
        TRY(profile_read(path, &(struct profile_host){0}, &p, &s->why));
        if (p.party == NULL || strcmp(p.party, s->manager) != 0) {
            e = err_fail(&s->why, ERR_INVALID, "%s is not the profile of %s; choose another --dir",
                         path, s->manager);
        }
    }
    profile_done(&p);
    return e;
}

static err write_key(struct setup *s)
{
    struct keygen_key key = {.what = "signing key", .path = path_of(s, s->manager, "key")};
    if (access(key.path, F_OK) == 0) {
        return err_ok();
    }
    if (given_has(s->given, "passphrase") || passphrase_file_named()) {
        TRY(passphrase_new(s->manager, false, &key.passphrase, &s->why));
    }
    return keygen_sign_key(&(struct keygen){.on_file = ignore_file}, &key, &s->why);
}

static err write_files(struct setup *s)
{
    const struct template_source *source = &s->built.output.source;
    const char *list = path_of(s, "members", "csv");
    struct buf yaml;
    if (!given_has(s->given, "no-key")) {
        TRY(write_profile(s));
        TRY(write_key(s));
    }
    TRY(dir_make(s->dir, &s->why));
    buf_init_in(&yaml, &s->input.arena, CONTRACT_BYTES_MAX);
    template_settings_print(&s->built.output.settings, "", &yaml);
    TRY(keyfile_write_public(path_of(s, s->name, "yaml"), buf_bytes(&yaml), &s->why));
    TRY(keyfile_write_public(path_of(s, s->name, "access"), source->policy, &s->why));
    TRY(keyfile_write_public(path_of(s, s->name, "rules"), source->text, &s->why));
    const char *blank = TEXT(s, "\xef\xbb\xbf%s%s\r\n%s", s->country->header,
                             producers_sell(s) ? s->country->sale_headings : "", s->country->rows);
    return access(list, F_OK) == 0 ? err_ok()
                                   : keyfile_write_secret(list, bytes_text(blank), &s->why);
}

static json_t *path_json(struct setup *s, const char *stem, const char *extension)
{
    return show_text(bytes_text(path_of(s, stem, extension)));
}

static void print_next_steps(struct setup *s)
{
    const bool has_key = !given_has(s->given, "no-key");
    const char *contract = s->built.output.source.name;
    const char *list = path_of(s, "members", "csv");
    printf("\nSend your institution %s, %s%s. It runs:\n", path_of(s, s->name, "rules"),
           path_of(s, s->name, "access"), has_key ? " and the .pub file" : "");
    if (has_key) {
        printf("  concordat party add %s --key %s.key.pub --as OFFICER\n", s->manager, s->manager);
    }
    printf("  concordat proposal new contract %s.rules\n\n", s->name);
    printf("Fill in %s. To pay VAT, add a row with the number `tax office`.\nAfter the vote:\n",
           list);
    if (has_key) {
        printf("  export CONCORDAT_PROFILE=%s\n", path_of(s, "profile", "json"));
    }
    printf("  concordat community import members %s %s\n", contract, list);
    printf("Add --checker PARTY if a second person may confirm changed bank accounts; you cannot\n"
           "appoint one yourself later. The web UI sees the list and the invoices only in the\n"
           "gateway's directory: set CONCORDAT_DIRECTORY to it, or store the list and issue\n"
           "invoices in the web UI.\n\nEach month:\n");
    printf("  concordat community import readings %s FILE... --points %s --as %s\n", contract, list,
           template_settings_text(&s->input.settings, SETTING_PARTY, "grid"));
    printf("  concordat invoice write %s YYYY-MM --draft\n", contract);
    printf("  concordat community close %s YYYY-MM\n", contract);
    printf("  concordat invoice write %s YYYY-MM --out bills%s\n", contract,
           s->country->language_option);
    printf("  concordat bank export %s --due DATE --only collect --out bank\n", contract);
}

static void report(struct setup *s)
{
    struct arena *a = &s->input.arena;
    const struct template_settings *settings = &s->built.output.settings;
    const bool has_key = !given_has(s->given, "no-key");
    json_auto_t *warnings = template_report(&s->input, &s->built);
    const char *example = template_example_text(&s->input, &s->built);
    if (s->given->json) {
        show_json_line(json_pack(
            "{ss ss so so so so so? so? so sO so}", "contract", s->built.output.source.name,
            "manager", s->manager, "settings_file", path_json(s, s->name, "yaml"), "file",
            path_json(s, s->name, "rules"), "policy_file", path_json(s, s->name, "access"),
            "list_file", path_json(s, "members", "csv"), "profile",
            has_key ? path_json(s, "profile", "json") : NULL, "public_key",
            has_key ? path_json(s, s->manager, "key.pub") : NULL, "settings",
            provenance_settings_json(settings, a), "warnings", warnings, "example",
            show_text(bytes_text(example))));
    } else {
        printf("%s\nSettings, saved in %s:\n", example, path_of(s, s->name, "yaml"));
        for (size_t i = 0; i < settings->count; i++) {
            printf("  %-20s %s\n", setting_key(&settings->list[i], a),
                   setting_display(&settings->list[i], a));
        }
        print_next_steps(s);
        (void)fflush(stdout); /* the warnings have scrolled away, so they come last again */
        for (size_t i = 0; i < json_array_size(warnings); i++) {
            report_warning("%s", json_string_value(json_array_get(warnings, i)));
        }
    }
}

static err choose_seller(struct setup *s, bool has_settings)
{
    const char *value = given_value(s->given, "seller");
    if (value == NULL && s->interactive && !has_settings) {
        TRY(ask(s, "Who invoices the members (community, producers)", "community", &value));
    }
    if (value == NULL) {
        return err_ok();
    }
    s->seller = strcasecmp(value, "producers") == 0 ? "producers" : "community";
    return strcasecmp(value, s->seller) == 0
               ? err_ok()
               : err_fail(&s->why, ERR_INVALID, "--seller: expected community or producers");
}

/* Settings with a fee but no price for members are those of the template solar. Read as a
 * community's, they would let it sell in its own name at the sample's price. */
static err check_settings(struct setup *s)
{
    const struct template_settings *saved = &s->input.settings;
    if (s->seller == NULL && !producers_sell(s) && !given_has(s->given, "price") &&
        template_settings_text(saved, SETTING_TERM, "energy_price") == NULL &&
        template_settings_text(saved, SETTING_TERM, "member_fee") != NULL) {
        return err_fail(&s->why, ERR_INVALID,
                        "the settings have a fee, but no price for members; give --price, or "
                        "--seller producers");
    }
    return err_ok();
}

static int run(const struct given *g)
{
    struct setup s = {.given = g, .name = g->arguments[0], .dir = given_value(g, "dir")};
    const char *settings = given_value(g, "settings");
    const size_t size = strspn(s.name, "abcdefghijklmnopqrstuvwxyz0123456789_");
    char saved[KEYGEN_PATH_MAX];
    if (s.name[0] < 'a' || s.name[size] != '\0' || size > COMMUNITY_NAME_MAX) {
        return complain(EXIT_USAGE, "NAME has up to %d of a-z, 0-9 and _, and starts with a letter",
                        COMMUNITY_NAME_MAX);
    }
    if (s.dir == NULL) {
        s.dir = s.name;
    }
    (void)snprintf(saved, sizeof saved, "%s/%s.yaml", s.dir, s.name);
    if (settings == NULL && access(saved, F_OK) == 0) {
        settings = saved;
    }
    prompt_init(&s.prompt, stdin, "stdin");
    s.interactive = s.prompt.terminal && !g->json;
    err e = template_input_open_named(g, NULL, "community", settings, &s.input, &s.why);
    e = failed(e) ? e : choose_seller(&s, settings != NULL);
    e = failed(e) ? e : check_settings(&s);
    e = failed(e) ? e : resolve_and_build(&s);
    e = failed(e) ? e : template_check_values(&s.input.from, &s.built, &s.why);
    e = failed(e) ? e : write_files(&s);
    if (!failed(e)) {
        report(&s);
    }
    prompt_done(&s.prompt);
    template_close(&s.built.compiled);
    template_input_close(&s.input);
    return failed(e) ? complain_err(e, &s.why) : EXIT_DONE;
}

const struct command COMMUNITY_NEW = {
    "community new",
    "NAME",
    1,
    1,
    "Set up an energy community\n\n"
    "Writes the contract solar.NAME with its settings, the manager's key and profile,\n"
    "and a blank member list, then prints the next steps. On a terminal it asks for\n"
    "missing values. It submits nothing, and takes only addresses and CA certificates\n"
    "from --profile; your institution can write one with `party write-profile`.\n\n"
    "Run it again to change a value before the proposal. It keeps the key, the\n"
    "profile, the list and the other settings.",
    OPTIONS,
    "  concordat community new sonnental\n"
    "  concordat community new beauval --country FR --title 'Soleil de Beauval' \\\n"
    "      --effective 2027-01-01 --vat 20 --price 0.14 --fee 0 --monthly-fee 1\n"
    "  concordat community new lyon --country FR --seller producers\n",
    run};
