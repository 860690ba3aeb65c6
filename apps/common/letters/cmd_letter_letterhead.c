/* concordat letter show-letterhead: checks a letterhead, and gives it to the mail service. */
#include "apps/common/commands.h"

#include <stdio.h>
#include <unistd.h>

#include "apps/common/directory/folder.h"
#include "apps/common/letters/stored_letterhead.h"
#include "apps/formats/document/mail.h"
#include "base/scoped.h"
#include "cli/common/show.h"

enum { BYTES_MAX = 1 << 24 };

static const struct option OPTIONS[] = {DIRECTORY_OPTION, {NULL, NULL, NULL, false}};

static void print_json(const struct letterhead *l, const char *problem, struct arena *a)
{
    const struct mail_frame frame = mail_frame(a, l);
    json_t *mail = !l->branded
                       ? NULL
                       : json_pack("{ss ss ss ss}", "signature", frame.signature, "before",
                                   frame.before, "after", frame.after, "logo_id", MAIL_LOGO_ID);
    show_json_line(json_pack("{ss ss ss ss ss ss ss so? so?}", "name", l->name, "address",
                             l->address, "phone", l->phone, "email", l->email, "website",
                             l->website, "color", arena_printf(a, "#%06x", l->colours.band), "logo",
                             logo_base64(a, &l->logo), "mail", mail, "problem",
                             problem == NULL ? NULL : show_text(bytes_text(problem))));
}

static void print_text(const struct letterhead *l, struct arena *a)
{
    const char *contact = letterhead_contact(a, l, " · ");
    printf("footer:  %s\n", contact[0] == '\0' ? "none" : contact);
    printf("color:   #%06x; headings #%06x\n", l->colours.band, l->colours.accent);
    if (l->logo.png.size == 0) {
        printf("logo:    none\n");
    } else {
        printf("logo:    %.0f x %.0f mm, %zu bytes\n", logo_width_mm(&l->logo),
               logo_height_mm(&l->logo), l->logo.png.size);
    }
}

static int run(const struct given *g)
{
    const char *own = g->argument_count > 0 ? g->arguments[0] : NULL;
    struct letterhead l;
    struct errtext why;
    SCOPED(arena) a = arena_empty(BYTES_MAX);
    if (own != NULL && access(own, F_OK) != 0) {
        return complain(EXIT_USAGE, "there is no folder %s; omit it for the institution's", own);
    }
    const err e = letterhead_read(g, own, &a, &l, &why);
    if (g->json) {
        print_json(&l, failed(e) ? why.text : NULL, &a);
    } else {
        print_text(&l, &a);
    }
    return failed(e) ? complain(EXIT_REFUSED, "%s", why.text) : EXIT_DONE;
}

const struct command LETTER_SHOW_LETTERHEAD = {
    "letter show-letterhead",
    "[FOLDER]",
    0,
    1,
    "Check the logo, color and address that documents get\n\n"
    "Shows the institution's letterhead, or that in an issuer's own FOLDER. Exits with 1 if\n"
    "a part of it is unusable; documents are then written without that part.",
    OPTIONS,
    "  concordat letter show-letterhead --directory /var/lib/concordat-gateway/directory\n"
    "  concordat letter show-letterhead directory/solar.roq/roq.office.letterhead\n",
    run};
