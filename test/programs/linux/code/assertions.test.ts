import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { defineSystem, explore } from '../../../../src/library/node.ts';
import { sweep } from '../../../support/sweep.ts';
import { compiled, needs } from '../kit.ts';
import { explanationOf, FIXTURES, lineOf } from './kit.ts';

const root = compiled({});
const TARGET = process.env['CARGO_TARGET_DIR'] ?? root;
const CALM = { root, faults: [], durationMs: 200, finalRestart: false } as const;

function writing(...lines: string[]) {
  const command = ['sh', '-c', 'printf %s "$0" >>$ANTITHESIS_OUTPUT_DIR/sdk.jsonl; exec sleep 99', lines.join('\n')];
  return defineSystem({ ...CALM, services: { db: { command } } });
}

const assertion = (type: string, condition: boolean, more: object = {}): string =>
  JSON.stringify({ antithesis_assert: { message: 'fact', assert_type: type, condition, ...more } });

const withDetails = (condition: boolean, details: string): string =>
  assertion('always', condition, { details: 0 }).replace('"details":0', `"details": ${details}`);

it.each([
  [
    'details that JavaScript would change',
    withDetails(false, '{"id": 9007199254740993, "2": [1.0, -inf, null, true], "s": "a\t\\"NaN"}'),
    '{"id":9007199254740993,"2":[1.0,-inf,null,true],"s":"a\\t\\"NaN"}',
  ],
  ['NaN in details and in an event', `${withDetails(true, '[NaN]')}\n{"lag": -Infinity}\n`, /^passed$/],
  ['a false always', assertion('always', false, { details: { op: 7 } }), /assertion "fact" failed.*"op":7/s],
  ['an unreachable place', assertion('reachability', false, { must_hit: false }), /assertion "fact" failed/],
  [
    'a placeholder for a place',
    assertion('always', false, { location: { file: 'file', begin_line: 0 } }),
    /at: (?!file)/,
  ],
  ['a true always', assertion('always', true), /^passed$/],
  ['a declaration', assertion('always', false, { hit: false, must_hit: false }), /^passed$/],
  ['an event', '{"elected": {"term": 2}}', /^passed$/],
  ['a line that is not JSON', 'oops\n', /cannot be read \(it is not JSON\): oops/],
  ['an unknown type', assertion('never', true), /cannot be read \(assert_type: /],
])('%s', async (_, line, expected) => {
  expect(await explanationOf(writing(line))).toMatch(expected);
});

it('a sometimes must hold in some run', async () => {
  const [missed, held] = [assertion('sometimes', false), assertion('sometimes', true)];
  expect((await explore(writing(missed, held), { seeds: 2 })).sometimes).toEqual({ fact: 2 });
  expect(await explanationOf(writing(missed))).toContain('fact');
});

describe.each([
  ['go', 'sdk-go', 'main.go', ['build', '-buildvcs=false', '-o', join(root, 'in-go')], './in-go'],
  ['cargo', 'sdk-rust', 'src/main.rs', ['build', '--locked', '--target-dir', TARGET], join(TARGET, 'debug/assertions')],
])('the real SDK, built with %s', (tool, folder, file, args, program) => {
  if (sweep(false, true)) needs(tool);

  it('fails a run, although the host loses power at its next call', { timeout: 900_000 }, async ({ skip }) => {
    skip(sweep(true, false), 'this downloads and compiles the SDK, so it needs FIREDRILL_SWEEPS=whole');
    execFileSync(tool, args, { cwd: join(FIXTURES, folder), env: { ...process.env, CGO_ENABLED: '0' }, stdio: 'pipe' });
    const strikes = [{ fault: 'host.power-loss', host: 'db', atMs: 0, call: 'afterwards' }] as const;
    const system = (...command: string[]) => defineSystem({ ...CALM, services: { db: { command } }, strikes });
    expect((await explore(system(program), { seeds: 1 })).sometimes).toMatchObject({ 'an entry is committed': 1 });
    const text = await explanationOf(system(program, 'wrong'));
    expect(text).toContain('the assertion "commit <= op" failed');
    expect(text).toContain('{"commit":2,"op":1}');
    expect(text).toContain(`${file}:${lineOf(`${folder}/${file}`, '"commit <= op"')}`);
  });
});
