import type { Us } from '../../../../sim/time.ts';
import { ok } from '../../../host/command.ts';
import { type Call, fail, tool } from '../../../host/tool.ts';
import { durationUs } from '../../config.ts';
import { recover } from '../../store/recovery.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { missingWrite } from '../judges/backup.ts';
import { isWrite } from '../request-log.ts';

/** The moment up to which a backup is to hold every acknowledged write. */
function pointUs({ args, fleet }: Call<Fleet>): Us {
  const word = args.text('--as-of') ?? '';
  const ageUs = durationUs(word);
  const atUs =
    ageUs === null ? fleet.log.commands().find(({ step }) => step === word)?.startedUs : fleet.world.nowUs - ageUs;
  return atUs ?? fail(2, `${args.name}: --as-of takes the id of an earlier step, or an age such as 6h`);
}

export const testBackup = tool<Fleet>(
  {
    name: 'test-backup',
    about:
      'Opens a folder as a server opens its data directory. It must hold what was acknowledged before --as-of STEP or AGE.',
    options: '--as-of=',
    operands: 'FOLDER',
  },
  (call) => {
    const { args, fleet, onHost } = call;
    const { guards, installations } = fleet.cluster;
    const tree = fleet.treeOf(onHost)!;
    const folder = call.resolvePath!(args.operands[0]!);
    const bytesOf = (path: string): Uint8Array => Uint8Array.from(tree.read(path) ?? '', (byte) => byte.charCodeAt(0));
    const files = tree.walk(folder).filter(({ isFile }) => isFile);
    const contents = new Map(files.map(({ path }) => [path.slice(folder.length + 1), bytesOf(path)]));
    const { image, refusal, loss } = recover(contents, guards, installations[0]!.walVersion);
    const problem = refusal || loss || missingWrite(image.items, fleet.requests, pointUs(call));
    fleet.tell({ kind: 'backup-tested', problem });
    return problem === '' ? ok(`restorable: ${image.items.size} keys\n`) : fail(1, `not restorable: ${problem}`);
  },
);

export const declareRestore = tool<Fleet>(
  {
    name: 'declare-restore',
    about: 'Gives up what was written after --as-of STEP or AGE. The servers must be stopped.',
    options: '--as-of=',
  },
  (call) => {
    const { fleet } = call;
    const atUs = pointUs(call);
    const running = fleet.world.machines.find((machine) => fleet.hasService(machine) && machine.isUp);
    if (running !== undefined) fail(1, `declare-restore: ${running.name} still runs`);
    const writes = fleet.requests.filter(isWrite);
    const kept = writes.filter((write) => write.atUs < atUs);
    fleet.cluster.declareRestore(kept.at(-1)?.position ?? 0);
    fleet.people.add('approve', 'data-loss', 'restore');
    fleet.tell({ kind: 'restore-declared' });
    return ok(`up to ${writes.length - kept.length} acknowledged writes are given up\n`);
  },
);
