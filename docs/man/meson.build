# The manual pages and the example of node.yaml are what the programs say of themselves.
if meson.can_run_host_binaries()
  custom_target(
    'manual',
    output: ['man1', 'man5', 'man8'],
    command: [
      find_program('python3'), files('pages.py'), '--version', meson.project_version(),
      '--out', '@OUTDIR@', concordat, concordatd, concordat_verify, concordat_gateway,
    ],
    install: true,
    install_dir: get_option('mandir'),
  )
  custom_target(
    'example_config',
    output: 'node.yaml',
    command: [concordatd, '--example-config'],
    capture: true,
    install: true,
    install_dir: doc_dir / 'examples',
  )
  custom_target(
    'example_gateway_config',
    output: 'gateway.yaml',
    command: [concordat_gateway, '--example-config'],
    capture: true,
    install: true,
    install_dir: doc_dir / 'examples',
  )
endif
