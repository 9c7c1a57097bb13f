import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { defineSystem, replay, type SystemDefinition } from '../../src/library/node.ts';

export function folder(): string {
  const path = mkdtempSync(join(tmpdir(), 'firedrill-node-'));
  onTestFinished(() => rmSync(path, { recursive: true }));
  return path;
}

export function program(source: string, name = 'main.mjs'): string {
  const path = join(folder(), name);
  writeFileSync(path, source);
  return path;
}

/** Runs one program to its end as the client `c`, without faults. */
export function runAlone(entry: string | URL, more: Partial<SystemDefinition> = {}) {
  return replay(defineSystem({ services: { s: program('') }, clients: { c: entry }, faults: [], ...more }), 1);
}
