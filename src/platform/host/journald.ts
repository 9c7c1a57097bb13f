import type { JournalLine } from '../../sim/host/journal.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { SECOND, type Us } from '../../sim/time.ts';

const MIB = 1_048_576;
/** journald.conf(5): a tenth of the file system, in eight files of at most 128 MiB. */
const DEFAULTS = { useBytesMax: 2_048 * MIB, files: 8, fileBytesMax: 128 * MIB } as const;
const SPANS: readonly (readonly [RegExp, number])[] = [
  [/^(s|sec|seconds?|)$/, 1],
  [/^(m|min|minutes?)$/, 60],
  [/^(h|hr|hours?)$/, 3_600],
  [/^(d|days?)$/, 86_400],
  [/^(w|weeks?)$/, 604_800],
  [/^(M|months?)$/, 2_629_800],
  [/^(y|years?)$/, 31_557_600],
];

/** `7days`, as systemd.time(7) reads one number with its unit. */
export function spanUs(text: string): Us | null {
  const [, count, unit = '?'] = /^(\d+) ?([a-zM]*)$/.exec(text) ?? [];
  const seconds = SPANS.find(([pattern]) => pattern.test(unit))?.[1];
  return seconds === undefined ? null : Number(count) * seconds * SECOND;
}

export function sizeBytes(text: string): number | null {
  const [, count, unit = ''] = /^(\d+(?:\.\d+)?)([KMG]?)B?$/.exec(text) ?? [];
  return count === undefined ? null : Number(count) * (1 << (10 * ['', 'K', 'M', 'G'].indexOf(unit)));
}

/** The files of a host's journal. Only whole archived ones are removed, never the one that is written. */
export class Journald {
  private readonly machine: Machine;
  private readonly lineBytes: number;
  private readonly archived: JournalLine[][] = [];
  private active: JournalLine[] = [];
  private last: JournalLine | undefined;
  private useBytesMax: number = DEFAULTS.useBytesMax;
  private retentionUs: Us = 0;

  /** Each line of the model stands for `lineBytes` of real ones. */
  constructor(machine: Machine, lineBytes: number) {
    this.machine = machine;
    this.lineBytes = lineBytes;
  }

  lines(): JournalLine[] {
    this.catchUp();
    return [...this.archived.flat(), ...this.active];
  }

  usedBytes(): number {
    return this.lines().length * this.lineBytes;
  }

  /** Takes the text of journald.conf, as at a start. What stands outside `[Journal]` or cannot be read is ignored. */
  configure(text: string): void {
    this.catchUp();
    const section = text
      .split(/^(?=\[)/m)
      .filter((part) => part.startsWith('[Journal]'))
      .join('');
    const value = (key: string): string =>
      [...section.matchAll(new RegExp(`^${key} *=(.*)`, 'gm'))].at(-1)?.[1]?.trim() ?? '';
    this.useBytesMax = sizeBytes(value('SystemMaxUse')) ?? DEFAULTS.useBytesMax;
    this.retentionUs = spanUs(value('MaxRetentionSec')) ?? 0;
  }

  rotate(): void {
    this.catchUp();
    this.archive();
  }

  /** Answers the bytes that it freed. 0 stands for no limit. */
  vacuum(bytesMax: number, ageUsMax: Us): number {
    const before = this.usedBytes();
    this.trim(bytesMax, ageUsMax);
    return before - this.usedBytes();
  }

  private archive(): void {
    if (this.active.length > 0) this.archived.push(this.active);
    this.active = [];
  }

  /** A file is as old as its first line. */
  private trim(bytesMax: number, ageUsMax: Us): void {
    for (let first = this.archived[0]?.[0]; first !== undefined; first = this.archived[0]?.[0]) {
      const isFull = bytesMax > 0 && (this.archived.flat().length + this.active.length) * this.lineBytes > bytesMax;
      if (!isFull && (ageUsMax === 0 || this.machine.clock.wallUs() - first.atWallUs <= ageUsMax)) return;
      this.archived.shift();
    }
  }

  /** Lines are filed when somebody looks, so that logging costs nothing more. */
  private catchUp(): void {
    const { journal } = this.machine;
    const fileBytes = Math.min(DEFAULTS.fileBytesMax, this.useBytesMax / DEFAULTS.files);
    for (const line of journal.slice(this.last === undefined ? 0 : journal.lastIndexOf(this.last) + 1)) {
      if (this.active.length * this.lineBytes >= fileBytes) this.archive();
      this.active.push(line);
    }
    this.last = journal.at(-1);
    this.trim(this.useBytesMax, this.retentionUs);
  }
}
