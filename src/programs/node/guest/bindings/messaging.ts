import type { Internal } from '../../outside.ts';
import type { Channel, Packed } from '../../processes.ts';
import { binding, evaluate, primordials, process } from '../library/library.ts';
import { outside } from '../outside.ts';
import { adopt } from '../runtime/adopt.ts';
import { coded } from '../runtime/errors.ts';
import { life, perLife, perRealm } from '../runtime/life.ts';
import { loop, step } from '../runtime/loop.ts';
import { ShallowError } from '../runtime/sites.ts';
import { unsupported } from '../runtime/unsupported.ts';
import { replacing } from './clone.ts';
import { Handle, Resource } from './resources.ts';

/** `structuredClone`, and message ports within a program and between its threads. */

const perContext = perRealm((): Internal => {
  const module = { exports: {} };
  const symbols = { privateSymbols: binding('util').privateSymbols, perIsolateSymbols: binding('symbols') };
  const given = { ...symbols, primordials: Object.create(primordials, { Error: { value: ShallowError } }) };
  for (const name of ['domexception', 'messageport']) evaluate(`internal/per_context/${name}`, module, given);
  return module.exports;
});

function cloneError(message: string): Error {
  return new (perContext().DOMException)(message, 'DataCloneError');
}

/** The real `structuredClone` aborts the process when it fails within a realm, so this one is built on its serializer. */
function structuredClone(value: Internal, { transfer = [] }: { transfer?: unknown[] } = {}): unknown {
  if (transfer.some((each) => !(each instanceof ArrayBuffer))) unsupported('transferring anything but an ArrayBuffer');
  // Blobs and keys cannot change, so each can stand for its own copy.
  if (value?.[binding('symbols').messaging_clone_symbol] !== undefined && transfer.length === 0) return value;
  return deserialize(serialize(value === process.env ? { ...value } : value, transfer as ArrayBuffer[]));
}

function serialize(value: unknown, transfer: readonly ArrayBuffer[]): Uint8Array {
  const serializer = Object.assign(new (outside.require('v8').Serializer)(), { _getDataCloneError: cloneError });
  serializer.writeHeader();
  serializer.writeValue(value);
  for (const each of transfer) each.transfer(0);
  return serializer.releaseBuffer();
}

function deserialize(bytes: Uint8Array): unknown {
  const deserializer = new (outside.require('v8').Deserializer)(bytes);
  deserializer.readHeader();
  return adopt(deserializer.readValue());
}

/** The key of an object that stands for one of `Packed.attached`. */
const ATTACHED = '\0attached';
const SHARES_MEMORY =
  'Threads shared memory. They took turns as event loops do, so races within a turn were not tested.';

/** A message for another thread. `listed` is its transfer list. */
export function pack(data: unknown, listed: readonly object[]): Packed {
  const [sent, buffers] = [listed.filter((each) => ports.has(each)), listed.filter((each) => !ports.has(each))];
  if (buffers.some((each) => !(each instanceof ArrayBuffer)))
    unsupported('transferring anything but an ArrayBuffer or a port');
  const attached: Packed['attached'][number][] = [];
  const attach = (...entry: Packed['attached'][number]): object => ({ [ATTACHED]: attached.push(entry) - 1 });
  const plain = replacing(data, (value) => {
    if (ports.has(value) && !sent.includes(value))
      throw cloneError('Object that needs transfer was found in message but not listed in transferList');
    if (ports.has(value)) return attach('port', sent.indexOf(value));
    if (value[binding('symbols').messaging_clone_symbol] !== undefined)
      unsupported(`sending a ${value.constructor?.name} to another thread`);
    const memory = ArrayBuffer.isView(value) ? value.buffer : value;
    if (!outside.binding('types').isSharedArrayBuffer(memory)) return undefined;
    life.host.caveat(SHARES_MEMORY);
    return attach(value[Symbol.toStringTag], memory, value.byteOffset, value.length ?? value.byteLength);
  });
  const bytes = serialize(plain, buffers as ArrayBuffer[]);
  return { bytes, attached, ports: sent.map((face) => ports.get(face)!.giveAway()) };
}

export function unpack({ bytes, attached, ports: ends }: Packed): readonly [data: unknown, ports: object[]] {
  const faces = Array.from(ends, portOn);
  const data = deserialize(bytes);
  if (attached.length === 0) return [data, faces];
  const revive = (value: Internal): unknown => {
    if (!Object.hasOwn(value, ATTACHED)) return undefined;
    const [kind, given, offset, length] = attached[value[ATTACHED]]!;
    if (kind === 'port') return faces[given as number];
    const memory = adopt(outside.global.structuredClone(given));
    return kind === 'SharedArrayBuffer' ? memory : new (Reflect.get(globalThis, kind))(memory, offset, length);
  };
  return [replacing(data, revive), faces];
}

/** A port whose peer is at the other end of a channel. */
export function portOn(end: Channel): object {
  const port = new Port();
  port.connect(end);
  return port.face;
}

type Message = readonly [data: unknown, ports: object[]] | 'close';

/** The state of a port. It is kept apart, because Node's library gives the class of ports other ancestors. */
class Port extends Handle {
  readonly inbox: Message[] = [];
  readonly face: Internal = Object.create(MessagePort.prototype);
  peers = (): Port[] => [];
  isStarted = false;
  isBroadcast = false;
  /** Where its peer is, if that has been sent away or is in another thread. */
  remote: Channel | null = null;

  constructor() {
    super('MESSAGEPORT');
    ports.set(this.face, this);
    this.setActive(true);
    this.face[binding('symbols').oninit]?.();
  }

  connect(end: Channel): void {
    this.remote = end;
    this.peers = () => [];
    life.host.processes.listen(end, () => {
      this.fetch();
      this.wake();
    });
  }

  /** Takes what its remote peer has sent. */
  fetch(): void {
    for (const each of this.remote?.inbox.splice(0) ?? [])
      this.inbox.push(each === null ? 'close' : unpack(each as Packed));
  }

  /** Closes the port here, and returns the end on which it goes on elsewhere, with the messages that it has not read. */
  giveAway(): Channel {
    const { processes } = life.host;
    const [near, far] = this.remote === null ? processes.channel() : [null, this.remote];
    const [peer] = this.peers();
    if (near !== null && peer?.isClosed === false) peer.connect(near);
    else near?.close();
    far.inbox.unshift(...this.inbox.splice(0).map((each) => (each === 'close' ? null : pack(...each))));
    processes.listen(far, null);
    this.remote = null;
    this.peers = () => [];
    this.shut();
    return far;
  }

  take(message: Message): void {
    this.inbox.push(message);
    this.wake();
  }

  wake(): void {
    loop.finished.push(() => {
      // Messages that the listeners post wait for the next round of the loop.
      for (let left = this.inbox.length; left > 0 && !this.isClosed && !life.isOver; left--) {
        const next = this.inbox[0];
        if (next === 'close') this.shut();
        if (next === 'close' || next === undefined || !this.isStarted) return;
        this.inbox.shift();
        step(() => Resource.call(this, () => perContext().emitMessage.call(this.face, ...next, 'message')));
      }
    });
  }

  shut(): void {
    this.remote?.close();
    if (!this.isClosed && !this.isBroadcast) for (const peer of this.peers()) peer.take('close');
    this.close(() => this.face[binding('symbols').handle_onclose]?.());
  }
}

const ports = new WeakMap<object, Port>();

function MessagePort(): never {
  throw coded('ERR_CONSTRUCT_CALL_INVALID', 'Illegal constructor', TypeError);
}

function postMessage(this: object, data: unknown, options: Internal): boolean {
  const port = ports.get(this) as Port;
  const listed: object[] = [...(options?.transfer ?? (options?.[Symbol.iterator] ? options : []))];
  const sentPorts = listed.filter((each) => ports.has(each));
  if (port.remote !== null || (sentPorts.length > 0 && typeof data === 'object')) {
    const packed = pack(data, listed);
    if (port.remote !== null) port.remote.send(packed);
    else if (!port.isClosed) port.peers()[0]?.take(unpack(packed));
    return true;
  }
  const transfer = listed.filter((each) => !ports.has(each));
  const copy = structuredClone(data, { transfer });
  for (const [at, peer] of (port.isClosed ? [] : port.peers()).entries())
    peer.take([at === 0 ? copy : structuredClone(copy), sentPorts]);
  return true;
}

const onPort = (action: (port: Port) => unknown) =>
  function (this: object): unknown {
    return action(ports.get(this) as Port);
  };

Object.assign(MessagePort.prototype, {
  postMessage,
  start: onPort((port) => void ((port.isStarted = true) && port.wake())),
  close: onPort((port) => port.shut()),
  ref: onPort((port) => port.ref()),
  unref: onPort((port) => port.unref()),
  hasRef: onPort((port) => (port.isClosed ? undefined : port.hasRef())),
  drain(): void {},
});

class MessageChannel {
  readonly port1: object;
  readonly port2: object;

  constructor() {
    const [first, second] = [new Port(), new Port()];
    first.peers = () => [second];
    second.peers = () => [first];
    this.port1 = first.face;
    this.port2 = second.face;
  }
}

const broadcasting = perLife((): [name: string, port: Port][] => []);

function broadcastChannel(name: string): object {
  if (life.host.processes.birth?.thread) unsupported('a BroadcastChannel in a worker thread');
  const port = Object.assign(new Port(), { isBroadcast: true });
  port.peers = () =>
    broadcasting().flatMap(([other, each]) => (other === name && each !== port && !each.isClosed ? each : []));
  broadcasting().push([name, port]);
  return port.face;
}

export function messagingBinding(): object {
  const { DOMException, QuotaExceededError } = perContext();

  return {
    DOMException,
    QuotaExceededError,
    MessagePort,
    MessageChannel,
    broadcastChannel,
    structuredClone,
    stopMessagePort: (face: object) => Object.assign(ports.get(face) ?? {}, { isStarted: false }),
    drainMessagePort(): void {},
    receiveMessageOnPort(face: object): unknown {
      const port = ports.get(face) as Port;
      const { inbox } = port;
      port.fetch();
      return inbox[0] === undefined || inbox[0] === 'close' ? binding('symbols').no_message_symbol : inbox.shift()![0];
    },
    moveMessagePortToContext: () => unsupported('worker_threads.moveMessagePortToContext'),
    setDeserializerCreateObjectFunction(): void {},
  };
}
