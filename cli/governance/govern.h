/* Requests of institutions: events of the reserved contract `ledger` (governance.md). */
#ifndef CLI_GOVERN_H
#define CLI_GOVERN_H

#include "cli/common/session.h"
#include "clients/core/request.h"

/* Makes the body of one governance action, with a new id and salt, on behalf of a party. */
void govern_body(const struct profile *p, const struct event *event, const char *on_behalf,
                 struct body *ret);

/* Signs and sends a body; the answer lives in the session's arena. */
err govern_send(struct session *s, const struct body *body, const struct signers *signers,
                struct submit_reply **ret) ERR_MUST_USE;

/* Signs, sends and shows a body; the exit code comes in *ret_code. */
err govern_submit(struct session *s, const struct body *body, const struct signers *signers,
                  int *ret_code) ERR_MUST_USE;

/* Shows what a body would bring if all institutions signed it; nothing is recorded. */
err govern_dry_run(struct session *s, const struct body *body, int *ret_code) ERR_MUST_USE;

/* The party of an officer or institution as --as names it: "ville.anna". */
const char *govern_party(struct profile *p, const char *as);

/* One action of `ledger`, signed by the officer, or the institution, of --as. */
err govern_act(struct session *s, const char *action, const struct buf *args,
               int *ret_code) ERR_MUST_USE;

/* As govern_submit, and the height of the block that decided. */
err govern_enter(struct session *s, const struct body *body, const struct signers *signers,
                 int *ret_code, uint64_t *ret_height) ERR_MUST_USE;

/* One action of `ledger`, signed with the governance keys of --key or the profile: sent, or written
 * to the file of --out. Height: of the block that decided, or 0. */
err govern_decide(struct session *s, const char *action, const struct buf *args, int *ret_code,
                  uint64_t *ret_height) ERR_MUST_USE;

/* Governance keys: those of --key INSTITUTION=FILE, or else all of the profile. INVALID: none. */
err govern_signers(const struct given *g, const struct profile *p, struct arena *a,
                   struct signers *signers, struct errtext *reterr) ERR_MUST_USE;

/* Whether it would find one; reads no key. */
bool govern_has_key(const struct given *g, const struct profile *p);

/* Writes the signed request to a file. */
err govern_save(const char *path, const struct body *body, const struct signers *signers,
                struct errtext *reterr) ERR_MUST_USE;

/* The same to the file of --out, and says what to do with it. */
err govern_write(const struct given *g, const struct body *body, const struct signers *signers,
                 struct errtext *reterr) ERR_MUST_USE;

/* An Ed25519 public key: "ed25519:..." itself or the file that holds it. */
err govern_public_key(const char *from, uint8_t ret[SIGN_PUBLIC_SIZE],
                      struct errtext *reterr) ERR_MUST_USE;

/* Adds the certificate in a file to ret, as DER. */
err govern_certificate(const char *path, struct buf *ret, struct errtext *reterr) ERR_MUST_USE;

/* The institutions and what they have agreed on, in the session's arena. */
err govern_ask(struct session *s, struct institutions_reply **ret) ERR_MUST_USE;

/* Asks for the same, and prints it; the exit code. */
typedef void govern_print(const struct institutions_reply *r);
int govern_list(const struct given *g, govern_print *json, govern_print *table);

struct civil_zone;
err govern_zone(struct session *s, struct civil_zone *ret) ERR_MUST_USE;

/* An option's time in Unix seconds. A day of the ledger's zone means its beginning, or its end. */
err govern_date(struct session *s, const char *option, bool its_end, int64_t *ret) ERR_MUST_USE;

/* As govern_public_key, for a key that is to be registered: it must also be valid. */
err govern_new_key(const char *from, uint8_t ret[SIGN_PUBLIC_SIZE],
                   struct errtext *reterr) ERR_MUST_USE;

#endif
