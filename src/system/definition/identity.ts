/** The digests by which an attestation notices a change of any key of a definition. */
import { hash } from 'node:crypto';
import { basename, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { KEY_PART } from '../../plan/attested-keys.ts';
import type { SystemDefinition } from './programs.ts';

/** These only say where files are on this machine. What the programs read there has digests of its own. */
const HARMLESS = ['root', 'image'];
/** A server's definition may hold objects of its own, with cycles. */
const DEPTH_MAX = 12;

interface Setting {
  readonly release: string;
  readonly folders: readonly string[];
}

function plain(value: unknown, setting: Setting, depth = 0): unknown {
  if (typeof value === 'string') return setting.folders.reduce((text, folder) => text.replaceAll(folder, './'), value);
  if (value instanceof URL) return value.protocol === 'file:' ? fileNameOf(value) : value.href;
  if (value instanceof Uint8Array) return hash('sha256', value);
  if (value instanceof Date) return value.getTime();
  if (typeof value === 'function' || value instanceof RegExp) return String(value).replace(/\s+/g, ' ');
  if (typeof value !== 'object' || value === null) return String(value);
  if (depth > DEPTH_MAX) return null;
  if (Array.isArray(value)) return value.map((each) => plain(each, setting, depth + 1));
  return keysOf(value, setting).map(([key, each]) => [key, plain(each, setting, depth + 1)]);
}

/** A folder may be the checkout itself, whose name differs between machines. */
const fileNameOf = ({ pathname }: URL): string => (pathname.endsWith('/') ? '' : basename(pathname));

/** Of the releases, only the attested one counts. */
function keysOf(part: object, { release }: Setting): [string, unknown][] {
  return (
    Object.entries(part)
      .map(([key, value]): [string, unknown] => [key, key === 'releases' ? value?.[release] : value])
      // The context of a pod has a digest of its own.
      .map(([key, value]): [string, unknown] => [
        key,
        key === 'pod' && Object(value).context ? { ...Object(value), context: undefined } : value,
      ])
      .filter(([key, value]) => value !== undefined && !HARMLESS.includes(key))
      .sort(([one], [other]) => (one < other ? -1 : 1))
  );
}

export function keyDigestsOf(definition: SystemDefinition, release: string): Record<string, string> {
  const { services, root = '.' } = definition;
  const folders = [root instanceof URL ? fileURLToPath(root) : root, '.'].map((each) => `${resolve(each)}/`);
  const setting = { release, folders: folders.filter((folder) => folder !== '//') };
  const ofServices = Object.entries(services).flatMap(([host, service]): [string, unknown][] =>
    typeof service === 'object' && Object.getPrototypeOf(service) === Object.prototype
      ? keysOf(service, setting).map(([key, value]) => [`services.${host}.${key}`, value])
      : [[`services.${host}`, service]],
  );
  const keys = [...keysOf({ ...definition, services: Object.keys(services) }, setting), ...ofServices];
  return Object.fromEntries(
    keys.map(([key, value]) => [KEY_PART + key, `sha256:${hash('sha256', JSON.stringify(plain(value, setting)))}`]),
  );
}
