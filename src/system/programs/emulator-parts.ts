/** Finds QEMU and a kernel for the emulated tracer. firedrill ships neither. */
import { globSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { UserError } from '../../plan/user-error.ts';
import { releaseOf } from '../../programs/linux/emulator/kernel.ts';
import { findBinary, type Wanted } from '../../programs/toolchain/binaries.ts';

const QEMU: Wanted = {
  title: 'QEMU',
  names: ['qemu-system-x86_64'],
  variable: 'FIREDRILL_QEMU',
  packages: { apt: '--no-install-recommends qemu-system-x86', dnf: 'qemu-system-x86-core' },
};
const VARIABLE = 'FIREDRILL_KERNEL';
/** Below the user's home. */
const OWN_FOLDER = '.local/share/firedrill/kernel';

/** Unpacking the package, and not installing it, leaves alone how the user's machine boots. */
function kernelCommand(): string {
  const newest = `apt-cache depends linux-image-cloud-amd64:amd64 | awk '/Depends/ { print $2; exit }'`;
  return [
    ...(process.arch === 'x64' ? [] : ['sudo dpkg --add-architecture amd64', 'sudo apt-get update']),
    `mkdir -p ~/${OWN_FOLDER}`,
    `(cd ~/${OWN_FOLDER} && apt-get download $(${newest}) && dpkg -x linux-image-*.deb . && rm linux-image-*.deb)`,
  ].join(' && ');
}

/** The newest kernel in the `boot` of a folder. */
function kernelIn(folder: string, pattern = 'vmlinuz-*'): string | undefined {
  return globSync(`boot/${pattern}`, { cwd: folder })
    .sort((left, right) => right.localeCompare(left, 'en', { numeric: true }))
    .map((path) => resolve(folder, path))
    .find((path) => releaseOf(path) !== undefined);
}

function findKernel(): string {
  const given = process.env[VARIABLE] || undefined;
  const install = `on Debian, this downloads a kernel without installing it:\n    ${kernelCommand()}`;
  if (given === undefined) {
    const found = kernelIn(join(homedir(), OWN_FOLDER)) ?? kernelIn('/', 'vmlinuz-*-amd64');
    if (found !== undefined) return found;
    throw new UserError(
      `there is no Linux kernel for x86-64 in ~/${OWN_FOLDER}/boot or /boot`,
      `set ${VARIABLE} to a kernel; ${install}`,
    );
  }
  const found = statSync(given, { throwIfNoEntry: false })?.isDirectory() ? kernelIn(given) : resolve(given);
  if (found !== undefined && releaseOf(found) !== undefined) return found;
  throw new UserError(
    `${VARIABLE} names ${given}, which is no readable Linux kernel for x86-64`,
    `name a vmlinuz file, or the folder of an unpacked kernel package; or leave it unset, and ${install}`,
  );
}

/** One error names all that is missing. */
export function findEmulator(): { qemu: string; kernel: string } {
  const errors: UserError[] = [];
  const [qemu = '', kernel = ''] = [() => findBinary(QEMU), findKernel].map((find) => {
    try {
      return find();
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      return void errors.push(error);
    }
  });
  if (errors.length === 0) return { qemu, kernel };
  throw new UserError(
    errors.map(({ problem }) => problem).join(', and '),
    errors.map(({ remedy }) => remedy).join('.\n  Also '),
  );
}
