# Debian's own python3: cryptography comes from there.
test(
  'verify_clients',
  find_program('/usr/bin/python3', 'python3'),
  args: [files('verify_test.py'), concordat_verify],
  suite: 'vectors',
  timeout: 0,
)

test(
  'proto_grows',
  find_program('/usr/bin/python3', 'python3'),
  args: files('proto_test.py'),
  suite: 'vectors',
  timeout: 0,
)

# The npm package; whichever comes first builds it.
foreach name : ['reformatted', 'trust_chain', 'typescript_vectors', 'typescript_ledger']
  test(
    name,
    find_program('/usr/bin/python3', 'python3'),
    args: files(name + '.py'),
    suite: 'integration',
    depends: [concordat, concordatd, concordat_gateway],
    env: ['CONCORDAT_BUILD=' + meson.project_build_root()],
    timeout: 1200,
  )
endforeach

# From level 2, with a raise between two recoveries.
test(
  'trust_chain_raised',
  find_program('/usr/bin/python3', 'python3'),
  args: [files('trust_chain.py'), '--level', '2'],
  suite: 'integration',
  depends: [concordat, concordatd, concordat_gateway],
  env: ['CONCORDAT_BUILD=' + meson.project_build_root()],
  timeout: 1200,
)

# The wheel; whichever test comes first builds it.
foreach name : ['python_vectors', 'python_majorities']
  test(
    name,
    find_program('/usr/bin/python3', 'python3'),
    args: [files(name + '.py'), meson.project_build_root()],
    suite: 'vectors',
    timeout: 0,
  )
endforeach

test(
  'library_reads',
  find_program('/usr/bin/python3', 'python3'),
  args: files('library_reads.py'),
  suite: 'integration',
  depends: [
    concordat, concordatd, concordat_gateway,
    executable('reader', 'libraries/reader.c', dependencies: [libconcordat_dep, base_dep, jansson_dep]),
  ],
  env: ['CONCORDAT_BUILD=' + meson.project_build_root()],
  timeout: 1200,
)

foreach tool : ['pip', 'npm']
  test(
    tool + '_install',
    find_program('/usr/bin/python3', 'python3'),
    args: [files('install.py'), '--tool', tool],
    suite: 'integration',
    depends: concordat,
    env: ['CONCORDAT_BUILD=' + meson.project_build_root()],
    timeout: 1200,
  )
endforeach

test(
  'mirror',
  find_program('/usr/bin/python3', 'python3'),
  args: files('mirror.py'),
  suite: 'integration',
  depends: [concordat, concordatd],
  env: ['CONCORDAT_BUILD=' + meson.project_build_root()],
  timeout: 1200,
)

test(
  'bridge',
  find_program('/usr/bin/python3', 'python3'),
  args: files('bridge.py'),
  suite: 'integration',
  depends: [concordat, concordatd],
  env: ['CONCORDAT_BUILD=' + meson.project_build_root()],
  timeout: 1200,
)

test(
  'bridge_input',
  find_program('/usr/bin/python3', 'python3'),
  args: [files('bridge_input.py'), meson.project_build_root()],
  suite: 'vectors',
  timeout: 0,
)
