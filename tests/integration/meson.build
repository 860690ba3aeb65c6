# Real nodes on loopback, each test with a ledger of its own.
# Debian's own python3: grpcio comes from there.
system_python = find_program('/usr/bin/python3', 'python3')

# The network between the namespaces of a test.
wire = executable('wire', 'wire.c', include_directories: root_inc)

# Those that together reach the code of a node run under sanitizers too, where all take twice as
# long; the others repeat it with more nodes, days, kills, or measure times.
sanitized = [
  'bad_input', 'bank', 'bills', 'chaos_3', 'clients', 'community_3', 'decide', 'disk_faults', 'disk_space',
  'public_checks',
  'desk', 'gateway', 'governance', 'import_files', 'members', 'reading', 'scrub', 'snapshot', 'status', 'void_blocks',
]

# What measures times has the machine for itself. The others wait most of the time, for elections,
# timers and disks, so several of them run side by side.
measured = ['failover', 'flood', 'heads', 'idle', 'restart', 'slow_disk', 'catchup', 'years', 'persons_cost']
longest = ['snapshot', 'void_blocks', 'chaos_5', 'care', 'chaos_3', 'community_faults', 'disk_faults']

# These run again as NAME_level1 in the full tier: ledgers founded by release 0.1 have another
# storage layout and no read access control.
also_level1 = [
  'audit', 'backup', 'bad_input', 'behind', 'chaos_3', 'community_faults', 'decide', 'disk_faults',
  'disk_space', 'diverged', 'failover', 'governance', 'lies', 'lost_disks', 'members', 'powerloss',
  'recover', 'recover_again', 'recover_plan', 'restart', 'schema', 'scrub', 'slow_disk', 'snapshot',
  'tiles', 'void_blocks',
]

foreach name, call : {
  'audit': [files('audit.py'), []],
  'authorities': [files('authorities.py'), []],
  'authors': [files('authors.py'), []],
  'authors_raised': [files('authors.py'), ['--level', '1']],
  'backup': [files('backup.py'), []],
  'bank': [files('bank.py'), []],
  'bank_contracts': [files('bank_contracts.py'), []],
  'bank_dates': [files('bank_dates.py'), []],
  'bank_issued': [files('bank_issued.py'), []],
  'tax_year': [files('tax_year.py'), []],
  'bills': [files('bills.py'), []],
  'books': [files('books.py'), ['--gateway']],
  'bad_input': [files('bad_input.py'), []],
  'behind': [files('behind.py'), []],
  'booted': [files('booted.py'), []],
  'booted_gateway': [files('booted_gateway.py'), []],
  'booted_instances': [files('booted_instances.py'), []],
  'busy': [files('busy.py'), []],
  'pkcs11': [files('pkcs11.py'), []],
  'care': [files('care.py'), []],
  'guide_care': [files('tutorials.py'), ['--section', 'how-to/use', '--page', 'care']],
  'guide_care_ledger': [files('care_ledger.py'), []],
  'personal_data': [files('personal_data.py'), []],
  'personal_data_level2': [files('personal_data.py'), ['--level', '2']],
  'own_community': [files('own_community.py'), []],
  'real_community_setup': [files('own_community.py'), ['--data', 'real']],
  'seller': [files('seller.py'), []],
  'real_community_seller': [files('seller.py'), ['--data', 'real']],
  'list_import': [files('list_import.py'), []],
  'templates': [files('templates.py'), []],
  'policy_commands': [files('policy_commands.py'), []],
  'catchup': [files('catchup.py'), ['--behind', '200000', '--rate', '2000', '--late-ms', '0']],
  'chaos_3': [files('chaos.py'), ['--nodes', '3', '--seconds', '60', '--seed', '12']],
  'chaos_5': [files('chaos.py'), ['--nodes', '5', '--seconds', '60', '--seed', '11']],
  'clients': [files('clients.py'), []],
  'clients_open_books': [files('clients.py'), ['--level', '1']],
  'clients_page': [files('clients_page.py'), []],
  'collective': [files('collective.py'), []],
  'community_3': [files('community.py'), ['--nodes', '3', '--days', '7']],
  'community_5': [files('community.py'), ['--nodes', '5', '--days', '3']],
  'community_7': [files('community.py'), ['--nodes', '7', '--days', '2']],
  'community_faults': [files('community.py'), ['--nodes', '3', '--days', '20', '--faults']],
  'community_year': [files('community_year.py'), []],
  'contract_tutorial': [files('contract_tutorial.py'), []],
  'cosigners': [files('cosigners.py'), []],
  'directory_lists': [files('directory_lists.py'), []],
  'directory_signed': [files('directory_signed.py'), []],
  'directory_backup': [files('directory_backup.py'), []],
  'decades': [files('decades.py'), []],
  'decide': [files('decide.py'), []],
  'demo': [files('demo.py'), []],
  'demo_energy': [files('demo_energy.py'), []],
  'demo_energy_day': [files('demo_energy.py'), ['--data', 'day']],
  'real_community_demo': [files('demo_energy.py'), ['--data', 'real']],
  'diverged': [files('diverged.py'), []],
  'dry_runs': [files('dry_runs.py'), []],
  'ended': [files('ended.py'), []],
  'erasure': [files('erasure.py'), []],
  'exactly_once': [files('exactly_once.py'), []],
  'exchanged': [files('exchanged.py'), []],
  'expiry': [files('expiry.py'), []],
  'failover': [files('failover.py'), ['--times', '5']], # the machine is not ours alone
  'founded_again': [files('founded_again.py'), []],
  'founded_again_raised': [files('founded_again.py'), ['--level', '1', '--raised']],
  'founding': [files('founding.py'), []],
  'deploy_order': [files('deploy_order.py'), []],
  'desk': [files('desk.py'), []],
  'gateway': [files('gateway.py'), []],
  'secret_ballot': [files('secret_ballot.py'), []],
  'public_checks': [files('public_checks.py'), []],
  'governance': [files('governance.py'), []],
  'guide_backup_restore': [files('operator_guides.py'), ['--page', 'operate/backup-restore']],
  'guide_disaster_recovery': [files('operator_guides.py'), ['--page', 'operate/disaster-recovery']],
  'guide_move_a_node': [files('operator_guides.py'), ['--page', 'operate/move-a-node']],
  'guide_replace_a_node': [files('operator_guides.py'), ['--page', 'operate/replace-a-node']],
  'guide_rotate_keys': [files('operator_guides.py'), ['--page', 'operate/rotate-keys']],
  'heads': [files('heads.py'), ['--times', '5']],
  'import_files': [files('import_files.py'), []],
  'manager_input': [files('manager_input.py'), []],
  'institutions': [files('institutions.py'), []],
  'idle': [files('idle.py'), ['--times', '5']],
  'late': [files('late.py'), []],
  'layout': [files('layout.py'), []], # builds the released commit first
  'level3': [files('level3.py'), []],
  'lies': [files('lies.py'), []],
  'lost_disks': [files('lost_disks.py'), []],
  'lost_tail': [files('lost_tail.py'), []],
  'outcomes': [files('outcomes.py'), []],
  'packages': [files('packages.py'), []],
  'party_index': [files('party_index.py'), []],
  'policy_oracle': [files('policy_oracle.py'), []],
  'policy_upgrade': [files('policy_upgrade.py'), []],
  'paying': [files('paying.py'), []],
  'persons': [files('persons.py'), []],
  'persons_cost': [files('persons_cost.py'), []],
  'powerloss': [files('powerloss.py'), []],
  'procedures': [files('procedures.py'), ['--seed', '87']], # a seed with every kind of procedure
  'process': [files('process.py'), []],
  'proposals': [files('proposals.py'), []],
  'python_library': [files('python_library.py'), []],
  'recover': [files('recover.py'), []],
  'recover_again': [files('recover_again.py'), []],
  'recover_plan': [files('recover_plan.py'), []],
  'raised': [files('raised.py'), []],
  'reading': [files('reading.py'), []],
  'retries': [files('retries.py'), []],
  'partial_views': [files('partial_views.py'), []],
  'partial_views_level_1': [files('partial_views.py'), ['--level', '1']],
  'real_community': [files('community.py'), ['--nodes', '3', '--data', 'real']],
  'real_community_year': [files('community_year.py'), ['--data', 'real']],
  'measures': [files('measures.py'), []],
  'members': [files('members.py'), []],
  'residents': [files('residents.py'), []],
  'restart': [files('restart.py'), ['--times', '5']],
  'restore': [files('restore.py'), []],
  'receipts': [files('receipts.py'), []],
  'receipts_unsalted': [files('receipts.py'), ['--level', '1']],
  'metrics': [files('metrics.py'), []],
  'snapshot': [files('snapshot.py'), []],
  'from_snapshot': [files('from_snapshot.py'), []],
  'signed_snapshots': [files('signed_snapshots.py'), []],
  'status': [files('status.py'), []],
  'stock_tools': [files('stock_tools.py'), []],
  'void_blocks': [files('void_blocks.py'), []],
  'disk_faults': [files('disk_faults.py'), ['--times', '5']],
  'disk_space': [files('disk_space.py'), []],
  'flood': [files('flood.py'), []],
  'schema': [files('schema.py'), []],
  'progress': [files('progress.py'), []],
  'lost_files': [files('lost_files.py'), []],
  'scrub': [files('scrub.py'), []],
  'service': [files('service.py'), []],
  'slow_disk': [files('slow_disk.py'), []],
  'strict_reads': [files('strict_reads.py'), []],
  'stubs': [files('stubs.py'), []],
  'tiles': [files('tiles.py'), []],
  'timers': [files('timers.py'), []],
  'tutorial_first_client': [files('tutorials.py'), ['--page', 'first-client']],
  'tutorial_quickstart': [files('tutorials.py'), ['--page', 'quickstart']],
  'tutorial_settle_a_month': [files('tutorials.py'), ['--page', 'settle-a-month']],
  'years': [files('years.py'), ['--rows', '500000', '--months', '12']],
  'compat': [files('compat.py'), []],
  'rolling_upgrade': [files('rolling_upgrade.py'), []],
  'rolling_upgrade_0_2': [files('rolling_upgrade.py'), ['--release', '0.2']],
  'upgrade': [files('upgrade.py'), []], # builds the released commit first
}
  foreach suffix : also_level1.contains(name) ? ['', '_level1'] : ['']
    test(
      name + suffix,
      system_python,
      args: [call[0], call[1], suffix == '' ? [] : ['--level', '1']],
      suite: sanitized.contains(name + suffix) ? ['integration', 'sanitized'] : ['integration'],
      env: ['CONCORDAT_BUILD=' + meson.project_build_root()],
      depends: [concordat, concordatd, concordatd_faulty, concordat_load, concordat_verify, wire,
        wrong_clock, hung_disk, forge_balance, concordat_gateway, libconcordat],
      is_parallel: not measured.contains(name),
      priority: (measured.contains(name) ? 0 : 10) + (longest.contains(name) ? 10 : 0),
      timeout: 1200,
    )
  endforeach
endforeach

test(
  'library',
  system_python,
  args: [
    files('library.py'), '--compiler',
    ' '.join(cc.cmd_array() + (get_option('b_sanitize') == 'none' ? [] : ['-fsanitize=' + get_option('b_sanitize')])),
  ],
  suite: 'integration',
  env: ['CONCORDAT_BUILD=' + meson.project_build_root()],
  depends: [
    concordat, concordatd,
    executable(
      'library',
      files('library.c', 'library_nulls.c', 'library_vectors.c'),
      dependencies: [libconcordat_dep, proto_dep, jansson_dep],
    ),
  ],
  priority: 10,
  timeout: 1200,
)

# Whole nodes under ThreadSanitizer; other builds have run the same with more days.
test(
  'community_threads',
  system_python,
  args: [files('community.py'), '--nodes', '3', '--days', '1'],
  suite: 'threads',
  env: ['CONCORDAT_BUILD=' + meson.project_build_root()],
  depends: [concordat, concordatd],
  is_parallel: false,
  timeout: 600,
)

test(
  'bench_tax',
  system_python,
  args: [files('../../bench/run'), 'tax', '--rolls', '250', '--build', meson.project_build_root()],
  suite: 'integration',
  depends: [concordat, concordatd],
  timeout: 1200,
)

test(
  'bench_city',
  system_python,
  args: [files('../../bench/run'), 'city', '--scale', '0.002', '--seconds', '2', '--rate', '20',
    '--build', meson.project_build_root()],
  suite: 'integration',
  depends: [concordat, concordatd, wrong_clock],
  is_parallel: false,
  timeout: 1200,
)
