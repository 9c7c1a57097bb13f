/** How a person injects a fault into real processes. The commands are only printed, and have no text of the user's. */
import type { FaultPlan } from '../../../plan/plan.ts';

/** Without commands, the note says why there are none. */
export interface Recipe {
  readonly commands: readonly string[];
  readonly note?: string;
}

type Params = FaultPlan['params'];

/** An architecture may lack the calls that begin with a question mark, and strace then skips them. */
const SYSTEM_CALLS: Readonly<Record<string, string>> = {
  open: '?open,openat',
  read: 'read,pread64,readv,preadv',
  write: 'write,pwrite64,writev,pwritev',
  fsync: 'fsync,fdatasync',
  ftruncate: 'ftruncate',
  fallocate: 'fallocate',
  rename: '?rename,?renameat,renameat2',
  unlink: '?unlink,unlinkat',
  mkdir: '?mkdir,mkdirat',
  rmdir: '?rmdir,unlinkat',
  link: '?link,linkat',
  symlink: '?symlink,symlinkat',
  chmod: '?chmod,fchmod,fchmodat',
  utime: 'utimensat',
};

/** The other calls take a path, and strace compares that as a text. */
const OF_DESCRIPTORS = ['read', 'write', 'fsync', 'ftruncate', 'fallocate'];
const SPELLING =
  'Spell FILE as the program passes it, such as with a leading ./, or strace does nothing and gives no warning. strace -f -p $PID -e trace=%file shows that.';

const KILL = 'kill -9 $PID';
const WHICH_CALL = 'N counts these calls on the file in each thread, from when strace attaches. Try 1, 2, 3 and so on.';
const UNKNOWN: Recipe = { commands: [], note: 'firedrill knows no standard tool for this fault.' };
const POWER_LOSS: Recipe = {
  commands: [],
  note: 'No standard tool does this to a process, because kill -9 keeps unsynced data. Try kill -9 and a restart first, and then cut the power of a virtual machine.',
};

function injected(call: Params[string] | undefined, effect: string, note: string, ...after: string[]): Recipe {
  const calls = SYSTEM_CALLS[call ?? 'write'];
  if (calls === undefined) return UNKNOWN;
  const commands = [`strace -f -p $PID -P "$FILE" -e "inject=${calls}:${effect}"`, ...after];
  return { commands, note: OF_DESCRIPTORS.includes(`${call ?? 'write'}`) ? note : `${note} ${SPELLING}` };
}

function killAtCall({ call, when = 'before' }: Params): Recipe {
  if (when === 'before') return injected(call, 'signal=KILL:when=$N', WHICH_CALL);
  if (when !== 'after') return { commands: [], note: 'No standard tool stops a process in the middle of a call.' };
  const note = `Kill the process from a second shell while strace holds the call. Then stop strace, or the killed process keeps its ports. ${WHICH_CALL}`;
  return injected(call, 'delay_exit=60s:when=$N', note, KILL);
}

function ioError(call: Params[string] | undefined): Recipe {
  const difference = call === 'fsync' ? ' The data stays in the page cache, while a real error can lose it.' : '';
  return injected(call, 'error=EIO:when=$N', WHICH_CALL + difference);
}

const fullDisk = (): Recipe => ({
  commands: ['prlimit --pid $PID --fsize=$BYTES:'],
  note: 'No file can then grow beyond BYTES. The error is EFBIG instead of ENOSPC, and the process must ignore SIGXFSZ.',
});

/** The other shapes of a partition cut both ways, whatever their direction is. */
const DIRECTED_SHAPES: readonly unknown[] = ['one-way', 'isolate-one', 'clients'];

function cutLinks({ direction = 'both', shape }: Params): Recipe {
  const given = shape === undefined || DIRECTED_SHAPES.includes(shape) ? direction : 'both';
  const way = shape === 'one-way' && given === 'both' ? 'out' : given;
  const drop = (hook: string, address: string): string[] => [
    `nft add chain inet fault ${hook} '{ type filter hook ${hook} priority 0; }'`,
    `nft add rule inet fault ${hook} ip ${address} $PEER drop`,
  ];
  return {
    commands: [
      'nft add table inet fault',
      ...(way === 'out' ? [] : drop('input', 'saddr')),
      ...(way === 'in' ? [] : drop('output', 'daddr')),
      'nft delete table inet fault  # ends the fault',
    ],
    note: 'Run this on the host of the node, with rules for each address PEER from which it is cut off. With the rule for output, a UDP send fails with EPERM, which it does not in a real partition.',
  };
}

function badLinks({ lossPer65536 = 0, latencyUsMean = 0 }: Params): Recipe {
  const loss = ((Number(lossPer65536) / 65_536) * 100).toFixed(1);
  return {
    commands: [
      `tc qdisc add dev $DEVICE root netem loss ${loss}% delay ${Number(latencyUsMean)}us`,
      'tc qdisc del dev $DEVICE root  # ends the fault',
    ],
    note: 'This gives only the loss and the mean delay, and only to the packets that leave the network device.',
  };
}

const setClock = (ms: number): string => `date -s 'now ${ms < 0 ? '' : '+'}${ms / 1_000} seconds'`;

const wrongClock = ({ ms = 0 }: Params, ends: boolean): Recipe => ({
  commands: [setClock(Number(ms)), ...(ends ? [`${setClock(-Number(ms))}  # ends the fault`] : [])],
  note: 'This sets the clock of the whole machine, so give the node a virtual machine of its own.',
});

const lyingSync = (): Recipe => injected('fsync', 'retval=0:when=$N', WHICH_CALL);

const RECIPES: Readonly<Record<string, (params: Params) => Recipe>> = {
  'process.crash': () => ({ commands: [KILL] }),
  'client.kill': () => ({ commands: [KILL] }),
  'process.terminate': () => ({ commands: ['kill -TERM $PID'] }),
  'process.pause': () => ({ commands: ['kill -STOP $PID', 'kill -CONT $PID  # ends the fault'] }),
  'process.crash-in-call': killAtCall,
  'host.power-loss': () => POWER_LOSS,
  'host.power-loss-in-call': () => POWER_LOSS,
  'host.down': () => POWER_LOSS,
  'disk.error-in-call': ({ call }) => ioError(call),
  'disk.fsync-error': () => ioError('fsync'),
  'disk.write-error': () => ioError('write'),
  'disk.read-error': () => ioError('read'),
  'disk.full-in-call': ({ call }) => injected(call, 'error=ENOSPC:when=$N', WHICH_CALL),
  'disk.full': fullDisk,
  'disk.fsync-lie': lyingSync,
  'disk.lying-fsync': lyingSync,
  'disk.stall': () =>
    injected('fsync', 'delay_enter=60s', 'This holds only the syncs of the file. Stop strace to end it.'),
  'disk.stall-in-call': ({ call }) => injected(call, 'delay_enter=5s:when=$N', WHICH_CALL),
  'disk.late-error-in-call': ({ call }) => injected(call, 'error=EIO:delay_exit=5s:when=$N', WHICH_CALL),
  'net.partition': cutLinks,
  'net.flap': cutLinks,
  'net.degrade': badLinks,
  'clock.step': (params) => wrongClock(params, false),
  'clock.skew': (params) => wrongClock(params, true),
};

export const recipeOf = ({ kind, params }: Pick<FaultPlan, 'kind' | 'params'>): Recipe =>
  RECIPES[kind]?.(params) ?? UNKNOWN;
