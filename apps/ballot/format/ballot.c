#include "apps/ballot/format/ballot.h"

#include "apps/ballot/format/group.h"
#include "base/hex.h"
#include "base/require.h"

void ballot_hash_text(const uint8_t hash[SHA256_SIZE], char ret[BALLOT_HASH_TEXT_SIZE])
{
    base64_encode(bytes_of(hash, SHA256_SIZE), ret);
    ret[strcspn(ret, "=")] = '\0';
}

/* ---- form ---- */

/* Stays at the first mismatch. */
struct scanner {
    struct bytes text;
    size_t at;
    bool bad;
};

static void expect(struct scanner *s, const char *literal)
{
    const size_t size = strlen(literal);
    s->bad =
        s->bad || s->text.size - s->at < size || memcmp(s->text.data + s->at, literal, size) != 0;
    s->at += s->bad ? 0 : size;
}

static struct bytes string_after(struct scanner *s, const char *literal)
{
    expect(s, literal);
    expect(s, "\"");
    const size_t start = s->at;
    while (!s->bad && s->at < s->text.size && s->text.data[s->at] != '"') {
        s->at++;
    }
    expect(s, "\"");
    return s->bad ? bytes_text("") : bytes_of(s->text.data + start, s->at - 1 - start);
}

static struct bytes point_after(struct scanner *s, const char *literal)
{
    uint8_t point[GROUP_POINT_SIZE];
    const struct bytes text = string_after(s, literal);
    s->bad = s->bad || !group_unhex(text, point);
    return text;
}

static void scan_proof(struct scanner *s, struct ballot_proof *ret)
{
    ret->challenge = string_after(s, "{\"challenge\":");
    ret->response = string_after(s, ",\"response\":");
    expect(s, "}");
}

static void scan_proofs(struct scanner *s, size_t count, struct ballot_proof *ret)
{
    for (size_t i = 0; i < count; i++) {
        expect(s, i == 0 ? "[" : ",");
        scan_proof(s, &ret[i]);
    }
    expect(s, "]");
}

static void scan_answer(struct scanner *s, const struct ballot_rules *rules, struct ballot *ret)
{
    for (size_t i = 0; i < rules->options; i++) {
        expect(s, i == 0 ? ",\"answers\":[{\"choices\":[" : ",");
        ret->choices[i].alpha = point_after(s, "{\"alpha\":");
        ret->choices[i].beta = point_after(s, ",\"beta\":");
        expect(s, "}");
    }
    for (size_t i = 0; i < rules->options; i++) {
        expect(s, i == 0 ? "],\"individual_proofs\":[" : ",");
        scan_proofs(s, 2, ret->choices[i].proofs);
    }
    expect(s, "],\"overall_proof\":");
    scan_proofs(s, rules->most - rules->least + 1, ret->overall);
    expect(s, "}]");
}

err ballot_parse(const struct ballot_rules *rules, struct bytes text, struct ballot *ret,
                 struct errtext *reterr)
{
    require(rules->least <= rules->most && rules->most <= rules->options);
    require(rules->options <= BALLOT_OPTIONS_MAX);
    if (text.size > BALLOT_BYTES_MAX) {
        return err_fail(reterr, ERR_INVALID, "a ballot has at most %d bytes", BALLOT_BYTES_MAX);
    }
    struct scanner s = {.text = text};
    const struct bytes uuid = string_after(&s, "{\"election_uuid\":");
    const struct bytes fingerprint = string_after(&s, ",\"election_hash\":");
    if (!s.bad && (!bytes_equal(uuid, bytes_text(rules->uuid)) ||
                   !bytes_equal(fingerprint, bytes_text(rules->fingerprint)))) {
        return err_fail(reterr, ERR_INVALID, "the ballot is for another election");
    }
    ret->credential = point_after(&s, ",\"credential\":");
    scan_answer(&s, rules, ret);
    ret->signed_part = bytes_of(text.data, s.at);
    ret->hash = string_after(&s, ",\"signature\":{\"hash\":");
    expect(&s, ",\"proof\":");
    scan_proof(&s, &ret->signature);
    expect(&s, "}}");
    if (s.bad || s.at != text.size) {
        return err_fail(reterr, ERR_INVALID, "the ballot is malformed at byte %zu", s.at + 1);
    }
    return err_ok();
}

/* ---- proofs ---- */

struct verifier {
    decaf_255_point_t key, generator;
};

/* The claim that (alpha, beta) encrypts one of `count` numbers from `least` on. */
struct interval {
    decaf_255_point_t alpha, beta;
    struct sha256 hash; /* up to and including the ciphertext */
    const struct ballot_proof *proofs;
    size_t least, count;
};

static void hash_text(struct sha256 *hash, const char *before, struct bytes text)
{
    sha256_add_bytes(hash, bytes_text(before));
    sha256_add_bytes(hash, text);
}

static bool signature_holds(const struct ballot *b)
{
    struct sha256 hash;
    uint8_t digest[SHA256_SIZE];
    char text[BALLOT_HASH_TEXT_SIZE];
    decaf_255_point_t credential;
    decaf_255_point_t commitment;
    decaf_255_scalar_t challenge;
    decaf_255_scalar_t response;
    sha256_init(&hash);
    sha256_add_bytes(&hash, b->signed_part);
    sha256_add(&hash, "}", 1);
    sha256_end(&hash, digest);
    ballot_hash_text(digest, text);
    if (!bytes_equal(b->hash, bytes_text(text)) || !group_point_read(b->credential, credential) ||
        !group_scalar_read(b->signature.challenge, challenge) ||
        !group_scalar_read(b->signature.response, response)) {
        return false;
    }
    group_combine(response, credential, challenge, commitment);
    sha256_init(&hash);
    hash_text(&hash, "sig|", b->hash);
    group_hash_point(&hash, '|', commitment);
    return group_hash_is(&hash, challenge);
}

static bool interval_holds(const struct verifier *v, struct interval *claim)
{
    decaf_255_scalar_t sum;
    decaf_255_point_t shifted;
    decaf_255_scalar_copy(sum, decaf_255_scalar_zero);
    decaf_255_point_copy(shifted, claim->beta);
    for (size_t i = 0; i < claim->least; i++) {
        decaf_255_point_sub(shifted, shifted, v->generator);
    }
    for (size_t i = 0; i < claim->count; i++) {
        decaf_255_scalar_t challenge;
        decaf_255_scalar_t response;
        decaf_255_point_t commitment;
        if (!group_scalar_read(claim->proofs[i].challenge, challenge) ||
            !group_scalar_read(claim->proofs[i].response, response)) {
            return false;
        }
        group_combine(response, claim->alpha, challenge, commitment);
        group_hash_point(&claim->hash, i == 0 ? '|' : ',', commitment);
        decaf_255_point_double_scalarmul(commitment, v->key, response, shifted, challenge);
        group_hash_point(&claim->hash, ',', commitment);
        decaf_255_scalar_add(sum, sum, challenge);
        decaf_255_point_sub(shifted, shifted, v->generator);
    }
    return group_hash_is(&claim->hash, sum);
}

static err check_answer(const struct verifier *v, const struct ballot_rules *rules,
                        const struct ballot *b, struct errtext *reterr)
{
    struct sha256 prefix;
    sha256_init(&prefix);
    hash_text(&prefix, "prove|", bytes_text(rules->fingerprint));
    hash_text(&prefix, "|", b->credential);
    struct interval all = {.hash = prefix,
                           .proofs = b->overall,
                           .least = rules->least,
                           .count = rules->most - rules->least + 1};
    decaf_255_point_copy(all.alpha, decaf_255_point_identity);
    decaf_255_point_copy(all.beta, decaf_255_point_identity);
    for (size_t i = 0; i < rules->options; i++) {
        const struct ballot_choice *c = &b->choices[i];
        struct interval one = {.hash = prefix, .proofs = c->proofs, .count = 2};
        if (!group_point_read(c->alpha, one.alpha) || !group_point_read(c->beta, one.beta)) {
            return err_fail(reterr, ERR_INVALID, "choice %zu is outside the group", i + 1);
        }
        hash_text(&one.hash, "|", c->alpha);
        hash_text(&one.hash, ",", c->beta);
        if (!interval_holds(v, &one)) {
            return err_fail(reterr, ERR_INVALID, "choice %zu is not proved to be 0 or 1", i + 1);
        }
        hash_text(&all.hash, i == 0 ? "|" : ",", c->alpha);
        hash_text(&all.hash, ",", c->beta);
        decaf_255_point_add(all.alpha, all.alpha, one.alpha);
        decaf_255_point_add(all.beta, all.beta, one.beta);
    }
    group_hash_point(&all.hash, '|', all.alpha);
    group_hash_point(&all.hash, ',', all.beta);
    return interval_holds(v, &all) ? err_ok()
                                   : err_fail(reterr, ERR_INVALID,
                                              "the ballot is not proved to have %zu to %zu choices",
                                              rules->least, rules->most);
}

err ballot_verify(const struct ballot_rules *rules, const struct ballot *b, struct errtext *reterr)
{
    struct verifier v;
    if (!signature_holds(b)) {
        return err_fail(reterr, ERR_INVALID, "the ballot's signature is wrong");
    }
    if (!group_point_read(bytes_text(rules->key), v.key)) {
        return err_fail(reterr, ERR_INVALID, "the election's key is outside the group");
    }
    group_multiple(1, v.generator);
    return check_answer(&v, rules, b, reterr);
}
