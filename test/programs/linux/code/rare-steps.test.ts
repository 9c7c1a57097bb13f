import { expect, it } from 'vitest';
import { firedIn } from '../../../../src/campaign/reduce/retest/measure.ts';
import { deriversOf, deriversOfStrategy } from '../../../../src/campaign/search/derivers.ts';
import { strategyOf } from '../../../../src/campaign/strategy.ts';
import { runHere, systemOf } from '../../../../src/commands/explore/seeds.ts';
import { Targets } from '../../../../src/faults/search/targets.ts';
import { RARE_AFTER_RUNS } from '../../../../src/faults/search/weights.ts';
import { DISK_ERRORS, defineSystem, USUAL_FAULTS } from '../../../../src/library/node.ts';
import { awaitedPlace, RARE_STEPS, sightingsIn } from '../../../../src/plan/rare-steps.ts';
import { stream } from '../../../../src/sim/random.ts';
// @ts-expect-error The fixture has no types.
import { definitionOf } from '../../../fixtures/linux/regressions/definition.mjs';
import { compiled } from '../kit.ts';

const SOURCES = ['bugs', 'disk', 'machine', 'main', 'raft'].map((name) => `../regressions/store/${name}.c`);
const root = compiled({ store: ['-g', ...SOURCES, 'background-file.c'] });
const LAGGING = { writes: 'many', link: 'reset' };
const drawOf = (seed: number) => (label: string) => stream(seed, label);
const roundsOf = ({ faults }) => faults.filter(({ kind }) => kind === 'cluster.round');
const lessonOf = (result, derived?: string) => ({ ...result, derived, cost: 1, plan: () => result.plan });

async function storeWith(faults: readonly string[], { state = 'adapter', env = {} } = {}) {
  const definition = definitionOf({ root, faults, state });
  for (const service of Object.values(definition.services))
    Object.assign(service, { command: service.command.with(0, './store'), env });
  const system = await systemOf(defineSystem({ ...definition, durationMs: 500, finalRestart: false }));
  const whole = strategyOf(RARE_STEPS, { system })(1);
  const run = (rounds: object[], isRecorded = false, seed = whole.seed) => {
    const faults = rounds.map((params, at) => ({ ...whole.faults[at]!, params }));
    return runHere(system, { ...whole, faults, seed }, isRecorded);
  };
  return { system, run };
}

let known: ReturnType<typeof surveyed> | undefined;
async function surveyed() {
  const store = await storeWith([...USUAL_FAULTS, ...DISK_ERRORS]);
  const { result } = await store.run([LAGGING, { who: 'leader' }].map((levels) => ({ ...levels, survey: 'yes' })));
  const siteOf = (words: RegExp) => `site:${result.facts!.sites!.find((site) => words.test(site.words))!.id}`;
  return { ...store, survey: result, siteOf };
}
const store = () => (known ??= surveyed());

it('a survey finds the rare functions and the file calls, each with the rounds that lead there', async () => {
  const { survey, siteOf } = await store();
  const at = (place: string) => sightingsIn(survey).find(({ places }) => places.includes(place));
  expect(survey.verdict).toBe('passed');
  expect([...at('install_snapshot')!.passes.keys()]).toEqual(['round-1']);
  expect(at('install_snapshot')!.reactions).toEqual(['lose-messages', 'lose-answers', 'overtake', 'hold', 'shutdown']);
  expect(at('become_leader')!.passes.has('round-2')).toBe(true);
  expect(at('become_leader')!.places).not.toContain('install_snapshot');
  expect([at('end_turn'), at('log_write')]).toEqual([undefined, undefined]);
  expect(at(siteOf(/^fsync of data.snapshot.tmp.*install/))!.reactions).toEqual(['hold', 'hold-error', 'shutdown']);
  expect(at(siteOf(/^rename.*install/))!.reactions).toEqual(['hold', 'shutdown']);
});

it.for([
  ['lose-messages', 'net.broken-connection'],
  ['lose-answers', 'net.broken-connection'],
  ['overtake', 'process.pause'],
  ['hold', 'disk.stall-in-call'],
  ['shutdown', 'process.terminate'],
])('the reaction %s hits the node that has entered the function', async ([reaction, kind]) => {
  const { result, records } = await (await store()).run([{ ...LAGGING, step: 'install_snapshot', reaction }], true);
  const entry = records.findIndex(({ event }) => event?.type === 'failpoint');
  const fault = records.slice(entry).find(({ event }) => event?.type === 'fault' && event.fault.kind === kind);
  expect([result.verdict, fault!.host]).toEqual(['passed', records[entry]!.host]);
  expect(result.facts!.stepFaults).toEqual([{ outcome: 'met', reaction, place: 'install_snapshot', count: 1 }]);
  expect([...firedIn(result)]).toEqual(['cluster.round at install_snapshot']);
});

it("a leader's sync stays pending until another node leads, and then fails", async () => {
  const { run, siteOf, system } = await store();
  const step = siteOf(/^fsync of data.\*\.wal.* < lead </);
  const { result, records } = await run([{ step, reaction: 'hold-error' }], true);
  const [from, to] = ['fault', 'fault-end'].map((type) =>
    records.findIndex(({ event }) => event?.type === type && event.fault.kind === 'disk.late-error-in-call'),
  );
  const failure = records.findIndex(({ event }) => event?.type === 'failure' && event.errno === 'EIO');
  const elected = records.slice(from, to).filter(({ text }) => text.includes('leads in term'));
  expect(elected.filter(({ host }) => host !== records[from!]!.host)).not.toEqual([]);
  expect([result.verdict, failure > to!, records[failure]!.host]).toEqual(['passed', true, records[from!]!.host]);
  expect((await runHere(system, result.plan, false)).result.traceHash).toBe(result.traceHash);
});

it('the call of another thread is in the background, and may end as soon as its node stands for election', async () => {
  const { run } = await storeWith(['net.partition', 'disk.stall'], { state: 'hook', env: { BACKGROUND: '1' } });
  const { facts } = (await run([{ survey: 'yes' }])).result;
  const sites = facts!.sites!.filter(({ id }) => facts!.backgroundSteps!.some(({ place }) => place === `site:${id}`));
  expect(new Set(sites.map(({ words }) => / of (\w+)/.exec(words)![1]))).toEqual(new Set(['side']));
  const round = { step: `site:${sites[0]!.id}`, reaction: 'hold' };
  const endsAsCandidate = async (seed: number): Promise<boolean> => {
    const { result, records } = await run([round], true, seed);
    const end = records.find(({ event }) => event?.type === 'fault-end' && event.fault.kind === 'disk.stall-in-call')!;
    const stood = records.find(
      ({ host, event, atUs }) =>
        host === end.host && event?.role === 'candidate' && atUs <= end.atUs && end.atUs - atUs < 1_000,
    );
    expect([result.verdict, result.facts!.logged]).toEqual(['passed', undefined]);
    return stood !== undefined;
  };
  let seed = 1;
  while (!(await endsAsCandidate(seed))) expect(++seed).toBeLessThan(20);
});

it('a round that waits in vain runs as it would without its step, and counts as a miss', async () => {
  const { run } = await store();
  const [plain, waiting] = [await run([{}]), await run([{ step: 'install_snapshot', reaction: 'hold' }])];
  expect(waiting.result.traceHash).toBe(plain.result.traceHash);
  expect(waiting.result.facts!.stepFaults).toMatchObject([{ outcome: 'missed' }]);
  // A retest must not take such a run for a pass.
  expect([firedIn(plain.result).size, firedIn(waiting.result).size]).toEqual([1, 0]);
});

it('no fault comes that the config does not allow', async () => {
  const { run } = await storeWith(['net.partition', 'process.pause']);
  const rounds = [
    { who: 'leader', survey: 'yes' },
    { who: 'leader', step: 'become_leader', reaction: 'shutdown' },
  ];
  const { result } = await run(rounds);
  expect(new Set(sightingsIn(result).flatMap(({ reactions }) => reactions))).toEqual(new Set(['overtake']));
  expect(result.facts!.stepFaults).toMatchObject([{ outcome: 'missed' }]);
});

it('a sweep tries each pair before it repeats one, also across campaigns', async () => {
  const { system, survey } = await store();
  const pairs = sightingsIn(survey).flatMap(({ places, reactions }) => reactions.map((each) => `${each} ${places[0]}`));
  const tried: string[] = [];
  let memory = new Targets().memory('rare step');
  for (let campaign = 1; tried.length < pairs.length / 2; campaign++) {
    const [[source], targets] = [deriversOfStrategy(system, RARE_STEPS), new Targets()];
    targets.recall('rare step', memory);
    source!.learn!(lessonOf(survey), targets);
    const plan = source!.derive('rare-1', drawOf(campaign), targets)!;
    const stepFaults = roundsOf(plan).map(({ params }) => ({
      outcome: 'met',
      reaction: params.reaction,
      place: params.step,
    }));
    source!.learn!(lessonOf({ verdict: 'passed', plan, facts: { stepFaults } }, 'rare-1'), targets);
    memory = JSON.parse(JSON.stringify(targets.memory('rare step')));
    for (const { reaction, place } of stepFaults)
      tried.push(`${reaction} ${sightingsIn(survey).find(({ places }) => places.includes(place))!.places[0]}`);
  }
  expect(new Set(tried).size).toBe(tried.length);
  expect(pairs).toEqual(expect.arrayContaining(tried));
});

it('the default search leaves its first runs to the other sources, and then begins with surveys', async () => {
  const { system, survey } = await store();
  const [source, targets] = [deriversOf(system).find(({ kind }) => kind === 'rare')!, new Targets()];
  const derive = (at: number) => source.derive(`rare-${at}`, drawOf(at), targets);
  for (let at = 1; at < RARE_AFTER_RUNS; at++) source.learn!(lessonOf({ verdict: 'passed' }), targets);
  expect(derive(0)).toBeNull();
  source.learn!(lessonOf(survey), targets);
  const aims = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10].map((at) =>
    roundsOf(derive(at)).every(({ params }) => awaitedPlace(params) !== ''),
  );
  expect(aims).toEqual([false, false, true, true, true, true, true, true, false, true]);
});

it('the runs of earlier campaigns count among those first runs', async () => {
  const { system } = await store();
  let memory = new Targets().memory('rare step');
  const hasSurvey = [1, 2].map((campaign) => {
    const [source, targets] = [deriversOf(system).find(({ kind }) => kind === 'rare')!, new Targets()];
    targets.recall('rare step', memory);
    for (let at = 0; at < RARE_AFTER_RUNS / 2; at++) source.learn!(lessonOf({ verdict: 'passed' }), targets);
    memory = targets.memory('rare step');
    return source.derive('rare-20', drawOf(campaign), targets) !== null;
  });
  expect(hasSurvey).toEqual([false, true]);
});

it('two rounds of three go to the steps that leave a file call pending in the background', async () => {
  const { system, survey } = await store();
  // This store has one thread, which waits for each of its calls.
  expect(survey.facts!.backgroundSteps).toBeUndefined();
  const places = ['install_snapshot', 'become_leader'];
  const [[source], targets] = [deriversOfStrategy(system, RARE_STEPS), new Targets()];
  const backgroundSteps = places.map((place) => ({ place }));
  source!.learn!(lessonOf({ ...survey, facts: { ...survey.facts, backgroundSteps } }), targets);
  const rounds = roundsOf(source!.derive('rare-1', drawOf(1), targets)).map(({ params }) => params);
  expect(rounds.map(({ step }) => places.includes(step))).toEqual([true, true, false, true, true, false]);
  expect([0, 1, 3, 4].map((at) => rounds[at].reaction)).toEqual(['hold', 'hold', 'shutdown', 'shutdown']);
});
