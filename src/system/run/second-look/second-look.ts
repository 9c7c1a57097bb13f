/**
 * Finds out what the nodes did before they broke a rule. A state shows only that something went wrong, and all states are
 * reported from the same few places. So the failed run is repeated with a breakpoint at the entry of each own function.
 *
 * These rules always hold:
 *   - Only a run that has broken a rule is repeated. The repetition counts only if it has the same hash.
 *   - A function is rare if the start of the cluster has not needed it, and the nodes have entered it in only a few steps.
 *   - A function loses its breakpoint when it has become usual, and gets it back shortly before the failure.
 *   - Functions tell two failures apart only if they are those of one step of the node that the rule blames.
 *
 * Read watch.ts, steps.ts and rarity.ts first. src/replicated/explain/acts.ts puts the result into words.
 */
import { isOfType } from '../../../engine/recorded-events.ts';
import type { Subject } from '../../../engine/subject.ts';
import type { SecondLook } from '../../../engine/system.ts';
import type { Act } from '../../../plan/acts.ts';
import { type FindingFacts, nonEmpty, readFacts, writeFacts } from '../../../plan/finding-facts.ts';
import { INVARIANT } from '../../../plan/losses.ts';
import type { Finding } from '../../../plan/result.ts';
import { MS } from '../../../sim/time.ts';
import type { TraceRecord } from '../../../sim/trace.ts';
import { READY } from '../../definition/cluster.ts';
import { STATE_RULES } from '../../definition/state-rules.ts';
import type { ProgramFaults } from '../../faults/program-faults.ts';
import { Rarity } from './rarity.ts';
import { STEP_US_MAX, type Step, stepsBefore } from './steps.ts';
import { NodeWatch } from './watch.ts';

/**
 * So long before the failure, the usual functions are watched again. The step of the blamed node may lie before that in which
 * a peer notices its message. A busy node uses up the calls that each widening allows, so further ones follow.
 */
const WIDENINGS_US = [2 * STEP_US_MAX, 10 * MS, 2 * MS, 1];
/** These show a harm that was done earlier, often on another node. */
const OF_EARLIER_HARM: readonly string[] = [READY.oneLeader, READY.digest];

const isOfRule = ({ property, site }: Finding): boolean =>
  property === INVARIANT && STATE_RULES.some(({ name }) => name === site);

const faultsOf = (subject: Subject): ProgramFaults | undefined => (subject as { faults?: ProgramFaults }).faults;

function actOf({ host, fromUs, atUs, kind, entries, read, sent }: Step, rarity: Rarity): Act {
  // The usual functions of a long time say nothing, and only some of their entries are known.
  const functions = rarity.shownOf(entries, kind === 'report' || kind === 'message');
  const rareCount = rarity.rareIn(entries).length;
  return {
    host,
    fromUs,
    atUs,
    isExact: kind !== 'stretch',
    isStart: kind === 'start',
    read: read?.sending,
    sent: sent?.sending,
    functions,
    rareCount,
  };
}

/** A message belongs to what the node has last read, while one report may follow the handling of several messages. */
function nameOf(step: Step | undefined, rarity: Rarity, records: readonly TraceRecord[]): FindingFacts {
  if (step?.kind !== 'report' && step?.kind !== 'message') return {};
  const event = records[step.sent?.sending.place ?? -1]?.event;
  const messageStack = (event && 'stack' in event && event.stack?.map(({ name }) => name)) || [];
  const names = rarity.namesFor(step.sent ? step.afterRead : step.entries, messageStack.length > 0);
  const { length: diskErrors } = records.filter(
    ({ host, atUs, event }) =>
      host === step.host &&
      atUs <= step.atUs &&
      atUs >= step.atUs - STEP_US_MAX &&
      isOfType(event, 'failure', 'short-write'),
  );
  return names.entered.length === 0 ? {} : { ...nonEmpty({ ...names, messageStack }), diskErrors };
}

export function lookAtBrokenRules(findings: readonly Finding[], subject: Subject): SecondLook | undefined {
  const broken = findings.filter(isOfRule);
  if (broken.length === 0 || !faultsOf(subject)?.code.hasLinuxServices) return undefined;
  const hostOf = (name: string | undefined): number => subject.world.machine(name ?? '')?.id ?? -1;
  let watch: NodeWatch;
  return {
    begin: (engine) => void (watch = new NodeWatch(engine, faultsOf(engine.subject)!)),
    pauses: {
      atUs: broken.flatMap(({ atUs }) => WIDENINGS_US.map((us) => atUs - us)).sort((one, other) => one - other),
      act: () => watch.log.widen(),
    },
    findings(records) {
      const rarity = new Rarity(watch.log.uses, subject.bootUs ?? 0);
      return findings.map((finding) => {
        if (!isOfRule(finding)) return finding;
        const steps = stepsBefore(watch, records, finding, hostOf);
        const blamed = steps.findLast(({ host }) => host === hostOf(readFacts(finding.args).on));
        const identity = OF_EARLIER_HARM.includes(finding.site) ? {} : nameOf(blamed, rarity, records);
        const acts = JSON.stringify(steps.map((step) => actOf(step, rarity)));
        return { ...finding, args: writeFacts({ acts, ...identity }, finding.args) };
      });
    },
  };
}
