# The checks, for the command line and for tests.
verify_lib = static_library(
  'verify',
  files('certificate.c', 'trust_list.c', 'report.c', 'run.c', 'statement.c', 'verify.c'),
  include_directories: root_inc,
  dependencies: [base_dep, crypto_dep, proto_dep],
)
verify_dep = declare_dependency(
  link_with: verify_lib,
  include_directories: root_inc,
  dependencies: [base_dep, crypto_dep, proto_dep],
)

# The program is built from exactly these files, so that whoever examines it knows what to read, and
# statically where that is possible, so that it runs in ten years.
verify_crypto_static = dependency('libcrypto', static: true, required: false)
verify_sodium_static = dependency('libsodium', static: true, required: false)
verify_static = verify_crypto_static.found() and verify_sodium_static.found() and get_option('b_sanitize') == 'none'
concordat_verify = executable(
  'concordat-verify',
  files(
    '../lib/base/arena.c', '../lib/base/buf.c', '../lib/base/cursor.c', '../lib/base/err.c',
    '../lib/base/hex.c', '../lib/base/mem.c', '../lib/base/newer.c', '../lib/base/require.c',
    '../lib/base/utf8.c', '../lib/crypto/account.c', '../lib/crypto/checkpoint.c',
    '../lib/crypto/consistency.c', '../lib/crypto/keyfile.c', '../lib/crypto/lines.c',
    '../lib/crypto/merkle.c', '../lib/crypto/note.c', '../lib/crypto/openssl.c',
    '../lib/crypto/policy.c', '../lib/crypto/proof.c', '../lib/crypto/random.c',
    '../lib/crypto/secret.c', '../lib/crypto/sha256.c',
    '../lib/crypto/sign.c', '../lib/crypto/statement.c', '../proto/envelope.c', 'certificate.c',
    '../proto/record.c', '../proto/wire.c', 'main.c', 'report.c', 'run.c', 'statement.c',
    'verify.c',
  ),
  link_with: version_lib,
  include_directories: root_inc,
  dependencies: verify_static ? [verify_crypto_static, verify_sodium_static] : [crypto_ssl_dep, sodium_dep],
  link_args: verify_static ? ['-static'] : [],
  install: true,
)
