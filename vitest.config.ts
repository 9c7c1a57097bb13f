import { readdirSync, statSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { workerFlags } from './src/campaign/worker-flags.ts';
import { sweep } from './test/support/sweep.ts';

// Hundreds of processes load the same sources: their types are stripped once.
process.env['NODE_COMPILE_CACHE'] ??= join(import.meta.dirname, 'node_modules/.cache/compiled');

// `explore` writes a bundle for each failure, and many tests expect one.
process.env['FIREDRILL_REPORTS'] ??= join(import.meta.dirname, 'node_modules/.cache/reports');

// Checking all scenario files costs a command seconds. The build's check holds while no source is newer than it.
const prebuilt = join(import.meta.dirname, 'dist/scenarios/selection/prebuilt.json');
const builtMs = statSync(prebuilt, { throwIfNoEntry: false })?.mtimeMs ?? 0;
const sources = readdirSync(join(import.meta.dirname, 'src'), { recursive: true, withFileTypes: true });
if (sources.every(({ parentPath, name }) => statSync(join(parentPath, name)).mtimeMs < builtMs)) {
  process.env['FIREDRILL_PREBUILT'] = prebuilt;
}

/** Each of these takes about ten seconds or more. `npm test` leaves them to `npm run test:long`, and `.ci/run` runs both. */
const LONG = [
  'test/campaign/{corpus,fuzz}.test.ts',
  'test/cli/{config,examples-ci}.test.ts',
  'test/cli/{bug-report,users-bundles}.test.ts',
  'test/system/boot.test.ts',
  'test/gate/{can-fail,real-store,same-verdict}.test.ts',
  'test/fuzz/*.test.ts',
  'test/setup/init/matrix.test.ts',
  'test/containers/{debian,evidence,jvm,pod-search,pod-secrets,pod-sets}.test.ts',
  'test/examples/!(tickets|counter).test.ts',
  'test/linux/code/{commands,go,jvm}.test.ts',
  'test/linux/servers/*.test.ts',
  'test/linux/{buggy-store,causes,regressions,retest,spinning}.test.ts',
  'test/report/page/{history,kinds,steps}.test.ts',
  'test/replicated/{incidents,member-incidents,planner,programs}.test.ts',
];

/**
 * Long tests of what a replicated log needs least: Node web services and their stores, runbooks, the models, the queue and details of the page.
 * `.ci/run` runs only the cases with the tag `end-to-end`.
 */
const SERVICES = [
  'test/campaign/{bullmq,own-system,strategy}.test.ts',
  'test/cli/profiles.test.ts',
  'test/examples/counter.test.ts',
  'test/explore/{accept,explore-loop,jobs}.test.ts',
  'test/node/{call-faults,children,fallbacks,freedoms,hosts,like-node}.test.ts',
  'test/node/loading/loose-forms.test.ts',
  'test/report/page/{campaign,interactions,reader}.test.ts',
  'test/runbooks/{containers,scenarios,strictness}.test.ts',
  'test/scenarios/{controls,drill,vacuity}.test.ts',
  'test/system/{aimed,checks,examples,false-alarms,no-secret-leaves,no-work,shared-boots}.test.ts',
  'test/cli/init.test.ts',
  'test/examples/tickets.test.ts',
  'test/tutorial.test.ts',
  'test/node/prisma.test.ts',
  'test/runbooks/{clients,servers}.test.ts',
  'test/system/correct-services.test.ts',
  'test/races/{search,commands,inside,isolate,kinds}.test.ts',
  'test/servers/{postgres,redis}.test.ts',
  'test/servers/{inner-races,isolation-specs,outside,postgres-edges,postgres-files,redis-differential,redis-edges}.test.ts',
  'test/setup/record/{hook,record}.test.ts',
  'test/setup/init/follow-ups.test.ts',
  'test/setup/init/journey.test.ts',
  'test/system/sqlite/*.test.ts',
];

/** More of those. MongoDB and MySQL use the processor even when idle, so each file gets a process with which they end. */
const STORES = ['test/servers/{mongodb,mysql}{,-differential}.test.ts', 'test/servers/cached-migrations.test.ts'];

/** These mostly start programs. That costs much more from a process that has grown by all the other tests. */
const STARTERS = [
  'test/campaign/{bisect,commit,coordinator,isolation,pool}.test.ts',
  'test/cli/{code-coverage,main}.test.ts',
  'test/readme.test.ts',
  'test/campaign/store/{crash,race}.test.ts',
  'test/report/tui/tmux.test.ts',
];

/** The syntax trees of all sources would stay in the process, for every later collection to go through. */
const TIDY = ['test/tidy.test.ts'];

export default defineConfig({
  test: {
    // vitest runs the projects in the order of their names, so the layer test comes first.
    projects: [
      { extends: true, test: { name: 'layers', include: TIDY } },
      { extends: true, test: { name: 'programs', include: STARTERS } },
      {
        extends: true,
        test: {
          name: 'sources',
          include: ['test/**/*.test.{ts,tsx}'],
          exclude: [...LONG, ...SERVICES, ...STORES, ...STARTERS, ...TIDY],
        },
      },
      { extends: true, test: { name: 'long', include: LONG } },
      { extends: true, test: { name: 'services', include: SERVICES } },
      { extends: true, test: { name: 'stores', include: STORES, isolate: true } },
    ],
    tags: [{ name: 'end-to-end' }],
    // These end a test that hangs. They are no measure of speed, so they leave room for a slow and busy machine.
    testTimeout: sweep(180_000, 1_800_000),
    hookTimeout: 180_000,
    expect: { poll: { timeout: 120_000 } },
    // A process for each file would load and warm up the simulator again each time.
    isolate: false,
    // Node loads the sources itself. Vite turns each use of an import into the call of a getter, which slows every run.
    server: {
      deps: { external: [new RegExp(`^${join(import.meta.dirname, 'src').replace(/\W/g, '\\$&')}/(?!report/page/)`)] },
    },
    setupFiles: ['test/support/own-systems.ts'],
    pool: 'forks',
    // Each test takes other paths than the one before, so code that is optimised early is soon thrown away.
    execArgv: [...workerFlags(), '--invocation-count-for-turbofan=30000'],
    // The default leaves one core to vitest itself, which is idle while tests run.
    maxWorkers: availableParallelism(),
  },
});
