/** What a debugger sees of the node's present JVM: its threads, their frames, and its objects, each by an id. */
import type { JavaFrame } from '../../jvm/frames.ts';
import type { Jvm } from '../../jvm/jvm.ts';
import { Objects, type Value } from '../../jvm/objects.ts';
import { ifReadable } from '../../jvm/tables.ts';
import type { Thread } from '../../tasks/tasks.ts';
import { type Readers, type Type, Types } from './types.ts';
import { type Data, id, refuse } from './wire.ts';

/** All threads are shown in one group. A local variable without a value is shown as a string that says so. */
export const [GROUP_ID, DROPPED_ID] = [1, 2];
const CLASSES_OF_IDS = new Map([
  [GROUP_ID, 'java.lang.ThreadGroup'],
  [DROPPED_ID, 'java.lang.String'],
]);
/** The JVM hides these from its own debugger too. */
const HIDDEN_THREADS = /^(C\d CompilerThread\d+|Sweeper thread|Service Thread|Monitor Deflation Thread)$/;

export interface ShownThread {
  readonly id: number;
  readonly thread: Thread;
  name: string;
}

export class View {
  readonly types = new Types(() => this.readers);
  /** The threads at the latest look. */
  threads: readonly ShownThread[] = [];
  /** How often the debugger must resume before the run goes on. All threads stop and run together. */
  suspensions = 0;
  /** That of the latest JVM. */
  release = 0;
  private present: Readers | undefined;
  private readonly threadsOfIds = new Map<number, ShownThread>();
  private readonly shown = new WeakMap<Thread, ShownThread>();
  private readonly stacks = new Map<Thread, readonly JavaFrame[]>();
  /** A collection moves objects, so their ids last only until the next one. */
  private readonly addressesOfIds = new Map<number, number>();
  private readonly idsOfAddresses = new Map<number, number>();
  private collections = -1;
  private lastId = DROPPED_ID;

  get readers(): Readers {
    return this.present ?? refuse('invalidObject');
  }

  /** Throws UnreadableJvm if its objects cannot be read. */
  follow(jvm: Jvm | undefined): void {
    this.present = undefined;
    this.collections = -1;
    this.types.unloadAll();
    this.release = jvm?.vm.release ?? this.release;
    if (jvm !== undefined) this.present = { jvm, objects: new Objects(jvm) };
  }

  /** To be called when the node has run. Returns the classes that it has. */
  look(): Type[] {
    const jvm = this.present?.jvm;
    const collections = jvm?.vm.collections() ?? -1;
    if (collections < 0 || collections !== this.collections) {
      this.addressesOfIds.clear();
      this.idsOfAddresses.clear();
    }
    this.collections = collections;
    this.stacks.clear();
    jvm?.refresh();
    this.threads = [...(jvm?.vm.process.threads ?? [])].flatMap((thread) => this.lookAt(thread) ?? []);
    return jvm?.classes.linked().map((each) => this.types.of(each)) ?? [];
  }

  /** For a thread that has stopped inside Java code, where HotSpot has not noted its frames. */
  setFrames(thread: Thread, frames: readonly JavaFrame[]): void {
    this.stacks.set(thread, frames);
  }

  idOf(thread: Thread): number {
    if (!this.shown.has(thread)) {
      this.shown.set(thread, { id: ++this.lastId, thread, name: thread.name });
      this.threadsOfIds.set(this.lastId, this.shown.get(thread)!);
    }
    return this.shown.get(thread)!.id;
  }

  threadWithId(given: number): ShownThread {
    return this.threadsOfIds.get(given) ?? refuse('invalidThread');
  }

  framesOf(shown: ShownThread): readonly JavaFrame[] {
    const { thread } = shown;
    if (!this.threads.includes(shown)) return [];
    if (!this.stacks.has(thread)) this.stacks.set(thread, this.readers.jvm.stackOf(thread).frames);
    return this.stacks.get(thread)!;
  }

  isCollected(given: number): boolean {
    return given > DROPPED_ID && !this.addressesOfIds.has(given) && !this.threadsOfIds.has(given);
  }

  objectWithId(given: number): number {
    const shown = this.threadsOfIds.get(given);
    const address =
      shown && this.threads.includes(shown) ? this.objectOf(shown.thread) : this.addressesOfIds.get(given);
    return address || refuse('invalidObject');
  }

  typeOfId(given: number): Type {
    const name = CLASSES_OF_IDS.get(given);
    if (name === undefined) return this.types.of(this.readers.objects.classOf(this.objectWithId(given)));
    return this.types.known.find((type) => type.name === name) ?? refuse('invalidObject');
  }

  objectId(address: number): number {
    if (!this.idsOfAddresses.has(address)) {
      this.idsOfAddresses.set(address, ++this.lastId);
      this.addressesOfIds.set(this.lastId, address);
    }
    return this.idsOfAddresses.get(address)!;
  }

  /** A value with the letter of its type. `signature` matters only for a primitive. */
  tagged(value: Value | undefined, signature = 'L'): Data {
    if (value === undefined) return [Buffer.from('s'), id(DROPPED_ID)];
    if (typeof value !== 'number') return [Buffer.from(signature[0]!), Buffer.from(value).reverse()];
    if (value === 0) return [Buffer.from('L'), id(0)];
    const { name } = this.readers.objects.classOf(value);
    const tag = name === 'java.lang.String' ? 's' : name.startsWith('[') ? '[' : 'L';
    return [Buffer.from(tag), id(this.objectId(value))];
  }

  private objectOf(thread: Thread): number {
    const { jvm } = this.readers;
    const record = jvm.recordOf(thread);
    const handle = record && jvm.vm.follow(record, 'JavaThread._threadObj');
    return handle && jvm.vm.long(handle);
  }

  private lookAt(thread: Thread): ShownThread | undefined {
    const { objects } = this.readers;
    const object = this.objectOf(thread);
    if (object === 0) return undefined;
    const shown = this.threadWithId(this.idOf(thread));
    const name = ifReadable(() => objects.textOf(objects.fieldNamed(object, 'java.lang.Thread', 'name') as number));
    shown.name = name ?? shown.name;
    return HIDDEN_THREADS.test(shown.name) ? undefined : shown;
  }
}
