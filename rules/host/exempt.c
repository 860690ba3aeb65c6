#include "rules/host/exempt.h"

#include <string.h>

#include "base/hex.h"

/* The SHA-256 of files in contracts/released/. Ledgers record the answer, so the list is frozen. */
static const char *const EXEMPT[] = {
    "d6fa5c95d2321a1faa034e038e91284859b5bdddfa375baa437f1caa9b1492f9", /* 0.1/care */
    "a13458eddcf4f0b4ccde904240a66b7d87ec8245f5e77f5a0340e3695ddc3d2e", /* 0.1/local */
    "1cd9fdc6d73d4105d1be25c60f9dc48f3dabe169f7fe77922261ce1aec86f2ee", /* 0.1/market */
    "1da45f2cc07e9e8084ddd05e4db5c48ba6da6bd123816cb1b1ef5885f6fdf448", /* 0.1/solar-bill */
    "1aa998572e14c629f86a9327a3ff50f2cd0a8e8bb4002f4d1a8231e94cdce4f4", /* 0.1/solar-shares */
    "b1fd4e4aefbd9713eee495dccf16078021646d1ccf747993b86cb2417cf9cc15", /* 0.1/solar */
    "d23c681b40e2cd1af12ba1dface54b23d89eaf061830e3ae396ce4e6717b87d1", /* 0.1/tax */
    "3781d1d79835da5738880deebaa78d09593ff86361ab7b5253836a2b7783e07b", /* 0.1/trigger */
    "0638e42ad9d2ec8e05cf03ff4c433992dc1984e97103310e53f34a2223321ddb", /* 0.2/care */
    "4df57fdb1b82d4983a7f95ca06be26446565f322b6f1b41a3127576e3bb6d017", /* 0.2/local */
    "fbdd274f3df1ea3ad4b970572101edc5c6cf7089ea55d4a04fb2bb4e0697cc50", /* 0.2/market */
    "b31f5d8d5d6c3d82cf2d653ecf5e0c4ef39c709a40ad9a7fc053f8e3774b0d14", /* 0.2/solar-shares */
    "53d30f4e2daacff13f192176fdd474b67518e7db6b5c7c0d9606ee7a67713c77", /* 0.2/solar */
    "97a298abee22f4e88a21783e44a663a7bd1d48ce130b54764109fa8e4432be92", /* 0.2/tax */
    "79e4f83cba34d06af22bb9fa2bdd54500154c1246512947585907bf6019d1659", /* 0.2/trigger */
    "c32a4ed246a6e4f19770c0dbc469cde7875efd62654b7448de949ab45f9f0307", /* 0.3/care */
    "93d2f204e74e025c584ff6d271f59bc52c500a7f8ae2d66023b826047e07877e", /* 0.3/local */
    "269bbfe901e0076e084ccbe5b585dbda2bad0297515e4fcf6232d8d34126f8d9", /* 0.3/market */
    "b31f5d8d5d6c3d82cf2d653ecf5e0c4ef39c709a40ad9a7fc053f8e3774b0d14", /* 0.3/solar-shares */
    "130562d63211321e61a9687d31eb0cb6fd227ba3fe7e96c5fbd494f69f06067c", /* 0.3/solar */
    "c428cbede5c1728bdebb40d2cdbf03e43986565ce4e011e973eae727b679fd6f", /* 0.3/tax */
    "3858ede1995cd3dc7ad531453a47754091d289c24f1e66002fb98a8af86064fc", /* 0.3/trigger */
    "8a47d3eceeeb41393d45e2e7048eacae1246fa1ef73722c0fe4124d9b0f1f906", /* 0.4/care */
    "f0f7f44066f8986b2aecdeb68fe497ad99043d793690edb95cc21a227962581e", /* 0.4/local */
    "14c7daf90fd2864aa42920eabee5c2fd11aa9c2966c6ba2310aea64c1e5285d1", /* 0.4/market */
    "f1e399730e64985909931b7d85ab182eb980f27ce8a17d8c0b81d2d25e1b160a", /* 0.4/solar-shares */
    "39c4287172fc2a56b4cb4bd19f3847ec244bbd33c968662c5a1c0ef943285da4", /* 0.4/solar */
    "df503aa29ca30a0fc93af8f748166839466663774c3f22c9109d06dc2508700d", /* 0.4/tax */
    "43fe416439bbc95b5e3367c6c66248680e7e69190847e5c7a20398cb6afc56d9", /* 0.4/trigger */
};

bool rules_is_exempt(const struct rules_program *program)
{
    char hash[2 * RULES_HASH_SIZE + 1];
    hex_encode(bytes_of(rules_program_facts(program)->text_hash, RULES_HASH_SIZE), hash);
    for (size_t i = 0; i < sizeof EXEMPT / sizeof *EXEMPT; i++) {
        if (strcmp(hash, EXEMPT[i]) == 0) {
            return true;
        }
    }
    return false;
}
