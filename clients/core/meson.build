# What the command shares with libconcordat (clients/c): it prints nothing, asks no terminal and reads no option.
client_deps = [verify_dep, proto_dep, net_dep, rules_dep, jansson_dep, ledger_dep]
client_lib = static_library(
  'client',
  files(
    'addresses.c', 'authorities.c', 'call_failures.c', 'client.c', 'client_ask.c', 'conditions.c',
    'contract_fetch.c', 'cosigners.c', 'diagnosis.c',
    'home_node.c', 'json_bytes.c', 'login.c', 'node_table.c', 'profile.c', 'request.c',
    'session_ask.c', 'state_cache.c', 'trust.c', 'trust_refresh.c', 'changes.c', 'recovery_link.c',
    'list_rights.c', 'mail_state.c', 'row_fields.c', 'rows.c',
  ),
  include_directories: root_inc,
  dependencies: client_deps,
)
client_dep = declare_dependency(link_with: client_lib, include_directories: root_inc, dependencies: client_deps)
