import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { RunPlanFunction } from '../../campaign/workers/worker-protocol.ts';
import type { Engine } from '../../engine/engine.ts';
import { orCannotWrite } from '../../plan/input/write-file.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { hasSecrets, masked } from '../../plan/secrets/masking.ts';
import { UserError } from '../../plan/user-error.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { Us } from '../../sim/time.ts';

export interface Exported {
  readonly folder: string;
  readonly atUs: Us;
  readonly files: number;
  /** The files with a sector that cannot be read, which are left out. */
  readonly unreadable: readonly string[];
  /** The files in which a secret was found. A mask would break their checksums, so they are written as they are. */
  readonly withSecrets: readonly string[];
}

/** Looking into a run must not overwrite anything. */
export function requireNewPlace(option: string, path: string, what: 'file' | 'folder'): void {
  const problem = path === '' ? `no ${what} is named` : 'this exists already';
  if (path === '' || existsSync(path)) throw new UserError(`${option} ${path}: ${problem}`, `name a new ${what}`);
}

function writeDisks(machines: readonly Machine[], folder: string, atUs: Us): Exported {
  const unreadable: string[] = [];
  const withSecrets: string[] = [];
  let files = 0;
  mkdirSync(folder, { recursive: true });
  for (const { name: host, disk } of machines) {
    // A name that begins with # is that of a deleted file which is still open.
    for (const name of disk.files().filter((each) => !each.startsWith('#'))) {
      const path = join(folder, host, join('/', name));
      const bytes = disk.peekCached(name, 0, disk.fileSizeBytes(name));
      mkdirSync(name.endsWith('/') ? path : dirname(path), { recursive: true });
      if (bytes === null) unreadable.push(path);
      else if (!name.endsWith('/')) {
        writeFileSync(path, bytes);
        const text = hasSecrets() ? Buffer.from(bytes).toString('latin1') : '';
        if (masked(text) !== text) withSecrets.push(path);
        files++;
      }
    }
  }
  if (withSecrets.length > 0) writeFileSync(join(folder, '.gitignore'), '*\n');
  return { folder, atUs, files, unreadable, withSecrets };
}

function write({ world }: Engine, folder: string, node: number | null, atUs: Us): Exported {
  const machines = world.machines.filter(({ id }) => node === null || id === node);
  return orCannotWrite(`to ${folder}`, 'name another folder for --export', () => writeDisks(machines, folder, atUs));
}

/** Writes the files of one host or of all as programs would read them now. The run cannot go on afterwards. */
export function exportNow(engine: Engine, folder: string, node: number | null, atUs: Us): Exported {
  // What a program has stored through a mapping reaches the disk's cache when it ends.
  for (const machine of engine.world.machines) machine.stop('oom-kill');
  return write(engine, folder, node, atUs);
}

/** Runs a plan until a moment, and exports the files there. */
export async function exportFiles(
  plan: RunPlan,
  runPlan: RunPlanFunction,
  folder: string,
  node: number | null,
  untilUs: Us | null,
): Promise<Exported> {
  let engine: Engine | undefined;
  let exported: Exported | undefined;
  const act = (running: Engine, atUs: Us): void => {
    engine = running;
    if (atUs !== untilUs) return;
    exported = exportNow(engine, folder, node, atUs);
    engine.giveUp('the files have been exported');
  };
  await runPlan(plan, { recording: false, pauses: { atUs: untilUs === null ? [-1] : [-1, untilUs], act } });
  return exported ?? write(engine!, folder, node, engine!.world.nowUs);
}
