/** Finds the instructions at which one goroutine or thread can sleep for seconds without harm to its runtime. */
import type { Instruction } from 'iced-x86';
import { callTargets, iced, instructionsOf, LOCKING, targetOf } from './decoding.ts';
import type { Elf, Routine } from './elf.ts';
import { outsideStandardLibrary } from './go-code.ts';
import type { GoRoutine, GoTable } from './go-table.ts';

export interface SleepAddress {
  /** One of `SLEEP_OPERATIONS` in src/plan/sleeps.ts. */
  readonly operation: string;
  /** The instruction of that operation, which has the line, and the one before which the thread sleeps. */
  readonly operationAt: number;
  readonly address: number;
}

export interface SleepAddresses {
  readonly addresses: readonly SleepAddress[];
  /** The address of `time.Sleep`, in Go. */
  readonly goSleepAt?: number;
  /** Why the whole binary is refused, as a sentence without its subject. */
  readonly lack?: string;
}

/**
 * Only a call's results are in registers when it returns, and the collector cannot see them during the sleep. These calls
 * return at most three words, and none of them is the only pointer to an object.
 */
const GO_CALLS: Readonly<Record<string, string>> = {
  'runtime.selectgo': 'select',
  'runtime.selectnbsend': 'select',
  'runtime.selectnbrecv': 'select',
  'runtime.chansend1': 'send',
  'runtime.chanrecv1': 'receive',
  'runtime.chanrecv2': 'receive',
  'runtime.closechan': 'close',
  'runtime.newproc': 'go',
  'sync.(*Mutex).Unlock': 'unlock',
  'sync.(*RWMutex).Unlock': 'unlock',
  'sync.(*RWMutex).RUnlock': 'unlock',
  'sync.(*WaitGroup).Wait': 'wait',
  'sync.(*Cond).Wait': 'wait',
  'time.Now': 'clock',
  'time.Since': 'clock',
};
/** That holds for these releases. Older ones pass arguments on the stack, or do not name their release in this way. */
const [GO_OLDEST, GO_NEWEST] = [18, 27];
const GO_RELEASE_OFFSET = 33;

/** Without optimisation, C++ locks in the constructors of its guards. */
const LOCKING_OR_GUARDING = new RegExp(
  `${LOCKING.source}|^_ZNSt\\d+(lock_guard|(unique|shared|scoped)_lock)I.*EC[12]E`,
);
/** The waits of libc, C++ and Rust for another thread. The names may be mangled. */
const WAITING =
  /^_*(pthread_cond_(timed|clock)?wait|cnd_(timed)?wait|sem_(timed|clock)wait)$|(Condvar|condition_variable).*\dwait|(mpsc|mpmc|crossbeam_channel).*(4recv|12recv_timeout)(17h|[BC]|$)/;

function goAddressesIn(elf: Elf, table: GoTable, routine: GoRoutine, callees: Map<number, GoRoutine>): SleepAddress[] {
  const { Call, Jmp } = iced().Mnemonic;
  const found: SleepAddress[] = [];
  // Any register may be in use at an instruction to which a jump leads.
  const jumpedTo = new Set<number>();
  let hasJumpTable = false;
  // `time.Sleep` stores its argument in its caller's frame. Only a function that passes arguments has room for that.
  let hasRoom = false;
  const starts = instructionsOf(elf, routine, (instruction, at) => {
    const { mnemonic } = instruction;
    const target = Number(instruction.nearBranchTarget);
    const callee = mnemonic === Call ? callees.get(target) : undefined;
    hasJumpTable ||= mnemonic === Jmp && target === 0;
    // A function goes on at this call after it has recovered from a panic.
    jumpedTo.add(callee?.name === 'runtime.deferreturn' ? at : target);
    if (callee === undefined) return true;
    hasRoom ||= table.argumentBytes(callee) >= 8;
    const operation = GO_CALLS[callee.name];
    if (operation !== undefined) found.push({ operation, operationAt: at, address: at + instruction.length });
    return true;
  });
  return starts.length > 0 && hasRoom && !hasJumpTable ? found.filter(({ address }) => !jumpedTo.has(address)) : [];
}

export function goSleepAddresses(
  elf: Elf,
  table: GoTable | undefined,
  isOwn: (routine: Routine) => boolean,
): SleepAddresses {
  const release = elf.section('.go.buildinfo').toString('latin1', GO_RELEASE_OFFSET, GO_RELEASE_OFFSET + 8);
  const minor = Number(/^go1\.(\d+)/.exec(release)?.[1] ?? 0);
  if (table === undefined || minor < GO_OLDEST || minor > GO_NEWEST)
    return { addresses: [], lack: `was not built with a release from Go 1.${GO_OLDEST} to 1.${GO_NEWEST}` };
  const sleep = table.routines.find(({ name }) => name === 'time.Sleep');
  if (sleep === undefined) return { addresses: [], lack: 'does not contain time.Sleep' };
  const callees = new Map(table.routines.map((routine) => [routine.from, routine]));
  // Go's own packages have sections in which a goroutine must not block.
  const isOutside = outsideStandardLibrary(elf, table);
  const chosen = table.routines.filter((routine) => isOwn(routine) && isOutside(routine.name));
  return { addresses: chosen.flatMap((each) => goAddressesIn(elf, table, each, callees)), goSleepAt: sleep.from };
}

/** A thread is only kept from running, which Linux may do anywhere. It sleeps before a lock, and after a wait. */
export function nativeSleepAddresses(
  elf: Elf,
  routines: readonly Routine[],
  isOwn: (routine: Routine) => boolean,
): SleepAddresses {
  const [locks, waits] = [callTargets(elf, routines, LOCKING_OR_GUARDING), callTargets(elf, routines, WAITING)];
  const { Call, Jmp, Cmpxchg } = iced().Mnemonic;
  const found = new Map<number, SleepAddress>();
  const isPlace = (instruction: Instruction, at: number): boolean => {
    const { mnemonic } = instruction;
    const target = mnemonic === Call || mnemonic === Jmp ? targetOf(instruction) : -1;
    if (locks.has(target) || (mnemonic === Cmpxchg && instruction.hasLockPrefix))
      found.set(at, { operation: 'lock', operationAt: at, address: at });
    else if (mnemonic === Call && waits.has(target))
      found.set(at, { operation: 'wait', operationAt: at, address: at + instruction.length });
    return found.has(at);
  };
  const operations = routines.filter(isOwn).flatMap((routine) => instructionsOf(elf, routine, isPlace));
  return { addresses: operations.map((at) => found.get(at)!) };
}
