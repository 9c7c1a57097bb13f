import { basename } from 'node:path';
import type { Engine } from '../../../engine/engine.ts';
import { LOOPBACK } from '../../../programs/kernel/calls.ts';
import { addressOf } from '../../../programs/kernel/packet.ts';
import type { ServerKernel } from '../../../programs/servers/host.ts';
import type { Kernel } from '../../../programs/supervisor/kernel.ts';
import { DOMAIN, mix2 } from '../../../sim/mix.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import { type HttpRequest, type HttpResponse, noAnswer } from '../../../system/http/messages.ts';
import { HEAD_START_US } from '../../../system/planner/episodes.ts';
import { Call, notConnected, PATIENCE_US, type Way } from './call.ts';
import { learnFreshPlaces } from './fresh.ts';
import type { Journey, Played, Step } from './journey.ts';
import { MissingValue, Player } from './player.ts';
import { attempted, playAmongOthers, playStep, type Script } from './scripts.ts';
import { load, setupsFor } from './setup.ts';

const LOCAL = /^(localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\])$/;
/** A service gets two minutes to begin listening. */
const BOOT_LOOKS_MAX = 1_200;
const BOOTS_MAX = 8;
const BOOT_LOOK_US = 100 * MS;
/** Some services listen before they have connected to their database, or migrated it. */
const WARM_UP_US = SECOND;
/** A service may answer first and work afterwards, and a person's next request would come after that work. */
const BETWEEN_STEPS_US = 50 * MS;

/** A journey of a prepared system, with what its first run has shown. All runs of the journey share it. */
export class KnownJourney {
  readonly journey: Journey;
  /** The numbers of the users' hosts. */
  readonly hosts: readonly number[];
  /** Whether the first run plays it by itself, to check it and to learn its fresh values. */
  readonly isChecked: boolean;
  /** What the first user got, alone and without faults. */
  readonly played: Played[] = [];
  readonly fresh: (readonly string[] | undefined)[] = [];
  /** By port, the service that `localhost` means. */
  readonly listeners = new Map<number, number>();
  /** By service, the ports on which it listened after the first user's last request. */
  readonly ports = new Map<number, readonly number[]>();
  /** When the first user began, and how long the requests took without the pauses between them. */
  fromUs: Us = HEAD_START_US;
  busyUs: Us = 0;

  constructor(journey: Journey, hosts: readonly number[], isChecked: boolean) {
    this.journey = journey;
    this.hosts = hosts;
    this.isChecked = isChecked;
  }
}

/** What a journey needs of the run around it. */
export interface Around {
  readonly engine: Engine;
  readonly services: readonly number[];
  kernel(host: number): Kernel | undefined;
  waitFor(isOver: () => boolean, untilUs: Us): void;
}

interface SendOptions {
  /** Whose host sends it. The default is user 0. */
  readonly user?: number;
  /** The name of a host that gets it in the place of the URL's, such as another instance of the service. */
  readonly to?: string;
  /** The step whose line the trace shows. */
  readonly step?: Step;
}

/** A journey in one run. As many users play by themselves as the plan's `settings.users` says. */
export class JourneyRun {
  readonly journey: Journey;
  readonly known: KnownJourney;
  readonly engine: Engine;
  /** The first run is trying out values, and what the service makes of a bad one is no finding. */
  isLearning = false;
  private readonly around: Around;
  private readonly isFirst: boolean;
  /** By host. */
  private readonly playing = new Map<number, Script<unknown>>();
  private readonly loaded = new Set<number>();
  private readonly starts = new Map<number, number>();

  constructor(around: Around, known: KnownJourney, isFirst: boolean) {
    this.around = around;
    this.engine = around.engine;
    this.known = known;
    this.journey = known.journey;
    this.isFirst = isFirst && known.isChecked;
  }

  player(user: number): Player {
    const { plan, world } = this.engine;
    // The true time of a user's host, so that cookies expire as the services' clocks say.
    const unixMs = (): number => plan.startWallMs + Math.floor(world.machines[this.hostOf(user)]!.wallUs() / MS);
    return new Player({ journey: this.journey, fresh: this.known.fresh, seed: world.seed, unixMs }, user);
  }

  /** Begins a request and returns at once. */
  send(request: HttpRequest, { user = 0, to, step }: SendOptions = {}, onEnd?: () => void): Call {
    const kernel = this.around.kernel(this.hostOf(user))!;
    const site = `${basename(this.journey.file)}${step === undefined ? '' : `:${step.line}`}`;
    return new Call({ kernel, site, route: (url) => this.route(url, to), ...(onEnd && { onEnd }) }, request);
  }

  /** Sends a request and lets time pass until it has ended. This and the next two methods are for code that drives a run. */
  ask(request: HttpRequest, options?: SendOptions): HttpResponse {
    if (this.nowUs <= HEAD_START_US) this.engine.advance(HEAD_START_US + MS);
    if (!this.engine.running) return noAnswer('the run has ended');
    const call = this.send(request, options);
    this.around.waitFor(() => call.response !== undefined, this.nowUs + PATIENCE_US + SECOND);
    return call.response ?? noAnswer('the run has ended');
  }

  /** Plays the steps from `from` up to but not including `to`, whatever their answers are. */
  play(player: Player, from = 0, to = this.journey.steps.length): Played[] {
    return this.journey.steps.slice(from, to).map((step) => {
      const played = this.finish(playStep(player, step));
      this.engine.advance(this.nowUs + BETWEEN_STEPS_US);
      return played;
    });
  }

  /** Lets time pass until the service of the first request has started. False if it does not. */
  awaitServices(): boolean {
    return this.finish(this.untilListening()) && this.engine.running;
  }

  /** The time in which the users of a seed are at work. They take about as long as the first one did without pauses. */
  get span(): { fromUs: Us; untilUs: Us } {
    const { fromUs, busyUs } = this.known;
    return { fromUs, untilUs: fromUs + Math.ceil(1.25 * busyUs) };
  }

  /** In the first run, learns the fresh values. Call it when the work is over, so that rejected attempts are not counted as work. */
  learn(): void {
    const { played, fresh } = this.known;
    if (!this.isFirst || !played.every(({ isExpected }) => isExpected)) return;
    this.isLearning = true;
    this.finish(paced(learnFreshPlaces(played, [this.player(1), this.player(2)], fresh)));
    this.isLearning = false;
  }

  /** Whether the user of a host has not finished yet. */
  isPlaying(host: number): boolean {
    return this.playing.has(host);
  }

  /** A host has started, or starts its work again. Each time it is another user. */
  begin(host: number): void {
    const { hosts } = this.known;
    const place = hosts.indexOf(host);
    this.loadData(host);
    const users = this.isFirst ? 1 : Number(this.engine.plan.settings?.['users'] ?? 0);
    if (place < 0 || place >= users) return;
    const starts = this.starts.get(host) ?? 0;
    this.starts.set(host, starts + 1);
    const script = this.isFirst ? this.firstPlay() : this.usualPlay(place + starts * hosts.length);
    this.playing.set(host, script);
    this.resumeAfter(0, host, script);
  }

  private get nowUs(): Us {
    return this.engine.world.nowUs;
  }

  private hostOf(user: number): number {
    return this.known.hosts[user % this.known.hosts.length]!;
  }

  private loadData(host: number): void {
    const setups = setupsFor(this.journey, this.engine.world.machines[host]!.name);
    if (setups.length === 0 || this.loaded.has(host)) return;
    // The server's process begins within the present event.
    this.engine.appoint(this.nowUs, () =>
      (this.around.kernel(host) as ServerKernel).actOnServer((server) => {
        this.loaded.add(host);
        for (const setup of setups) load(server, setup);
      }),
    );
  }

  private *firstPlay(): Script<void> {
    const { known } = this;
    const player = this.player(0);
    const connectsMax = (yield* this.untilListening()) ? undefined : 0;
    known.fromUs = this.nowUs;
    for (const step of this.journey.steps) {
      const beganUs = this.nowUs;
      const played = yield* playStep(player, step, 0, connectsMax);
      known.played.push(played);
      known.busyUs += this.nowUs - beganUs;
      for (const host of this.around.services) known.ports.set(host, this.around.kernel(host)?.sockets.ports ?? []);
      yield BETWEEN_STEPS_US;
      if (!played.isExpected) return;
    }
  }

  /** In half of the seeds the users keep in step, so that they send the same request at once. In the others they drift. */
  private *usualPlay(user: number): Script<void> {
    const { steps } = this.journey;
    yield* this.untilListening();
    const drifts = mix2(this.engine.world.seed, DOMAIN.program, -1, -1) & 1;
    yield* playAmongOthers(this.player(user), steps, drifts * Math.ceil(this.known.busyUs / steps.length));
  }

  private *untilListening(): Script<boolean> {
    const request = attempted(() => this.player(0).request(this.journey.steps[0]!));
    if (this.nowUs <= HEAD_START_US && !this.around.kernel(this.hostOf(0))) yield HEAD_START_US + MS - this.nowUs;
    if (request instanceof MissingValue) return false;
    const url = new URL(request.url);
    for (let looks = 0; looks < BOOT_LOOKS_MAX && !this.isCrashLoop(); looks++) {
      const to = this.route(url);
      if ('status' in to && to.failure !== 'unsent') return false;
      const isThere = 'host' in to && this.listens(to.host, to.port);
      yield isThere ? WARM_UP_US : BOOT_LOOK_US;
      if (isThere) return true;
    }
    return false;
  }

  /** Without faults, a service that fails again and again at its start will not come up, and each boot is costly. */
  private isCrashLoop(): boolean {
    const units = this.around.services.flatMap((host) => this.around.kernel(host)?.units ?? []);
    return this.isFirst && units.some(({ lives }) => lives > BOOTS_MAX);
  }

  private listens(host: number, port: number): boolean {
    return this.around.kernel(host)?.sockets.ports.includes(port) === true;
  }

  /** `localhost` is the first service that listens on the port, so that a file also works from the editor. */
  private route(url: URL, to?: string): ReturnType<Way['route']> {
    const { engine, services } = this.around;
    const { listeners } = this.known;
    const port = Number(url.port || (url.protocol === 'https:' ? 443 : 80));
    const isLocal = LOCAL.test(url.hostname);
    const named = to ?? (isLocal ? undefined : url.hostname);
    if (named !== undefined) {
      const host = engine.world.machine(named)?.id;
      if (host === undefined) return noAnswer(`the system has no host ${named}`);
      return { address: isLocal ? LOOPBACK : addressOf(host), port, host };
    }
    const host = listeners.get(port) ?? services.find((each) => this.listens(each, port));
    if (host === undefined) return notConnected(url, 'no service listens on this port');
    if (this.isFirst) listeners.set(port, host);
    return { address: LOOPBACK, port, host };
  }

  /** Runs a script to its end, from code that drives the run. */
  private finish<Result>(script: Script<Result>): Result {
    for (let next = script.next(); ;) {
      if (next.done) return next.value;
      const { value } = next;
      if (typeof value === 'number') this.engine.advance(this.nowUs + value);
      next = typeof value === 'number' ? script.next() : script.next(this.ask(value.request, value));
    }
  }

  private resumeAfter(delayUs: Us, host: number, script: Script<unknown>, answer?: () => HttpResponse): void {
    const { engine } = this.around;
    engine.appoint(this.nowUs + delayUs, () => {
      const machine = engine.world.machines[host]!;
      if (this.playing.get(host) !== script || !machine.isUp) return;
      if (machine.paused) return this.resumeAfter(10 * MS, host, script, answer);
      const next = answer === undefined ? script.next() : script.next(answer());
      if (next.done) this.playing.delete(host);
      else if (typeof next.value === 'number') this.resumeAfter(next.value, host, script);
      else {
        const resume = (): void => this.resumeAfter(0, host, script, () => call.response!);
        const call: Call = this.send(next.value.request, next.value, resume);
      }
    });
  }
}

/** The script with a pause after each request. */
function* paced<Result>(script: Script<Result>): Script<Result> {
  for (let next = script.next(); ;) {
    if (next.done) return next.value;
    const response = yield next.value;
    if (typeof next.value !== 'number') yield BETWEEN_STEPS_US;
    next = script.next(response);
  }
}
