// @module-tag rare

import { describe, expect, it } from 'vitest';
import { preparePrograms } from '../../../src/commands/assembly/prepare.ts';
import { defineSystem, explore, type SystemDefinition } from '../../../src/library/node.ts';
import { runOn } from '../../../src/system/prepare/system.ts';
import { program } from './programs.ts';

/** Saves a counter every 50 ms, and prints what it finds when it starts. */
const saver = (save: string) =>
  program(`import fs from 'node:fs';
    if (fs.existsSync('count')) console.log('finds', JSON.stringify(fs.readFileSync('count', 'utf8')));
    setInterval(() => { try { ${save} } catch (error) { console.log('catches', error.code); } }, 50);`);
const IN_PLACE = "fs.writeFileSync('count', '1')";
const BY_RENAME = "fs.writeFileSync('new', '1', { flush: true }); fs.renameSync('new', 'count')";

const definition = (save: string, more: Partial<SystemDefinition>): SystemDefinition => ({
  services: { s: saver(save) },
  durationMs: 500,
  faultMsMax: 100,
  atEnd({ logs, fail }) {
    if (logs('s').some((line) => /^finds "(?!1")/.test(line))) fail('empty');
    if (logs('s').some((line) => line.startsWith('catches'))) fail('caught');
  },
  ...more,
});
const search = (save: string, more: Partial<SystemDefinition>) =>
  explore(defineSystem(definition(save, more)), { seeds: 80, reports: false });

describe('faults inside synchronous calls', () => {
  it('find a file that is rewritten in place, and shrink to the one that matters', async () => {
    const { message } = await search(IN_PLACE, { faults: ['process.crash'] }).catch((error) => error);
    expect(message).toMatch(/empty/);
    expect(message).toMatch(/process\.crash-in-call/);
    expect(message).not.toMatch(/process\.crash[: ]/);
  });

  it('spare a file that is synced and renamed, and let no catch block run', async () => {
    const { exercised } = await search(BY_RENAME, { faults: ['process.crash', 'host.power-loss'] });
    const kinds = exercised.faults.map(({ kind }) => kind);
    expect(kinds).toEqual(expect.arrayContaining(['process.crash-in-call', 'host.power-loss-in-call']));
  });

  it('are not generated where no crash is wanted', async () => {
    const { exercised } = await search(IN_PLACE, { faults: ['clock.step'] });
    expect(exercised.faults.map(({ kind }) => kind)).toEqual(['clock.step']);
  });

  it('include a lying fsync on request, after which a power loss empties a synced file', async () => {
    const faults = ['disk.lying-fsync', 'host.power-loss'] as const;
    const { message } = await search(BY_RENAME, { faults }).catch((error) => error);
    expect(message).toMatch(/disk\.fsync-lie/);
  });

  it('include errors of fsync', async () => {
    const strikes = [{ fault: 'disk.fsync-error', host: 's', atMs: 100 }] as const;
    const system = await preparePrograms('saver', definition(BY_RENAME, { faults: [], strikes }));
    const { result } = await runOn(system, system.draw(1), { recording: false });
    expect(result.findings.map(({ site }) => site)).toEqual(['caught']);
  });
});
