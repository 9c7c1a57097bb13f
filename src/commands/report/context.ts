import { ownCommit } from '../../campaign/commit.ts';
import { firedrill, type Project, projectOf, storedVariables } from '../../campaign/project.ts';
import { builtBy } from '../../campaign/storage/bundles/built-by.ts';
import { targetWords } from '../../campaign/target-words.ts';
import { addedSystems } from '../../cluster/registry/registry.ts';
import { type Naming, settingWords } from '../../plan/chosen-values.ts';
import { type LiteralFinding, STANDINGS } from '../../plan/classified.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { ALL_CLASSES } from '../../report/class-sums.ts';
import { classText, judgedText } from '../../report/class-words.ts';
import type { ReportOrigin, ReportRun, ReportScenario, RunbookFinding } from '../../report/model.ts';
import { timingOf } from '../../report/report-sums.ts';
import type { ScenarioPages } from '../../report/scenarios/pages.ts';
import type { ScenarioEntry, ScenarioSource } from '../../scenarios/selection/scenario-source.ts';
import type { Engine } from '../runner/engine.ts';

/** What every report needs beside its runs. */
export interface ReportContext {
  readonly engine: Engine;
  readonly source: ScenarioSource;
  readonly entries: ReadonlyMap<string, ScenarioEntry>;
  readonly pages: ScenarioPages;
  /** Folder of the bundles. */
  readonly reports: string;
  /** How a printed command begins. */
  readonly firedrill: string;
  readonly origin: (source: string) => ReportOrigin;
}

/** The part of it with which runs are put together. A recording has that without the system. */
export interface AssemblyContext extends Pick<ReportContext, 'entries' | 'firedrill' | 'origin'> {
  readonly source: Pick<ScenarioSource, 'plan'>;
  readonly pages: Pick<ScenarioPages, 'page'>;
}

export async function reportContext(engine: Engine, pages: ScenarioPages, reports: string): Promise<ReportContext> {
  const source = await engine.source();
  const { commit, dirty } = addedSystems().length > 0 ? projectOf() : ownCommit();
  return {
    engine,
    source,
    entries: new Map(source.list().map((entry) => [entry.id, entry])),
    pages,
    reports,
    firedrill: firedrill(),
    origin: (from) => ({ ...engine.versions, firedrill: builtBy(engine.versions), commit, dirty, source: from }),
  };
}

/** The context of stored runs, whose commit and variables need not be those of the command that reports them. */
export function withProject(context: ReportContext, project: Project | undefined): ReportContext {
  const { commit, dirty } = project ?? ownCommit();
  return {
    ...context,
    firedrill: firedrill(storedVariables(project)),
    origin: (source) => ({ ...context.origin(source), commit, dirty }),
  };
}

/** The property by which a variant of a scenario is expected to fail; '' where it must pass or is not known. */
export function declaredProperty(
  { entries, source }: AssemblyContext,
  run: Pick<ReportRun, 'scenario' | 'variant'>,
): string {
  if (run.variant !== 'literal' || entries.get(run.scenario)?.variants.includes('literal') !== true) return '';
  return source.plan(run.scenario, 'literal', 1).expectedFailure?.property ?? '';
}

/** Gathers, run by run, what the pages of the scenarios show beside their texts. */
export class ScenarioSums {
  /** The classes that came with the runs. Other scenarios have those that are stored with them. */
  readonly classes = new Map<string, LiteralFinding>();
  private readonly recoveriesUs = new Map<string, number[]>();
  private readonly literal = new Map<string, { runs: number; failed: number }>();

  /** `asDeclared`: the run failed by the property that its variant declares. */
  add({ scenario, variant, alertToRecoveryUs }: ReportRun, asDeclared: boolean): void {
    if (variant === 'safe') {
      const list = this.recoveriesUs.get(scenario);
      if (list === undefined) this.recoveriesUs.set(scenario, [alertToRecoveryUs]);
      else list.push(alertToRecoveryUs);
    } else if (variant === 'literal') {
      const sums = this.literal.get(scenario) ?? { runs: 0, failed: 0 };
      this.literal.set(scenario, { runs: sums.runs + 1, failed: sums.failed + (asDeclared ? 1 : 0) });
    }
  }

  /** Of each scenario that took part and has a file, by id. */
  scenarios({ pages, entries }: AssemblyContext): ReportScenario[] {
    return this.ids().flatMap((id) => {
      const page = pages.page(id);
      const mttrUs = entries.get(id)?.mttrUs ?? 0;
      if (page === null) return [];
      return [{ page, mttrUs, recovery: timingOf(this.recoveriesUs.get(id) ?? [], mttrUs) }];
    });
  }

  findings({ pages }: AssemblyContext): RunbookFinding[] {
    const rows = this.ids().flatMap((id): RunbookFinding[] => {
      const page = pages.page(id);
      if (page?.wrong == null) return [];
      const { property, meaning, title } = page.wrong;
      const { source } = page;
      const place = source === null ? '' : `${source.document}, ${source.section}`;
      const { runs, failed } = this.literal.get(id) ?? { runs: 0, failed: 0 };
      const found = this.classes.get(id);
      const known = found === undefined ? page.wrong : { ...found, shown: classText(found), judged: judgedText(found) };
      const { class: kind, shown = '', standing, judged = '' } = known;
      const classed = {
        instruction: page.wrong.instruction ?? id,
        ...(kind !== undefined && { class: kind, shown }),
        ...(standing !== undefined && { standing, judged }),
      };
      return [{ scenario: id, title, source: place, property, meaning, runs, failed, ...classed }];
    });
    const rank = (row: RunbookFinding): number =>
      ALL_CLASSES.findIndex((each) => each === (row.class ?? 'unclassified'));
    const weight = (row: RunbookFinding): number => STANDINGS.findIndex((each) => each === (row.standing ?? 'what-if'));
    return rows.sort((one, other) => weight(one) - weight(other) || rank(one) - rank(other));
  }

  private ids(): string[] {
    return [...new Set([...this.recoveriesUs.keys(), ...this.literal.keys()])].sort();
  }
}

/** The line that makes a run of a scenario again; one of the user's own among `entries` goes by its path. */
export function againOf(
  { scenario, variant, profile, seed, cluster }: Pick<RunPlan, 'scenario' | 'variant' | 'profile' | 'seed'> & Naming,
  entries?: ReportContext['entries'],
  command = firedrill(),
): string {
  const named = variant === 'swarm' ? '' : ` --variant ${variant}`;
  const other = profile === 'intended' ? '' : ` --profile ${profile}`;
  // A seed of the search has only one cluster.
  const values = variant === 'swarm' ? '' : settingWords(cluster?.chosen);
  return `${command} run ${targetWords(entries?.get(scenario)?.file ?? scenario)}${named}${other}${values} --seed ${seed}`;
}
