/** The invariants of a replicated log that cannot fail, because the nodes do not report what they compare. */
import { READY } from './cluster.ts';
import type { Definition } from './definition.ts';
import type { SystemDefinition } from './programs.ts';
import { reportsEachChange, STATE_RULES, type StateRule } from './state-rules.ts';

/** Every log can report the fields of these. Whoever says that it is Raft expects those of Raft too. */
const EXPECTED: readonly string[] = [READY.bounded, READY.commit_number, READY.term, READY.oneLeader];

/** Their names with the reason, or '' if there is none. `reported` has the fields that any node has reported. */
export function uncheckedInvariants(
  { state, consensus, workload, services, properties = {} }: Definition<unknown>,
  reported: readonly string[] = [],
): string {
  const expected = STATE_RULES.filter(({ name, isOfRaft }) => (isOfRaft ? consensus : EXPECTED.includes(name)));
  const isPolled = ({ needsEachChange }: StateRule): boolean => needsEachChange === true && !reportsEachChange(state);
  const open = expected.filter(
    (rule) =>
      properties[rule.name] !== false && (isPolled(rule) || rule.fields.some((field) => !reported.includes(field))),
  );
  if (open.length === 0) return '';
  if (state === undefined) {
    const isCluster = workload !== undefined && Object.keys(services).length > 1;
    return isCluster ? `"${open[0]!.name}" and all other checks that need "state" in the config` : '';
  }
  // A run that ends before any node was read does not show what they report.
  if (reported.length === 0) return '';
  const names = open.map(({ name }) => `"${name}"`).join(', ');
  const lacking = new Set(open.flatMap(({ fields }) => fields).filter((field) => !reported.includes(field)));
  const reasons = [
    ...(lacking.size > 0 ? [`no node reports ${[...lacking].join(' or ')}`] : []),
    ...(open.some(isPolled) ? ['the states are polled'] : []),
  ];
  return `the ${open.length === 1 ? 'check' : 'checks'} ${names}, because ${reasons.join(', and ')}`;
}

/** These fields can stand in for another. */
const STAND_INS: Readonly<Record<string, string>> = { term: 'ballot', commit_number: 'applied_number' };

function whyRuleIsOff({ state, consensus }: Definition<unknown>, reported: readonly string[], rule: StateRule): string {
  if (rule.isOfRaft && !consensus) return 'the config has no "consensus"';
  // State from memory has its own reader of terms and votes.
  if (rule.isOfBallots) return '';
  if (rule.needsEachChange && !reportsEachChange(state)) return 'the states are polled';
  const mayStandIn = rule.name === READY.digest || rule.name === READY.oneLeader;
  const has = (field: string): boolean =>
    reported.includes(field) || (mayStandIn && reported.includes(STAND_INS[field]!));
  const lacking = reported.length === 0 ? [] : rule.fields.filter((field) => !has(field));
  return lacking.length === 0 ? '' : `no node reports ${lacking.join(' or ')}`;
}

/** Why no run can have a failure with this signature, or ''. A retest must not take such runs for the proof of a fix. */
export function whyUnchecked(definition: SystemDefinition, reported: readonly string[], signature: string): string {
  const { state, workload, properties = {}, logLines, failOnCrash, atEnd } = definition;
  const [property, site = ''] = signature.split(/ @ (.*)/s);
  if (properties[site] === false) return 'it is switched off under "properties"';
  if (state === undefined && Object.values<string>(READY).includes(site)) return 'the config has no "state"';
  if (property === 'INV-AT-END' && atEnd === undefined) return 'the config has no "atEnd"';
  if (property === 'INV-WORKLOAD' && workload === undefined) return 'the config has no "workload"';
  if (site === 'replicas differ' && !workload?.dump) return 'the workload has no "dump"';
  if (site.startsWith('fatal-line: '))
    return logLines?.fatal?.some(({ source }) => site === `fatal-line: ${source}`)
      ? ''
      : 'logLines.fatal lacks its pattern';
  if (property === 'INV-NO-EXCEPTION' && failOnCrash === 'none') return 'failOnCrash is "none"';
  const rule = STATE_RULES.find(({ name }) => name === site);
  return rule === undefined ? '' : whyRuleIsOff(definition, reported, rule);
}
