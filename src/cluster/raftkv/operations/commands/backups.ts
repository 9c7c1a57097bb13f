import { ok } from '../../../../platform/host/command.ts';
import { type Call, fail, tool } from '../../../../platform/host/tool.ts';
import { ByteSlab } from '../../../../sim/slab.ts';
import type { Us } from '../../../../sim/time.ts';
import type { Cluster } from '../../cluster.ts';
import { durationUs } from '../../config.ts';
import { isSegment, numberOf, segmentFile } from '../../layout.ts';
import { commandOf } from '../../store/command.ts';
import { encodeRecords } from '../../store/records.ts';
import { type Contents, recover } from '../../store/recovery.ts';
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

/** Logs one write as a single node does, in a segment of its own, and opens the files again (AMB-13). */
function forgetsWrite(contents: Contents, sequence: number, { guards, installations }: Cluster): string {
  const [slab, version] = [new ByteSlab(), installations[0]!.walVersion];
  const { key, bytes: data } = commandOf(
    { op: 'put', key: 'restore/test', value: '', version: 0, ttlUs: 0, atUs: 0 },
    slab,
  );
  const file = segmentFile(Math.max(0, ...[...contents.keys()].filter(isSegment).map(numberOf)) + 1);
  const bytes = encodeRecords([{ version, type: 0, sequence, batch: sequence, index: 0, term: 0, data }], slab);
  const { image } = recover(new Map([...contents, [file, bytes]]), guards, version);
  return image.items.has(key) ? '' : 'a write after the restore is gone at the next start';
}

export const testBackup = tool<Fleet>(
  {
    name: 'test-backup',
    about:
      'Opens a folder as a server opens its data directory. It must hold what was acknowledged before --as-of STEP or AGE, and with --restart keep a new write over the next start.',
    options: '--as-of= --restart',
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
    const problem =
      refusal ||
      loss ||
      missingWrite(image.items, fleet.requests, pointUs(call)) ||
      (args.has('--restart') ? forgetsWrite(contents, image.sequence + 1, fleet.cluster) : '');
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
