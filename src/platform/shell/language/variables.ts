import { toBytes } from '../../../sim/byte-strings.ts';

/** A variable as `declare` knows it: text, a list with gaps, or a map. */
export interface Variable {
  text?: string;
  list?: string[];
  map?: Map<string, string>;
  /** An array that was declared and has never been assigned to. */
  isBare?: boolean;
  exported?: boolean;
  readonly?: boolean;
  integer?: boolean;
  /** Set for one command, as in `x=1 f`. */
  isTemporary?: boolean;
  letters?: 'lower' | 'upper' | undefined;
  /** `declare -n`: its text names the variable that is meant. */
  reference?: boolean;
  /** Of a reference to one element. */
  key?: string;
}

/** Key of an element: an index, or a name in a map. */
export type Key = number | string;

/** Values of a list or map in order, without gaps. */
export function valuesOf(variable: Variable): string[] {
  if (variable.list !== undefined) return Object.values(variable.list);
  if (variable.map !== undefined) return keysOf(variable).map((key) => variable.map?.get(key) as string);
  return variable.text === undefined ? [] : [variable.text];
}

export function keysOf(variable: Variable): string[] {
  const keys = Object.keys(variable.list ?? []);
  if (variable.map !== undefined) return hashOrder(variable.map.keys(), 1_024);
  return variable.text === undefined ? keys : ['0'];
}

/** bash walks a table by its buckets (FNV-1 over signed bytes), in each the newest key first. */
export function hashOrder(keys: Iterable<string>, buckets: number): string[] {
  const bucketOf = (key: string): number => {
    let hash = 2_166_136_261;
    for (const byte of toBytes(key)) hash = Math.imul(hash, 16_777_619) ^ ((byte.charCodeAt(0) << 24) >> 24);
    return hash & (buckets - 1);
  };
  return [...keys].reverse().sort((one, other) => bucketOf(one) - bucketOf(other));
}

/** One element, as a variable of its own. */
function elementView(whole: Variable, key: string): Variable {
  return {
    get text(): string {
      return elementOf(whole, key) as string;
    },
    set text(value: string) {
      if (whole.map !== undefined) whole.map.set(key, value);
      else whole.list = Object.assign(whole.list ?? [], { [key]: value });
    },
  };
}

export function elementOf(variable: Variable, key: Key): string | undefined {
  if (variable.map !== undefined) return variable.map.get(String(key));
  const index = Number(key);
  if (variable.list !== undefined) return variable.list[index < 0 ? variable.list.length + index : index];
  return index === 0 || index === -1 ? variable.text : undefined;
}

interface Entry extends Variable {
  owner: object;
}

/**
 * The variables of a shell. A subshell starts with all of them: both share the entries until one of the two writes.
 */
export class Variables {
  private readonly entries: Map<string, Entry>;
  private token: object = {};
  /** What `local` hid, function by function. */
  private readonly hidden: Map<string, Entry | undefined>[];

  constructor(entries = new Map<string, Entry>(), hidden: Map<string, Entry | undefined>[] = []) {
    this.entries = entries;
    this.hidden = hidden;
  }

  fork(): Variables {
    this.token = {};
    return new Variables(
      new Map(this.entries),
      this.hidden.map((frame) => new Map(frame)),
    );
  }

  /** For reading; follows a reference. */
  find(name: string): Variable | undefined {
    const entry = this.entries.get(name);
    if (entry?.key !== undefined) return elementView(this.find(entry.text ?? '') ?? {}, entry.key);
    return entry?.reference === true && entry.text ? this.find(entry.text) : entry;
  }

  /** The entry itself, reference or not. */
  entry(name: string): Variable | undefined {
    return this.entries.get(name);
  }

  /** For writing; made when there is none. */
  own(name: string): Variable {
    const entry = this.entries.get(name);
    if (entry?.key !== undefined) return elementView(this.own(entry.text ?? ''), entry.key);
    if (entry?.reference === true && entry.text) return this.own(entry.text);
    if (entry?.owner === this.token) return entry;
    const mine: Entry = { ...entry, owner: this.token };
    if (entry?.list !== undefined) mine.list = Object.assign([], entry.list);
    if (entry?.map !== undefined) mine.map = new Map(entry.map);
    this.entries.set(name, mine);
    return mine;
  }

  /** A fresh entry in the place of whatever there is. */
  replace(name: string, variable: Variable): Variable {
    const entry: Entry = { ...variable, owner: this.token };
    this.entries.set(name, entry);
    return entry;
  }

  delete(name: string): boolean {
    return this.entries.delete(name);
  }

  /** `unset` of a caller's local variable bares the one that it hid. */
  unset(name: string): void {
    const frame = this.isLocal(name) ? undefined : this.hidden.findLast((each) => each.has(name));
    this.restore(name, frame?.get(name));
    frame?.delete(name);
  }

  /** Sorted. */
  names(): string[] {
    return [...this.entries.keys()].sort((one, other) => (one < other ? -1 : one > other ? 1 : 0));
  }

  /** Text of the exported ones. */
  exported(): Map<string, string> {
    const exported = new Map<string, string>();
    for (const [name, { exported: is, text }] of this.entries)
      if (is === true && text !== undefined) exported.set(name, text);
    return exported;
  }

  beginFunction(): void {
    this.hidden.push(new Map());
  }

  endFunction(): void {
    for (const [name, entry] of this.hidden.pop() ?? []) this.restore(name, entry);
  }

  /** `local name`: hides the variable until the function ends. */
  hide(name: string, inherits = false): void {
    const frame = this.hidden.at(-1);
    if (frame === undefined || frame.has(name)) return;
    const before = this.entries.get(name);
    frame.set(name, before);
    if (inherits || before?.isTemporary === true) this.replace(name, structuredClone(before) ?? {});
    else this.replace(name, before?.exported === true ? { exported: true } : {});
  }

  /** `declare -g`: does something while the name means the global variable. */
  globally(name: string, act: () => void): void {
    const frame = this.hidden.find((each) => each.has(name));
    const local = this.entries.get(name);
    if (frame !== undefined) this.restore(name, frame.get(name));
    try {
      act();
    } finally {
      frame?.set(name, this.entries.get(name));
      if (frame !== undefined) this.restore(name, local);
    }
  }

  isLocal(name: string): boolean {
    return this.hidden.at(-1)?.has(name) === true;
  }

  /** What there is now, for {@link restoreAll}. */
  saveAll(names: readonly string[]): ReadonlyMap<string, Variable | undefined> {
    this.token = {};
    return new Map(names.map((name) => [name, this.entries.get(name)]));
  }

  restoreAll(saved: ReadonlyMap<string, Variable | undefined>): void {
    for (const [name, variable] of saved) this.restore(name, variable as Entry | undefined);
  }

  private restore(name: string, entry: Entry | undefined): void {
    if (entry === undefined) this.entries.delete(name);
    else this.entries.set(name, entry);
  }
}
