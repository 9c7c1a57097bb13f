import { builtBy } from '../../campaign/storage/bundles/built-by.ts';
import { beginsAsDatabase } from '../../campaign/storage/database/open.ts';
import { bundleModel, hasLinuxPrograms, keptModel } from '../../commands/report/bundle.ts';
import { campaignModel } from '../../commands/report/campaign.ts';
import type { ReportContext } from '../../commands/report/context.ts';
import { modelOfRuns } from '../../commands/report/of-runs.ts';
import { readMutants, readReportSource } from '../../commands/report/read.ts';
import { recordedModel } from '../../commands/report/recorded.ts';
import { attempt } from '../../plan/attempt.ts';
import { maskedData } from '../../plan/secrets/masking.ts';
import { UserError } from '../../plan/user-error.ts';
import type { ReportModel } from '../../report/model.ts';
import { SavedRun } from '../../report/recording/load.ts';
import type { ReportOptions } from './options.ts';

/** Reads what is to be reported, whatever it is. */
export async function reportModel(
  options: ReportOptions,
  context: ReportContext | SavedRun,
  otherBuild?: string,
): Promise<ReportModel> {
  const { what, campaign, sinceMs, rerun = false } = options;
  const mutants = options.mutants === null ? [] : readMutants(options.mutants);
  const ofDatabase = campaign !== null ? '--campaign' : sinceMs !== undefined && '--since';
  if (ofDatabase && context instanceof SavedRun) refuseOption(what, ofDatabase);
  if (context instanceof SavedRun) return recordedModel(context, what, mutants, otherBuild);
  if (isDatabase(what)) return campaignModel({ db: what, campaign, mutants, rerun, sinceMs }, context);
  const source = readReportSource(what);
  if (ofDatabase) refuseOption(what, ofDatabase);
  switch (source.kind) {
    case 'report':
      return maskedData(source.model);
    case 'run':
      return modelOfRuns(
        source.runs,
        { title: `runs of ${what}`, source: what, mutants, drills: source.drills },
        // The document does not say which build of the user's code has run.
        {
          ...context,
          origin: (from) => ({ ...context.origin(from), firedrill: builtBy(context.engine.versions, '') }),
        },
      );
    case 'bundle': {
      const showsTrace = ['html', 'json'].includes(options.format);
      // Only Linux programs have recordings, so the trace of any other system needs a run.
      const wantsRun = rerun || (showsTrace && !hasLinuxPrograms(what));
      const kept = wantsRun ? undefined : await keptModel(what, context, mutants, showsTrace);
      return kept ?? bundleModel(what, context, mutants, rerun);
    }
  }
}

function refuseOption(what: string, option: string): never {
  throw new UserError(`${what} is not a database`, `leave out ${option}`);
}

/** A file that cannot be read is reported by whoever reads it next. */
export const isDatabase = (path: string): boolean => attempt(() => beginsAsDatabase(path), false);
