import { randomId } from '../../cluster/registry/random-id.ts';
import { addedSystem, FIRST_SYSTEM_ID } from '../../cluster/registry/registry.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { isBuiltIn } from '../../engine/systems/known.ts';
import { countText } from '../../plan/count-text.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { INCIDENTS } from '../../plan/incident-names.ts';
import { UserError } from '../../plan/user-error.ts';
import { listTable } from '../../report/list-table.ts';
import { plainTexts } from '../../report/plain-text.ts';
import type { ScenarioEntry } from '../../scenarios/selection/scenario-source.ts';
import { isAbout, scenarioRemedy } from '../../scenarios/selection/topics.ts';
import { type CommandOutput, columnsOf } from '../terminal/output.ts';

export interface ListOptions {
  readonly json: boolean;
  /** Only the scenarios that have all of these words. */
  readonly topic?: string;
}

const NO_SCENARIOS =
  'Your system has no scenario files, and the standard incidents need a defineSystem with a workload.';

const isOwn = ({ system, file }: ScenarioEntry): boolean => file !== undefined || !isBuiltIn(system);

function footerLines(own: readonly ScenarioEntry[] | undefined, hidden: number): string[] {
  const random = `random faults: firedrill run ${randomId(addedSystem()?.id ?? FIRST_SYSTEM_ID)} --seeds 1..100`;
  const incidents = [...INCIDENTS.keys()].filter((name) => INCIDENTS.get(name));
  if (own === undefined) return [`incidents by name: firedrill run ${incidents.join(' ')}`, random];
  return [
    ...new Set(own.map(({ system }) => `all scenarios of ${system}: firedrill run --system ${system}`)),
    random,
    `${countText(hidden, 'scenario')} of the built-in models: firedrill list --no-config`,
  ];
}

/** Prints the scenarios. The user's own come first. */
export async function list(
  { json, topic = '' }: ListOptions,
  out: CommandOutput,
  engine: Pick<Engine, 'source'>,
): Promise<number> {
  const all = (await engine.source())
    .list()
    .filter(({ variants, aside }) => !variants.includes('swarm') && aside !== true);
  const entries = all
    .filter((entry) => isAbout(entry, topic))
    .sort((one, other) => Number(isOwn(other)) - Number(isOwn(one)));
  if (topic !== '' && entries.length === 0)
    throw new UserError(`no scenario is about ${topic}`, scenarioRemedy(topic, all));
  if (json) {
    const rows = entries.map(({ id, system, title, severity, variants, covers, mttrUs, mustReach }) => ({
      id,
      system,
      title,
      severity,
      variants,
      covers,
      mttrUs,
      mustReach,
    }));
    out.stdout(`${JSON.stringify(rows, null, 2)}\n`);
  } else {
    const own = topic === '' && addedSystem() !== undefined ? entries.filter(isOwn) : undefined;
    const shown = own ?? entries;
    const lines = footerLines(own, entries.length - shown.length);
    const table = shown.length > 0 ? listTable(plainTexts(shown), columnsOf(out)) : NO_SCENARIOS;
    out.stdout(`${table}\n\n${lines.join('\n')}\n`);
  }
  return EXIT.expected;
}
