import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, it, vi } from 'vitest';
import { defineSystem, explore, replay, type SystemDefinition } from '../../../src/library/node.ts';
import { findBinary } from '../../../src/programs/toolchain/binaries.ts';
import { compileOnce } from '../../../src/programs/toolchain/compile.ts';
import { counter, counterDaemon } from '../../fixtures/servers/counter.ts';

const fixture = (name: string) => new URL(`../../fixtures/servers/${name}`, import.meta.url);
const daemon = counterDaemon();
const system = (order: string, more: Partial<SystemDefinition> = {}) =>
  defineSystem({
    services: { counter: counter(daemon) },
    clients: { client: { entry: fixture('counter-client.mjs'), args: [order] } },
    faults: ['redis.reset-after'],
    atEnd({ command, fail }) {
      if (command('counter', '?') !== '3') fail('counted twice');
    },
    ...more,
  });

afterEach(() => vi.unstubAllEnvs());
afterAll(() => daemon.stop());

describe('a real server behind a simulated host', () => {
  it('passes without faults, and its own fault is found and shrunk', async () => {
    expect((await replay(system('+', { faults: [] }), 1)).verdict).toBe('passed');
    await expect(explore(system('+'), { seeds: 5 })).rejects.toThrow(/counted twice.*\b1\b.*redis.reset-after/s);
  });

  it('takes its own faults as strikes', async () => {
    const strikes = [{ fault: 'redis.reset-after', host: 'counter', atMs: 0 }] as const;
    expect((await replay(system('+', { faults: [], strikes }), 1)).reason).toContain('counted twice');
  });

  it('rejects a fault that no server has, and a query to another host', async () => {
    await expect(replay(system('+', { faults: ['redis.melt'] }), 1)).rejects.toThrow('use one of redis.reset-after');
    const atEnd: SystemDefinition['atEnd'] = ({ sql }) => void sql('counter', 'SELECT 1');
    await expect(replay(system('+', { atEnd }), 1)).rejects.toThrow('counter is not a postgres() host');
  });

  it('is stopped when it never answers, and starts again for the next run', async () => {
    daemon.stop();
    vi.stubEnv('FIREDRILL_STATEMENT_LIMIT_MS', '1500');
    await expect(replay(system('!'), 1)).rejects.toThrow(/stopped after 1.5 s .* order ! \(host counter, seed 0\)/);
    vi.unstubAllEnvs();
    expect((await replay(system('+', { faults: [] }), 1)).verdict).toBe('passed');
  });
});

describe('the real machine', () => {
  const worksIn = (folder: string) =>
    readdirSync('/proc').filter((pid) => {
      try {
        return readlinkSync(`/proc/${pid}/cwd`).startsWith(folder);
      } catch {
        return false;
      }
    });
  const startOwner = async () => {
    const script = `const daemon = (await import('${fixture('counter.ts')}')).counterDaemon();
      daemon.start(); console.log(daemon.options.folder); setInterval(() => {}, 1000);`;
    const owner = spawn(process.execPath, ['--input-type=module', '-e', script]);
    return { owner, folder: `${await once(owner.stdout, 'data')}`.trim() };
  };

  it.runIf(process.platform === 'linux')('keeps no server after kill -9, and no stale folder', async () => {
    const first = await startOwner();
    expect(worksIn(first.folder)).not.toEqual([]);
    first.owner.kill('SIGKILL');
    await vi.waitFor(() => expect([existsSync(first.folder), worksIn(first.folder)]).toEqual([false, []]), 20_000);
    mkdirSync(first.folder);
    const second = await startOwner();
    second.owner.kill('SIGINT');
    expect(existsSync(first.folder)).toBe(false);
    await vi.waitFor(() => expect([existsSync(second.folder), worksIn(second.folder)]).toEqual([false, []]), 20_000);
  });

  it.runIf(process.platform === 'linux')('keeps no half-written entry of the cache after kill -9', async () => {
    const cache = join(daemon.options.folder, 'cache');
    vi.stubEnv('FIREDRILL_CACHE', cache);
    const { owner } = await startOwner();
    for (const name of ['database-15.1-key', 'library-link-key.so'])
      for (const end of ['', `.${owner.pid}`]) mkdirSync(join(cache, name + end), { recursive: true });
    owner.kill('SIGKILL');
    await vi.waitFor(
      () => expect(readdirSync(cache).sort()).toEqual(['database-15.1-key', 'library-link-key.so']),
      20_000,
    );
  });

  it('says how to install a missing server or compiler', () => {
    const packages = { apt: 'nodb', dnf: 'nodb', brew: 'nodb', conda: 'nodb' };
    const wanted = { title: 'NoDB', names: ['no-such-db'], variable: 'FIREDRILL_NODB', packages };
    expect(() => findBinary(wanted)).toThrow(/NoDB is not installed.*install.* nodb`, or set FIREDRILL_NODB/s);
    vi.stubEnv('FIREDRILL_CC', '/no/cc');
    vi.stubEnv('FIREDRILL_CACHE', daemon.options.folder);
    expect(() => compileOnce([fixture('counter.ts')], daemon.options.folder)).toThrow(/FIREDRILL_CC names \/no\/cc/);
  });
});
