import { readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../plan/attempt.ts';
import { removeFile, sameFile } from '../../plan/input/write-file.ts';

const REPORTS = ['report.json', 'junit.xml', 'summary.md', 'annotations.txt', 'report.html', 'lcov.info'];
export const GATE_FOLDER = 'reports/gate';

const hasText = (path: string, text: string): boolean =>
  attempt(() => readFileSync(path, 'utf8').includes(text), false);

/**
 * Removes what an earlier gate wrote to this folder, so that a deploy cannot cite it when the present gate does not get to
 * its end. An attestation that is also the one to compare with is renamed instead. Returns where `baseline` is afterwards.
 */
export function withdrawAttestation(folder: string, baseline: string | null): string | null {
  const path = join(folder, 'attestation.json');
  const isAttested = hasText(path, '"firedrill-attestation"');
  // A gate that was ended while it wrote its reports has left no attestation. Any other folder may have the user's files.
  if (isAttested || sameFile(folder, GATE_FOLDER) || hasText(join(folder, 'junit.xml'), '<testsuites name="firedrill"'))
    for (const name of REPORTS) removeFile(join(folder, name));
  if (!isAttested) return baseline;
  if (baseline === null || !sameFile(path, baseline)) {
    removeFile(path);
    return baseline;
  }
  const previous = join(folder, 'attestation.previous.json');
  // The gate reports a folder that cannot be written before it runs anything.
  return attempt(() => {
    renameSync(path, previous);
    return previous;
  }, baseline);
}
