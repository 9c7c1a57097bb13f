import { MS, SECOND, type Us } from '../../../../../../sim/time.ts';
import { type Document, namesOf, valueAt } from '../../../../documents.ts';
import type { Naming } from '../../../../kubernetes/kubernetes.ts';
import { type Call, fail, gap } from '../../../../tool.ts';
import { isoText } from '../../../../wall-time.ts';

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

const API_GROUPS: ReadonlyMap<string, string> = new Map([
  ['StatefulSet', 'apps/'],
  ['Deployment', 'apps/'],
  ['ReplicaSet', 'apps/'],
  ['CronJob', 'batch/'],
  ['NetworkPolicy', 'networking.k8s.io/'],
  ['HorizontalPodAutoscaler', 'autoscaling/'],
]);

export interface Metadata {
  readonly name: string;
  readonly namespace?: string;
  readonly labels?: Document;
  readonly createdUs?: Us;
}

export const stamp = ({ fleet }: Call, us: Us): string => `${isoText(fleet.startWallMs + us / MS).slice(0, 19)}Z`;

/** Kubernetes gives an age two or three digits. */
export function age({ fleet }: Call, sinceUs: Us): string {
  const seconds = Math.floor((fleet.world.nowUs - sinceUs) / SECOND);
  const [minutes, hours] = [Math.floor(seconds / 60), Math.floor(seconds / 3_600)];
  const rest = (shown: boolean, count: number, unit: string): string => (shown && count > 0 ? `${count}${unit}` : '');
  if (minutes < 2) return `${seconds}s`;
  if (hours < 3) return `${minutes}m${rest(minutes < 10, seconds % 60, 's')}`;
  return hours < 48
    ? `${hours}h${rest(hours < 8, minutes % 60, 'm')}`
    : `${Math.floor(hours / 24)}d${rest(hours < 192, hours % 24, 'h')}`;
}

export function head(call: Call, kind: string, { name, namespace, labels, createdUs = 0 }: Metadata): Document {
  const metadata = { creationTimestamp: stamp(call, createdUs), labels, name, namespace };
  return { apiVersion: `${API_GROUPS.get(kind) ?? ''}v1`, kind, metadata };
}

/** A field of a patch, beside which only the `others` may stand: the model would ignore any more. */
export function only({ args }: Call, value: unknown, name: string, ...others: readonly string[]): unknown {
  const strange = namesOf(value).find((each) => each !== name && !others.includes(each));
  return strange === undefined ? valueAt(value, name) : gap(args, `a patch of ${strange}`);
}

export function metadataOf({ namespace, appLabel }: Naming, name: string, app?: string): Metadata {
  return { name, namespace, ...(app === undefined ? {} : { labels: { [appLabel]: app } }) };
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
