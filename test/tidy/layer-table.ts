/**
 * Which part of `src` may import which. `test/tidy.test.ts` enforces these tables, and ARCHITECTURE.md has their picture.
 * A layer is a folder of `src`, or a subfolder that has a row of its own.
 */

/** The folders of `src`, from the bottom. No import points to a later one, and that includes the imports of types. */
export const FOLDERS = [
  ...['sim', 'plan', 'faults', 'platform', 'engine'],
  ...['programs', 'cluster', 'scenarios', 'campaign', 'report'],
  ...['system', 'runbooks', 'replicated', 'web', 'commands', 'library', 'cli'],
];

/** The folders of `src/system`, in the same way. Its README says what each does. */
export const SYSTEM_FOLDERS = [
  ...['http', 'definition', 'code', 'faults', 'programs', 'planner'],
  ...['explain', 'work', 'pods', 'boot', 'run', 'prepare', 'project'],
];

/**
 * These share the row `cluster/<protocol>`. The other folders of `cluster` are the modelled systems, and share the row
 * `cluster/<system>`. Folders that share a row never import each other.
 */
export const PROTOCOLS = ['cluster/vsr', 'cluster/raft', 'cluster/infrastructure'];

/** A layer imports itself and its `values`. It imports its `types` only with `import type`. */
export interface Row {
  readonly layer: string;
  readonly values: readonly string[];
  readonly types: readonly string[];
}

const row = (layer: string, values: readonly string[] = [], types: readonly string[] = []): Row => ({
  layer,
  values: values.filter((each) => each !== layer),
  types,
});

const FOR_MODELS = [
  ...['sim', 'plan', 'faults', 'platform/options', 'platform/host', 'engine', 'engine/histories', 'engine/checkers'],
  ...['cluster/storage', 'cluster/<protocol>', 'cluster/<protocol>/properties'],
];
const SIMULATOR = [...FOR_MODELS, 'plan/input', 'engine/systems', 'cluster/registry'];
const FOR_SCENARIOS = [...SIMULATOR, 'platform/shell', 'platform/alerts', 'scenarios/operator'];
const SCENARIOS = [...FOR_SCENARIOS, 'scenarios', 'scenarios/runbook', 'scenarios/selection'];
const CAMPAIGNS = ['campaign', 'campaign/storage/database', 'campaign/reduce/bisect'];
const REPORTS = ['report', 'report/clients', 'report/explain'];
const VIEWS = ['report/histories', 'report/tui', 'report/recording', 'report/scenarios'];
const FOR_PROGRAMS = ['sim', 'plan', 'programs/kernel'];
const PROGRAMS = ['containers', 'kernel', 'linux', 'node', 'supervisor', 'toolchain', 'servers'].map(
  (name) => `programs/${name}`,
);
/** A user's system loads no model, shell or alerts. */
const SYSTEM = [...SIMULATOR, ...PROGRAMS, ...CAMPAIGNS, ...REPORTS, 'system'];
const WEB = ['web', 'web/sqlite', 'web/databases', 'web/checks'];
const FOR_INIT = ['sim', 'plan', 'plan/input', 'campaign', 'system', 'system/project', 'web/races', ...WEB];
/** All that the commands may use, apart from each other. */
const BELOW_COMMANDS = [
  ...[...SCENARIOS, ...SYSTEM, ...VIEWS, ...WEB, 'campaign/storage/bundles'],
  ...['runbooks', 'runbooks/oncall', 'replicated', 'system/project', 'web/races', 'web/init', 'web/record'],
];
const FOR_RUNNER = [
  ...BELOW_COMMANDS,
  ...['commands/selfcheck', 'commands/assembly', 'commands/totals', 'commands/explore', 'commands/init'],
  ...['commands/investigate', 'commands/verdict'],
];
const FOR_VERDICTS = [...FOR_RUNNER, 'commands/runner', 'commands/report'];

export const LAYERS: readonly Row[] = [
  row('sim'),
  row('plan', [], ['sim']),
  row('plan/input', ['plan']),
  row('faults', ['sim', 'plan']),

  row('platform/options'),
  row('platform/shell', ['sim', 'platform/options']),
  row('platform/alerts', ['sim', 'plan', 'plan/input']),
  row('platform/host', ['sim', 'platform/options']),

  row('engine/histories', ['plan']),
  row('engine', ['sim', 'plan', 'faults'], ['platform/host']),
  row('engine/checkers', ['sim'], ['engine']),
  row('engine/systems', ['sim', 'plan', 'faults'], ['engine']),

  row('programs/containers', ['plan', 'plan/input']),
  row('programs/kernel', ['sim']),
  row('programs/linux', [...FOR_PROGRAMS, 'programs/containers']),
  row('programs/node', FOR_PROGRAMS, ['programs/linux']),
  row('programs/supervisor', [...FOR_PROGRAMS, 'programs/linux', 'programs/node']),
  row('programs/toolchain', ['plan', 'programs/node']),
  row('programs/servers', [...FOR_PROGRAMS, 'faults', 'programs/node', 'programs/supervisor', 'programs/toolchain']),

  row('cluster/storage', ['sim']),
  row('cluster/<protocol>', ['sim', 'platform/host', 'cluster/storage']),
  // The checkers of a protocol share no code with it.
  row(
    'cluster/<protocol>/properties',
    ['sim', 'plan', 'engine/histories', 'engine/checkers'],
    ['cluster/storage', 'cluster/<protocol>', 'engine'],
  ),
  row('cluster/<system>', FOR_MODELS),
  // No other layer may import a modelled system.
  row('cluster/registry', ['cluster/<system>', 'engine/systems'], ['engine']),

  row('scenarios/operator', ['sim', 'plan', 'platform/shell', 'platform/host'], ['engine']),
  row('scenarios', FOR_SCENARIOS),
  row('scenarios/runbook', [...FOR_SCENARIOS, 'scenarios']),
  row('scenarios/selection', SCENARIOS),

  row('campaign/storage/database', ['plan']),
  row(
    'campaign',
    [
      'sim',
      'plan',
      'plan/input',
      'faults',
      'engine/systems',
      'cluster/registry',
      'scenarios',
      'scenarios/selection',
      'campaign/storage/database',
    ],
    ['engine'],
  ),
  row(
    'campaign/storage/bundles',
    ['plan', 'plan/input', 'engine/systems', 'cluster/registry', 'scenarios/selection', 'campaign'],
    ['sim'],
  ),
  row('campaign/reduce/bisect', ['sim', 'plan', 'scenarios/selection', 'campaign', 'campaign/storage/bundles']),

  row('report/clients'),
  row('report', ['plan', 'engine', 'engine/systems', 'cluster/registry', 'report/clients']),
  row('report/explain', ['sim', 'plan', 'faults', 'engine', 'report', 'campaign']),
  row('report/histories', ['plan', 'engine/histories', 'report']),
  row('report/tui', ['plan', 'report', 'report/clients'], ['engine']),
  row('report/recording', [
    ...SCENARIOS,
    ...REPORTS,
    'report/histories',
    'report/tui',
    'campaign',
    'campaign/storage/bundles',
    'campaign/reduce/bisect',
  ]),
  row('report/scenarios', [...SCENARIOS, ...REPORTS, ...VIEWS, ...CAMPAIGNS, 'campaign/storage/bundles']),
  row('report/page', ['report/clients'], ['report']),

  row('system', SYSTEM),
  row('runbooks/oncall', [
    ...[...FOR_PROGRAMS, 'faults', 'platform/host', 'engine', 'system'],
    ...['programs/containers', 'programs/node', 'programs/supervisor', 'programs/servers'],
  ]),
  row('runbooks', [...SYSTEM, 'runbooks/oncall']),
  row('replicated', [...SYSTEM, 'runbooks', 'runbooks/oncall']),

  row('replicated/confirm', [...SYSTEM, 'replicated']),

  row('web/sqlite', SYSTEM),
  row('web/databases', [...SYSTEM, 'web/sqlite']),
  row('web/checks', SYSTEM),
  row('system/project', ['plan', 'plan/input', 'campaign', 'engine/systems'], ['system']),

  row('web', [...SYSTEM, 'web/sqlite', 'web/checks']),
  row('web/races', [...SYSTEM, ...WEB]),
  row('web/init', [
    ...FOR_INIT,
    'programs/containers',
    'engine',
    'engine/systems',
    'cluster/registry',
    'report',
    'replicated',
  ]),
  row('web/record', [...FOR_INIT, 'programs/servers', 'web/init']),

  row('commands/selfcheck', [...FOR_SCENARIOS, 'scenarios']),
  row('commands/assembly', [...SYSTEM, ...WEB, 'runbooks', 'replicated', 'web/races']),
  row('commands/totals', SYSTEM),
  row('commands/verdict', [...SYSTEM, 'commands/totals']),
  row('commands/investigate', [...SYSTEM, 'replicated', 'campaign/storage/bundles', 'report/recording']),
  row('commands/explore', [
    ...SYSTEM,
    'commands/totals',
    'commands/verdict',
    'commands/investigate',
    'web/races',
    'campaign/storage/bundles',
    'report/recording',
  ]),
  row('commands/init', [
    ...[...FOR_INIT, 'programs/containers', 'engine', 'engine/systems', 'cluster/registry', 'report'],
    ...['engine/histories', 'scenarios/selection', 'web/init', 'commands/assembly', 'commands/explore'],
  ]),
  row('commands/runner', FOR_RUNNER),
  row('commands/report', FOR_VERDICTS),
  row('commands/fuzz', FOR_VERDICTS),
  row('commands/gate', FOR_VERDICTS),

  row(
    'library',
    ['engine/systems', 'system', 'replicated', 'web/databases', 'commands/assembly', 'commands/explore'],
    ['sim', 'engine/histories', 'programs/servers'],
  ),
  row('cli', [...FOR_VERDICTS, 'commands/fuzz', 'commands/gate', 'library', 'replicated/confirm']),
];
