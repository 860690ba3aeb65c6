#include "apps/formats/bank/latin.h"

#include <string.h>

/* A letter's base is its compatibility decomposition (Unicode Standard Annex 15) without marks, or
 * else the letter in its Unicode name, as in "D WITH STROKE". Letters with neither, such as schwa
 * and open O, have their customary substitute.
 *
 * One letter per code point from `first` on; a space means none, or a ligature. */
static const struct {
    uint32_t first;
    const char *letters;
} RANGES[] = {
    {0x00aa, "a"},
    {0x00ba, "o"},
    {0x00c0, "AAAAAA CEEEEIIIIDNOOOOO OUUUUYT aaaaaa ceeeeiiiidnooooo ouuuuyty"},
    {0x0100, "AaAaAaCcCcCcCcDdDdEeEeEeEeEeGgGgGgGgHhHhIiIiIiIiIi  JjKkkLlLlLlL"},
    {0x0140, "lLlNnNnNnnNnOoOoOo  RrRrRrSsSsSsSsTtTtTtUuUuUuUuUuUuWwYyYZzZzZzs"},
    {0x0180, "bBBb  OCcDDDd EAEFfGG IIKkl  NnOOoGgPpR  S tTtTUuUVYyZzZ       w"},
    {0x01c0, "             AaIiOoUuUuUuUuUueAaAa  GgGgKkOoOoZzj   Gg WNnAa  Oo"},
    {0x0200, "AaAaEeEeIiIiOoOoRrRrUuUuSsTtYyHhNd  ZzAaEeOoOoOoOoYylntj  ACcLTs"},
    {0x0240, "z  BUVEeJjQqRrYy a bocdd a e    gg g  h iiilll   mnn o      rrr"},
    {0x0280, "r ss    tuuvv   zzz          j  q"},
    {0x1d6c, "bdfmnprrstz      p  bdfgklmnprs vxza de   i  u"},
    {0x1e00, "AaBbBbBbCcDdDdDdDdDdEeEeEeEeEeFfGgHhHhHhHhHhIiIiKkKkKkLlLlLlLlMm"},
    {0x1e40, "MmMmNnNnNnNnOoOoOoOoPpPpRrRrRrRrSsSsSsSsSsTtTtTtTtUuUuUuUuUuVvVv"},
    {0x1e80, "WwWwWwWwWwXxXxYyZzZzZzhtwyas    AaAaAaAaAaAaAaAaAaAaAaAaEeEeEeEe"},
    {0x1ec0, "EeEeEeEeIiIiOoOoOoOoOoOoOoOoOoOoOoOoUuUuUuUuUuUuUuYyYyYyYy    Yy"},
    {0x212a, "KA"},
    {0x2c60, "LlLPRatHhKkZzAM  vWwv   e o jVSZ"},
    {0xa740, "KkKkKk  LlOoOo  PpPpPpQqQq    Vv"},
    {0xa780, "              l NnCcchBbFf      GgKkNnRrSsH  L    J     Uu"},
    {0xa7c0, "    CSZDdSs"},
    {0xff21, "ABCDEFGHIJKLMNOPQRSTUVWXYZ"},
    {0xff41, "abcdefghijklmnopqrstuvwxyz"},
};

static const struct {
    uint32_t point;
    const char *letters;
} LIGATURES[] = {
    {0x00c6, "AE"}, {0x00df, "ss"},  {0x00e6, "ae"},  {0x0132, "IJ"}, {0x0133, "ij"},
    {0x0152, "OE"}, {0x0153, "oe"},  {0x0195, "hv"},  {0x01c4, "DZ"}, {0x01c5, "Dz"},
    {0x01c6, "dz"}, {0x01c7, "LJ"},  {0x01c8, "Lj"},  {0x01c9, "lj"}, {0x01ca, "NJ"},
    {0x01cb, "Nj"}, {0x01cc, "nj"},  {0x01e2, "AE"},  {0x01e3, "ae"}, {0x01f1, "DZ"},
    {0x01f2, "Dz"}, {0x01f3, "dz"},  {0x01f6, "HV"},  {0x01fc, "AE"}, {0x01fd, "ae"},
    {0x0222, "OU"}, {0x0223, "ou"},  {0x1d7a, "th"},  {0x1e9e, "SS"}, {0xa74e, "OO"},
    {0xa74f, "oo"}, {0xa760, "VY"},  {0xa761, "vy"},  {0xa76a, "ET"}, {0xa76b, "et"},
    {0xa76c, "IS"}, {0xa76d, "is"},  {0xa778, "um"},  {0xfb00, "ff"}, {0xfb01, "fi"},
    {0xfb02, "fl"}, {0xfb03, "ffi"}, {0xfb04, "ffl"}, {0xfb05, "st"}, {0xfb06, "st"},
};

struct bytes latin_base_letters(uint32_t point)
{
    for (size_t i = 0; i < sizeof RANGES / sizeof *RANGES; i++) {
        const uint32_t first = RANGES[i].first;
        const char *letters = RANGES[i].letters;
        if (point >= first && point - first < strlen(letters) && letters[point - first] != ' ') {
            return bytes_of(&letters[point - first], 1);
        }
    }
    for (size_t i = 0; i < sizeof LIGATURES / sizeof *LIGATURES; i++) {
        if (LIGATURES[i].point == point) {
            return bytes_text(LIGATURES[i].letters);
        }
    }
    return bytes_text("");
}

bool latin_is_combining_mark(uint32_t point)
{
    return (point >= 0x0300 && point <= 0x036f) || (point >= 0x1ab0 && point <= 0x1aff) ||
           (point >= 0x1dc0 && point <= 0x1dff) || (point >= 0xfe20 && point <= 0xfe2f);
}
