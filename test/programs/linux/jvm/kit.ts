import { execFileSync } from 'node:child_process';
import { existsSync, globSync, readFileSync, realpathSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { beforeAll, beforeEach } from 'vitest';
import { isInstalled, skipBecause } from '../../../support/programs.ts';
import { sweep } from '../../../support/sweep.ts';
import { FIXTURES } from '../code/kit.ts';
import { compiled, needs } from '../kit.ts';

export interface Jdk {
  readonly release: number;
  readonly home: string;
}

const READ_RELEASES = [17, 21, 25];

/** One for each release that firedrill reads: that of the PATH, those of the system, and those that FIREDRILL_JDKS lists. */
function installedJdks(): Jdk[] {
  const ofPath = (process.env['PATH'] ?? '').split(delimiter).map((folder) => join(folder, 'javac'));
  const named = (process.env['FIREDRILL_JDKS'] ?? '').split(delimiter).map((home) => join(home, 'bin/javac'));
  const jdks = [...ofPath, ...globSync('/usr/lib/jvm/*/bin/javac'), ...named].filter(existsSync).flatMap((javac) => {
    const home = join(realpathSync(javac), '../..');
    const text = existsSync(join(home, 'release')) ? readFileSync(join(home, 'release'), 'utf8') : '';
    return { release: Number(/^JAVA_VERSION="(\d+)/m.exec(text)?.[1]), home };
  });
  return READ_RELEASES.flatMap((release) => jdks.find((jdk) => jdk.release === release) ?? []);
}

const INSTALLED = isInstalled('javac') ? installedJdks() : [];

/** The oldest, or all of them in a whole sweep. Without any, there is one whose tests are skipped. */
export const JDKS: readonly Jdk[] =
  INSTALLED.length === 0 ? [{ release: 17, home: '' }] : INSTALLED.slice(0, sweep(1, INSTALLED.length));

export const toolOf = ({ home }: Jdk, name = 'java'): string => join(home, 'bin', name);

/** A folder whose `classes` are compiled from these files of fixtures/linux/java. The tests are skipped without a JDK. */
export function javaFolder(...sources: string[]): string {
  const folder = compiled({});
  if (!needs('javac')) return folder;
  if (INSTALLED.length === 0) beforeEach(() => skipBecause(`no JDK ${READ_RELEASES.join(' or ')} is installed`));
  else {
    const words = ['-J-XX:TieredStopAtLevel=1', '-J-XX:+UseSerialGC', '-g', '-d', join(folder, 'classes'), ...sources];
    const cwd = join(FIXTURES, 'java');
    beforeAll(() => void execFileSync(toolOf(JDKS[0]!, 'javac'), words, { cwd }), 120_000);
  }
  return folder;
}
