import type { Internal } from '../../outside.ts';
import { binding, evaluate, primordials, process } from '../library/library.ts';
import { outside } from '../outside.ts';
import { adopt } from '../runtime/adopt.ts';
import { coded } from '../runtime/errors.ts';
import { life, perLife, perRealm } from '../runtime/life.ts';
import { loop, step } from '../runtime/loop.ts';
import { ShallowError } from '../runtime/sites.ts';
import { unsupported } from '../runtime/unsupported.ts';
import { Handle, Resource } from './resources.ts';

/** `structuredClone`, and message ports within one program. */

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
  const { Serializer, Deserializer } = outside.require('v8');
  const serializer = Object.assign(new Serializer(), { _getDataCloneError: cloneError });
  serializer.writeHeader();
  serializer.writeValue(value === process.env ? { ...value } : value);
  for (const each of transfer) (each as ArrayBuffer).transfer(0);
  const deserializer = new Deserializer(serializer.releaseBuffer());
  deserializer.readHeader();
  return adopt(deserializer.readValue());
}

type Message = readonly [data: unknown, ports: object[]] | 'close';

/** The state of a port. It is kept apart, because Node's library gives the class of ports other ancestors. */
class Port extends Handle {
  readonly inbox: Message[] = [];
  readonly face: Internal = Object.create(MessagePort.prototype);
  peers = (): Port[] => [];
  isStarted = false;
  isBroadcast = false;

  constructor() {
    super('MESSAGEPORT');
    ports.set(this.face, this);
    this.setActive(true);
    this.face[binding('symbols').oninit]?.();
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
  if (sentPorts.length > 0 && typeof data === 'object') unsupported('sending a message port within a message');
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
      const { inbox } = ports.get(face) as Port;
      return inbox[0] === undefined || inbox[0] === 'close' ? binding('symbols').no_message_symbol : inbox.shift()![0];
    },
    moveMessagePortToContext: () => unsupported('worker_threads.moveMessagePortToContext'),
    setDeserializerCreateObjectFunction(): void {},
  };
}
