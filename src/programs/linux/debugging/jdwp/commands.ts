/** The answers to the commands that only read. The keys are the protocol's numbers of a command set and a command. */
import { isEnteringMonitor } from '../../jvm/bytecodes.ts';
import { ACCESS } from '../../jvm/classes.ts';
import type { JavaFrame } from '../../jvm/frames.ts';
import { localOf } from '../../jvm/locals.ts';
import { PRIMITIVE_BYTES } from '../../jvm/objects.ts';
import { isArray, memberId, signatureOf, type Type, taggedType } from './types.ts';
import { DROPPED_ID, GROUP_ID, type View } from './view.ts';
import { byte, type Command, type Data, id, int, joined, list, refuse, text } from './wire.ts';

/** Newer versions of the protocol add virtual threads, which are shown here as the threads that carry them. */
const PROTOCOL_VERSION = 17;
const [OLD_CAPABILITIES, CAPABILITIES] = [7, 32];
/** The only capability that is given. The debug server of VS Code does not attach without it. */
const REPORTS_DEATH = 13;
const ID_BYTES = 8;
/** A class is verified, prepared and initialised. */
const READY = 7;
const STATUS = { ended: 0, running: 1, sleeping: 2, atMonitor: 3, waiting: 4 };
/** No generic signatures are given. */
const NO_GENERIC = text('');

export type Handler = (command: Command, view: View) => Data;

export const statusOf = (type: Type): Data => int(isArray(type) ? 0 : READY);
const typeIn = (command: Command, { types }: View): Type => types.withId(command.id());
const describedIn = (command: Command, view: View) => view.types.describe(typeIn(command, view));
const allThreads: Handler = (_, { threads }) => list(threads, (each) => id(each.id));

function methodIn(command: Command, { types }: View) {
  const [, method] = [command.id(), command.id()];
  return types.methodWithId(method).method;
}

/** Several commands have an older form without generic signatures. */
function membersOf(kind: 'methods' | 'fields', generic: Data): Handler {
  return (command, view) => {
    const type = typeIn(command, view);
    const members = [...view.types.describe(type)[kind].entries()];
    return list(members, ([at, each]) => [
      memberId(type, at),
      text(each.name),
      text(each.signature),
      generic,
      int(each.flags),
    ]);
  };
}

function allClasses(generic: Data): Handler {
  return (_, { types }) =>
    list(types.known, (type) => [taggedType(type), text(signatureOf(type)), generic, statusOf(type)]);
}

function variables(generic: Data): Handler {
  return (command, view) => {
    const { flags, argumentSlots, variables } = methodIn(command, view);
    if (flags & ACCESS.native) refuse('nativeMethod');
    const rows = list(variables ?? refuse('absent'), ({ from, name, signature, length, slot }) => [
      [id(from), text(name), text(signature)],
      [generic, int(length), int(slot)],
    ]);
    return [int(argumentSlots), rows];
  };
}

/** `owner` is undefined for the static fields of a class. */
function fieldValues(command: Command, view: View, owner?: number): Data {
  const { jvm, objects } = view.readers;
  const holders = owner === undefined ? [] : jvm.classes.withSuperclasses(objects.classOf(owner));
  const fields = command.list(() => view.types.fieldWithId(command.id()));
  return list(fields, ({ holder, field }) => {
    // Another loader may have a class of the same name.
    const own = holders.find(({ name }) => name === holder.name);
    if (own === undefined && !(field.flags & ACCESS.static)) refuse('invalidField');
    const found = own && objects.fieldsOf(own).find(({ name }) => name === field.name);
    return view.tagged(objects.fieldValue(own ?? holder, found ?? field, owner ?? 0), field.signature);
  });
}

function threadStatus(command: Command, view: View): number {
  const shown = view.threadWithId(command.id());
  const [top] = view.framesOf(shown);
  if (!view.threads.includes(shown)) return STATUS.ended;
  if (top === undefined || shown.thread.wait === null) return STATUS.running;
  const { name, flags } = top.method;
  if (flags & ACCESS.native)
    return name.startsWith('sleep') ? STATUS.sleeping : /^(wait|park)/.test(name) ? STATUS.waiting : STATUS.running;
  const isAtLock = !shown.thread.isAtBreakpoint && isEnteringMonitor(view.readers.jvm, top);
  return isAtLock ? STATUS.atMonitor : STATUS.running;
}

function frames(command: Command, view: View): Data {
  const all = [...view.framesOf(view.threadWithId(command.id())).entries()];
  const [first, length] = [command.int(), command.int()];
  const wanted = all.slice(first, length < 0 ? undefined : first + length);
  return list(wanted, ([index, frame]) => [id(index + 1), view.types.location(frame)]);
}

function frameIn(command: Command, view: View): JavaFrame {
  return view.framesOf(view.threadWithId(command.id()))[command.id() - 1] ?? refuse('invalidFrame');
}

function localValue(view: View, frame: JavaFrame, slot: number, signature: string): Data {
  const { jvm, objects } = view.readers;
  if (slot < 0) refuse('invalidSlot');
  return view.tagged(localOf(jvm.vm, objects, frame, slot, signature), signature);
}

function arrayValues(command: Command, view: View): Data {
  const { objects } = view.readers;
  const [array, first, count] = [view.objectWithId(command.id()), command.int(), command.int()];
  const { name } = objects.classOf(array);
  if (!name.startsWith('[')) refuse('invalidObject');
  const { length, elementsAt, elementBytes } = objects.arrayOf(array);
  if (first < 0 || count < 0 || first + count > length) refuse('invalidLength');
  const signature = name[1]!;
  const values = Array.from({ length: count }, (_, index) =>
    joined(view.tagged(objects.valueAt(elementsAt + elementBytes * (first + index), signature), signature)),
  );
  // The elements of a primitive type have no tags of their own.
  return [Buffer.from(signature), list(values, (each) => (signature in PRIMITIVE_BYTES ? each.subarray(1) : each))];
}

const nothing: Handler = () => [];

const OF_MACHINE: Readonly<Record<string, Handler>> = {
  '1.1': (_, { release }) => [
    text('a JVM in firedrill, which can only be read'),
    [int(PROTOCOL_VERSION), int(0), text(`${release}`), text('HotSpot')],
  ],
  '1.2': (command, { types }) => {
    const signature = command.text();
    const found = types.known.filter((type) => signatureOf(type) === signature);
    return list(found, (type) => [taggedType(type), statusOf(type)]);
  },
  '1.3': allClasses([]),
  '1.4': allThreads,
  '1.5': () => list([GROUP_ID], id),
  '1.7': () => Array.from({ length: 5 }, () => int(ID_BYTES)),
  '1.12': () => Buffer.alloc(OLD_CAPABILITIES),
  // The class paths are left empty, because they are those of a simulated host.
  '1.13': () => [text(''), int(0), int(0)],
  // These release ids, and hold or release events.
  '1.14': nothing,
  '1.15': nothing,
  '1.16': nothing,
  '1.17': () => Buffer.alloc(CAPABILITIES).fill(1, REPORTS_DEATH, REPORTS_DEATH + 1),
  '1.20': allClasses(NO_GENERIC),
};

const OF_CLASSES: Readonly<Record<string, Handler>> = {
  '2.1': (command, view) => text(signatureOf(typeIn(command, view))),
  // All classes are shown with the same loader.
  '2.2': () => id(0),
  '2.3': (command, view) => int(describedIn(command, view).flags),
  '2.4': membersOf('fields', []),
  '2.5': membersOf('methods', []),
  '2.6': (command, view) => typeIn(command, view) && fieldValues(command, view),
  '2.7': (command, view) => text(describedIn(command, view).file || refuse('absent')),
  '2.9': (command, view) => statusOf(typeIn(command, view)),
  '2.10': (command, view) => list(describedIn(command, view).interfaces, (type) => id(type.id)),
  '2.11': (command, view) =>
    id(view.objectId(view.readers.objects.mirrorOf(typeIn(command, view).loaded ?? refuse('invalidClass')))),
  '2.12': () => refuse('absent'),
  '2.13': (command, view) => [text(signatureOf(typeIn(command, view))), NO_GENERIC],
  '2.14': membersOf('fields', NO_GENERIC),
  '2.15': membersOf('methods', NO_GENERIC),
  '3.1': (command, view) => id(describedIn(command, view).superclass?.id ?? 0),
  '6.1': (command, view) => {
    const { flags, codeBytes, lines } = methodIn(command, view);
    if (flags & ACCESS.native) refuse('nativeMethod');
    return [id(0), id(codeBytes - 1), list(lines, ([bci, line]) => [id(bci), int(line)])];
  },
  '6.2': variables([]),
  // No method is obsolete.
  '6.4': () => byte(0),
  '6.5': variables(NO_GENERIC),
};

const OF_OBJECTS: Readonly<Record<string, Handler>> = {
  '9.1': (command, view) => taggedType(view.typeOfId(command.id())),
  '9.2': (command, view) => fieldValues(command, view, view.objectWithId(command.id())),
  // To keep an object from being collected would change the run. None is collected while the node is stopped.
  '9.7': nothing,
  '9.8': nothing,
  '9.9': (command, view) => byte(Number(view.isCollected(command.id()))),
  '10.1': (command, view) => {
    const given = command.id();
    return text(given === DROPPED_ID ? '<optimised away>' : view.readers.objects.textOf(view.objectWithId(given)));
  },
  '13.1': (command, view) => int(view.readers.objects.arrayOf(view.objectWithId(command.id())).length),
  '13.2': arrayValues,
};

const OF_THREADS: Readonly<Record<string, Handler>> = {
  '11.1': (command, view) => text(view.threadWithId(command.id()).name),
  '11.4': (command, view) => [int(threadStatus(command, view)), int(Math.min(1, view.suspensions))],
  '11.5': () => id(GROUP_ID),
  '11.6': frames,
  '11.7': (command, view) => int(view.framesOf(view.threadWithId(command.id())).length),
  '11.12': (_, { suspensions }) => int(suspensions),
  '12.1': () => text('all'),
  '12.2': () => id(0),
  '12.3': (command, view) => [allThreads(command, view), int(0)],
  '16.1': (command, view) => {
    const frame = frameIn(command, view);
    const slots = command.list(() => ({ slot: command.int(), signature: String.fromCharCode(command.byte()) }));
    return list(slots, ({ slot, signature }) => localValue(view, frame, slot, signature));
  },
  '16.3': (command, view) => {
    const { jvm, objects } = view.readers;
    const frame = frameIn(command, view);
    const hasThis = (frame.method.flags & (ACCESS.static | ACCESS.native)) === 0;
    return view.tagged((hasThis && localOf(jvm.vm, objects, frame, 0, 'L')) || 0);
  },
};

const CHANGES: readonly (readonly [what: string, commands: readonly string[]])[] = [
  ['Calling a method, even toString(),', ['3.3', '3.4', '5.1', '9.6']],
  ['Making an object', ['1.11', '4.1']],
  ['Setting a variable', ['3.2', '9.3', '13.3', '16.2']],
  ['Replacing a class', ['1.18']],
  ['Stopping or interrupting a thread', ['11.10', '11.11']],
  ['Leaving a method early', ['11.14', '16.4']],
];

const REFUSED = CHANGES.flatMap(([what, names]) =>
  names.map((name): [string, Handler] => [
    name,
    () => refuse('notImplemented', `${what} would change the run, so it is refused.`),
  ]),
);

export const READING_COMMANDS: ReadonlyMap<string, Handler> = new Map([
  ...Object.entries({ ...OF_MACHINE, ...OF_CLASSES, ...OF_OBJECTS, ...OF_THREADS }),
  ...REFUSED,
]);
