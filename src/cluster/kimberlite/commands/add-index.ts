import { failed, ok } from '../../../platform/host/command.ts';
import { type CommandUsage, command } from '../../../platform/host/flags.ts';
import { SECOND } from '../../../sim/time.ts';
import type { KimberliteFleet } from '../fleet/fleet.ts';
import { tableOf } from '../load/queries.ts';

const USAGE: CommandUsage = {
  command: 'add-index',
  about:
    'Developers deploy an index for the statements on a table; executions that begin later use it and read a thousandth of the rows.',
  flags: [{ name: 'table', kind: 'text', help: 'such as report_events', required: true }],
};

/** How long a small deployment takes. Our own round figure. */
const DEPLOY_US = 20 * SECOND;

/** `add-index --table TABLE`: no text gives a command for it (Issue 3 cause 2, latency tree), people do it. */
export const addIndex = command<KimberliteFleet>(USAGE, function* (flags, ctx) {
  const { cluster } = ctx.fleet;
  const table = flags.text('table') as string;
  const known = cluster.queries.some((each) => each.sessions.some(({ spec }) => tableOf(spec) === table));
  yield { kind: 'sleep', us: DEPLOY_US };
  if (!known) return failed(1, `add-index: no statement reads a table ${table}\n`);
  cluster.schema.indexed.add(table);
  return ok(`index deployed: ${table}\n`);
});
