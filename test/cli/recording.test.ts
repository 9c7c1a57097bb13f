/** The recording beside the bundle of Linux programs, and the views that read it. */

import { createHash } from 'node:crypto';
import { copyFileSync, existsSync, globSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readIntact, writeBundle } from '../../src/campaign/storage/bundles/bundle.ts';
import {
  PART_BYTES_MAX,
  RecordingFile,
  recordingBytes,
  recordingPath,
} from '../../src/campaign/storage/bundles/recording-file.ts';
import { sessionOf } from '../../src/cli/tui/tui.ts';
import { register } from '../../src/cluster/registry/registry.ts';
import { ownEngine } from '../../src/commands/runner/own-engine.ts';
import { withoutData } from '../../src/report/recording/calls.ts';
import { screenLines } from '../../src/report/tui/screen.ts';
import { firstView } from '../../src/report/tui/view.ts';
import { compiled, needs } from '../programs/linux/kit.ts';
import { firedrill } from '../support/firedrill.ts';
import { REPETITION } from '../support/sweep.ts';
import { listen } from './kit.ts';

const [root, folder, elsewhere] = [compiled({}), compiled({}), compiled({})];
const SECRET = 'Zq81xKp02LmWv77';
const KEY = 'MHcCAQEEIMiddleOfAKey';
const SCRIPT = `echo "key $API_KEY" | tee given; cksum tls.key
  [ -e count ] && kill -ABRT $$
  for i in 1 2 3; do echo $i >count; sync; echo tick $i; sleep 1; done; exec sleep 999`;
const node = { command: ['sh', '-c', SCRIPT], env: { API_KEY: SECRET } };
const DEFINITION = {
  root,
  faults: [],
  finalRestart: false,
  requireWork: false,
  services: { n1: node, n2: node },
  strikes: [{ fault: 'host.power-loss', host: 'n2', atMs: 2_500 }],
  durationMs: 5_000,
};
const CONFIG = ['--config', join(folder, 'firedrill.config.mjs')];
const NO_CONFIG = ['--config', join(elsewhere, 'gone.config.mjs')];

afterAll(() => register());

async function bundleBy(command: string, ...words: string[]): Promise<string> {
  const reports = join(folder, command);
  const { out, err } = await firedrill(command, ...words, '--reports', reports, ...CONFIG);
  const [bundle] = globSync(join(reports, 'runs/*.json'));
  expect(bundle, out + err).toBeDefined();
  return bundle!;
}

function copyOf(bundle: string, name: string): string {
  const copy = join(elsewhere, `${name}.json`);
  copyFileSync(bundle, copy);
  copyFileSync(recordingPath(bundle), recordingPath(copy));
  return copy;
}

const withoutLastLine = (text: string): string[] => text.split('\n').slice(0, -2);
const expectedOf = (bundle: string) => readIntact(bundle).content['expected'] as { hash: string; events: number };

describe.skipIf(!needs())('a recording', () => {
  let bundle = '';
  beforeAll(async () => {
    const library = JSON.stringify(join(import.meta.dirname, '../../src/library/node.ts'));
    const config = `import { defineSystem } from ${library}; export default defineSystem(${JSON.stringify(DEFINITION)});`;
    writeFileSync(CONFIG[1]!, config);
    writeFileSync(NO_CONFIG[1]!, 'throw new Error("this config must not be loaded");');
    writeFileSync(join(root, 'tls.key'), `${KEY}\n`);
    bundle = copyOf(await bundleBy('run', '--seed', '1', '--jobs', '1'), 'renamed');
  });

  it.each([
    [['--logs'], 'tick 3', 'exactly reproduced: hash'],
    [['--strace', '--logs', '--node', 'n2', '--from', '1s', '--until', '2.6s'], 'n2 [1000] write(1', 'STOPPED at 2.6'],
  ])('gives replay %j the lines of a run, without the config', async (words, line, ending) => {
    const read = await firedrill('replay', bundle, ...words, ...NO_CONFIG);
    const run = await firedrill('replay', bundle, ...words, '--rerun', ...CONFIG);
    expect([read.code, run.code], read.err).toEqual([1, 1]);
    expect(withoutLastLine(read.out)).toEqual(withoutLastLine(run.out).map(withoutData));
    expect(read.out).toContain(line);
    expect(read.out).toMatch(/\nrecorded: hash .*Nothing was run/);
    expect(run.out).toContain(ending);
  });

  it('gives the documents and the terminal view of a run', async () => {
    const both = async (command: string, ...words: string[]) => [
      JSON.parse((await firedrill(command, bundle, ...words, ...NO_CONFIG)).out.replaceAll(NO_CONFIG[1]!, CONFIG[1]!)),
      JSON.parse((await firedrill(command, bundle, ...words, '--rerun', ...CONFIG)).out),
    ];
    const [document, { explanation: _, ...replayed }] = await both('replay', '--strace', '--json');
    expect(replayed.systemCalls.join('\n')).toMatch(/given>, "key \w+.*tls\.key>, 0x/s);
    replayed.systemCalls = replayed.systemCalls.map(withoutData);
    expect(document).toMatchObject({ ...replayed, reproduced: null, hash: { ...replayed.hash, actual: null } });
    const { items, leftOut } = new RecordingFile(bundle, expectedOf(bundle)).part('calls');
    expect([items.map(([, , line]) => line), leftOut]).toEqual([replayed.systemCalls, 0]);
    const [trace, traced] = await both('report', '--format', 'perfetto');
    expect(trace).toEqual(traced);
    const [report, reported] = await both('report', '--format', 'json');
    expect(report).toEqual({ ...reported, made: report.made });

    const options = { what: bundle, variant: null, seed: { kind: 'unset' }, compare: false, other: null } as const;
    const screens = async (rerun: boolean) => {
      const session = await sessionOf({ ...options, rerun }, listen(), ownEngine(document.versions.replay));
      const rows = Array.from({ length: session.runs[0].endRow }, (_, row) => row);
      return rows.map((row) => screenLines(session, { ...firstView(session), row }, { columns: 120, rows: 40 }));
    };
    const run = await screens(true);
    register();
    expect(await screens(false)).toEqual(run);
  });

  it('holds no secret and no key, and no data of system calls', () => {
    const bytes = readFileSync(recordingPath(bundle));
    // Packed parts that follow each other unpack as one text.
    const text = gunzipSync(bytes.subarray(bytes.indexOf('\n') + 1)).toString();
    expect(text).toMatch(/write\(\d<[^>]*given>, \\"\\"\.{3}, 20\) = 20/);
    expect(text).not.toContain(KEY);
  });

  it('is shown by a plain replay only where the plan cannot run', async () => {
    const run = await firedrill('replay', bundle, '--verbose', ...CONFIG);
    expect(run).toMatchObject({ code: 1, out: expect.stringContaining('exactly reproduced: hash') });
    const read = await firedrill('replay', bundle, '--verbose', ...NO_CONFIG);
    expect(read).toMatchObject({ code: 2, err: expect.stringMatching(/cannot run here: .*must not be loaded/) });
    expect(read.out).toContain('\nNOT RUN HERE');
    expect(read.out.split('\n').slice(0, 6)).toEqual(run.out.split('\n').slice(0, 6));
    const part = ['--kind', 'fault,crash', '--node', 'n2'];
    expect(withoutLastLine((await firedrill('replay', bundle, ...part, '--no-config')).out)).toEqual(
      withoutLastLine((await firedrill('replay', bundle, ...part, ...CONFIG)).out),
    );
    for (const words of [['--rerun'], ['--exec', 'ls', '--node', 'n1'], ['--logs', '--node', 'n9']])
      expect((await firedrill('replay', bundle, ...words, ...NO_CONFIG)).code).toBe(64);
  });

  /** The recording with this as its only part, and a checksum that fits. */
  const withSummary = (packed: Buffer) => (path: string) => {
    const parts = [['summary', packed.length]];
    const sha256 = createHash('sha256').update(JSON.stringify(parts)).update(packed).digest('hex');
    const head = { ...JSON.parse(readFileSync(path, 'latin1').split('\n')[0]!), parts, sha256 };
    writeFileSync(path, Buffer.concat([Buffer.from(`${JSON.stringify(head)}\n`), packed]));
  };
  const edited = (from: RegExp, to: string) => (path: string) =>
    writeFileSync(path, readFileSync(path, 'latin1').replace(from, to), 'latin1');

  it.each<[string, (path: string) => void]>([
    ['is not a recording', (path) => truncateSync(path, 0)],
    ['checksum does not match', (path) => truncateSync(path, 2_000)],
    ['checksum does not match', edited(/.{9}$/s, 'different')],
    ['not a recording of version 1 or 2 (version: 3)', edited(/"version":\d/, '"version":3')],
    ['recording of another run', edited(/"hash":"\w+"/, '"hash":"0123456789abcdef"')],
    ['larger than a recording can be', (path) => truncateSync(path, 2 ** 32)],
    ['has another form', withSummary(gzipSync('{"hosts":5}'))],
    ['unpacks to more than the limit', withSummary(Buffer.concat(Array(900).fill(gzipSync(Buffer.alloc(2 ** 22)))))],
  ])('that is damaged gives 64: %s', async (problem, damage) => {
    const copy = copyOf(bundle, 'damaged');
    damage(recordingPath(copy));
    for (const words of [['replay', '--logs'], ['replay'], ['report']])
      expect(await firedrill(...words, copy, '--no-config')).toEqual({
        code: 64,
        out: '',
        err: expect.stringContaining(problem),
      });
  });

  it('goes when another run takes the place of its bundle, which then works as any other', async () => {
    const copy = copyOf(bundle, 'replaced');
    const content = readIntact(copy).content as never as Parameters<typeof writeBundle>[1];
    writeBundle(copy, content);
    expect(existsSync(recordingPath(copy))).toBe(true);
    writeBundle(copy, { ...content, expected: { ...content.expected, hash: 'another' } });
    expect(existsSync(recordingPath(copy))).toBe(false);
    writeBundle(copy, content);
    expect((await firedrill('replay', copy, '--logs', ...CONFIG)).out).toContain('exactly reproduced: hash');
  });

  it('is written by explore, fuzz and shrink', REPETITION, async () => {
    const bundles = [
      await bundleBy('explore', '--seed', '1', '--jobs', '1', '--shrink-for', '1ms'),
      await bundleBy('fuzz', '--seeds', '1..1', '--jobs', '1', '--db', join(folder, 'campaigns.db')),
      await bundleBy('shrink', bundle, '--runs', '1'),
    ];
    for (const each of bundles)
      expect((await firedrill('replay', each, '--logs', ...NO_CONFIG)).out).toContain('tick 3');
  });
});

it('a list that is too large for a recording loses its beginning, and any other part is left out', () => {
  const path = join(elsewhere, 'large.json');
  const run = { hash: 'a', events: 1 };
  const items = [0, 1, 2].map((at) => [at, 0, 'x'.repeat(PART_BYTES_MAX * 0.34)]);
  writeFileSync(
    recordingPath(path),
    recordingBytes(run, { calls: { leftOut: 5, items }, trace: { records: items } } as never),
  );
  const file = new RecordingFile(path, run);
  const { leftOut, items: kept } = file.part('calls');
  expect([leftOut, kept.map(([atUs]) => atUs)]).toEqual([6, [1, 2]]);
  expect(() => file.part('trace')).toThrow('too large to keep');
  rmSync(recordingPath(path));
});
