/** Some keys of a policy have a former name, which stays valid. The gate and its stored files use the former names. */
import type { Mistake, Path } from '../../../plan/input/diagnostics.ts';
import type { GatePolicy, WrittenPolicy } from './policy.ts';

const RENAMED = [
  { key: 'scenarios', former: 'rehearsals' },
  { key: 'random', former: 'drawn' },
  { key: 'baseline', former: 'accepted' },
] as const;

/** `scenarios: [a, b]` is short for `scenarios: {names: [a, b]}`. */
export function expandScenarioList(value: unknown): void {
  const policy: { scenarios?: unknown } = Object(value);
  if (Array.isArray(policy.scenarios)) policy.scenarios = { names: policy.scenarios };
}

export function policyOf({ scenarios, random, baseline, ...rest }: WrittenPolicy): GatePolicy {
  const policy = { ...rest, ...(random && { drawn: random }), ...(baseline && { accepted: baseline }) };
  const required = scenarios ?? rest.rehearsals;
  if (required === undefined) return policy;
  const { names, ...others } = required;
  return { ...policy, rehearsals: { ...others, ...(names && { scenarios: names }) } };
}

/** Turns a path in a `GatePolicy` into the path that the user's file has. */
export function writtenPath(written: WrittenPolicy, path: Path): Path {
  const renamed = RENAMED.find(({ key, former }) => former === path[0] && written[key] !== undefined);
  const outer = renamed === undefined ? path : path.with(0, renamed.key);
  const hasNames = (written.scenarios ?? written.rehearsals)?.names !== undefined;
  return hasNames && path[0] === 'rehearsals' && path[1] === 'scenarios' ? outer.with(1, 'names') : outer;
}

/** Keys that the file has under both names. One of the two demands would be dropped without a word. */
export function doubledKeys(written: WrittenPolicy): Mistake[] {
  const doubled = (path: Path, key: string): Mistake => ({
    path,
    problem: `is the former name of ${key}, and the policy has both`,
    remedy: `keep only ${key}`,
    atKey: true,
  });
  const outer = RENAMED.filter(({ key, former }) => written[key] && written[former]);
  const inner = (['scenarios', 'rehearsals'] as const).filter((key) => written[key]?.names && written[key].scenarios);
  return [
    ...outer.map(({ key, former }) => doubled([former], key)),
    ...inner.map((key) => doubled([key, 'scenarios'], 'names')),
  ];
}
