import { type Call, fail, gap } from '../../../host/tool.ts';
import { type Metadata, only } from '../../../host/tools/containers/kubectl/resources.ts';

export const NAMESPACE = 'default';
export const APP_LABEL = 'app.kubernetes.io/name';

const MIB = 1_048_576;
const FACTORS: ReadonlyMap<string, number> = new Map([
  ['', 1],
  ['m', 0.001],
  ['M', 1e6],
  ['G', 1e9],
  ['Mi', MIB],
  ['Gi', 1_024 * MIB],
  ['Ti', MIB * MIB],
]);
/** Each pod is an object that controllers look at, also one that finds no host. */
const REPLICAS_MAX = 100;

export function metadataOf(name: string, app?: string): Metadata {
  return { name, namespace: NAMESPACE, ...(app === undefined ? {} : { labels: { [APP_LABEL]: app } }) };
}

/** The value at the end of a path through a patch that has nothing else. */
export function soleAt(call: Call, patch: unknown, ...path: readonly string[]): unknown {
  return path.reduce((value, name) => only(call, value, name), patch);
}

export function invalid(value: unknown, why: string): never {
  return fail(1, `The request is invalid: patch: Invalid value: ${JSON.stringify(value)}: ${why}`);
}

export function quantity(value: unknown): number {
  const [, digits, unit = '?'] = /^(\d+(?:\.\d+)?)(\w*)$/.exec(String(value)) ?? [];
  return Number(digits) * (FACTORS.get(unit) ?? 0) || invalid(value, 'must be a quantity above 0, such as 500m or 2Gi');
}

export function replicaCount({ args }: Call, value: unknown): number {
  if (typeof value !== 'number' || !Number.isInteger(value) || value < 0)
    return invalid(value, 'must be greater than or equal to 0');
  return value <= REPLICAS_MAX ? value : gap(args, `a number of replicas above ${REPLICAS_MAX}`);
}

export function flag(value: unknown): boolean {
  return typeof value === 'boolean' ? value : invalid(value, 'must be true or false');
}

/** Sets a field; false when it was so already. */
export function set<Target, Name extends keyof Target>(target: Target, name: Name, value: Target[Name]): boolean {
  const differs = target[name] !== value;
  target[name] = value;
  return differs;
}

export const mebibytes = (bytes: number): string => `${Math.floor(bytes / MIB)}Mi`;
