# The node of the tests that need a wrong one: product code with faults on command.
concordatd_faulty = executable(
  'concordatd_faulty',
  files('../../server/main.c', 'charter.c', 'faulty.c', 'ignoring.c', 'liar.c'),
  c_args: [
    # The linker chooses the names of what it wraps.
    '-Wno-missing-prototypes'],
  link_args: ['-Wl,--wrap=block_encode', '-Wl,--wrap=fileops_system',
    '-Wl,--wrap=logstore_open', '-Wl,--wrap=kv_batch_put',
    '-Wl,--wrap=rules_apply', '-Wl,--wrap=effects_apply', '-Wl,--wrap=record_write',
    '-Wl,--wrap=request_decode', '-Wl,--wrap=heads_sign', '-Wl,--wrap=peer_send',
    '-Wl,--wrap=charter_reply_encode', '-Wl,--wrap=names_reserve_written',
    '-Wl,--wrap=submit_call', '-Wl,--wrap=submit_forwarded'],
  dependencies: server_dep,
)

# The shifted wall clock. Without sanitizers, since it is also preloaded into Python and Chromium.
wrong_clock = shared_module('wrong_clock', 'clock.c', name_prefix: '', override_options: ['b_sanitize=none'])

# Syncs that do not return (tests/integration/node/stalled_nodes.py).
hung_disk = shared_module('hung_disk', 'hung_disk.c', name_prefix: '')

# Changes a balance in a snapshot (tests/integration/node/from_snapshot.py).
forge_balance = executable('forge_balance', 'forge_balance.c', dependencies: ledger_dep)

# SoftHSM with the quirks of some hardware (tests/integration/operations/pkcs11.py).
pkcs11_quirks = shared_module('pkcs11_quirks', 'pkcs11_quirks.c', name_prefix: '',
  dependencies: dependency('p11-kit-1', include_type: 'system').partial_dependency(includes: true, compile_args: true))
