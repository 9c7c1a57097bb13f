/** Finds and names the places in a Java class at which a thread can sleep. A class file and a loaded class give the same. */
import type { PlaceName } from '../../../plan/own-code.ts';
import { type Callee, instructionsOf, isCall, type MethodCode, OPCODE } from '../../../programs/linux/jvm/bytecodes.ts';
import { ACCESS, lineAt } from '../../../programs/linux/jvm/classes.ts';
import { functionName } from './own-classes.ts';

/** The patterns are tested on the class, the method and the arguments of a call. */
const CALLS: readonly (readonly [operation: string, pattern: RegExp])[] = [
  ['lock', /Lock\.(lock(Interruptibly)?\(\)|tryLock\(|(read|write)Lock(Interruptibly)?\(\)J)/],
  ['lock', /^java\.util\.concurrent\.atomic\.\w+\.compareAndSet\(/],
  ['unlock', /Lock\.unlock(Read|Write)?\(/],
  ['wait', /\.wait\(J?I?\)V$|^java\.lang\.Thread\.(sleep|join)\(/],
  ['wait', /^java\.util\.concurrent\.[\w.]+\.(await(Nanos|Until|Uninterruptibly)?|park\w*|sleep|acquire\w*|take\w*)\(/],
  ['wait', /^java\.util\.concurrent\.\w+\.(poll\w*\(J|offer\w*\(Ljava\/lang\/Object;J|put\(Ljava\/lang\/Object;\))/],
  ['wait', /^java\.util\.concurrent\.\w*(Future|Task)\.(get|join)\(/],
  // Each such call is safe by itself, which invites a check and an act that are not safe together.
  ['access', /^java\.util\.concurrent\.(atomic\.Atomic|Concurrent|CopyOnWrite)[\w$]+\.\w+\(/],
  ['clock', /^java\.lang\.System\.(nanoTime|currentTimeMillis)\(|^java\.time\.Instant\.now\(/],
];

/** The `bci` of the two places of a synchronized method. A thread sleeps in its caller, where it does not hold the lock. */
export const IN_CALLER = -1;

export interface JavaPlace<Method = MethodCode> extends PlaceName {
  readonly operation: string;
  readonly method: Method;
  /** The bytecode before which a thread sleeps, and that of the operation. */
  readonly bci: number;
  readonly operationBci: number;
}

type Operation<Method> = Omit<JavaPlace<Method>, keyof PlaceName>;

function operationOf({ holder, name, signature }: Callee): string | undefined {
  const call = `${holder}.${name}${signature}`;
  return CALLS.find(([, pattern]) => pattern.test(call))?.[0];
}

function operationsIn<Method extends MethodCode>(method: Method): Operation<Method>[] {
  const instructions = instructionsOf(method.code);
  const targets = new Set(instructions.flatMap((each) => each.targets));
  const inCode = instructions.flatMap(({ bci, opcode, next }, at) => {
    const ofMonitor = opcode === OPCODE.monitorEnter ? 'lock' : opcode === OPCODE.monitorExit ? 'unlock' : undefined;
    const operation = isCall(opcode) ? operationOf(method.calleeAt(bci)) : ofMonitor;
    if (operation === 'lock') return [{ operation, method, bci, operationBci: bci }];
    // A thread may jump to the next bytecode without the operation. And the unlock on the way of an exception is a copy.
    const isNoPlace = targets.has(next) || instructions[at + 2]?.opcode === OPCODE.throw;
    return operation === undefined || isNoPlace ? [] : [{ operation, method, bci: next, operationBci: bci }];
  });
  if (!(method.flags & ACCESS.synchronized) || method.code.length === 0) return inCode;
  const lastBci = instructions.at(-1)!.bci;
  return [
    { operation: 'lock', method, bci: IN_CALLER, operationBci: 0 },
    ...inCode,
    { operation: 'unlock', method, bci: IN_CALLER, operationBci: lastBci },
  ];
}

/** Overloaded methods count as one function, and so do the lambdas of one method. */
export function placesIn<Method extends MethodCode>(
  className: string,
  methods: readonly Method[],
): JavaPlace<Method>[] {
  const all = methods.filter(({ flags }) => !(flags & ACCESS.bridge)).flatMap(operationsIn);
  const nameOf = ({ method }: Operation<Method>): string => functionName(className, method.name);
  // The lock of a synchronized method comes before any in its first line.
  const lineOf = ({ method, bci, operationBci, operation }: Operation<Method>): number =>
    lineAt(method.lines, operationBci) + (bci !== IN_CALLER ? 0 : operation === 'lock' ? -0.5 : 0.5);
  return [...Map.groupBy(all, (each) => `${nameOf(each)} ${each.operation}`).values()].flatMap((group) => {
    const lines = [...new Set(group.map(lineOf))].sort((one, other) => one - other);
    return group.map((each) => ({
      ...each,
      function: nameOf(each),
      place: `${each.operation} ${lines.indexOf(lineOf(each)) + 1}`,
    }));
  });
}
