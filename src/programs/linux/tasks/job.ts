import type { CodeStack } from '../../../sim/events.ts';
import type { Closable } from '../../kernel/calls.ts';
import type { Intake } from '../../kernel/intake.ts';
import { Overlay } from '../../kernel/overlay.ts';
import { Container } from '../container/container.ts';
import type { Copies } from '../files/copies.ts';
import type { Watches } from '../files/inotify.ts';
import type { MappedFiles } from '../files/mapped-files.ts';
import type { Entry } from '../files/open-file.ts';
import { Storage } from '../files/storage.ts';
import type { Tree } from '../files/tree.ts';
import type { SocketOwner } from '../net/socket.ts';
import { Steps, sentenceOf } from '../steps.ts';
import { hostnameIn, type Launch, type Surroundings } from '../surroundings.ts';
import type { WaitQueue } from '../waiting.ts';

/** What the jobs of a host share. */
interface Shared {
  readonly surroundings: Surroundings;
  readonly mapped: MappedFiles;
  readonly copies: Copies;
  readonly unlocked: WaitQueue;
  readonly runningStack: () => CodeStack;
  readonly isInBackground: boolean;
  readonly watches: Watches;
  readonly running: { readonly process: { readonly job: Job; readonly intake: Intake } } | undefined;
}

/** One start of a program, with all the processes that descend from it. As in a container, they end with the first. */
export class Job implements SocketOwner {
  readonly surroundings: Surroundings;
  readonly launch: Launch;
  readonly tree: Tree;
  /** Undefined unless it runs from an image. */
  readonly container: Container | undefined;
  /** The number of cores that its processes see. */
  readonly cores: number;
  readonly overlay: Overlay;
  readonly storage: Storage;
  /** Undefined unless the trace is recorded. */
  readonly steps: Steps | undefined;
  readonly opened = new Set<Closable>();
  /** The signals that have killed any of its processes. */
  readonly fatalSignals = new Set<number>();
  /** The files in /dev that firedrill has made for its programs, such as the class archive of a JVM. */
  readonly derivedFiles = new Map<string, Entry>();
  isAlive = true;
  firstPid = 0;
  /** The process that its container takes for pid 1, or 0. */
  initPid = 0;
  private readonly shared: Shared;

  constructor(shared: Shared, launch: Launch, tree: Tree, cores: number) {
    const { surroundings } = shared;
    this.surroundings = surroundings;
    this.shared = shared;
    this.launch = launch;
    this.tree = tree;
    this.container = tree instanceof Container ? tree : undefined;
    this.cores = cores;
    this.overlay = new Overlay(tree, surroundings.files.files);
    this.steps = surroundings.world.trace.recording
      ? new Steps(
          (event) => launch.note(sentenceOf(event), event),
          () => (shared.isInBackground ? [] : shared.runningStack()),
          surroundings.conditions.onStateLine !== undefined,
        )
      : undefined;
    this.storage = new Storage(surroundings, this, shared);
  }

  /** Docker makes a new one for each start of a container, while that of a pod lasts. */
  get hasOwnNetwork(): boolean {
    return this.container !== undefined && this.container.options.pod === undefined;
  }

  get hostname(): string {
    return this.container?.hostname ?? hostnameIn(this.surroundings);
  }

  /** Where a path that its programs see is on the disk. */
  stored(path: string): string {
    return this.container?.options.pod?.view.stored(path) ?? path;
  }

  seen(stored: string): string {
    return this.container?.options.pod?.view.seen(stored) ?? stored;
  }

  /** A call of the running thread has got EIO or ENOSPC. */
  noteDiskError(): void {
    const { running } = this.shared;
    if (running?.process.job === this) running.process.intake.fails('disk', running);
    this.launch.onDiskError?.();
  }

  /** The shared kernel's callbacks only fill buffers and wake threads. No code of the program runs in them. */
  enter(action: () => void): void {
    action();
  }
}
