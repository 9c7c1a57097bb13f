/** The parts of the manifests that a run does without. A verdict lists them, and an attestation keeps their digests. */
import { hash } from 'node:crypto';
import { isTable } from '../compose/merge.ts';
import type { Manifest } from './documents.ts';

const byKey = ([one]: [string, unknown], [other]: [string, unknown]): number => (one < other ? -1 : 1);

/** Neither the order of keys counts, nor labels, in which a chart writes its version. */
function essence(key: string, value: unknown): unknown {
  if (key === 'metadata') return undefined;
  return isTable(value) ? Object.fromEntries(Object.entries(value).sort(byKey)) : value;
}

const nameOf = ({ kind, name, random }: Manifest): string =>
  random?.some((path) => path.join() === 'metadata,name') ? `a ${kind} with a random name` : `${kind} ${name}`;

export class Omissions {
  private readonly values = new Map<string, string[]>();

  addObject(manifest: Manifest, reason: string): void {
    this.add(`${nameOf(manifest)} (${reason})`, manifest.value);
  }

  addPart(manifest: Manifest, part: string, reason: string, value: unknown): void {
    this.add(`${part} of ${nameOf(manifest)} (${reason})`, value);
  }

  /** By the phrase that names each part. */
  digests(): Record<string, string> {
    const sorted = [...this.values].sort(byKey);
    return Object.fromEntries(sorted.map(([phrase, values]) => [phrase, `sha256:${hash('sha256', values.join())}`]));
  }

  private add(phrase: string, value: unknown): void {
    this.values.set(phrase, [...(this.values.get(phrase) ?? []), JSON.stringify(value, essence)]);
  }
}
