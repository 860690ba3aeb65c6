backup_deps = [client_dep, audit_dep, server_dep]
backup_lib = static_library(
  'backup',
  files(
    'access_log_restore.c', 'backup_epoch.c', 'backup_rotate.c', 'recovery_attestations.c',
    'backup_cipher.c', 'backup_copy.c', 'backup_node.c', 'backup_take.c', 'catalog.c',
    'recovery_compare.c', 'recovery_copy.c', 'recovery_loss.c', 'recovery_order.c',
    'recovery_rewind.c', 'recovery_source.c',
    'signed_snapshot.c', 'snapshot_trust.c',
  ),
  dependencies: backup_deps,
)
backup_dep = declare_dependency(link_with: backup_lib, dependencies: backup_deps)
