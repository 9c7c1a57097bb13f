import Table from 'cli-table3';
import { countText } from '../plan/count-text.ts';
import type { PlanDecision } from '../plan/decision.ts';
import type { FaultPlan, RunPlan } from '../plan/plan.ts';
import type { Finding } from '../plan/result.ts';
import type { Change, Counts, Ended, Neighbour } from '../plan/shrinking.ts';
import { durationText } from './duration.ts';
import type { Explanation } from './explanation.ts';
import { plainText } from './plain-text.ts';
import { row } from './screen/parts.ts';
import type { Screen } from './screen/screen.ts';
import { REASONS } from './screen/tested.ts';

/** Something that happened in the minimal run. */
export type StoryEvent =
  | {
      readonly kind: 'fault';
      readonly atUs: number;
      readonly label: string;
      readonly ends: boolean;
      readonly where: string;
    }
  | { readonly kind: 'decision'; readonly atUs: number; readonly decision: PlanDecision }
  | { readonly kind: 'process'; readonly atUs: number; readonly host: number; readonly text: string }
  | { readonly kind: 'mark'; readonly atUs: number; readonly host: number; readonly mark: string }
  | { readonly kind: 'step'; readonly atUs: number; readonly step: string; readonly on: string; readonly code: number };

export interface Story {
  readonly plan: RunPlan;
  readonly finding: Finding;
  readonly original: Counts;
  readonly minimal: Counts;
  readonly runs: number;
  readonly ended: Ended;
  readonly events: readonly StoryEvent[];
  readonly explanation: Explanation;
  readonly neighbours: readonly Neighbour[];
}

const ROWS: readonly (readonly [name: keyof Counts, text: string])[] = [
  ['faults', 'faults'],
  ['steps', 'operator steps'],
  ['decisions', 'random decisions'],
  ['operations', 'client operations'],
  ['clients', 'clients'],
  ['replicas', 'servers'],
  ['events', 'events'],
];

const PLAIN_NAMES: Partial<Record<keyof Counts, string>> = {
  faults: 'planned faults',
};

const PLAIN_ENDS = {
  runs: 'The limit of runs was reached, and a longer search may find a smaller run that fails.',
  time: 'Time ran out, and `shrink --for 10m` may find a smaller run that fails.',
  cancelled: 'The search was interrupted, and this is the smallest failing run so far.',
} as const;

/** What `shrink` says below the failure: what little would make it pass, and how small it became. */
export function storyEnding(
  story: Story,
  hostName: (host: number) => string,
): Pick<Screen, 'rows' | 'details' | 'verdict'> {
  const { original, minimal, runs, ended } = story;
  const neighbours = neighbourLines(story, hostName);
  const changed = ROWS.filter(([name]) => original[name] !== minimal[name]).slice(0, 2);
  const outcome = (names: typeof PLAIN_NAMES): string => {
    const changes = changed.map(([name, text]) => `${names[name] ?? text} from ${original[name]} to ${minimal[name]}`);
    return `${changes.length === 0 ? 'NOT SHRUNK: no smaller run was found' : `SHRUNK: ${changes.join(', ')}`}, and the run still fails`;
  };
  const note = [...(ended === 'done' ? [] : [PLAIN_ENDS[ended]]), ...neighbourLines(story, hostName, true)];
  return {
    rows: row('Note', [note.join(' ')], { rank: 'limit' }),
    details: [...neighbours.map(plainText), '', countsTable(story), `${countText(runs, 'run')}; ${endText(ended)}.`],
    verdict: { tone: 'doubtful', text: outcome({}), plain: outcome(PLAIN_NAMES) },
  };
}

function countsTable({ original, minimal }: Story): string {
  const table = new Table({
    head: ['up to the failure', 'original', 'smallest found'],
    colAligns: ['left', 'right', 'right'],
    style: { head: [], border: [], compact: true },
  });
  // Only some systems count operations or have an operator.
  const rows = ROWS.filter(([name]) => name === 'faults' || original[name] + minimal[name] > 0);
  for (const [name, text] of rows) table.push([text, original[name], minimal[name]]);
  return table.toString();
}

function endText(ended: Ended): string {
  switch (ended) {
    case 'done':
      return 'none of the smaller plans that were tried fails in the same way';
    case 'runs':
      return 'stopped at the limit of runs: a longer search may find a smaller plan';
    case 'time':
      return 'stopped at the limit of time: a longer search may find a smaller plan, as with --for 10m';
    case 'cancelled':
      return 'interrupted: this is the best plan so far';
  }
}

const PACKET_TEXT = { loss: 'is lost', duplicate: 'comes twice', corrupt: 'is damaged on the way' } as const;

export function decisionText(decision: PlanDecision, hostName: (host: number) => string): string {
  switch (decision.kind) {
    case 'packet': {
      const { what, from, to, message, delayUs, attempt } = decision;
      const fate = what === 'reorder' ? `comes ${durationText(delayUs)} late` : PACKET_TEXT[what];
      const again = attempt > 0 ? ` (sent for the ${ordinal(attempt + 1)} time)` : '';
      return `${message} from ${hostName(from)} to ${hostName(to)} ${fate}${again}`;
    }
    case 'rarity':
      return `${hostName(decision.host)}: the rare but legal event ${decision.name} happens`;
    case 'sector': {
      const { host, file, sector, fate, cause } = decision;
      const why = cause === 'power-loss' ? 'the power loss' : 'the failed fsync';
      return `${hostName(host)}: sector ${sector} of ${file}, not synced, is ${fate} at ${why}`;
    }
    case 'directory':
      if (decision.file !== undefined)
        return `${hostName(decision.host)}: ${decision.file} is ${decision.kept} bytes longer without a sync`;
      return `${hostName(decision.host)}: ${decision.kept} directory operations survive without a sync`;
  }
}

/** Only a run that passed is said to pass. A minimal plan often does too little for that, which is said, too. */
function neighbourLines(
  { plan, neighbours, minimal, events }: Story,
  hostName: (host: number) => string,
  isPlain = false,
): string[] {
  const sentence = ({ change, passes, inconclusive, instead }: Neighbour): string => {
    const changed = changeText(plan, change, events, hostName);
    const start = `${changed.charAt(0).toUpperCase()}${changed.slice(1)}`;
    if (passes) return `${start} it passes.`;
    if (inconclusive !== '' && isPlain)
      return `${start} nothing fails, but that run ${REASONS[inconclusive] ?? 'has no verdict'}.`;
    if (inconclusive !== '') return `${start} nothing fails, but that run is inconclusive (${inconclusive}).`;
    return `${start} it fails in another way, by ${instead}.`;
  };
  const differing = neighbours.filter(
    ({ passes, inconclusive, instead }) => passes || inconclusive !== '' || instead !== '',
  );
  const others = differing.filter(({ change }) => change.kind !== 'without-bug');
  const nearest =
    others.find(({ passes }) => passes) ?? others.find(({ inconclusive }) => inconclusive !== '') ?? others[0];
  const ofBug = differing.filter(({ change }) => change.kind === 'without-bug').map(sentence);
  if (nearest !== undefined) return [sentence(nearest), ...ofBug];
  if (minimal.faults + minimal.steps + minimal.decisions === 0)
    return [isPlain ? 'The failure needs none of the planned faults.' : 'It fails without any fault.', ...ofBug];
  if (neighbours.length === 0)
    return [`The budget ended before single changes to this ${isPlain ? 'run' : 'plan'} could be tried.`];
  return ['It still fails in the same way after each single change that was tried.', ...ofBug];
}

function changeText(
  plan: RunPlan,
  change: Change,
  events: readonly StoryEvent[],
  hostName: (host: number) => string,
): string {
  switch (change.kind) {
    case 'without-fault':
      return `without ${faultName(plan, change.fault, events)}`;
    case 'shorter-fault':
      return `with ${faultName(plan, change.fault, events)} for ${durationText(change.durationUs)} instead of ${durationText(change.fault.durationUs)}`;
    case 'without-decision': {
      const decision = plan.decisions?.[change.index];
      return decision === undefined ? 'without one decision' : `if not "${decisionText(decision, hostName)}"`;
    }
    case 'without-step':
      return `without the step ${change.step}`;
    case 'without-bug':
      return `without the mutant ${change.mutant}`;
  }
}

/** Such as `the second disk.fsync-error at 3.2 s`. */
function faultName(plan: RunPlan, fault: FaultPlan, events: readonly StoryEvent[]): string {
  const same = plan.faults.filter(({ kind }) => kind === fault.kind);
  const began = events.find((event) => event.kind === 'fault' && event.label === fault.label && !event.ends);
  const which = same.length === 1 ? '' : `${ordinal(same.findIndex(({ label }) => label === fault.label) + 1)} `;
  return `the ${which}${fault.kind}${began === undefined ? '' : ` at ${durationText(began.atUs)}`}`;
}

function ordinal(number: number): string {
  const words = ['first', 'second', 'third', 'fourth', 'fifth'];
  return words[number - 1] ?? `${number}th`;
}
