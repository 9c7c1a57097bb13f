/** What a power loss leaves of a Linux file system. */
import type { SectorFate } from '../../decisions.ts';
import { DOMAIN, mix2, mix3, mixString, scale } from '../../mix.ts';
import type { DiskContext } from '../context.ts';
import { loseFile, type PowerLossOptions } from '../power-loss.ts';
import type { Sector } from '../sector.ts';
import { buildsOn, type Change } from './changes.ts';
import { type ChosenState, type Loss, lossOfOne, lossOfTear } from './chosen-state.ts';
import type { FileState } from './file-state.ts';
import type { DiskRules } from './file-systems.ts';
import type { Journal } from './journal.ts';

/** Keys that tell the random choices of one power loss apart. */
const CHOICE = { extreme: 1, amount: 2, pages: 3, boundary: 4, change: 5, tear: 6 };

/**
 * The chances of a file's pages to be written and to tear, per 65536. With the same chances for every file, a long write
 * would almost never arrive whole, not at all, or with a single gap. An overwritten page tears in 29 % of the cases.
 */
const PAGE_CHANCES = [
  [65_536, 0],
  [65_536, 0],
  [0, 0],
  [0, 65_536],
  [57_344, 4_096],
  [21_845, 32_768],
  [21_845, 32_768],
] as const;

export class Crash {
  private readonly context: DiskContext;
  private readonly journal: Journal;
  private readonly rules: DiskRules;
  private readonly label: string;
  private readonly key: number;
  private readonly choiceKey: number;
  private readonly losesAll: boolean;
  /** Undefined where the loss is random. */
  private readonly loss: Loss | undefined;

  constructor(context: DiskContext, journal: Journal, label: string, state?: ChosenState) {
    this.context = context;
    this.journal = journal;
    this.rules = journal.rules();
    this.label = label;
    this.key = mixString(this.rules.outcome ?? 0, label);
    // Replicas hide a bug unless a majority is left in the same state, so in half of the cases all hosts fare alike.
    const isAlike = mix2(context.core.seed, DOMAIN.powerLossFate, this.key, 0) >>> 31 === 0;
    this.choiceKey = isAlike ? this.key : mix2(this.key, DOMAIN.powerLossFate, context.host, journal.nextSequence);
    this.losesAll = state === undefined ? this.rules.losesAll === true : state.kind === 'all-lost';
    if (state?.kind === 'one-lost') this.loss = lossOfOne(journal, state.nth);
    if (state?.kind === 'torn')
      this.loss = lossOfTear(journal, state.keepsStart ?? this.draw(CHOICE.tear, 0, 3) > 0, (most) =>
        this.draw(CHOICE.tear, 1, most),
      );
  }

  apply(mode: PowerLossOptions['mode']): void {
    const { journal, context, rules } = this;
    const old = journal.pending.filter((change) => journal.isOverdue(change));
    journal.commit(old, false);
    journal.commit(rules.isOrdered ? this.anyPrefix() : this.anySubset(), false);
    const lost = journal.pending;
    for (const change of lost.toReversed()) {
      if (change.text !== '') context.onLoss?.(change.text);
      change.undo?.();
    }
    for (const file of new Set(journal.durable.values())) {
      // A new size or block enters the journal behind the changes that came before its write.
      const first = lost.find((change) => rules.isOrdered || (change.file === file && change.names.length === 0));
      this.loseData(journal.stateOf(file), first?.sequence ?? Infinity, mode);
    }
    journal.boot();
  }

  private draw(choice: number, subject: number, most: number): number {
    const { context } = this;
    const draw = mix3(context.core.seed, DOMAIN.powerLossFate, this.choiceKey, choice, subject);
    return scale(context.drawn(draw), 0, most);
  }

  /** Lets a shrunk plan decide in the place of chance. Its default is 0. */
  private decided(sequence: number, drawn: number, most: number, file?: string): number {
    const { core, host } = this.context;
    const kept = this.losesAll ? 0 : drawn;
    return core.decisions?.directory(core.nowUs, this.label, host, sequence, kept, most, file) ?? kept;
  }

  private anyPrefix(): Change[] {
    const { pending, nextSequence } = this.journal;
    if (pending.length === 0) return [];
    const extremes = this.rules.prefersTears ? [pending.length, pending.length, pending.length] : [0, pending.length];
    const drawn = extremes[this.draw(CHOICE.extreme, 0, 3)] ?? this.draw(CHOICE.amount, 0, pending.length);
    const chosen = this.loss?.change === undefined ? pending.length : pending.indexOf(this.loss.change);
    return pending.slice(0, this.decided(nextSequence, this.loss === undefined ? drawn : chosen, pending.length));
  }

  private anySubset(): Change[] {
    const lost: Change[] = [];
    return this.journal.pending.filter((change) => {
      const { sequence } = change;
      const isPossible = !lost.some((earlier) => buildsOn(change, earlier));
      const isKept = isPossible && this.decided(sequence, Number(this.survives(change)), 1) > 0;
      if (!isKept) lost.push(change);
      return isKept;
    });
  }

  private survives(change: Change): boolean {
    return this.loss === undefined ? this.draw(CHOICE.change, change.sequence, 2) > 0 : change !== this.loss.change;
  }

  /** The file ends where it did, at the end of an append, or at a page boundary inside one. */
  private sizeOf({ file, appends }: FileState, below: number): number {
    const { sectorBytes } = this.context;
    const { durableSizeBytes, hash, name } = file;
    const ends = [durableSizeBytes];
    const inside: number[] = [];
    for (const { sequence, fromBytes, untilBytes } of appends) {
      if (sequence >= below) break;
      ends.push(untilBytes);
      const first = Math.floor(Math.max(fromBytes, durableSizeBytes) / sectorBytes) + 1;
      for (let at = first * sectorBytes; at < untilBytes; at += sectorBytes) inside.push(at);
    }
    if (ends.length === 1) return durableSizeBytes;
    const whole = ends.at(-1)!;
    const sizes = inside.length > 0 && this.draw(CHOICE.boundary, hash, 3) > 0 ? inside : ends.slice(0, -1);
    const extremes = this.rules.prefersTears ? [whole] : [whole, whole, durableSizeBytes];
    const extreme = extremes[this.draw(CHOICE.extreme, hash, 4)];
    const drawn = extreme ?? sizes[this.draw(CHOICE.amount, hash, sizes.length - 1)]!;
    const limit = this.loss?.bytes?.file === file ? (this.loss.sizeBytesMax ?? whole) : whole;
    const wanted = this.loss === undefined ? drawn : Math.max(durableSizeBytes, Math.min(limit, whole));
    const kept = this.decided(appends[0]!.sequence, wanted - durableSizeBytes, whole - durableSizeBytes, name);
    // A listed decision may come from a run with other writes, and must not give an impossible size here.
    const possible = [...ends, ...inside].filter((size) => size <= durableSizeBytes + kept);
    return possible.reduce((most, size) => Math.max(most, size));
  }

  private pageChances({ file }: FileState, isCut: boolean): readonly [survive: number, tear: number] {
    if (this.losesAll || file.open.sectors.length + file.inFlight.length === 0) return [0, 0];
    if (this.loss !== undefined) return [65_536, 0];
    const mustTear = this.rules.prefersTears && !isCut;
    const chances = PAGE_CHANCES.filter(([survive, tear]) => (survive > 0 && tear > 0) || !mustTear);
    return chances[this.draw(CHOICE.pages, file.hash, chances.length - 1)]!;
  }

  private loseData(state: FileState, below: number, mode: PowerLossOptions['mode']): void {
    const { context, rules } = this;
    const { file, appends, newPages, earlierPages } = state;
    const sizeBytes = this.sizeOf(state, below);
    const cut = appends.find(({ sequence, untilBytes }) => sequence >= below || untilBytes > sizeBytes);
    const isPartial = cut !== undefined && cut.sequence < below && cut.fromBytes < sizeBytes;
    if (cut !== undefined) context.onLoss?.(`${isPartial ? 'the end of ' : ''}a write to ${file.name}`);
    const lastPage = Math.ceil(sizeBytes / context.sectorBytes) - 1;
    const hasLastPage = rules.sizeFollowsData && sizeBytes > file.durableSizeBytes;
    const possibleFate = (sector: Sector, fate: SectorFate): SectorFate => {
      if (hasLastPage && sector.index === lastPage) return 'written';
      if (!rules.isOrdered || sector.durable !== null) return fate;
      // A new block reads as zeros until the journal has recorded that all of it was written.
      return fate === 'torn' || (newPages.get(sector) ?? 0) >= below ? 'lost' : fate;
    };
    const earlier = [...earlierPages.values()]
      .filter(({ page: { sector }, durableVersion }) => sector.set !== null && sector.durableVersion === durableVersion)
      .map(({ page }) => page);
    const [survivePer65536, tearPer65536] = this.pageChances(state, cut !== undefined);
    const lostBytes = this.loss?.bytes?.file === file ? this.loss.bytes : undefined;
    const options = { mode, survivePer65536, tearPer65536, possibleFate, earlier, lostBytes };
    file.sizeBytes = file.durableSizeBytes = sizeBytes;
    file.cutSectors(lastPage + 1);
    loseFile(context, file, this.label, this.key, options);
    for (const sector of newPages.keys()) {
      const isHole = sector.durable === null && !sector.unreadable && file.sectors[sector.index] === sector;
      if (isHole) file.exchangeSectors(sector.index, sector.index + 1, []);
    }
  }
}
