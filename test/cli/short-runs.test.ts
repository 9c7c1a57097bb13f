/** What the commands do with a failure that needs only one round of its run. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { PLAIN, ROUND } from '../../src/plan/rounds.ts';
import { RoundPlans } from '../../src/replicated/search/round-runs.ts';
import { Phases } from '../../src/system/run/phases.ts';
import { inProcess } from '../support/in-process.ts';
import { userProject } from '../support/user-project.ts';

/** A node that has restarted finds no key. */
const CONFIG = `import { sketched } from '${new URL('../replicated/members-store.ts', import.meta.url)}';
  export default sketched({
    workload: { kind: 'key-value', cas: false },
    answer: ({ op }, { hasRestarted }) => (op === 'get' && hasRestarted ? null : undefined),
    more: { faults: ['net.partition', 'process.pause', 'process.crash'], faultMsMax: 1_000, finalRestart: false },
  });`;
const POLICY = 'version: 1\nname: x\nrandom: { seeds: 1, strategies: [rounds] }\n';

/** Of the six rounds of each plan, only the third restarts a node. */
function project(): string {
  const rounds = Array.from({ length: 6 }, () => PLAIN).with(2, { ...PLAIN, away: 'kill', traffic: 'reads' });
  vi.spyOn(RoundPlans.prototype, 'choose').mockReturnValue(rounds);
  return userProject({ 'firedrill.config.mjs': CONFIG, 'firedrill.gate.yaml': POLICY });
}

afterEach(() => void vi.restoreAllMocks());

const jsonIn = (...path: string[]) => JSON.parse(readFileSync(join(...path), 'utf8'));
const roundsOf = ({ plan }): number => plan.faults.filter(({ kind }) => kind === ROUND).length;

it('a gate explains a run that is cut short, and keeps the run that it has found', async () => {
  const cwd = project();
  const { code, out } = await inProcess(cwd, 'gate', '--commit', 'a', '--jobs', '1');
  const { signatures, runs } = jsonIn(cwd, 'reports/gate/report.json');
  const [found, short] = [runs.find(({ bundle }) => bundle), signatures[0]].map(({ bundle }) => jsonIn(cwd, bundle));
  expect([code, roundsOf(found)]).toEqual([1, 6]);
  // Whether a read meets the node in time is luck, so the cut may have kept the round before.
  expect([['round-3'], ['round-2', 'round-3']]).toContainEqual(short.plan.faults.map(({ label }) => label));
  expect(short.expected.events).toBeLessThan(found.expected.events);
  expect([found.account, short.account]).not.toContain(undefined);
  expect(signatures[0].detail.run.traceHash).toBe(short.expected.hash);
  expect(out.replace(/\s+/g, ' ')).toContain(`cut short from the run ${found.expected.hash.slice(0, 8)}`);
  expect(out).toContain(`replay ${short.expected.hash.slice(0, 8)}`);
  expect(out).not.toContain('Problem');
  expect((await inProcess(cwd, 'replay', signatures[0].bundle)).out).toContain('reproduced');

  const bundle = runs.find((run) => run.bundle).bundle;
  const added = await inProcess(cwd, 'corpus', 'add', bundle, '--note', 'x', '--runs', '2', '--jobs', '1', '--json');
  const entry = jsonIn(cwd, JSON.parse(added.out).path);
  expect([entry.plan, entry.measured.plan]).toEqual([found.plan, short.plan]);
  expect(entry.measured.failing).not.toEqual([]);
});

it('fuzz records a failure in its second run, and then tries the round of its steps before anything else', async () => {
  const cwd = project();
  const tried: string[] = [];
  const drive = Phases.prototype.run;
  vi.spyOn(Phases.prototype, 'run').mockImplementation(function (this: Phases) {
    const { engine, world } = this.subject;
    tried.push(`${roundsOf(engine)} rounds${world.trace.recording ? ', recorded' : ''}`);
    return drive.call(this);
  });
  const words = ['--strategy', 'rounds', '--seeds', '1..1', '--jobs', '1', '--json'];
  const [{ shrunk }] = JSON.parse((await inProcess(cwd, 'fuzz', ...words)).out).signatures;
  expect(tried.slice(0, 4)).toEqual(['0 rounds', '6 rounds', '6 rounds, recorded', '1 rounds']);
  expect(shrunk.after.events).toBeLessThan(shrunk.before.events);
});
