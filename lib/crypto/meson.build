crypto_lib = static_library(
  'crypto',
  files(
    'account.c', 'ca_form.c', 'cert.c', 'cert_issue.c', 'cert_request.c', 'checkpoint.c', 'consistency.c',
    'cipher.c', 'erasure.c', 'jws.c', 'cert_proof.c', 'snapshot_note.c',
    'hmac.c', 'identity.c', 'keyfile.c', 'lines.c', 'merkle.c', 'note.c', 'openssl.c', 'policy.c', 'proof.c', 'public_key.c', 'random.c',
    'secret.c', 'sha256.c', 'sign.c', 'sign_cache.c', 'sign_table.c', 'statement.c', 'tilepath.c',
  ),
  include_directories: root_inc,
  dependencies: [base_dep, crypto_ssl_dep, sodium_dep, decaf_dep, threads_dep],
  c_args: hot_args,
)
crypto_dep = declare_dependency(
  link_with: crypto_lib,
  include_directories: root_inc,
  dependencies: [base_dep, crypto_ssl_dep, sodium_dep, decaf_dep, threads_dep],
)
