test(
  'verify_clients',
  test_python,
  args: [files('verify_test.py'), concordat_verify],
  suite: 'vectors',
  timeout: 300,
)

test(
  'proto_grows',
  test_python,
  args: files('proto_test.py'),
  suite: 'vectors',
  timeout: 300,
)

# The npm package; whichever comes first builds it.
foreach script : ['reformatted.py', 'trust_chain.py', 'typescript_vectors.py', 'typescript_ledger.py']
  test(
    script.split('.')[0],
    test_python,
    args: files(script),
    suite: 'integration',
    depends: [concordat, concordatd, concordat_gateway],
    env: ['CONCORDAT_BUILD=' + meson.project_build_root()],
    timeout: 1200,
  )
endforeach

# From level 2, with a raise between two recoveries.
test(
  'trust_chain_raised',
  test_python,
  args: [files('trust_chain.py'), '--level', '2'],
  suite: 'integration',
  depends: [concordat, concordatd, concordat_gateway],
  env: ['CONCORDAT_BUILD=' + meson.project_build_root()],
  timeout: 1200,
)

# The wheel; whichever test comes first builds it.
foreach script : ['python_vectors.py', 'python_majorities.py']
  test(
    script.split('.')[0],
    test_python,
    args: [files(script), meson.project_build_root()],
    suite: 'vectors',
    timeout: 300,
  )
endforeach

library_reader = executable(
  'reader', 'libraries/reader.c', dependencies: [libconcordat_dep, base_dep, jansson_dep],
)
test(
  'library_reads',
  test_python,
  args: files('library_reads.py'),
  suite: 'integration',
  depends: [
    concordat, concordatd, concordat_gateway,
    library_reader,
  ],
  env: ['CONCORDAT_BUILD=' + meson.project_build_root()],
  timeout: 1200,
)

foreach tool : ['pip', 'npm']
  test(
    tool + '_install',
    test_python,
    args: [files('install.py'), '--tool', tool],
    suite: 'integration',
    depends: concordat,
    env: ['CONCORDAT_BUILD=' + meson.project_build_root()],
    timeout: 1200,
  )
endforeach

test(
  'mirror',
  test_python,
  args: files('mirror.py'),
  suite: 'integration',
  depends: [concordat, concordatd],
  env: ['CONCORDAT_BUILD=' + meson.project_build_root()],
  timeout: 1200,
)

test(
  'bridge',
  test_python,
  args: files('bridge.py'),
  suite: 'integration',
  depends: [concordat, concordatd],
  env: ['CONCORDAT_BUILD=' + meson.project_build_root()],
  timeout: 1200,
)

test(
  'bridge_input',
  test_python,
  args: [files('bridge_input.py'), meson.project_build_root()],
  suite: 'vectors',
  timeout: 300,
)

# The mail service's delivery, without a ledger.
foreach script : ['real_relay', 'relay_faults', 'relay_oauth', 'relay_sim']
  test(
    'mail_' + script,
    test_python,
    args: files('mail' / script + '.py'),
    suite: 'integration',
    env: ['CONCORDAT_BUILD=' + meson.project_build_root()],
    timeout: 600,
  )
endforeach
