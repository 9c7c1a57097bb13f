import { MUTANT_FIRED } from '../../engine/marks.ts';
import type { FailedRun, Moment } from '../../engine/narrator.ts';
import type { PlantedBug } from '../../engine/planted-bug.ts';
import { isOfType } from '../../engine/recorded-events.ts';
import type { AlertRecord } from '../../plan/result.ts';
import type { TakenDecision } from '../../sim/decisions.ts';
import { RECORD, type TraceRecord } from '../../sim/trace.ts';
import { alertWords } from '../alert-words.ts';
import { secondsText } from '../explanation.ts';
import { decisionText } from '../story.ts';

const ALERT_MARK = 'alert:';

const ENDINGS: Readonly<Record<string, string>> = {
  stop: 'the process is stopped',
  crash: 'the process crashes',
  exit: 'the process exits',
  oom: 'the process is killed for lack of memory',
  'power-loss': 'the host loses power',
};

/** What any system shows: processes that end or start again, alerts, and the phases of firedrill's own checks. */
export function worldMoments({ plan, records, finding }: FailedRun, alerts: readonly AlertRecord[] = []): Moment[] {
  // A process that ends at the instant of a fault or a phase is already explained by it.
  const explained = new Set(
    records
      .filter((each) => each.kind === RECORD.fault || isOfType(each.event, 'phase', 'healing'))
      .map(({ atUs }) => atUs),
  );
  const alertWeight = finding.property.includes('ALERT') ? 7 : 2.5;
  const moments: Moment[] = [];
  for (const [place, record] of records.entries()) {
    const { kind, host, atUs, text, event } = record;
    if (event?.type === 'stop' && !explained.has(atUs)) {
      const { cause } = event;
      moments.push({ place, host, kind: 'event', text: ENDINGS[cause] ?? `the process ends (${cause})`, weight: 4 });
    } else if (kind === RECORD.mark && text.startsWith(ALERT_MARK)) {
      const id = text.slice(ALERT_MARK.length);
      const isNamed = Object.values(finding.args).some((value) => String(value).split(' ').includes(id));
      // A finding names an alert by its id, and `run` by its name.
      const name = isNamed ? id : alertWords(plan.system, alerts.find((alert) => alert.id === id)?.name ?? id);
      moments.push({ place, host, kind: 'alert', text: `alert ${name} fires`, weight: isNamed ? 10 : alertWeight });
    } else if (isOfType(event, 'phase', 'healing')) {
      const weight = event.type === 'phase' || finding.site.startsWith('not-converged') ? 6 : 1;
      moments.push({ place, host, kind: 'check', text: event.words, weight });
    }
  }
  return moments;
}

export function mutantActs({ kind, text, event }: TraceRecord): boolean {
  return kind === RECORD.mark ? text === MUTANT_FIRED : event?.type === 'mutant';
}

/** The last time that an injected bug made a difference before the failure. */
export function mutantMoments({ plan, records }: FailedRun, mutants: readonly PlantedBug[]): Moment[] {
  const bug = mutants.find(({ id }) => id === plan.mutant);
  const place = records.findLastIndex(mutantActs);
  const last = records[place];
  if (bug === undefined || last === undefined) return [];
  const firstUs = records.find(mutantActs)?.atUs ?? last.atUs;
  const before = firstUs === last.atUs ? '' : ` (it first did so at ${secondsText(firstUs)})`;
  const text = `the injected bug ${bug.id} acts: ${bug.what}${before}`;
  return [{ place, host: actingHost(last), kind: 'defect', text, weight: 20, cause: `the injected bug ${bug.id}` }];
}

/** The host whose handler set a mark that belongs to no host. */
function actingHost({ kind, host, b }: TraceRecord): number {
  return kind === RECORD.mark && host < 0 ? b - 1 : host;
}

/** In a shrunk plan few random decisions are left, and the failure needs each of them. */
export function decisionMoments(
  { plan, records, finding, nameOf }: FailedRun,
  taken: readonly TakenDecision[],
): Moment[] {
  // A crash point chooses the state of the disk, and its own step says which.
  const choosing = plan.faults.flatMap(({ label, params }) =>
    (params['state'] ?? 'random') === 'random' ? [] : label,
  );
  const before = taken.filter(
    ({ atUs, decision }) => atUs <= finding.atUs && !('label' in decision && choosing.includes(decision.label)),
  );
  return before.slice(-20).map(({ decision, atUs }) => {
    const host = decision.kind === 'packet' ? decision.from : decision.host;
    const text = `at random, ${decisionText(decision, nameOf).replace(`${nameOf(host)}: `, '')}`;
    const place = Math.max(
      0,
      records.findLastIndex((record) => record.atUs <= atUs),
    );
    return { place, host, kind: 'event', text, weight: before.length <= 4 ? 8 : 3 };
  });
}
