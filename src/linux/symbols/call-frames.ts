import { lastAtMost } from '../tracing/breakpoints.ts';
import { binutil } from './binutils.ts';
import type { Elf } from './elf.ts';

/** readelf prints about fifteen times as much, which takes seconds from here on. */
const TABLE_BYTES_MAX = 8 << 20;

/** The caller's stack pointer is `offset` above a register. Its `rbp` is saved at `savedRbp` from there, unless that is 0. */
export interface FrameRule {
  readonly register: 'rsp' | 'rbp';
  readonly offset: number;
  readonly savedRbp: number;
}

/** How to get from a function to its caller without frame pointers, from `.eh_frame` as readelf interprets it. */
export class CallFrames {
  private readonly entries: readonly { from: number; to: number; text: string }[];
  private readonly starts: readonly number[];

  constructor(elf: Elf) {
    const isUsable = (elf.sections.get('.eh_frame')?.size ?? Infinity) <= TABLE_BYTES_MAX;
    const table = isUsable ? binutil('readelf', ['--debug-dump=frames-interp,no-follow-links', elf.path]) : '';
    this.entries = [...table.matchAll(/ FDE .*pc=(\w+)\.\.(\w+)\n((?:.+\n)*)/g)]
      .map(([, from, to, text = '']) => ({ from: Number(`0x${from}`), to: Number(`0x${to}`), text }))
      .sort((one, other) => one.from - other.from);
    this.starts = this.entries.map(({ from }) => from);
  }

  ruleAt(address: number): FrameRule | undefined {
    const entry = this.entries[lastAtMost(this.starts, address)];
    if (entry === undefined || address >= entry.to) return undefined;
    if (entry.text === '') return { register: 'rsp', offset: 8, savedRbp: 0 };
    const [heads = [], ...rows] = entry.text.split('\n').map((line) => line.trim().split(/ +(?![ (])/));
    const row = rows.findLast(([from]) => Number(`0x${from}`) <= address) ?? [];
    const [, register, offset] = /^(rsp|rbp)\+(\d+)$/.exec(row[1] ?? '') ?? [];
    if (register === undefined || row[heads.indexOf('ra')] !== 'c-8') return undefined;
    const savedRbp = Number(/^c(-\d+)$/.exec(row[heads.indexOf('rbp')] ?? '')?.[1] ?? 0);
    return { register: register as FrameRule['register'], offset: Number(offset), savedRbp };
  }
}
