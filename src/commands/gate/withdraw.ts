import { readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { sameFile } from '../../plan/input/write-file.ts';

const REPORTS = ['report.json', 'junit.xml', 'summary.md', 'annotations.txt', 'report.html'];

/**
 * Removes what an earlier gate wrote to this folder, so that a deploy cannot cite it when the present gate does not get to
 * its end. An attestation that is also the one to compare with is renamed instead.
 */
export function withdrawAttestation(folder: string, accepted: string | null): void {
  const path = join(folder, 'attestation.json');
  try {
    if (!readFileSync(path, 'utf8').includes('"firedrill-attestation"')) return;
    if (accepted !== null && sameFile(path, accepted)) renameSync(path, join(folder, 'attestation.previous.json'));
    else rmSync(path);
    for (const name of REPORTS) rmSync(join(folder, name), { force: true });
  } catch {
    // There is none, or the folder cannot be written, which the gate reports before it runs anything.
  }
}
