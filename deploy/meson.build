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
install_data('proxy/apache.conf', install_dir: share_dir / 'proxy')
install_symlink('apache.conf', pointing_to: '../proxy/apache.conf', install_dir: share_dir / 'staff')
install_subdir('configure', install_dir: share_dir, exclude_files: 'README.md', exclude_directories: '__pycache__')
install_data('concordat-configure', install_dir: share_dir, install_mode: 'rwxr-xr-x')
install_symlink(
  'concordat-configure',
  pointing_to: '..' / share_dir / 'concordat-configure',
  install_dir: get_option('bindir'),
)
install_data('proxy/concordat-staff', install_dir: get_option('sbindir'), install_mode: 'rwxr-xr-x')
install_data('concordat-directory-backup', install_dir: get_option('bindir'), install_mode: 'rwxr-xr-x')
foreach unit : [
  'concordat-node.service', 'concordat-gateway.service', 'concordat-backup.service',
  'concordat-backup.timer', 'concordat-directory-backup.service', 'concordat-directory-backup.timer',
  'concordat-mail.service',
]
  install_data('systemd' / unit, install_dir: get_option('systemdunitdir'))
  configure_file(
    input: ['systemd/template.sed', 'systemd' / unit],
    output: unit.replace('.', '@.'),
    command: ['sed', '-E', '-f', '@INPUT@'],
    capture: true,
    install_dir: get_option('systemdunitdir'),
  )
endforeach
