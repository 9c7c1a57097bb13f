import type { FaultPlan } from '../../plan/plan.ts';
import { stream } from '../../sim/random.ts';
import type { Us } from '../../sim/time.ts';
import { type Definition, LYING_FSYNC, USUAL_FAULTS } from '../definition/definition.ts';
import { type CallFaults, CRASH, ERRORS_IN_CALLS, LIE, POWER_LOSS } from '../faults/call-faults.ts';
import { FIRST_AIMED_SEED } from './aimed.ts';
import type { Step } from './strategy.ts';

const DISK_ERROR = /^disk\.(fsync-error|read-error|lying-fsync)$/;

const withOwnLie = (fault: FaultPlan): FaultPlan =>
  fault.kind === LYING_FSYNC ? { ...fault, kind: LIE.kind, params: { count: fault.params['count'] ?? 1 } } : fault;

/** Lets the errors of the disk, where a definition has some, hit synchronous calls too. */
export function diskErrorsInCalls({ faults = USUAL_FAULTS, strikes = [] }: Definition<unknown>): Step {
  if (![...faults, ...strikes.map(({ fault }) => fault)].some((kind) => DISK_ERROR.test(kind))) return (plan) => plan;
  return (plan) => ({
    ...plan,
    faults: plan.faults.map(withOwnLie),
    settings: { ...plan.settings, [ERRORS_IN_CALLS]: 1 },
  });
}

/**
 * Where crashes or power losses are wanted, a third of the seeds also get one inside a call. `times` are those of the
 * run without faults, which was at work from `fromUs` on. Each kind of call is hit equally often, however rare it is.
 */
export function endingsInCalls(
  { faults = USUAL_FAULTS, services }: Definition<unknown>,
  times: CallFaults['times'],
  fromUs: Us,
): Step {
  const kinds = [CRASH, POWER_LOSS].filter((kind) => faults.some((each) => `${each}-in-call` === kind));
  const targets = [...times].flatMap(([key, all]) => {
    const [host, call] = key.split(' ') as [string, string];
    const count = all.filter((atUs) => atUs >= fromUs).length;
    return count > 0 && Number(host) < Object.keys(services).length ? [{ host: Number(host), call, count }] : [];
  });
  return (plan) => {
    const { seed } = plan;
    const random = stream(seed, 'in-calls');
    if (seed < FIRST_AIMED_SEED || kinds.length === 0 || targets.length === 0 || !random.chance(1, 3)) return plan;
    const { host, call, count } = random.pick(targets);
    const fault: FaultPlan = {
      label: 'f201',
      kind: random.pick(kinds),
      trigger: { kind: 'at', atUs: fromUs },
      target: { kind: 'hosts', hosts: [host] },
      durationUs: 0,
      params: { call, when: random.pick(['before', 'after']), nth: random.int(1, count) },
    };
    return { ...plan, faults: [...plan.faults, fault] };
  };
}
