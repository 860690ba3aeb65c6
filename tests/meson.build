python = import('python').find_installation('python3')
# For scripts that use tests/lib.
test_python = find_program('./python')

test('runner_selftest', python, args: files('runner/selftest.py'), suite: 'tidy', timeout: 300)

subdir('tidy')
subdir('unit')
if not get_option('applications')
  subdir_done()  # the other tests use the applications' commands and libraries
endif
subdir('vectors')
subdir('reference')
subdir('history')
subdir('clients')
subdir('sim')
subdir('faulty')
subdir('office')
subdir('integration')
subdir('pages')
if get_option('fuzz')
  fuzz_smoke = find_program('fuzz/smoke.sh')
  subdir('fuzz')
endif
