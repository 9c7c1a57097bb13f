import type { Diagnosis } from '../../plan/diagnosis.ts';
import { checksIn } from '../../plan/facts/check-log.ts';
import { addNotice } from '../../plan/facts/notices.ts';
import type { TraceEvent } from '../../sim/events.ts';
import { DOMAIN, mix2, mix3, mixString } from '../../sim/mix.ts';
import type { Us } from '../../sim/time.ts';
import { RECORD } from '../../sim/trace.ts';
import type { Address, Bound, Closable, FileCall, FileChange, StreamEnd, StreamEvents } from '../kernel/calls.ts';
import { Intake } from '../kernel/intake.ts';
import { OutputMeter } from '../kernel/output-meter.ts';
import { Overlay } from '../kernel/overlay.ts';
import type { Owner } from '../kernel/owner.ts';
import { addressOn, hostAmong, isLoopback } from '../kernel/packet.ts';
import { destinationOf } from '../kernel/ports.ts';
import type { Image } from '../node/realm/image.ts';
import { Realm } from '../node/realm/realm.ts';
import type { Guest } from '../node/sqlite/process.ts';
import type { Syscalls } from '../node/syscalls.ts';
import { Boot } from './boot.ts';
import { type Denial, Denials, problemOf } from './denials.ts';
import { type Facilities, nodeVariablesOf } from './facilities.ts';
import { keptEvent } from './kept-event.ts';
import { NodeExit } from './node-exit.ts';
import { Pool } from './pool.ts';
import { ProcessFiles } from './process-files.ts';
import { addressNamed } from './resolver.ts';
import { sharedDraw } from './shared-draws.ts';
import { listenOnFile } from './socket-files.ts';
import { SpinCount, TURN_US } from './spin-count.ts';
import { buildOf, startSqlite } from './sqlite.ts';
import { ASKED, HELD, type Unit } from './unit.ts';

/** What a name server on the same network needs for an answer. */
const LOOKUP_US = 300;

/** One life of a program: a realm, and the answers to its calls. */
export class Program implements Syscalls, Owner {
  readonly hostname: string;
  readonly address: string;
  readonly pid: number;
  readonly env: Unit['env'];
  readonly folder: string;
  readonly argv: readonly string[];
  readonly isRecording: boolean;
  readonly followsPromises: boolean;
  readonly locate: Image['locate'];
  readonly processes: Syscalls['processes'];
  readonly intake: Intake;
  readonly opened = new Set<Closable>();
  isAlive = true;
  isClockHeld = false;
  private readonly meter = new OutputMeter();
  private readonly host: Facilities;
  private readonly unit: Unit;
  private readonly name: string;
  private readonly realm: Realm;
  private readonly files: ProcessFiles;
  private readonly pool: Pool;
  private readonly denials = new Denials((diagnosis) => this.host.around.onDenial?.(diagnosis));
  private readonly boot: Boot;
  private readonly ending: NodeExit;
  private readonly key: number;
  /** The coverage points of this turn. A fault can only come between turns, so each counts once. */
  private readonly points = new Set<string>();
  private draws = 0;
  private readonly spins = new SpinCount();
  private exitCode = 0;

  /** `index` is the place of the unit on its host, or the pid of a child. */
  constructor(host: Facilities, unit: Unit, index: number) {
    const { machine, world } = host;
    this.host = host;
    this.intake = new Intake(host);
    this.ending = new NodeExit(host, unit, this.intake);
    this.unit = unit;
    this.name = unit.image.name;
    this.hostname = host.around.hostnameOf?.(machine.id) ?? machine.name;
    this.address = addressOn(machine);
    this.pid = unit.birth ? index : 100 * unit.lives + index;
    this.env = nodeVariablesOf(host, unit);
    this.folder = unit.birth?.folder ?? unit.image.folder;
    this.argv = unit.birth?.argv ?? [unit.image.path, ...host.around.withSettings(unit.args)];
    this.processes = host.children.callsOf(this, unit);
    this.isRecording = world.trace.recording;
    this.followsPromises = this.isRecording && host.around.isAdapter?.(machine.id) !== true;
    this.locate = unit.image.locate;
    this.key = mix3(world.seed, DOMAIN.program, machine.id, index, unit.lives);
    this.files = new ProcessFiles(this, host, new Overlay(unit.image.project, host.files.files), this.name);
    this.pool = new Pool(machine, host.agenda, () => this.key ^ world.salt);
    this.boot = new Boot(world, (fromUs, untilUs) => host.around.hadFault(machine.id, fromUs, untilUs));
    this.realm = Realm.take(unit.image);
    if (host.around.hearsCode(machine.id)) this.realm.hearPoints((point) => this.passes(point));
  }

  begin(): void {
    this.host.clock.beginTurn();
    this.realm.begin(this);
    if (!this.isAlive) this.leave();
  }

  enter(action: () => void): void {
    if (!this.isAlive) return;
    if (this.points.size > 0) this.points.clear();
    this.host.clock.beginTurn();
    this.realm.turn(action);
    if (!this.isAlive) this.leave();
  }

  noteWaits(): void {
    if (this.isAlive) this.realm.noteWaits();
  }

  signal(name: string): void {
    this.note(`gets ${name}`, '', { type: 'signal' });
    this.ending.signal(name, () => this.enter(() => this.realm.signal(name)));
  }

  /** Ends with its host. */
  vanish(): void {
    this.isAlive = false;
    this.realm.giveBack();
  }

  closeAll(): void {
    for (const each of this.opened) each.close();
  }

  monotonicUs(): Us {
    if (!this.isClockHeld) this.host.clock.beforeReading();
    return this.loopUs();
  }

  loopUs(): Us {
    return this.host.clock.monotonicUs();
  }

  unixMs(): number {
    if (!this.isClockHeld) this.host.clock.beforeReading();
    return this.host.unixMs();
  }

  random(): number {
    const draw = mix2(this.key ^ this.host.world.salt, DOMAIN.program, 0, this.draws++);
    this.host.world.trace.foldDraw(draw);
    return draw;
  }

  sharedRandom(): number | undefined {
    return sharedDraw(this.host.world);
  }

  after(delayUs: Us, action: () => void): Closable {
    return this.host.agenda.after(
      delayUs <= 0 && this.spins.isSpinning(this.host.machine.monotonicUs()) ? TURN_US : delayUs,
      () => this.enter(action),
    );
  }

  soon(action: () => void): void {
    const { afterIo, agenda } = this.host;
    const run = (): void => this.enter(action);
    if (this.spins.isSpinning(this.host.machine.monotonicUs())) agenda.after(TURN_US, () => afterIo.push(run));
    else afterIo.push(run);
  }

  inPool(costUs: Us, action: () => void): void {
    this.pool.run('work', costUs, (release) => {
      release();
      this.complete(action);
    });
  }

  lookup(name: string, done: (addressOrErrno: string) => void): void {
    const { machine, conditions, agenda, world } = this.host;
    const address = this.resolve(name);
    const named = hostAmong(world.machines, address ?? '', machine.id);
    // The hosts file answers for these.
    const isLocal = address !== null && (address === name || named === machine.id);
    if (!isLocal) this.boot.step();
    conditions.onLookup?.(machine.id, name, address !== null);
    this.pool.run(`lookup ${name}`, isLocal ? 0 : LOOKUP_US, (release) => {
      const failsUs = isLocal || !this.isAlive ? -1 : conditions.lookupFailsUs(machine.id, named);
      const answer = (): void => {
        release();
        this.complete(() => done(failsUs < 0 ? (address ?? 'ENOTFOUND') : 'EAI_AGAIN'));
      };
      if (failsUs > 0) agenda.after(failsUs, answer);
      else answer();
    });
  }

  isServer({ address }: Address): boolean {
    return this.host.around.isServer(hostAmong(this.host.world.machines, address, this.host.machine.id));
  }

  resolve(name: string): string | null {
    return isLoopback(name) ? name : addressNamed(this.host, name.toLowerCase());
  }

  connect(to: Address, given: StreamEvents, localPort = 0) {
    const events = this.boot.dials(given);
    const host = isLoopback(destinationOf(to.address)) ? this.unit.localhost?.get(to.port) : undefined;
    if (to.path === undefined && host !== undefined)
      return this.host.sockets.connect(this, { ...to, host }, events, localPort);
    if (!to.path?.startsWith('/')) return this.host.sockets.connect(this, to, events, localPort);
    const found = this.fileNow(['realpath', to.path]) as { path: string } | string;
    if (typeof found === 'string') return this.host.sockets.connect(this, to, events, 0, found);
    return this.host.sockets.connect(this, { ...to, path: found.path }, events);
  }

  listen(at: Address, given: (end: StreamEnd) => StreamEvents): Bound | string {
    const accept = this.boot.serves(given);
    this.ending.hasListened = true;
    if (!at.path?.startsWith('/')) return this.host.sockets.listen(this, at, accept);
    return listenOnFile(this, this.host, at, this.files.resolve(at.path, false), accept);
  }

  bind(at: Address, receive: (from: Address, bytes: Uint8Array) => void) {
    return this.host.sockets.bind(this, at, receive);
  }

  watch(path: string, onChange: (change: FileChange, name: string) => void): Closable | string {
    const found = this.fileNow(['realpath', path]) as { path: string } | string;
    if (typeof found === 'string') return found;
    const watcher = this.host.changes.watch(found.path, (change, name) => this.enter(() => onChange(change, name)));
    this.opened.add(watcher);
    return { close: () => void (this.opened.delete(watcher) && watcher.close()) };
  }

  fileNow(call: FileCall): unknown {
    if (!this.isAlive) return 'EIO';
    const { machine, world, clock } = this.host;
    const aheadUs = clock.monotonicUs() - machine.monotonicUs();
    const stalledUs = machine.disk.queue.stallUntilUs - world.nowUs - aheadUs;
    // A synchronous call holds up the whole event loop while the disk stalls.
    if (stalledUs > 0 && this.files.awaitsDisk(call)) clock.pass(stalledUs);
    return this.files.now(call);
  }

  fileLater(call: FileCall, done: (result: unknown) => void): void {
    this.pool.run(call[0], 0, (release) => {
      if (!this.isAlive) return;
      this.files.begin(call, (result) => {
        release();
        this.complete(() => done(result));
      });
    });
  }

  isOffered(): boolean {
    const caveat = this.host.around.fallbacks.ask();
    if (caveat !== '') this.caveat(caveat);
    return caveat === '';
  }

  hasSqlite(): boolean {
    return buildOf(this.unit) !== null;
  }

  sqlite(guest: Guest): object {
    return startSqlite(this, this.host, this.unit, this.pool, guest);
  }

  mayPrint(text: string): boolean {
    const excess = this.meter.add(text.length, text.lastIndexOf('\n'));
    if (excess !== '' && this.isAlive)
      this.host.conditions.giveUp(`${this.name} on ${this.host.machine.name} ${excess}`);
    if (excess === '' && this.isAlive) this.ending.hear(text);
    return excess === '';
  }

  print(line: string, site: string): void {
    if (!this.isAlive) return;
    // Not its text: that may hold Node's own words (R23).
    this.fold(RECORD.log, 0);
    this.host.around.print(this.host.machine.id, line);
    this.ending.print(line);
    this.denials.printed(line, this.host.world.nowUs);
    this.note(`prints ${line}`, site, { type: 'print', line });
  }

  note(text: string, site: string, event?: TraceEvent): void {
    if (!this.isAlive || !this.isRecording) return;
    const isOneOfSeveral = this.host.units.length > 1 || this.unit.birth !== undefined;
    this.host.machine.traceLine(site || this.name, isOneOfSeveral ? `[${this.pid}] ${text}` : text, keptEvent(event));
  }

  sometimes(name: string, fact: boolean): void {
    if (this.isAlive) this.host.machine.reached((fact ? HELD : ASKED) + name);
  }

  asserted(name: string): void {
    if (this.isAlive) checksIn(this.host.world).compared('assertion', name, this.host.machine.name);
  }

  violated(name: string, detail: string, site: string): void {
    this.note(`finds "${name}" false ${detail}`, site, { type: 'assertion' });
    if (this.isAlive) this.host.around.violated(this.host.machine.id, name, detail, site);
  }

  invoke(input: string): (output: string) => void {
    const end = this.host.around.invoke(this.host.machine.id, JSON.parse(input));
    return (output) => {
      this.fold(RECORD.note, mixString(0, input + output));
      if (this.isAlive) end(JSON.parse(output));
    };
  }

  kill(pid: number, signal: string): boolean {
    if (pid === this.pid && signal !== '') this.ending.raised = signal;
    return this.isAlive && this.host.kill(pid, signal);
  }

  ask(question: string): string {
    return (this.isAlive && this.host.around.answer?.(this.host.machine.id, question)) || '{}';
  }

  exit(code: number): void {
    if (!this.isAlive) return;
    if (code !== 0) this.blame(this.denials.behindExit(this.host.world.nowUs), this.name);
    if (code !== 0) this.note(`exits with ${code}`, '', { type: 'error-exit', code });
    if (this.isAlive) this.ending.report(this.boot, code);
    this.exitCode = code;
    this.isAlive = false;
  }

  crash(...[error, code, site, stack]: Parameters<Syscalls['crash']>): void {
    const text = error.replace(/[\s\p{Cc}]+/gu, ' ').trim();
    this.blame(this.denials.behindCrash(text, site, this.host.world.nowUs), site || this.name);
    this.note(`crashes: ${text}`, site, { type: 'crash' });
    if (this.isAlive) this.ending.crash(this.boot, text, code, site, stack);
    this.exit(1);
  }

  refuse(what: string, site: string, remedy?: string, diagnosis?: Diagnosis): void {
    if (this.isAlive) this.host.around.refused(this.host.machine.id, what, site || this.name, remedy, diagnosis);
    this.exit(1);
  }

  unsupported(what: string, site: string, diagnosis?: Diagnosis): void {
    if (!this.isAlive) return;
    const message = `${what} is not simulated`;
    this.denials.add({ message, site: site || this.name, diagnosis }, this.host.world.nowUs);
    this.host.around.unsupported(what, site || this.name, this.host.machine.id);
    this.note(`is denied ${what}`, site, { type: 'denial' });
  }

  cannotLoad(message: string, site: string | null, remedy: string, diagnosis?: Diagnosis): void {
    this.denials.add({ message, site, remedy, diagnosis }, this.host.world.nowUs);
  }

  caveat(sentence: string): void {
    if (this.isAlive) addNotice(this.host.world, 'caveats', { sentence });
  }

  looseForm(form: string, site: string): void {
    if (this.isAlive) addNotice(this.host.world, 'looseForms', { form, site });
  }

  isWrapper(script: string, line: number): boolean {
    return this.unit.image.code.isWrapper(script, line);
  }

  isOnDisk(path: string): boolean {
    return this.host.files.files.knows(path);
  }

  private blame(denial: Denial | undefined, site: string): void {
    if (denial === undefined || !this.isAlive) return;
    this.host.around.diedOf(this.host.machine.id, problemOf(denial, site), denial.remedy, denial.diagnosis);
    this.exitCode = 1;
    this.isAlive = false;
  }

  /** The name begins with `CODE_MARK` of the search. */
  private passes(point: string): void {
    if (!this.isAlive || this.points.has(point)) return;
    this.points.add(point);
    this.host.machine.reached(`code:${this.host.machine.name} ${point}`);
  }

  /** Calls the program when its due timers have run. */
  private complete(action: () => void): void {
    this.host.ready.push(() => this.enter(action));
  }

  private leave(): void {
    this.realm.giveBack();
    this.closeAll();
    this.fold(RECORD.crash, this.exitCode);
    if (!this.host.children.ended(this.unit, this.exitCode)) this.host.ended(this.unit, this.exitCode);
  }

  private fold(kind: number, value: number): void {
    const { world, machine } = this.host;
    world.trace.fold(world.nowUs, kind, machine.id, this.pid, value, 0);
  }
}
