import { failed, type OperatorCommand, ok, wrongUse } from '../../../platform/host/command.ts';
import { type CommandUsage, parseFlags } from '../../../platform/host/flags.ts';
import { ownMachine } from '../../../platform/host/host-fleet.ts';
import { PEOPLE } from '../../../platform/host/people.ts';
import { type Call, gap, type Steps, sleep, tool } from '../../../platform/host/tool.ts';
import { follow, messageOf } from '../../../platform/host/tools/services/journal.ts';
import { HOST_TOOLS } from '../../../platform/host/tools/table.ts';
import { HOUR, SECOND } from '../../../sim/time.ts';
import { clickhouseClient } from '../../infrastructure/clickhouse/client-tool.ts';
import { POSTGRES_TOOLS } from '../../infrastructure/postgres/tools/table.ts';
import { prefect } from '../../infrastructure/prefect/cli.ts';
import { sparkShell, sparkSql } from '../../infrastructure/spark/queries.ts';
import { runApplication } from '../../infrastructure/spark/tools.ts';
import { DEPLOYMENT, HOST, PATH, type Table } from '../layout.ts';
import { PACKAGES } from '../pipeline/config.ts';
import { Job } from '../pipeline/job.ts';
import { audit, compact, expire } from '../pipeline/maintenance.ts';
import type { Fleet } from './fleet.ts';
import { logrotate } from './logrotate.ts';
import { nethogs } from './nethogs.ts';

type Command = OperatorCommand<Fleet>;

const JOB: CommandUsage = {
  command: 'offload_generic.py',
  about: 'Moves the rows of one table that lie above its watermark into the cold table.',
  flags: [
    { name: 'source-table', kind: 'text', help: 'table of ClickHouse', required: true },
    { name: 'target-table', kind: 'text', help: 'cold.SOURCE', required: true },
    { name: 'timestamp-col', kind: 'text', help: 'column of the event time' },
    { name: 'sequence-col', kind: 'text', help: 'column of the sequence' },
    { name: 'layer', kind: 'text', help: 'bronze, silver or gold' },
    { name: 'buffer-minutes', kind: 'integer', help: 'younger rows are left alone (5)' },
  ],
};

const MAINTENANCE: CommandUsage = {
  command: 'iceberg_maintenance.py',
  about: 'Does one of compact, expire and audit for every cold table.',
  flags: [{ name: 'audit-window-hours', kind: 'integer', help: 'how far back the audit counts (24)' }],
  operands: 'ACTION',
};

function* runJob({ args, fleet: { site }, machine }: Call<Fleet>, argv: readonly string[]): Steps {
  const flags = parseFlags(JOB, argv);
  const table = site.tables.find(({ name }) => name === flags.text('source-table'));
  const usual = {
    'target-table': `cold.${table?.name}`,
    'timestamp-col': table?.timeColumn,
    'sequence-col': table?.sequenceColumn,
  };
  for (const name of ['target-table', 'timestamp-col', 'sequence-col'] as const) {
    if (table !== undefined && flags.has(name) && flags.text(name) !== usual[name])
      gap(args, `another --${name} than ${usual[name]}`);
  }
  const words = ['python3', PATH.job, ...argv.flatMap((word) => word.split('='))];
  return yield* runApplication(machine, words, (application) => new Job(site, application).run());
}

function* runMaintenance({ fleet: { site }, machine }: Call<Fleet>, argv: readonly string[]): Steps {
  const flags = parseFlags(MAINTENANCE, argv);
  const [word = ''] = flags.positionals;
  const action = new Map([
    ['audit', audit],
    ['compact', compact],
    ['expire', expire],
  ]).get(word);
  if (action === undefined) return wrongUse(2, `${MAINTENANCE.command}: ${word} is none of compact, expire, audit\n`);
  const windowUs = (flags.integer('audit-window-hours') ?? 24) * HOUR;
  return yield* runApplication(machine, ['python3', PATH.maintenance, ...argv], function* (application) {
    for (const { name } of site.tables) yield* action(site, application, name, windowUs);
  });
}

/** A scheduler in a terminal is a whole scheduler, for as long as its command lives. */
function* runScheduler({ args, fleet, print }: Call<Fleet>): Steps {
  const terminal = fleet.site.machine(HOST.terminal);
  if (terminal.isUp) gap(args, 'a second scheduler in a terminal');
  terminal.start();
  try {
    yield* follow(
      terminal,
      (line) => print(`${messageOf(line)}\n`),
      () => terminal.isUp,
    );
    return failed(1, '');
  } finally {
    terminal.stop('stop');
  }
}

const python = tool<Fleet>(
  { name: 'python3', about: "Runs one of the pipeline's programs.", operands: 'FILE [ARGUMENT...]', stops: true },
  (call) => {
    const [file = '', ...argv] = call.args.operands;
    const path = call.resolvePath?.(file) ?? file;
    if (call.readFile(path) === null)
      return failed(2, `python3: can't open file '${path}': [Errno 2] No such file or directory\n`);
    if (path === PATH.job) return runJob(call, argv);
    if (path === PATH.maintenance) return runMaintenance(call, argv);
    // Deploying anew makes the schedule active, even one that was paused on purpose.
    if (path === PATH.deploy) return prefect(['deployment', 'set-schedule', DEPLOYMENT, '--active'], '', call);
    return path === PATH.scheduler ? runScheduler(call) : gap(call.args, `the program ${path}`);
  },
);

const pip = tool(
  { name: 'pip', about: "Installs the scheduler's packages.", operands: 'install PACKAGE...' },
  function* ({ args, writeFile }) {
    const [verb = '', ...words] = args.operands;
    if (verb !== 'install') gap(args, verb);
    yield sleep(10 * SECOND);
    for (const word of words) {
      const name =
        PACKAGES.find((known) => known === word.replace('-binary', '').replace('-', '_')) ??
        gap(args, `the package ${word}`);
      writeFile(`${PATH.packages}/${name}/__init__.py`, '');
    }
    return ok(`Successfully installed ${words.join(' ')}\n`);
  },
);

/** A program that only the images of these containers have. */
function installedIn(hosts: readonly number[], name: string, command: Command): readonly [string, Command] {
  const there: Command = function* (argv, stdin, ctx) {
    if (hosts.includes(ownMachine(ctx.fleet, ctx.onHost).id)) return yield* command(argv, stdin, ctx);
    return { ...failed(127, `${name}: command not found\n`), complaint: 'unknown-command' };
  };
  return [name, Object.assign(there, command)];
}

function withPlantedBug(pgDump: Command): Command {
  return (argv, stdin, ctx) =>
    pgDump(ctx.fleet.site.guards.waives('dump-has-rows') ? ['--schema-only', ...argv] : argv, stdin, ctx);
}

export function commandsOf(tables: readonly Table[]): ReadonlyMap<string, Command> {
  const sources = { store: HOST.warehouse, namespace: 'cold', tables, driverPath: PATH.driver };
  return new Map<string, Command>([
    ...HOST_TOOLS,
    ...PEOPLE,
    ...POSTGRES_TOOLS.map(([name, each]) =>
      installedIn([HOST.database], name, name === 'pg_dump' ? withPlantedBug(each) : each),
    ),
    installedIn([HOST.clickhouse], 'clickhouse-client', clickhouseClient),
    installedIn([HOST.prefect, HOST.worker], 'prefect', prefect),
    installedIn([HOST.spark], 'spark-sql', sparkSql(sources)),
    installedIn([HOST.spark], 'spark-shell', sparkShell(sources)),
    installedIn([HOST.docker], 'logrotate', logrotate),
    installedIn([HOST.docker], 'nethogs', nethogs),
    ['python', python],
    ['python3', python],
    ['pip', pip],
  ]);
}
