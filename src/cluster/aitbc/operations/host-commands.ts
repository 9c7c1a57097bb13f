import { failed, ok } from '../../../platform/host/command.ts';
import { CONNECT_TIMEOUT_US } from '../../../platform/host/host-fleet.ts';
import { fail, gap, lines, tool } from '../../../platform/host/tool.ts';
import { WAL_FILE } from '../../infrastructure/postgres/instance.ts';
import { IS_READY } from '../../infrastructure/postgres/protocol.ts';
import { markForRewind } from '../../infrastructure/postgres/rejoin.ts';
import { runTask } from '../../infrastructure/runtime/sockets.ts';
import { GOOD_IMAGE, NEXT_IMAGE } from '../deployment/charts.ts';
import type { PlatformFleet } from './fleet.ts';

// What an operator does by hand where no image and no chart does it.

export const CHECKOUT = '/opt/aitbc';
const RELEASES: readonly string[] = [GOOD_IMAGE, NEXT_IMAGE];

const tagOf = (image: string): string => image.replace(/.*:/, '');

export const git = tool<PlatformFleet>(
  { name: 'git', about: `\`tag\`, \`describe\` and \`checkout TAG\` in ${CHECKOUT}.`, operands: 'WORD...' },
  ({ args, fleet: { platform }, machine, resolvePath }) => {
    if (platform.systemd === null || platform.purposeOf(machine) !== 'coordinator' || resolvePath?.('.') !== CHECKOUT)
      return failed(128, 'fatal: not a git repository (or any of the parent directories): .git\n');
    const installation = platform.systemd.installationOn(machine);
    const words = args.operands.join(' ');
    if (words === 'tag') return ok(lines(RELEASES.map(tagOf)));
    if (words === 'describe') return ok(`${tagOf(installation.shipped.image)}\n`);
    const tag = /^checkout (v[\d.]+)$/.exec(words)?.[1] ?? gap(args, words);
    const image =
      RELEASES.find((each) => tagOf(each) === tag) ??
      fail(1, `error: pathspec '${tag}' did not match any file(s) known to git`);
    installation.shipped = { ...installation.shipped, image };
    return failed(0, `Note: switching to '${tag}'.\n`);
  },
);

export const pgBasebackup = tool<PlatformFleet>(
  {
    name: 'pg_basebackup',
    about: 'Makes an empty data directory that of a standby. The copy itself is taken at the next start.',
    options: '-h,--host=! -D,--pgdata=! -U,--username= -R,--write-recovery-conf',
  },
  function* ({ args, fleet, machine, onHost }) {
    const [name = '', folder] = [args.text('-h'), args.text('-D')];
    if (!args.has('-R') || folder !== fleet.dataDirectory || !fleet.platform.databases.includes(machine))
      gap(args, 'a copy that is not for a standby');
    const source = fleet.machineOf(name, onHost)?.id ?? -1;
    const answer = yield* runTask(machine, (service) => service.call(source, IS_READY, null, CONNECT_TIMEOUT_US));
    if (answer !== true) fail(1, `pg_basebackup: error: connection to server at "${name}" failed`);
    if (machine.fileExists(WAL_FILE)) fail(1, `pg_basebackup: error: directory "${folder}" exists but is not empty`);
    markForRewind(machine);
    return ok('');
  },
);
