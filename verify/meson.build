# The checks, for the command line and for tests.
verify_lib = static_library(
  'verify',
  files('certificate.c', 'charter.c', 'report.c', 'run.c', 'statement.c', 'verify.c'),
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
    '../base/arena.c', '../base/buf.c', '../base/cursor.c', '../base/err.c', '../base/hex.c',
    '../base/mem.c', '../base/newer.c', '../base/require.c', '../base/utf8.c',
    '../crypto/account.c', '../crypto/checkpoint.c', '../crypto/consistency.c', '../crypto/keyfile.c',
    '../crypto/lines.c', '../crypto/merkle.c', '../crypto/note.c', '../crypto/openssl.c',
    '../crypto/policy.c', '../crypto/proof.c', '../crypto/random.c', '../crypto/secret.c',
    '../crypto/sha256.c', '../crypto/sha256_blocks.c', '../crypto/sign.c', '../crypto/statement.c',
    '../proto/envelope.c', 'certificate.c',
    '../proto/record.c', '../proto/wire.c', 'main.c', 'report.c', 'run.c', 'statement.c', 'verify.c',
  ),
  link_with: version_lib,
  include_directories: root_inc,
  dependencies: verify_static ? [verify_crypto_static, verify_sodium_static] : [crypto_ssl_dep, sodium_dep],
  link_args: verify_static ? ['-static'] : [],
  install: true,
)
