# What the system around the programs finds by itself: completion for shells, the unit of the node.
install_data(
  'completion/concordat.bash',
  rename: 'concordat',
  install_dir: get_option('datadir') / 'bash-completion' / 'completions',
)
install_data(
  'completion/_concordat',
  install_dir: get_option('datadir') / 'zsh' / 'site-functions',
)
install_data(
  'completion/concordat.fish',
  install_dir: get_option('datadir') / 'fish' / 'vendor_completions.d',
)
install_data(
  'monitoring/concordat.rules.yml', 'monitoring/grafana-dashboard.json', 'monitoring/prometheus.yml',
  install_dir: share_dir / 'monitoring',
)
if import('fs').exists('systemd/concordat-node.service')
  install_data(
    'systemd/concordat-node.service', 'systemd/concordat-backup.service',
    'systemd/concordat-backup.timer', 'systemd/concordat-gateway.service',
    install_dir: get_option('systemdunitdir'),
  )
endif
