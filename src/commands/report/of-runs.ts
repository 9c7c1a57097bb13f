import { dirname, join } from 'node:path';
import { commandFor } from '../../campaign/target-words.ts';
import type { Drill } from '../../plan/drilled.ts';
import { makeFolder, writeWhole } from '../../plan/input/write-file.ts';
import { isUserError, systemReason } from '../../plan/user-error.ts';
import type { DrillView } from '../../report/drill-model.ts';
import { drillView } from '../../report/drill-view.ts';
import type { ReportDetail, ReportModel, ReportRun } from '../../report/model.ts';
import type { RunReport } from '../../report/run-report.ts';
import type { Engine } from '../runner/engine.ts';
import { ReportAssembly } from './assemble.ts';
import { type ReportContext, reportContext } from './context.ts';
import { htmlReport } from './html.ts';
import { runOfDocument } from './run.ts';

type Parts = Pick<ReportModel, 'title'> &
  Partial<Pick<ReportModel, 'mutants'>> & {
    readonly source: string;
    readonly drills?: readonly Drill[] | undefined;
    /** By the place of each run: the number of its failure among those of the command, and its detail if it was explained. */
    readonly failures?: ReadonlyMap<number, { readonly number: number; readonly detail?: Detail | undefined }>;
  };

type Detail = Omit<ReportDetail, 'run'>;

export const viewOf = (drill: Drill): DrillView => drillView(drill, (bundle) => commandFor('replay', bundle));

/** The report of the runs of a JSON document of `run` or `drill`. */
export async function modelOfRuns(
  runs: readonly RunReport[],
  parts: Parts,
  context: ReportContext,
): Promise<ReportModel> {
  const assembly = new ReportAssembly(context);
  const details = new Map<ReportRun, Detail>();
  for (const [place, run] of runs.entries()) {
    const row = runOfDocument(run);
    const { number, detail } = parts.failures?.get(place) ?? {};
    if (detail !== undefined) details.set(row, detail);
    assembly.add(row, run.finding, number);
    if (run.incident) assembly.incidents.add(row, run.incident, run.commands ?? []);
  }
  const model = await assembly.model({ kind: 'run', ...parts }, async (run) =>
    details.has(run) ? { run, ...details.get(run)! } : null,
  );
  return parts.drills === undefined ? model : { ...model, drills: parts.drills.map(viewOf) };
}

/**
 * Writes the HTML report of a command's own runs, and returns the line that says where it is. A report that cannot be
 * written changes no verdict, so that line then gives the reason.
 */
export async function writeOwnReport(
  runs: readonly RunReport[],
  parts: Parts & { readonly name: string; readonly path?: string | undefined },
  engine: Engine,
  reports: string,
): Promise<string> {
  if (engine.pages === undefined) return 'No HTML report was written.';
  const { path = join(reports, `${parts.name}.html`) } = parts;
  try {
    const page = htmlReport(await modelOfRuns(runs, parts, await reportContext(engine, await engine.pages(), reports)));
    makeFolder(dirname(path));
    writeWhole(path, page);
    return `HTML report: ${path}`;
  } catch (error) {
    if (isUserError(error)) return `No HTML report was written: ${error.message}`;
    if (!(error instanceof Error && 'syscall' in error)) throw error;
    return `No HTML report was written to ${path}: ${systemReason(error)}`;
  }
}
