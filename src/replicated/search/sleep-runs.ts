/** The source of the runs in which threads sleep. Its runs get the tries of each role and place, and choose the least tried. */
import type { Deriver, Lesson } from '../../engine/deriver.ts';
import { following, REACHER } from '../../faults/script.ts';
import type { Targets } from '../../faults/search/targets.ts';
import { OF_CLUSTERS } from '../../faults/search/weights.ts';
import type { FaultPlan, RunPlan } from '../../plan/plan.ts';
import { PLAIN, type SleptEvent } from '../../plan/rounds.ts';
import { sleepsOf, THREAD_SLEEP } from '../../plan/sleeps.ts';
import { type Stream, stream } from '../../sim/random.ts';
import { MS } from '../../sim/time.ts';
import { changesMembers, clientNames } from '../../system/definition/hosts.ts';
import { onHost, type Script } from '../../system/planner/moves.ts';
import type { PlanOf, Strategy } from '../../system/planner/strategy.ts';
import type { Repertoire } from './repertoire.ts';
import type { RoundPlans } from './round-runs.ts';

const STRATEGY = 'sleep';
const ROUNDS = 6;
const SLEEPERS = 3;
/** Without rounds: so many threads sleep, one after the other. Times are in turns of the clients. */
const BRIEF = { sleepers: 64, gap: 1.5, longest: 3, wait: 4 };

/** Undefined unless the config allows sleeps, and the nodes have threads for them. */
export function sleepStrategy(rounds: RoundPlans, repertoire: Repertoire): Strategy | undefined {
  const { ground, moves } = repertoire;
  const exposed = ground.baseline.exposed?.[THREAD_SLEEP] ?? [];
  const hosts = moves.nodes.filter((host) => exposed.includes(host));
  if (hosts.length === 0) return undefined;
  if (!rounds.haveSpareVoter) return briefSleeps(hosts, repertoire);
  const plan: Strategy['plan'] = (blank, turn) => {
    const draw = stream(blank.seed, STRATEGY);
    const events = eventsFor(repertoire, draw);
    const plain = rounds.strategy(events.map(() => PLAIN)).plan(blank, turn);
    return {
      ...plain,
      faults: plain.faults.flatMap((round, at) => withSleepers(round, events[at]!, rounds, repertoire, draw)),
    };
  };
  return { name: STRATEGY, share: 0, isLong: true, plan };
}

/** One or two nodes have no election to sleep through. Their threads race with the other clients' requests, and with each other. */
function briefSleeps(hosts: readonly number[], { ground, moves }: Repertoire): Strategy {
  const workload = ground.definition.workload!;
  const turnUs = workload.everyMs * MS;
  const write = (script: Script): void => {
    const { draw } = script;
    for (let at = 0; at < BRIEF.sleepers; at++) {
      const start = moves.after(Math.ceil((at + 1) * BRIEF.gap * turnUs));
      const params = { withinUs: Math.ceil(BRIEF.wait * turnUs) };
      // All clients send at the start of a turn. So a thread that sleeps for whole turns wakes amid their requests.
      const turns = draw.int(1, BRIEF.longest) - (draw.chance(1, 3) ? 0.5 : 0);
      const forUs = Math.min(moves.longestUs, Math.ceil(turns * turnUs) + draw.int(0, MS));
      script.add(THREAD_SLEEP, start, onHost(draw.pick(hosts)), params, forUs);
    }
  };
  return { ...moves.strategy(STRATEGY, 0, write, { clients: clientNames(workload).length }), isLong: true };
}

/** Each possible event comes once, and elections fill the plan up. A change of members comes last, because it may be for good. */
function eventsFor({ ground, burstMax, canRemove, newcomers }: Repertoire, draw: Stream): SleptEvent[] {
  const last: SleptEvent[] = canRemove || newcomers.length > 0 ? ['members'] : [];
  const events: SleptEvent[] = [];
  if (burstMax > 0) events.push('snapshot', 'catch-up');
  if (ground.baseline.hasLeader) events.push('next-term');
  while (events.length + last.length < ROUNDS) events.push('election');
  return [...draw.shuffle(events), ...last];
}

/** The sleepers come first, because the check after a round ends the faults that the plan lists before it. */
function withSleepers(
  round: FaultPlan,
  event: SleptEvent,
  rounds: RoundPlans,
  repertoire: Repertoire,
  draw: Stream,
): FaultPlan[] {
  const { ground, moves } = repertoire;
  const sleepers = Array.from({ length: SLEEPERS }, (_, at) => ({
    label: `${round.label}-sleeper-${at + 1}`,
    kind: THREAD_SLEEP,
    trigger: following(round.label),
    target: REACHER,
    durationUs: moves.longestUs,
    params: {},
  }));
  const actions = repertoire.actions.filter((name) => !changesMembers(name));
  const params = {
    ...round.params,
    sleepsThrough: event,
    // A leader runs more of the code.
    ...(ground.baseline.hasLeader && draw.chance(2, 3) && { who: 'leader' }),
    // A late write leaves a trace, but only the usual load passes the code for reads, watches and leases.
    ...(draw.chance(1, 2) && { traffic: 'usual' }),
    // Only a restart shows whether a late thread has put older data on the disk.
    ...(event === 'catch-up' && rounds.anyRestart),
    // Only an action passes the places of its own code.
    ...(actions.length > 0 && draw.chance(1, 4) && { actionName: draw.pick(actions) }),
  };
  return [...sleepers, { ...round, params }];
}

export class SleepRuns implements Deriver {
  readonly kind = 'sleep';
  readonly strategy = STRATEGY;
  readonly share = OF_CLUSTERS.sleep;
  readonly needsNoResults = true;
  private readonly planOfSeed: (seed: number) => RunPlan;

  constructor(strategy: Strategy, planOf: PlanOf) {
    this.planOfSeed = (seed) => planOf(strategy, seed);
  }

  learn(lesson: Lesson, targets: Targets): void {
    for (const [key, count] of sleepsOf(lesson)) targets.get('sleep', key).reach(count).try(count);
  }

  derive(_name: string, drawOf: (label: string) => Stream, targets: Targets): RunPlan {
    const sleepTries = Object.fromEntries(targets.all('sleep').map(({ key, tries }) => [key, tries]));
    const plan = { ...this.planOfSeed(drawOf(this.kind).int(1, 0x7fff_ffff)), sleepTries };
    // The table lacks the untried places, so only the run can tell whose they are.
    return targets.shard.count > 1 ? { ...plan, sleepShard: targets.shard } : plan;
  }
}
