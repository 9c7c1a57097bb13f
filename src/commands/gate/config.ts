import type { RunPlanFunction } from '../../campaign/workers/worker-protocol.ts';
import { FIRST_SYSTEM_ID, systemOf } from '../../cluster/registry/registry.ts';
import type { FaultPlan, RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import type { Attestation } from './attestation.ts';
import { sha256 } from './attestation.ts';
import { productRefusals, readConfig, withConfig } from './policy/config.ts';
import type { GateEvidence } from './rules/evidence.ts';
import { type GatedRun, gatedRun } from './runs.ts';

/** A configuration of the user, ready to be tried. */
export interface GateConfig {
  /** Each kind of probe must have been judged: one whose fault did not strike proves nothing, whatever a policy allows. */
  readonly required: GateEvidence['required'];
  readonly cited: NonNullable<Attestation['config']>;
  /** The random plan of a seed under the configuration. */
  readonly planOf: (seed: number) => RunPlan;
  /** Runs that ask what random plans do not: whether the cluster stays calm, and goes on without one replica. */
  readonly probes: (seed: number) => readonly ((runPlan: RunPlanFunction) => Promise<GatedRun>)[];
}

export function readGateConfig(content: string, file: string): GateConfig {
  const config = readConfig(content, file);
  const planOf = (seed: number): RunPlan =>
    withConfig(systemOf(FIRST_SYSTEM_ID).draw(seed, config['cluster-size'] ?? 3), config);
  return {
    cited: { file, sha256: sha256(content), refusals: productRefusals(config) },
    required: [STEADY, MINUS_ONE].map((scenario) => ({ scenario, variant: 'swarm', profile: 'intended' })),
    planOf,
    probes: (from) =>
      Array.from({ length: PROBES }, (_, index) => planOf(from + index)).flatMap((random) => [
        (runPlan: RunPlanFunction) => steady(random, runPlan),
        (runPlan: RunPlanFunction) => minusOne(random, runPlan),
      ]),
  };
}

const STEADY = 'config-steady';
const MINUS_ONE = 'config-minus-one';
const SECOND_US = 1_000_000;
const DOWN_FROM_US = 6 * SECOND_US;
const DOWN_FOR_US = 30 * SECOND_US;
/** Seeds of each probe. */
const PROBES = 4;

/** A closed loop of clients without any fault of its own; packets are lost as drawn or configured. */
function quietPlan(scenario: string, random: RunPlan): RunPlan {
  return {
    ...random,
    scenario,
    faults: [],
    workload: { ...random.workload, kind: 'closed', thinkUsMin: 200_000, thinkUsMax: 400_000, operationsMax: 0 },
    faultPhaseUs: DOWN_FROM_US + DOWN_FOR_US + 2 * SECOND_US,
    rarities: false,
  };
}

/** Nothing happens: the cluster has to keep its primary and to acknowledge, which the properties of every run judge. */
async function steady(random: RunPlan, runPlan: RunPlanFunction): Promise<GatedRun> {
  const { result } = await runPlan(quietPlan(STEADY, random), { recording: false });
  return gatedRun({ run: { result, wallMs: 0 }, result, second: null });
}

/**
 * One replica, a backup if there is one, stops for half a minute and nothing else happens: a cluster that is there to survive a
 * replica must acknowledge operations meanwhile. Fails INV-AVAILABLE-MINUS-ONE where it acknowledges none from five
 * election timeouts after the stop on.
 */
async function minusOne(random: RunPlan, runPlan: RunPlanFunction): Promise<GatedRun> {
  const stop: FaultPlan = {
    label: 'one-stops',
    kind: 'process.pause',
    trigger: { kind: 'at', atUs: DOWN_FROM_US },
    target: { kind: 'role', role: random.cluster.replicaCount === 1 ? 'primary' : 'backup', index: 0 },
    durationUs: DOWN_FOR_US,
    params: {},
  };
  const plan = { ...quietPlan(MINUS_ONE, random), faults: [stop] };
  const answersUs: number[] = [];
  const { result } = await runPlan(plan, {
    recording: false,
    observer: ({ nowUs }) => ({ id: 'answers', onReturn: () => void answersUs.push(nowUs()) }),
  });
  const fromUs = DOWN_FROM_US + 5 * plan.cluster.electionTimeoutUs;
  const untilUs = DOWN_FROM_US + DOWN_FOR_US;
  const answered = answersUs.filter((atUs) => atUs > fromUs && atUs < untilUs).length;
  return gatedRun({ run: { result, wallMs: 0 }, result: judged(result, answered, untilUs), second: null });
}

function judged(result: RunResult, answered: number, atUs: number): RunResult {
  if (result.verdict === 'failed') return result;
  if (!result.faultsFired.includes('one-stops')) {
    return { ...result, verdict: 'inconclusive', reason: 'vacuous', pending: 'no replica was stopped' };
  }
  if (answered > 0) return result;
  const property = 'INV-AVAILABLE-MINUS-ONE';
  const finding = {
    property,
    site: 'nothing-acknowledged',
    atUs,
    args: { replicas: result.plan.cluster.replicaCount },
  };
  return { ...result, verdict: 'failed', reason: '', property, findings: [finding, ...result.findings] };
}
