import { dirname, join } from 'node:path';
import { addedSystemOf } from '../../../engine/systems/known.ts';
import { attempt } from '../../../plan/attempt.ts';
import { bundleExpectedForm } from '../../../plan/document-form.ts';
import { noteWriter } from '../../../plan/former-names/wanted.ts';
import { pathOf } from '../../../plan/input/diagnostics.ts';
import { isRecord, parseJson } from '../../../plan/input/json.ts';
import { readText } from '../../../plan/input/text.ts';
import {
  makeFolder,
  OTHER_REPORTS,
  orCannotWrite,
  refuseOddPlace,
  writePublished,
  writeWhole,
} from '../../../plan/input/write-file.ts';
import { upgraded } from '../../../plan/older-files/documents.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import { declarePublished, learnFrom } from '../../../plan/publishing/data.ts';
import { wholeOf } from '../../../plan/publishing/private.ts';
import { planText } from '../../../plan/read.ts';
import type { RunResult } from '../../../plan/result.ts';
import { isUserError, UserError } from '../../../plan/user-error.ts';
import { planAt, unknownNames } from '../../../scenarios/selection/plan-files.ts';
import { projectOfBundle, variablesChange } from '../../project.ts';
import {
  BUNDLE_VERSION,
  type BundleContent,
  bundleContent,
  bundlePath,
  bundleText,
  checksumOf,
} from '../bundle-form.ts';
import { fillPack, packFolderOf } from '../pack/pack.ts';
import { builtBy } from './built-by.ts';
import { keepRecording, recordingPath, recordingPlace } from './recording-file.ts';
import type { Versions } from './versions.ts';

// biome-ignore lint/performance/noBarrelFile: commands take everything about bundles from this file.
export {
  type BundleContent,
  bundlePath,
  bundleText,
} from '../bundle-form.ts';

import { hash } from 'node:crypto';
import { writeIfRoom } from '../spare-room.ts';

/** What a bundle says of a run. */
export function bundleOf(result: RunResult, versions: Versions): BundleContent {
  const own = addedSystemOf(result.plan);
  const content = bundleContent(result, builtBy(versions, result.plan), versions.node, own);
  return own ? { ...content, project: projectOfBundle() } : content;
}

/** Refuses a place at which something stands that is no ordinary file: a bundle is put in the place of what is there. */
export function checkBundlePlace(path: string): void {
  refuseOddPlace(path, 'the bundle', 'name a new file, or a file that may be replaced');
}

/** Writes a bundle, its recording and its pack, each file whole or not at all. Throws a `UserError` that names the path when the folder cannot take it. */
export function writeBundle(path: string, content: BundleContent, recording?: Uint8Array): void {
  checkBundlePlace(path);
  writeForUser(path, 'bundle', () => writePublished(path, bundleText(content)));
  const write = (): void => keepRecording(path, content.expected, recording);
  const spare = recording && { path: recordingPlace(path), bytes: recording.length, write };
  writeForUser(recordingPath(path), 'recording', spare ? () => writeIfRoom('recording', [spare]) : write);
  const files = content.files && addedSystemOf(content.plan)?.realFiles;
  if (files) writeForUser(packFolderOf(path), 'pack', () => fillPack(packFolderOf(path), files));
}

/** Writes the bundle of a run, by default at its usual place among the reports, and returns its path. */
export function saveBundle(
  reports: string,
  result: RunResult,
  versions: Versions,
  path = bundlePath(reports, result),
): string {
  writeBundle(path, bundleOf(result, versions));
  return path;
}

export function writeRecording(bundle: string, { expected }: BundleContent, recording: Uint8Array | undefined): void {
  writeForUser(recordingPath(bundle), 'recording', () => keepRecording(bundle, expected, recording));
}

function writeForUser(path: string, what: string, write: () => void): void {
  orCannotWrite(`the ${what} ${path}`, `${OTHER_REPORTS}, and run the same command again`, () => {
    makeFolder(dirname(path));
    write();
  });
}

/**
 * Writes the plan of a run that has no hash to compare, for `firedrill run --plan`, and returns its path. Throws a
 * `UserError` that names the path when the folder cannot take it. The file is named after `json`.
 */
export function savePlan(reports: string, plan: RunPlan, json = JSON.stringify(plan)): string {
  const digits = hash('sha256', json).slice(0, 8);
  const path = join(reports, 'runs', `${plan.scenario}-${plan.variant}-${plan.seed}-${digits}.plan.json`);
  writeForUser(path, 'plan', () => writeWhole(path, planText(plan)));
  return path;
}

/** Reads a bundle. Throws errors of the user for another version, a changed value or a plan that cannot be used. */
export function readBundle(path: string): BundleContent {
  const { content, located } = readIntact(path);
  const bundle = content as unknown as BundleContent;
  try {
    return { ...bundle, plan: planAt(content['plan'], located, ['plan'], unknownNames) };
  } catch (error) {
    const change = variablesChange(bundle.project);
    if (change === undefined || !isUserError(error)) throw error;
    throw new UserError(
      `${path} does not fit the present system: ${change}`,
      'run the command with the same variables',
    );
  }
}

/** The same without a look at its plan, for which the plan's system must be known. */
export function readIntact(path: string): {
  content: Record<string, unknown>;
  located: ReturnType<typeof parseJson>['located'];
} {
  const { value, located } = parseJson(readText(path, 'bundle'), path);
  const wrong = (at: string, problem: string, remedy: string) => located.error([{ path: pathOf(at), problem, remedy }]);
  const { checksum, ...content } = isRecord(value) ? value : {};
  const alone = 'save the plan alone and use firedrill run --plan FILE';
  if (checksum === undefined && 'faults' in content)
    throw wrong(
      '',
      'this is a plan, and not a bundle',
      'use firedrill run --plan FILE, which writes a bundle if it fails',
    );
  if (content['version'] !== BUNDLE_VERSION) {
    const problem = `this is not a bundle of version ${BUNDLE_VERSION} (version: ${JSON.stringify(content['version']) ?? 'none'})`;
    throw wrong('', problem, 'name a file that `firedrill run` wrote, or replay it with the firedrill that wrote it');
  }
  if (checksum !== checksumOf(content)) {
    const problem =
      'the checksum does not match: a value or the order of keys was changed after the bundle was written';
    throw wrong('checksum', problem, `fetch the bundle again; to run a changed plan, ${alone}`);
  }
  const expected = bundleExpectedForm(content['expected']);
  if (expected !== null) {
    throw wrong(
      `expected.${expected.path}`,
      expected.problem,
      `name a bundle that firedrill wrote; to run its plan, ${alone}`,
    );
  }
  noteWriter(content['firedrill']);
  return { content: upgraded(withText(content, checksum)), located };
}

function withText(content: Record<string, unknown>, checksum: string): Record<string, unknown> {
  if (content['isTextWithheld'] !== true) return content;
  const whole = attempt(() => JSON.parse(wholeOf(checksum)!), undefined);
  if (whole === undefined) declarePublished(content);
  else learnFrom(whole);
  return whole ?? content;
}
