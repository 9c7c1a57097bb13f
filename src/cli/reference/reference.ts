import { systemOf } from '../../cluster/registry/registry.ts';
import type { System } from '../../engine/system.ts';
import type { ParamSpec } from '../../faults/kind.ts';
import { FAULT_KINDS } from '../../faults/kind-table.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { healthyPlan, visit } from '../../scenarios/running/visit.ts';
import { knownMarks } from '../../scenarios/selection/known-names.ts';
import { DEFAULT_SEED } from '../../scenarios/selection/select.ts';
import { chosenSystem, hostOf } from '../shell-place.ts';
import type { CommandOutput } from '../terminal/output.ts';

export interface ReferenceOptions {
  readonly topic: 'commands' | 'metrics' | 'marks' | 'faults';
  readonly system: string | null;
  readonly json: boolean;
}

interface Entry {
  readonly name: string;
  readonly about: string;
}

/** Lists what the scenarios of a system can use. Everything is read from the system, so no second list is kept. */
export function reference({ topic, system, json }: ReferenceOptions, out: CommandOutput): number {
  const id = chosenSystem(system);
  const found = { commands, metrics, marks, faults }[topic](systemOf(id));
  const entries = [...new Map(found.map((each) => [each.name, each])).values()];
  entries.sort((left, right) => (left.name < right.name ? -1 : 1));
  const width = Math.max(0, ...entries.map(({ name }) => name.length));
  if (json) out.stdout(`${JSON.stringify({ reference: 1, system: id, topic, entries }, null, 2)}\n`, 'document');
  else if (entries.length === 0) out.stdout(`${id} lists no ${topic}.\n`);
  else out.stdout(entries.map(({ name, about }) => `${`${name.padEnd(width)}  ${about}`.trimEnd()}\n`).join(''));
  return EXIT.expected;
}

function commands({ id }: System): Entry[] {
  const visited = visit(healthyPlan(id, DEFAULT_SEED), null);
  const { builtins, programs } = visited.shells.login(hostOf(visited, null), () => {}).host;
  const named = (names: Iterable<string>, about: string): Entry[] => [...names].map((name) => ({ name, about }));
  return [
    ...named(programs.keys(), 'program'),
    ...named(visited.shells.reach.realPrograms?.keys() ?? [], 'real program from operations.tools'),
    ...named(visited.shells.reach.table.commands.keys(), 'tool that sees the simulated system'),
    ...named(builtins.keys(), 'built into bash'),
  ];
}

/** A system computes only the metrics that some rule reads, so this rule reads them all. */
const EVERY_METRIC = `groups: [{name: all, rules: [{alert: EveryMetric, expr: 'count({job=~".+"}) < 0'}]}]`;

function metrics({ id }: System): Entry[] {
  const labels = new Map([['up', new Set(['instance', 'job'])]]);
  const plan = healthyPlan(id, DEFAULT_SEED);
  const alerts = plan.alerts && {
    ...plan.alerts,
    files: [{ file: 'every-metric.yml', text: EVERY_METRIC }],
    rules: ['EveryMetric'],
  };
  const { operations } = visit({ ...plan, alerts }, null);
  for (const name of operations.offered?.names ?? []) labels.set(name, new Set(['instance', 'job']));
  for (const target of operations.targets()) {
    for (const sample of target.scrape() ?? []) {
      const known = labels.get(sample.name) ?? ['instance', 'job'];
      labels.set(
        sample.name,
        new Set([...known, ...Object.keys(target.labels ?? {}), ...sample.labels.map(([name]) => name)]),
      );
    }
  }
  const failed = [...(operations.offered?.problems ?? [])].map(
    ([target, why]) => `; the scrape of ${target} failed: ${why}`,
  );
  return [...labels].map(([name, keys]) => ({
    name,
    about: `labels: ${[...keys].join(', ')}${name === 'up' ? failed.join('') : ''}`,
  }));
}

function marks({ id, own }: System): Entry[] {
  const seen = own && visit(healthyPlan(id, DEFAULT_SEED), null).operations.marks?.();
  if (seen !== undefined) return seen.map(([name, about]) => ({ name, about }));
  return (knownMarks(id) ?? []).map((name) => ({ name, about: '' }));
}

function faults(system: System): Entry[] {
  const kinds = [...FAULT_KINDS, ...(system.faults ?? [])];
  return kinds
    .filter(({ kind }) => system.own?.faultKinds.includes(kind) ?? true)
    .map(({ kind, words, params }) => ({
      name: kind,
      about: params.length === 0 ? words : `${words} (${params.map(paramText).join(', ')})`,
    }));
}

function paramText(spec: ParamSpec): string {
  if (spec.kind === 'choice') return `${spec.name}: ${spec.choices.join('|')}`;
  return spec.kind === 'number' ? `${spec.name}: ${spec.min}..${spec.max}` : spec.name;
}
