import type { CommandRecord } from '../../plan/result.ts';
import { masked } from '../../plan/secrets/masking.ts';
import type { Incident } from '../../report/incident-model.ts';
import type { ReportIncident, ReportRun } from '../../report/model.ts';

/** A gate may make hundreds of runs of each of hundreds of scenarios, and its page has 3 MB. */
const [RUNS_MAX, OUTPUT_MAX] = [3, 4_000];

/** Secrets are masked first, because a part of one would not be recognised. */
function shortened(printed: string): string {
  const text = masked(printed);
  if (text.length <= OUTPUT_MAX) return text;
  const gap = `\n[${text.length - OUTPUT_MAX} characters are left out here; run --json has them]\n`;
  return text.slice(0, OUTPUT_MAX / 2) + gap + text.slice(-OUTPUT_MAX / 2);
}

const worseFirst = (one: ReportRun, other: ReportRun): number =>
  Number(one.expected) - Number(other.expected) || other.alertToRecoveryUs - one.alertToRecoveryUs;

/** Keeps a few runs of each variant of a scenario: those that did not end as expected, and then the slowest recoveries. */
export class IncidentSums {
  private readonly kept = new Map<string, ReportIncident[]>();

  add(run: ReportRun, incident: Incident, whole: readonly CommandRecord[]): void {
    const key = [run.system, run.scenario, run.variant, run.profile].join(' ');
    const others = this.kept.get(key) ?? [];
    if (others.length === RUNS_MAX && worseFirst(run, others.at(-1)!.run) >= 0) return;
    const commands = whole.map((each) => ({ ...each, stdout: shortened(each.stdout), stderr: shortened(each.stderr) }));
    const all = [...others, { ...incident, run, commands }].sort((one, other) => worseFirst(one.run, other.run));
    this.kept.set(key, all.slice(0, RUNS_MAX));
  }

  get all(): ReportIncident[] {
    return [...this.kept.values()].flat();
  }
}
