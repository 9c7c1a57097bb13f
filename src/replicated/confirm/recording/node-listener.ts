/** Turns what happens to one simulated node into steps. */
import type { CallInProgress, CallVisit } from '../../../programs/kernel/call-watcher.ts';
import type { Installation } from '../../../programs/supervisor/kernel.ts';
import type { Undone } from '../../../sim/disk/undone.ts';
import type { TraceEvent } from '../../../sim/events.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { MS, type Us } from '../../../sim/time.ts';
import type { Loss, Step, StepOf } from '../schedule.ts';
import { FileCalls } from './file-calls.ts';

/** Only the values that were sent so shortly before a stop can have been on their way to a sync. */
const RECENT_US = 50 * MS;
const OF_CONTENTS: readonly Undone['change'][] = ['write', 'growth'];

export interface Notes {
  readonly steps: Step[];
  readonly notPlayed: Set<string>;
  kindOf(path: string): string;
}

export class NodeListener {
  private readonly machine: Machine;
  private readonly installation: Installation;
  private readonly notes: Notes;
  private calls = new FileCalls();
  private seen: { isPowered: boolean; isPaused: boolean; life: number; disk: unknown; images: unknown[] };
  private isStopped = false;
  private isStalled = false;
  private isInCall = false;
  private exitUs = -1;
  private stop: StepOf<'stop'> | undefined;
  private undone: Undone[] = [];
  /** The kinds of files with a failed sync since the latest power loss. The next one loses what was not synced later. */
  private readonly notSynced = new Set<string>();
  private lostBySync: string[] = [];
  /** By call: the step of a full disk, until that call works again. */
  private readonly full = new Map<string, StepOf<'fail'>>();

  constructor(machine: Machine, installation: Installation, notes: Notes) {
    this.machine = machine;
    this.installation = installation;
    this.notes = notes;
    const images = installation.units.map(({ image }) => image);
    this.seen = { isPowered: true, isPaused: false, life: 1, disk: installation.inodes, images };
  }

  /** Compares the host with what was last seen of it. That catches every fault, whichever way it has taken. */
  look(atUs: Us): void {
    const { machine, installation, seen, notes } = this;
    const node = machine.name;
    if (seen.isPowered && !machine.powered) this.losePower(atUs);
    if (!seen.isPowered && machine.powered) notes.steps.push({ atUs, do: 'power-on', node });
    if (seen.isPaused !== machine.paused && !this.isStopped)
      notes.steps.push({ atUs, do: machine.paused ? 'pause' : 'resume', node });
    if (this.isStalled !== machine.disk.queue.stallUntilUs > atUs) {
      this.isStalled = !this.isStalled;
      notes.steps.push({ atUs, do: this.isStalled ? 'stall' : 'unstall', node });
    }
    if (machine.incarnation > seen.life) this.start(atUs);
    if (installation.units.some(({ image }, at) => image !== seen.images[at])) notes.notPlayed.add('an upgrade');
    seen.isPowered = machine.powered;
    seen.isPaused = machine.paused;
  }

  hear(atUs: Us, event: TraceEvent, text: string): void {
    const node = this.machine.name;
    switch (event.type) {
      case 'election':
        this.notes.steps.push({ atUs, do: 'elect', node });
        break;
      case 'signal':
        this.notes.steps.push({ atUs, do: 'signal', node, signal: /SIG[A-Z\d]+$/.exec(text)?.[0] ?? 'SIGTERM' });
        break;
      case 'killed-in-call':
        this.isInCall = true;
        break;
      case 'exit':
      case 'clean-exit':
      case 'crash':
        this.exitUs = atUs;
        break;
      case 'restart':
        this.calls = new FileCalls();
        break;
      case 'stop':
        // In a scenario the exit of a program also stops its host. The real program must come to that exit by itself.
        if (!this.isStopped && (this.exitUs !== atUs || event.cause === 'power-loss')) this.addStop(atUs);
        break;
      case 'loss':
        this.lose(event.undone);
        break;
      case 'short-write':
        this.fail(atUs, 'write', event.path, event.storedBytes / event.bytes);
        break;
      case 'failure':
      case 'file-call':
        if (event.errno === 'EIO' || event.errno === 'ENOSPC')
          this.fail(atUs, event.call, 'path' in event ? event.path : event.file, event.errno);
        break;
      default:
    }
  }

  onCall(atUs: Us, call: CallInProgress): CallVisit | undefined {
    const previous = this.calls.all.at(-1);
    if (previous?.hasFailed === false) this.full.delete(previous.name);
    return this.calls.add(call, this.notes.kindOf(call.path), { atUs, stepCount: this.notes.steps.length });
  }

  private start(atUs: Us): void {
    const { machine, installation, seen, notes } = this;
    if (installation.inodes !== seen.disk) {
      // A wipe has a stop and a start of its own, which are no faults.
      if (this.stop !== undefined && notes.steps.at(-1) === this.stop) notes.steps.pop();
      notes.steps.push({ atUs, do: 'wipe', node: machine.name });
    } else if (this.isStopped) notes.steps.push({ atUs, do: 'start', node: machine.name });
    seen.life = machine.incarnation;
    seen.disk = installation.inodes;
    this.isStopped = false;
    this.stop = undefined;
    this.calls = new FileCalls();
  }

  private addStop(atUs: Us): void {
    const { steps } = this.notes;
    const recent = steps.slice(steps.findLastIndex((step) => step.atUs < atUs - RECENT_US) + 1);
    const values = recent.flatMap((step) => (step.do === 'send' && JSON.stringify(step.input).match(/v\d+/g)) || []);
    const aim = this.isStopped ? undefined : this.calls.aimOfStop(steps, atUs, this.isInCall);
    const unsynced = values.filter((value) => !this.isStopped && !this.calls.hasSynced(value));
    const unwritten = unsynced.filter((value) => !this.calls.hasWritten(value));
    this.stop = { atUs, do: 'stop', node: this.machine.name, unsynced, ...(aim ? { aim } : { unwritten }) };
    steps.push(this.stop);
    this.isStopped = true;
    this.isInCall = false;
  }

  /** The host may have been stopped before, and then the power loss is a step of its own. */
  private losePower(atUs: Us): void {
    if (this.stop?.atUs !== atUs) this.addStop(atUs);
    this.undone = [];
    this.lostBySync = [...this.notSynced];
    this.notSynced.clear();
    Object.assign(this.stop!, { loss: this.lossSoFar() });
  }

  private lose(undone: Undone): void {
    if (undone.lacks !== undefined) this.notes.notPlayed.add('a torn write');
    this.undone.push(undone);
    if (this.stop?.loss !== undefined) Object.assign(this.stop, { loss: this.lossSoFar() });
  }

  private lossSoFar(): Loss {
    const { undone } = this;
    const files = [...new Set([...this.lostBySync, ...undone.map(({ path }) => this.notes.kindOf(path))])];
    if (files.length === 0) return { keeps: 'all', files };
    const keeps = undone.every(({ change }) => OF_CONTENTS.includes(change)) ? 'names' : 'nothing';
    const last = this.calls.all.findLast(
      ({ call, path }) => call !== 'fsync' && undone.some((each) => each.path === path),
    );
    return { keeps, files, ...(last && { lastCall: last.name }) };
  }

  /** A Node program names a call by its function, such as `appendFile`, and a file as it has written it. */
  private fail(atUs: Us, verb: string, file: string, result: StepOf<'fail'>['result']): void {
    const { steps, notPlayed } = this.notes;
    const onFile = this.calls.all.filter(({ path }) => path.endsWith(file.replace(/^\.\//, '')));
    const call = verb.startsWith('read') ? undefined : (onFile.findLast(({ call }) => call === verb) ?? onFile.at(-1));
    if (call === undefined) {
      notPlayed.add(`an error of ${verb}`);
      return;
    }
    call.hasFailed = true;
    if (call.call === 'fsync') {
      notPlayed.add('the pages that a failed sync drops, if a later sync of their file succeeds');
      this.notSynced.add(this.notes.kindOf(call.path));
    }
    const lasting = result === 'ENOSPC' ? this.full.get(call.name) : undefined;
    if (lasting !== undefined) {
      Object.assign(lasting, { untilUs: atUs });
      return;
    }
    const aim = this.calls.aimAt(call, 'before', steps);
    const step: StepOf<'fail'> = { atUs, do: 'fail', node: this.machine.name, aim, result, untilUs: atUs };
    steps.push(step);
    if (result === 'ENOSPC') this.full.set(call.name, step);
  }
}
