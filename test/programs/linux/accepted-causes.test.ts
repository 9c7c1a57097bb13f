import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { accepts, failuresOf, withSignatureRead } from '../../../src/campaign/known-failures/failure-key.ts';
import { sparedPlan } from '../../../src/campaign/settle/spared-runs.ts';
import { runSeed, systemOf } from '../../../src/commands/explore/seeds.ts';
import { withNeededFiles } from '../../../src/commands/investigate/causes/needed-files.ts';
import { defineSystem } from '../../../src/library/node.ts';
import { explain } from '../../../src/report/explain/explain.ts';
import { runOn } from '../../../src/system/prepare/system.ts';
import { inProcess } from '../../support/in-process.ts';
import { sweep } from '../../support/sweep.ts';
import { userProject } from '../../support/user-project.ts';
import { compiled } from './kit.ts';
import { kvStore } from './kv-store.ts';

const root = compiled({
  stops: ['-g', 'stops.c'],
  stripped: ['-s', 'stops.c'],
  adapter: ['kv-adapter.c'],
  diary: ['-DSKIPS=8', '-DDIARY', 'kv.c'],
});

const SHORT = { faults: [], durationMs: 300, requireWork: false } as const;

async function failuresWith(...command: string[]) {
  const db = { command, tools: ['./stops', 'sleep'] };
  const system = await systemOf(defineSystem({ root, services: { db }, ...SHORT }));
  return failuresOf(system, (await runSeed(system, 1, false)).result);
}

it.each([
  ['abort', 'count ', 'replay '],
  ['segfault', 'count ', 'replay '],
  ['exit', 'count ', 'replay '],
  ['abort', 'count counter', 'count checksum'],
  ['exit', 'count counter', 'count checksum'],
])('a shared helper that ends in %s does not make "%s" cover "%s"', async (way, ...bugs) => {
  const failureOf = async ([caller, message]: string[]) => (await failuresWith('./stops', caller!, way, message!))[0]!;
  const [known, other] = [await failureOf(bugs[0].split(' ')), await failureOf(bugs[1].split(' '))];
  expect([accepts(known.key, known), accepts(known.key, other)]).toEqual([true, false]);
});

it.each(['abort', 'segfault'])('offsets tell the callers of a stripped helper apart, if it ends in %s', async (way) => {
  const failureOf = async (caller: string) => (await failuresWith('./stripped', caller, way, ''))[0]!;
  const [known, other] = [await failureOf('count'), await failureOf('replay')];
  expect(known.key.function).toMatch(/^stripped\+0x/);
  expect([accepts(known.key, known), accepts(known.key, other)]).toEqual([true, false]);
});

it('a crash does not spare the exits before it', async () => {
  const script = `for why in one two; do [ -e $why ] || { : > $why; echo "FATAL reason $why"; exit 1; }; done; kill -SEGV $$`;
  const messages = (await failuresWith('bash', '-c', script)).map(({ key }) => key.message);
  expect(messages).toEqual(['SIGSEGV', 'FATAL reason one', 'FATAL reason two']);
});

it('a lost write is tied to the file that a run must be spared, and the headline names it', async () => {
  const store = kvStore(root, 'diary');
  // A second node loses a file that nobody needs, in the same power loss.
  const n0 = { command: ['bash', '-c', 'echo x >> harmless; exec sleep 999'], tools: ['sleep'] };
  const system = await systemOf(defineSystem({ ...store, services: { n0, ...store.services }, passive: ['n0'] }));
  const drawn = system.draw(1);
  const plan = { ...drawn, faults: [], settings: { ...drawn.settings, unsynced: 'lost' } };
  const recorded = await runOn(system, plan, { recording: true });
  const [guessed] = recorded.result.findings;
  expect(guessed!.args['needs']).toContain('to LOG');
  const finding = await withNeededFiles(recorded.result, guessed!, (each, how) => runOn(system, each, how));
  const { key } = failuresOf(system, { ...recorded.result, findings: [finding] })[0]!;
  expect([key.files, key.needs]).toEqual([['*.log'], ['the loss of a write to *.log in append < main']]);
  const { headline } = explain(system, recorded, finding);
  expect(guessed!.args['causes']).toContain('harmless');
  expect(headline).toContain('a write to 1.log');
  expect(headline).not.toMatch(/harmless|LOG/);
  // An entry for another file leaves the failure to the run that spares it.
  const verdictWith = async (files: string[]) => {
    const spared = sparedPlan(
      [withSignatureRead({ ...key, files, reason: '' })],
      { isAccepted: true, property: 'INV-WORKLOAD', findings: [] },
      () => plan,
    );
    return (await runOn(system, spared!, { recording: false })).result.verdict;
  };
  expect([await verdictWith(['*.log']), await verdictWith(['LOG'])]).toEqual(['passed', 'failed']);
});

it('accept says that an entry names only a symptom, and no gate passes with it', async () => {
  const definition = { services: { db: { command: ['sh', '-c', 'kill -ABRT $$'] } }, ...SHORT };
  const config = `import { defineSystem } from 'firedrill/node';\nexport default defineSystem(${JSON.stringify(definition)});`;
  const cwd = userProject({ 'firedrill.config.js': config });
  writeFileSync(join(cwd, 'gate.yaml'), 'version: 1\nname: x\nrandom: { seeds: 1 }\n');
  const bundle = /firedrill replay (\S+)/.exec((await inProcess(cwd, 'fuzz', '--seeds', '1', '--jobs', '1')).out)![1]!;
  expect(await inProcess(cwd, 'accept', bundle, '--reason', 'x')).toMatchObject({
    code: 0,
    out: expect.stringMatching(
      /The entry covers every .*names only a symptom.*It covers \d+ of \d+ failures? in campaign 1/s,
    ),
  });
  const gate = await inProcess(cwd, 'gate', '--verbose', '--policy', 'gate.yaml', '--commit', 'a', '--jobs', '1');
  expect(gate.code).not.toBe(0);
  expect(gate.out).toMatch(/unjudged.*names only a symptom/s);
});

/** A project whose service exits once with each of these texts, and a function that changes them. */
function exitingProject() {
  const cwd = userProject({});
  const exitWith = (...texts: string[]): void => {
    const exits = texts.map((text, at) => `[ -e ${at} ] || { : > ${at}; printf '${text}\\n'; exit 1; }`);
    const db = { command: ['bash', '-c', `${exits.join('; ')}; sleep 99`], tools: ['sleep'] };
    const definition = { services: { db }, ...SHORT, durationMs: 2_000, finalRestart: false };
    const config = `import { defineSystem } from 'firedrill/node';\nexport default defineSystem(${JSON.stringify(definition)});`;
    writeFileSync(join(cwd, 'firedrill.config.js'), config);
  };
  return {
    cwd,
    exitWith,
    fuzz: async () => (await inProcess(cwd, 'fuzz', '--verbose', '--seeds', '1', '--jobs', '1')).out,
  };
}

const bundleIn = (out: string): string => /firedrill replay (\S+)/.exec(out)![1]!;

it('accept refuses an entry that covers another failure of the campaign', async () => {
  const { cwd, exitWith, fuzz } = exitingProject();
  exitWith('FATAL the store cannot go on', 'ERROR the checksum of the log is wrong\\nFATAL the store cannot go on');
  expect(await inProcess(cwd, 'accept', bundleIn(await fuzz()), '--reason', 'x')).toMatchObject({
    code: 64,
    out: expect.stringMatching(/also covered: .*the checksum of the log is wrong/),
    err: expect.stringContaining('it covers other failures of the search'),
  });
  expect(existsSync(join(cwd, 'firedrill.accepted.yaml'))).toBe(false);
});

it('a failure is not known from an earlier campaign that had only its signature', async () => {
  const { exitWith, fuzz } = exitingProject();
  const triage: (string | undefined)[] = [];
  for (const part of ['metrics', 'journal', ...sweep([], ['journal'])]) {
    exitWith(`FATAL the ${part} cannot be opened`);
    triage.push(/^(new|known from campaign \d+): /m.exec(await fuzz())?.[1]);
  }
  expect(triage).toEqual(['new', 'new', ...sweep([], ['known from campaign 2'])]);
});

it('replay explains the failure behind an accepted one', async () => {
  const { cwd, exitWith, fuzz } = exitingProject();
  const [known, behind] = ['FATAL the metrics cannot be opened', 'FATAL the journal cannot be opened'];
  exitWith(known);
  expect((await inProcess(cwd, 'accept', bundleIn(await fuzz()), '--reason', 'x')).code).toBe(0);
  exitWith(known, behind);
  const bundle = bundleIn(await fuzz());
  const symptom = async () => /^FAILED .*/m.exec((await inProcess(cwd, 'replay', bundle, '--rerun')).out)![0];
  expect(await symptom()).toContain(behind);
  rmSync(join(cwd, 'firedrill.accepted.yaml'));
  expect(await symptom()).toContain(known);
});
