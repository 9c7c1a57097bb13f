import { createHash } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import { z } from 'zod';
import { shrink } from '../../campaign/shrink/shrink.ts';
import type { System } from '../../engine/system.ts';
import { ASKED, HELD } from '../../node/kernel/unit.ts';
import type { Finding, RunResult } from '../../plan/result.ts';
import { UserError } from '../../plan/user-error.ts';
import { explanation } from '../../report/findings.ts';
import { decisionText } from '../../report/story.ts';
import { prepared } from '../../systems/defined.ts';
import type { DefinedSystem } from '../definition.ts';
import { type Explored, type ExploreOptions, type Replayed, RunFailure } from '../results.ts';
import { hastened } from './draw.ts';
import { checkForm } from './form.ts';
import { runOn } from './system.ts';

/** For so long, and while it shrinks, no timer gets a turn: a runner's timeout would take the place of the story. */
const UNBROKEN_MS = 30_000;

const SEED = z.int().min(0).max(0xffff_ffff);
const OPTIONS = z
  .strictObject({ seeds: SEED.min(1), firstSeed: SEED, shrinkRuns: SEED, mustReach: z.array(z.string()) })
  .partial();

function systemOf(defined: DefinedSystem): Promise<System> {
  const system = prepared(defined);
  if (system === undefined)
    throw new UserError('the first argument is no system', 'pass what defineSystem or defineProtocol returned');
  return system;
}

/** Clients that draw their own pauses may be done before the first fault. Then the seed runs again, with earlier ones. */
async function runSeed(system: System, seed: number, recording: boolean): ReturnType<typeof runOn> {
  const run = await runOn(system, system.draw(seed), { recording });
  const { reason, plan } = run.result;
  return reason === 'vacuous' ? runOn(system, hastened(plan, run.course.calm), { recording }) : run;
}

export async function exploreSeeds(defined: DefinedSystem, options: ExploreOptions): Promise<Explored> {
  checkForm('explore', OPTIONS, options);
  const { seeds = 100, firstSeed = 1, shrinkRuns = 150, mustReach = [] } = options;
  const system = await systemOf(defined);
  const sometimes = new Map(mustReach.map((name) => [name, 0]));
  const hash = createHash('sha256');
  const beganMs = performance.now();
  let [passed, events] = [0, 0];
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    const { result } = await runSeed(system, seed >>> 0, false);
    if (result.verdict === 'failed') throw await failureOf(system, result, shrinkRuns);
    if (result.verdict === 'passed') passed++;
    else if (result.reason !== 'vacuous') throw new Error(`seed ${seed} proves nothing: ${explanation(result)}`);
    events += result.events;
    hash.update(result.traceHash);
    for (const [mark] of result.reached) {
      const name = mark.slice(mark.indexOf(':') + 1);
      if (mark === HELD + name || mark === ASKED + name)
        sometimes.set(name, (sometimes.get(name) ?? 0) + Number(mark === HELD + name));
    }
    if (performance.now() - beganMs > UNBROKEN_MS) await setImmediate();
  }
  const missed = [...sometimes].filter(([, runs]) => runs === 0).map(([name]) => `"${name}"`);
  if (missed.length > 0) throw new Error(`none of ${seeds} runs reached ${missed.join(', ')}`);
  if (passed === 0)
    throw new Error(`no fault struck in any of ${seeds} runs: give the clients more to do, or set durationMs`);
  return {
    passed,
    vacuous: seeds - passed,
    events,
    sometimes: Object.fromEntries(sometimes),
    hash: hash.digest('hex').slice(0, 16),
  };
}

export async function replaySeed(defined: DefinedSystem, seed: number): Promise<Replayed> {
  checkForm('replay: seed', SEED, seed);
  const system = await systemOf(defined);
  const { result, records, course } = await runSeed(system, seed, true);
  const [finding] = result.findings;
  return {
    verdict: result.verdict,
    reason: finding === undefined ? explanation(result) : headline(finding),
    hash: result.traceHash,
    story: system.story?.(result.plan, records).join('\n') ?? '',
    logs: (host) => course.evidence.logs(course.evidence.machine(host).id),
  };
}

function headline({ site, args }: Finding): string {
  const facts = Object.entries(args).map(([name, value]) => `${name}: ${value}`);
  return facts.length === 0 ? site : `${site} (${facts.join(', ')})`;
}

async function failureOf(system: System, { plan, traceHash }: RunResult, runsMax: number): Promise<Error> {
  const again = await runOn(system, plan, { recording: false });
  const budget = {
    runsMax,
    wallMs: Infinity,
    nowMs: () => 0,
    cancelled: () => false,
    async breathe() {},
    onPass() {},
  };
  const shrunk =
    again.result.traceHash === traceHash
      ? await shrink(plan, (smaller, how) => runOn(system, smaller, how), budget)
      : null;
  if (shrunk === null)
    return new Error(
      `seed ${plan.seed} failed, and went otherwise when it ran again: does a check or a process keep something between runs?`,
    );
  const { plan: minimal, finding, counts } = shrunk.minimal;
  const { records } = await runOn(system, minimal, { recording: true });
  const chances = (minimal.decisions ?? [])
    .slice(0, 4)
    .map((decision) => `  ${decisionText(decision, (host) => system.hosts(plan)[host]?.name ?? '')}`);
  const lines = [
    `seed ${plan.seed} fails: ${headline(finding)}`,
    `It takes ${counts.faults} of its ${plan.faults.length} faults${counts.decisions > 0 ? `, and ${counts.decisions} of its chance decisions:` : '.'}`,
    ...chances,
    '',
    ...(system.story?.(minimal, records, finding) ?? []),
    '',
    `The whole run: (await replay(system, ${plan.seed})).story`,
  ];
  return new RunFailure(lines.join('\n'), plan.seed, finding.site);
}
