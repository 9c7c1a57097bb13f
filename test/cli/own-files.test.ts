import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type Diagnostic, diagnosticText } from '../../src/plan/input/diagnostics.ts';
import { firedrill } from '../support/firedrill.ts';
import { inProcess } from '../support/in-process.ts';
import { scratch } from '../support/scratch.ts';

const project = (path: string) => join(import.meta.dirname, '../..', path);
const SCENARIO = readFileSync(project('examples/drills/slow-uplink.yaml'), 'utf8');
const RULES = readFileSync(project('examples/drills/alerts.yml'), 'utf8');
const PLAN = readFileSync(project('test/fixtures/0.1.0/plan.json'), 'utf8');

async function mistakes(text: string, rules = RULES): Promise<string[]> {
  const { code, out } = await firedrill(
    'lint',
    '--json',
    join(scratch({ 'f.yaml': text, 'alerts.yml': rules }), 'f.yaml'),
  );
  const found: Diagnostic[] = JSON.parse(out).files[0].mistakes;
  expect(code).toBe(found.length === 0 ? 0 : 64);
  return found.map((each) => diagnosticText({ ...each, file: '' }));
}

describe('lint', () => {
  it('knows each kind of file', async () => {
    const stored = ['plan.json', 'bundle.json', 'saved.yaml', 'history.ndjson'].map(
      (name) => `test/fixtures/0.1.0/${name}`,
    );
    const files = [
      'examples/drills/slow-uplink.yaml',
      'examples/drills/alerts.yml',
      'examples/ci/gate.yaml',
      ...stored,
    ];
    const { code, out } = await firedrill('lint', ...files.map(project), join(scratch({ c: 'cluster-size: 3' }), 'c'));
    expect(out.match(/(?<=no errors \()\w+/g)?.join(' ')).toBe(
      'scenario rules policy plan bundle scenario history configuration',
    );
    expect(code).toBe(0);
  });

  it.each([
    ['mark: ack', 'mark: acked', /^:13:16: inject\[0\].on.mark: .*did you mean ack\?/],
    ['operator:swap-cable', 'operator:swap-cabel', /^:30:\d+: must_reach\[1\]: .*did you mean swap-cable\?/],
    ['mend bad-cable', 'mend bad-cabel', /^:28:10: resolve\[0\].run: label .*did you mean bad-cable\?/],
    ['on: replica-0', 'on: replika-0', /^:23:9: diagnose\[0\].on: .*did you mean replica-0\?/],
    ['target: primary', 'target: [9]', /^:14:13: .*there is no host 9; give 0 \(replica-0\) to/],
    ['latencyUsMean', 'latencyMs', /^:16:\d+: .*latencyMs is not known; did you mean latencyUs/],
    ['Mean: 40ms', 'Mean: "{1..999999 s}"', /^:16:\d+: .*latencyUsMean is 999999000000; give an integer from/],
    ['think_min: 200ms', 'body_max: 4KiB', /^:9:18: load.body_max: .*raise cluster.slot$/],
    ['inject:', 'network: {latency_mean: 100us}\ninject:', /^:10:25: .*below latency_min, which is 200 us/],
    ['inject:', 'clock: {ahead: {"12": 1s}}\ninject:', /^:10:\d+: .*there is no host 12/],
    ['safe: {}', 'safe: {guards_off: [fsynk]}', /^:32:23: variants.safe.guards_off\[0\]: .*did you mean fsync\?/],
    ['safe: {}', 'safe: {properties: [INV-CATCHUPP]}', /did you mean INV-CATCHUP\?/],
  ])('finds in a scenario %s written as %s', async (from, to, message) => {
    expect(await mistakes(SCENARIO.replace(from, to))).toEqual([expect.stringMatching(message)]);
  });

  it.each([
    [SCENARIO.replace('P1', 'high').replace('for: 30m', 'for: 30').replace('mark: ack', 'mark: akc'), [5, 15, 13]],
    [`${RULES.replace('15s', 'soon').replace('> 0.05', '>')}      - {alert: B, expr: up, fro: 1m}\n`, [6, 5, 10]],
    ['version: 1\nname: n\nalow: []\nscenarios: {systems: [kimberlit]}', [3, 4]],
    ['cluster-size: three\ntls: true', [2, 1]],
    ['0\t:ok\t:read\t1\n1\t:invoke\t:cas\t1', [1, 2]],
  ])('tells all mistakes at once (%#)', async (text, lines) => {
    expect((await mistakes(text)).map((each) => Number(each.split(':')[1]))).toEqual(lines);
  });

  it('refuses steps that would never run', async () => {
    expect(await mistakes(SCENARIO.replace(/^signals:\n( .*\n)+/m, ''))).toContainEqual(
      expect.stringContaining('no step runs'),
    );
  });

  it('names the lines of a plan', async () => {
    const text = PLAN.replace('"version": 1', '"version": 2').replace(/"seed": \d+/, '"seed": 0.5');
    const lineOf = (key: string) => text.split('\n').findIndex((line) => line.includes(`"${key}"`)) + 1;
    expect(await mistakes(text)).toEqual(
      ['version', 'seed'].map((key) => expect.stringMatching(`^:${lineOf(key)}:\\d+: ${key}: `)),
    );
  });

  it('takes a bundle in any layout, and none with another value', async () => {
    const bundle = JSON.stringify(
      JSON.parse(readFileSync(project('test/fixtures/0.1.0/bundle.json'), 'utf8')),
      null,
      4,
    );
    expect(await mistakes(`\ufeff${bundle.replaceAll('\n', '\r\n')}`)).toEqual([]);
    expect(await mistakes(bundle.replace('"seed": 1', '"seed": 2'))).toEqual([expect.stringContaining('checksum')]);
  });

  it('takes a rule that is beyond the evaluator for a mistake only where a scenario needs it', async () => {
    const beyond = RULES.replace(/expr: .*/, 'expr: limitk(1, up)');
    expect(await mistakes(beyond)).toEqual([]);
    expect(await mistakes(SCENARIO, beyond)).toEqual([
      expect.stringMatching(/CommitsCrawl .* cannot be evaluated: .*limitk/),
    ]);
  });
});

describe('scenarios of a project', () => {
  it('run by their path, with the rules beside them', async () => {
    const file = project('examples/drills/slow-uplink.yaml');
    const { runs, version } = JSON.parse((await firedrill('run', file, '--seed', '1', '--json')).out);
    expect(runs).toMatchObject([{ scenario: 'slow-uplink', verdict: 'passed', again: expect.stringContaining(file) }]);
    expect(version).toBe(1);
  });

  it('have their own rule in the place of ours with its id', async () => {
    const named = (text: string) => text.replaceAll('CommitsCrawl', 'ALERT-LATENCY');
    const folder = scratch({ 'a.yaml': named(SCENARIO), 'r.yaml': named(RULES) });
    const { alerts } = JSON.parse((await firedrill('explain', 'slow-uplink', '--scenarios', folder, '--json')).out);
    expect(alerts).toMatchObject([{ expr: expect.stringContaining('> 0.05') }]);
  });

  it('are listed without a broken one, which keeps only a run of all from running', async () => {
    const folder = scratch({ 'a.yaml': SCENARIO, 'alerts.yml': RULES, 'b.yaml': 'id: b\ninject: [' });
    const { code, out, err } = await firedrill('list', '--scenarios', folder, '--json');
    expect([code, JSON.parse(out).length]).toEqual([0, 1]);
    expect(err).toMatch(/b.yaml is left out:\n.*b.yaml:2:\d+: /);
    expect((await firedrill('explain', 'slow-uplink', '--scenarios', folder)).code).toBe(0);
    expect((await firedrill('run', 'b', '--scenarios', folder)).code).toBe(64);
    expect((await firedrill('run', '--scenarios', folder)).code).toBe(64);
  });

  it('are found in scenarios/SYSTEM, print text as text, and leave bundles that need no other file', async () => {
    const hostile = SCENARIO.replace(/run: ping.*/, String.raw`run: printf '\033[2J\n::error::x\n##[error]y\n'`);
    const folder = scratch({ 'scenarios/kimberlite/a.yaml': hostile, 'scenarios/kimberlite/alerts.yml': RULES });
    const run = await inProcess(folder, 'run', '--verbose', 'slow-uplink', '--seed', '1');
    rmSync(join(folder, 'scenarios'), { recursive: true });
    const replay = await inProcess(folder, 'replay', '--verbose');
    expect([run.code, replay.out]).toEqual([1, expect.stringContaining('reproduced')]);
    const printed = run.out + replay.out + (await inProcess(folder, 'report', '--format', 'markdown')).out;
    expect(printed).toContain('error::x');
    expect(printed).not.toMatch(/^\s*::|##\[/m);
    expect(printed).not.toContain('\u001b');
  }, 300_000);
});
