import type { Machine } from '../sim/host/machine.ts';
import { DOMAIN, mix2, mix3 } from '../sim/mix.ts';
import { isolateOne } from '../sim/network/partition.ts';
import type { Us } from '../sim/time.ts';
import type { Engine } from './engine.ts';
import { leaveNote } from './narrator.ts';

/** How often convergence is looked at. */
const SLICE_US: Us = 50_000;

/**
 * Share of the quiet window that is waited again when the others have joined the core, and after the cold restart. All
 * links are open then, so whoever is going to give up on the leader does so at its first timeout.
 */
export const CALM_AGAIN_PERCENT = 30;

/** Ends all faults, brings every host up but `dead` and lets links open; latent damage stays and must be repaired. */
export function heal(engine: Engine, dead: readonly number[] = []): void {
  const { world, subject } = engine;
  leaveNote(world, 'healing', 'ends all faults, and waits for the system to recover');
  engine.nemesis.stopAll();
  world.scheduling?.clear();
  reviveHosts(engine, dead);
  subject.quiet();
}

/** Sets the clocks right, and starts every server that faults have left stopped. */
export function reviveHosts(engine: Engine, dead: readonly number[] = []): void {
  const { world, subject } = engine;
  engine.disturbedUs = world.nowUs;
  for (const host of subject.servers) {
    if (subject.isSpare?.(host) === true || dead.includes(host)) continue;
    const machine = world.machines[host] as Machine;
    // The time daemon of a healed host steps its clock to the server's: clocks within tolerance are part of the core.
    machine.clock.stepToServer();
    machine.enabled = true;
    machine.supervisor.policy = 'on-failure';
    machine.supervisor.delayUs = Math.max(machine.supervisor.delayUs, 100_000);
    if (machine.boot.endsInOutage) continue;
    if (!machine.powered) machine.powerOn(500_000);
    else if (machine.process === null) machine.scheduleStart(100_000);
  }
}

/** The hosts that have died for good, if ground truth shows that the others can do without them (R12); else none. */
export function bearableDeaths({ subject, world, nemesis: { dead } }: Engine): readonly number[] {
  if (dead.length === 0) return [];
  const living = (hosts: readonly number[]): number[] => hosts.filter((host) => !dead.includes(host));
  const [old = subject.members, ...present] = subject.surface.maintenance?.electorates() ?? [];
  const wanted = [...present, ...(subject.electoratesToCome?.() ?? [])];
  if (wanted.length === 0) return subject.survey?.()(living(old)) === true ? dead : [];
  // A change needs a quorum of each side, and waits for every newcomer.
  const hasQuorums = [old, ...wanted].every((voters) => living(voters).length * 2 > voters.length);
  const hasNewcomers = wanted.flat().every((host) => old.includes(host) || !dead.includes(host));
  return hasQuorums && hasNewcomers && world.ledger.entries.length === 0 ? dead : [];
}

/** Waits until no change of the voters is under way; false when one does not end. */
export function awaitVoters(engine: Engine): boolean {
  const { surface, restUsMax } = engine.subject;
  const isKnown = (): boolean => (surface.maintenance?.electorates().length ?? 1) === 1;
  return engine.advanceUntil(isKnown, SLICE_US, engine.world.nowUs + restUsMax);
}

/** A subset of voters that is to converge, with the others cut off, or all of them: drawn by key (R12). */
export function chooseCore({ subject, world: { seed } }: Engine): readonly number[] {
  const all = subject.members;
  if (mix2(seed | 0, DOMAIN.core, 0, 0) % 2 === 0) return all;
  const recoverable = subject.survey?.();
  if (recoverable === undefined) return all;
  const sets: number[][] = [];
  for (let mask = 1; mask < 1 << all.length; mask++) {
    const set = all.filter((_host, index) => (mask & (1 << index)) !== 0);
    if (set.length < all.length && recoverable(set)) sets.push(set);
  }
  if (sets.length === 0) return all;
  return sets[mix2(seed | 0, DOMAIN.core, 1, 0) % sets.length] as number[];
}

/** Freezes everybody outside the core: cut off both ways, or keeping arbitrary one-way links into it (R12). */
export function freezeOthers(engine: Engine, core: readonly number[]): void {
  const { members, servers, surface } = engine.subject;
  engine.frozen = core.length < members.length;
  const { network, seed } = engine.world;
  const hosts = [...servers, ...surface.clientHosts];
  const partial = mix2(seed | 0, DOMAIN.core, 2, 0) % 2 === 0;
  for (const host of members) {
    if (core.includes(host)) continue;
    let links = isolateOne(
      host,
      hosts.filter((other) => other !== host),
      'both',
    );
    if (partial) links = links.filter((link) => mix3(seed | 0, DOMAIN.core, 3, link.from, link.to) % 2 === 0);
    network.cut(`frozen-${host}`, links);
  }
  if (engine.frozen) {
    const names = core.map((host) => engine.world.machines[host]!.name).join(', ');
    leaveNote(engine.world, 'phase', `leaves only ${names} fully connected, which must be enough to recover`);
  }
  engine.disturbedUs = engine.world.nowUs;
}

/** Opens the links of everybody again. */
export function thaw(engine: Engine): void {
  engine.frozen = false;
  for (const host of engine.subject.servers) engine.world.network.heal(`frozen-${host}`);
  engine.disturbedUs = engine.world.nowUs;
}

/**
 * Waits for convergence of `core`, then for a new write of every client, then for a while in which nobody else comes to
 * lead (R12). Returns what did not happen; empty when all did.
 */
export function converge(engine: Engine, core: readonly number[], calmPercent = 100): string {
  const { world, subject } = engine;
  const untilUs = world.nowUs + subject.restUsMax;
  const { sliceUs = SLICE_US } = subject;
  const settled = (): boolean => subject.pending(core) === '';
  if (!engine.advanceUntil(settled, sliceUs, untilUs)) return subject.pending(core);
  subject.probe();
  if (!engine.advanceUntil(settled, sliceUs, untilUs)) return subject.pending(core);
  return quiet(engine, core, untilUs, calmPercent);
}

/** A stretch of calm within the bound; one that was not calm begins again. */
function quiet(engine: Engine, core: readonly number[], untilUs: Us, calmPercent: number): string {
  const { world, subject } = engine;
  const calmUs = Math.floor(((subject.calmUs?.() ?? 0) * calmPercent) / 100);
  if (calmUs === 0) return '';
  const termOf = (): number => subject.look(core[0] as number)?.term ?? -1;
  for (;;) {
    const term = termOf();
    if (!engine.advance(world.nowUs + calmUs)) return 'run ended within the quiet window';
    const after = subject.pending(core);
    if (after === '' && termOf() === term) return '';
    if (world.nowUs >= untilUs) return after === '' ? 'a view change within every quiet window' : after;
    if (!engine.advanceUntil(() => subject.pending(core) === '', SLICE_US, untilUs)) return subject.pending(core);
  }
}
