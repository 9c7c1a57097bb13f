import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { register } from '../../src/cluster/registry/registry.ts';
import { prepared } from '../../src/engine/systems/defined.ts';
import { Targets } from '../../src/faults/search/targets.ts';
import { defineSystem } from '../../src/library/node.ts';
import { STORE_INCIDENTS } from '../../src/plan/incident-names.ts';
import { withPlanted } from '../../src/plan/planted.ts';
import { triedRequestsOf } from '../../src/plan/requests.ts';
import { ownScenarios } from '../../src/scenarios/selection/own-scenarios.ts';
import { readShelf } from '../../src/scenarios/selection/shelf.ts';
import { stream } from '../../src/sim/random.ts';
import { setOnStore } from '../fixtures/object-store/system.mjs';
import { explained } from '../report/explain/kit.ts';
import { inProcess } from '../support/in-process.ts';
import { resultOf } from '../support/on-call.ts';
import { sweep } from '../support/sweep.ts';
import { userProject } from '../support/user-project.ts';

const known = new Map();

async function logCalled(name: string, definition = setOnStore(name)) {
  if (!known.has(name)) known.set(name, await prepared(defineSystem(definition)));
  const system = known.get(name);
  register(system);
  const [runs, targets] = [system.derivers()[0], new Targets()];
  return {
    system,
    incident: (id: string) =>
      ownScenarios(readShelf({ named: [id], only: true, system: name }, () => {})).plan(id, 'safe', 1),
    derived: (key: number) => runs.derive(`requests-${key}`, (label: string) => stream(key, label), targets),
  };
}

describe('a log on an object store', { timeout: 600_000 }, () => {
  it.each(sweep(['stale-writer', 'slow-writer'], STORE_INCIDENTS))('passes %s', async (id) => {
    const { verdict, restsOn = [] } = await resultOf((await logCalled('sound')).incident(id));
    expect(verdict).toBe('passed');
    expect(restsOn.join().includes('no collector was tested')).toBe(id === 'slow-writer');
  });

  it('is told at once which incidents cannot apply, and a run of all leaves those out', async () => {
    const { incident } = await logCalled('sound');
    expect(() => incident('torn-writes')).toThrow(/no node wrote to a file.*those that fit it:.*stale-writer/s);
    expect(() => incident('lagging-follower')).toThrow('sent nothing to each other');
    const ids = readShelf({ system: 'sound' }, () => {}).scenarios.map(({ scenario }) => scenario.id);
    expect(ids).toEqual(['clock-skew', 'leader-loss', 'quorum-loss', ...STORE_INCIDENTS].sort());
  });

  it('has each allowed fault planned at each class of requests, the conditional writes first', async () => {
    const { derived } = await logCalled('planned', setOnStore('planned', '', { without: ['outside.503'] }));
    const aimed = [1, 2, 3, 4].map((key) =>
      derived(key).faults.flatMap(({ kind, params }) => (params.what ? `${kind} ${params.what}` : [])),
    );
    expect(aimed[0]).toContain('outside.hold-for-rival PutObject /set/index if-match');
    expect(aimed.flat()).toEqual(
      expect.arrayContaining([
        'outside.partial GetObject /set/index',
        'outside.500-after PutObject /set/parts/*',
        'outside.hold-one GetObject /set/index',
        'outside.hold-one writes',
      ]),
    );
    expect(aimed.join()).not.toContain('outside.503');
  });

  it('counts a fault of a recovery as tried only if it has hit a request', async () => {
    const { system } = await logCalled('sound');
    const aimsOf = ({ faults }) =>
      faults.filter(({ trigger, params }) => params.what && /struck:.*crash/.test(trigger.mark));
    const triedAfter = (hasHit: boolean) => {
      const [runs, targets] = [system.derivers()[0], new Targets()];
      const first = aimsOf(runs.derive('requests-1', (label: string) => stream(1, label), targets));
      const hitRequests = first.map(({ kind, params }) => ({ kind, server: 'store', what: params.what, count: 1 }));
      runs.learn(
        { derived: 'requests-1', verdict: 'passed', reason: '', facts: hasHit ? { hitRequests } : {} },
        targets,
      );
      return targets.all('request').filter(({ key, tries }) => key.endsWith('in a recovery') && tries > 0).length;
    };
    expect(triedAfter(false)).toBe(0);
    expect(triedAfter(true)).toBeGreaterThan(0);
  });

  it('has a fault in each seed that waits for no request, and only faults of the way at its store', async () => {
    const { system } = await logCalled('sound');
    const plans = Array.from({ length: 100 }, (_, seed) => system.draw(seed + 1));
    const waitsForRequest = ({ params, trigger }) => 'what' in params || /request|write:/.test(trigger.mark ?? '');
    expect(plans.filter(({ faults }) => faults.every(waitsForRequest)).map(({ seed }) => seed)).toEqual([]);
    const faults = plans.flatMap((plan) => plan.faults);
    const [store] = faults.find(({ kind }) => kind === 'outside.500').target.hosts;
    const atStore = faults.filter(({ target }) => target.hosts?.includes(store));
    expect(atStore.filter(({ kind }) => !kind.startsWith('outside.'))).toEqual([]);
  });

  it('passes the first runs of the search, which try its faults and those of the sender', async () => {
    const { derived } = await logCalled('sound');
    const tried: string[] = [];
    for (const key of [1, 2, 3]) {
      const result = await resultOf(derived(key));
      expect(result.verdict).toBe('passed');
      expect(result.faultsFired).toContain(result.plan.faults.at(-1).label);
      tried.push(...triedRequestsOf(result).map(([aim]) => aim));
    }
    const kinds = [
      'outside.reset-before',
      'outside.hold-for-delete',
      'outside.hold-one',
      'outside.cut-off',
      'process.crash',
      'process.pause',
    ];
    // One delay of a step may keep the request of another from coming, so that a later run has to hit it.
    expect(tried.join()).toContain('outside.silence-after store PutObject');
    expect(tried).toEqual(expect.arrayContaining(kinds.map((kind) => `${kind} store PutObject /set/index if-match`)));
  });

  it('has errors that outlast the retries of an SDK, also in a recovery, and a rival that meets the old writer', async () => {
    const { faults } = (await logCalled('sound')).derived(1);
    const byLabel = (label = '') => faults.find((fault) => label === `struck:${fault.label}`);
    const repeated = faults.filter(({ params }) => params.retries >= 4);
    expect(repeated.map(({ trigger }) => byLabel(trigger.mark)?.kind)).toEqual(
      expect.arrayContaining([undefined, 'process.crash']),
    );
    const pauses = faults.filter(({ kind }) => kind === 'process.pause');
    expect(pauses.map(({ endsOn }) => byLabel(endsOn?.mark)?.params.what)).toContain('writes');
  });

  it('fails the first of those if it takes an unknown outcome for a failure', async () => {
    const { derived } = await logCalled('denying', setOnStore('denying', 'denies'));
    const { brief } = (await explained(derived(1)))!;
    expect(brief!.symptom).toContain('reported as not done');
    expect(brief!.objects!.join('\n')).toMatch(/PutObject \/set\/index \(v\d+\) if-match \d+ -> 200 \d+, \w/);
    expect(brief!.steps.map(({ text }) => text).join()).toContain('PutObject /set/index if-match: the request takes');
  });

  it('shows the history of an object that its collector has deleted too early', async () => {
    const { incident } = await logCalled('collecting', setOnStore('collecting', 'collects'));
    const { brief } = (await explained(incident('slow-writer')))!;
    expect(brief!.objects!.join('\n')).toMatch(
      /PutObject \/set\/parts\/.*DeleteObject.*PutObject \/set\/index .*\(names .*after it was sent.*-> 404/s,
    );
    expect(brief!.steps.map(({ text }) => text).join()).toContain('held until an object that it wrote is deleted');
  });

  it('hears of the key for a log without a quorum', async () => {
    const { incident } = await logCalled('quorate', { ...setOnStore('quorate'), writesNeedQuorum: true });
    expect((await explained(incident('quorum-loss')))!.brief!.facts[0]).toContain('writesNeedQuorum: false');
  });

  it('loses the data of its store to the canary old-disks', async () => {
    const { system } = await logCalled('sound');
    const { findings } = await resultOf(withPlanted({ ...system.draw(1), faults: [] }, 'old-disks'));
    expect(findings).toMatchObject([{ property: 'INV-WORKLOAD' }]);
  });

  it('gets a policy from init that fits it', async () => {
    const config = `import { defineSystem } from 'firedrill/node';
      import { setOnStore } from '${new URL('../fixtures/object-store/system.mjs', import.meta.url)}';
      export default defineSystem(setOnStore('initial'));`;
    const folder = userProject({ 'firedrill.config.mjs': config });
    await inProcess(folder, 'init', '--ci', 'none');
    const policy = readFileSync(join(folder, 'firedrill.gate.yaml'), 'utf8');
    expect(policy).toContain(`names: [clock-skew, ${STORE_INCIDENTS.join(', ')}]`);
    expect(policy).toContain('built_in: [old-disks]');
  });
});
