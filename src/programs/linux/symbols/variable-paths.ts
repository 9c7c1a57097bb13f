/** Follows a path such as `.log.entries[2].index` through the types of a binary. */
import { nearest } from '../../../plan/nearest.ts';
import { UserError } from '../../../plan/user-error.ts';
import { type Dwarf, type Entry, RECORDS, TAG } from './dwarf.ts';

/** An integer in memory. The first offset is added to a base. Each further one is added to the pointer that is stored there. */
export interface Variable {
  readonly offsets: readonly number[];
  readonly bytes: number;
  readonly isSigned: boolean;
}

interface Field {
  readonly name: string;
  readonly offset: number;
  readonly entry: Entry;
}

const ALIASES: readonly number[] = [TAG.typedef, TAG.const, TAG.volatile, TAG.restrict, TAG.atomic];
const POINTERS: readonly number[] = [TAG.pointer, TAG.reference];
/** The encodings of booleans and integers, and the signed ones among them. */
const INTEGERS: readonly number[] = [2, 5, 6, 7, 8];
const SIGNED: readonly number[] = [5, 6];
/** The pointer of a `std::shared_ptr`, in libstdc++ and in libc++. */
const SHARED_POINTER = /^(_M_ptr|__ptr_)$/;
/** A struct that only points to itself would be unwrapped for ever. */
const WRAPPERS_MAX = 16;
const FIELDS_SHOWN = 30;
const VOID: Entry = { tag: 0, offset: 0, hasChildren: false, end: 0, name: 'an unknown type' };

/** The type of an entry, without aliases. */
export function typeOf(dwarf: Dwarf, entry: Entry): Entry {
  const offset = dwarf.inherited(entry, 'type');
  const type = offset ? dwarf.entryAt(offset) : VOID;
  return ALIASES.includes(type.tag) ? typeOf(dwarf, type) : dwarf.definitionOf(type);
}

export const isPointer = ({ tag }: Entry): boolean => POINTERS.includes(tag);

export class PathWalk {
  private readonly dwarf: Dwarf;
  private readonly path: string;
  private readonly offsets: number[];
  private type: Entry;

  /** `path` is what the user wrote, for errors. */
  constructor(dwarf: Dwarf, path: string, type: Entry, offset: number) {
    this.dwarf = dwarf;
    this.path = path;
    this.type = type;
    this.offsets = [offset];
  }

  follow(steps: string): Variable {
    for (const [step] of steps.matchAll(/\[\d+\]|[^.[]+/g))
      if (/^\[/.test(step)) this.enterElement(Number(step.slice(1, -1)));
      else this.enterField(step);
    for (let count = 0; count < WRAPPERS_MAX && this.unwrap();) count++;
    const { tag, bytes = 0, encoding = tag === TAG.enumeration ? 5 : 0, name = 'a struct or an array' } = this.type;
    if (!INTEGERS.includes(encoding) || ![1, 2, 4, 8].includes(bytes))
      this.reject(`its type is ${name}`, 'name an integer, an enumeration or a boolean');
    return { offsets: this.offsets, bytes, isSigned: SIGNED.includes(encoding) };
  }

  private enterField(name: string): void {
    let known: string[] = [];
    for (let count = 0; count < WRAPPERS_MAX; count++) {
      const fields = this.fieldsOf(this.type);
      const field = fields.find((each) => each.name === name);
      if (field !== undefined) {
        this.enter(field);
        return;
      }
      if (fields.length > 0) known = fields.map((each) => each.name);
      if (!this.unwrap()) break;
    }
    const choices = nearest(name, known) ?? known.slice(0, FIELDS_SHOWN).join(', ');
    this.reject(
      `there is no field ${name}`,
      choices ? `try ${choices}` : 'name the fields of a struct that was compiled with -g',
    );
  }

  private enterElement(index: number): void {
    const [range, ...further] = this.type.tag === TAG.array ? this.dwarf.childrenOf(this.type) : [];
    const length = range?.count ?? (range?.upperBound ?? -1) + 1;
    const element = typeOf(this.dwarf, this.type);
    const bytes = isPointer(element) ? 8 : element.bytes;
    if (index >= length || further.length > 0 || bytes === undefined)
      this.reject(`there is no element ${index}`, 'use an index only in an array of one dimension and a fixed length');
    this.offsets.push(this.offsets.pop()! + index * bytes);
    this.type = element;
  }

  private enter({ name, offset, entry }: Field): void {
    if (entry.bits !== undefined) this.reject(`${name} is a bit field`, 'name a variable that has whole bytes');
    this.offsets.push(this.offsets.pop()! + offset);
    this.type = typeOf(this.dwarf, entry);
  }

  /** Goes through a pointer, or into a struct that holds one value, as atomics and smart pointers do. */
  private unwrap(): boolean {
    const { dwarf, type } = this;
    if (isPointer(type)) {
      this.offsets.push(0);
      this.type = typeOf(dwarf, type);
      return true;
    }
    const all = this.fieldsOf(type);
    const filled = all.filter(({ entry }) => !this.isEmpty(typeOf(dwarf, entry)));
    const inner = filled.length === 1 ? filled[0] : filled.find(({ name }) => SHARED_POINTER.test(name));
    if (inner === undefined) return false;
    this.enter(inner);
    // Go stores an untyped pointer, and has its type in an empty array before it.
    if (type.name?.startsWith('sync/atomic.Pointer[')) this.type = typeOf(dwarf, typeOf(dwarf, all[0]!.entry));
    return true;
  }

  private isEmpty(type: Entry): boolean {
    return type.bytes === 0 || (RECORDS.includes(type.tag) && type.bytes === 1 && this.fieldsOf(type).length === 0);
  }

  /** The fields of base classes and of unnamed members follow its own, which hide them. */
  private fieldsOf(type: Entry, base = 0): Field[] {
    const [own, nested]: [Field[], Field[]] = [[], []];
    for (const entry of RECORDS.includes(type.tag) ? this.dwarf.childrenOf(type) : []) {
      const offset = base + (entry.memberOffset ?? 0);
      const isMember = entry.tag === TAG.member && !entry.declaration;
      // A virtual base class has no fixed offset.
      const isBase = entry.tag === TAG.inheritance && entry.memberOffset !== undefined;
      if (isMember && entry.name !== undefined) own.push({ name: entry.name, offset, entry });
      else if (isMember || isBase) nested.push(...this.fieldsOf(typeOf(this.dwarf, entry), offset));
    }
    return [...own, ...nested];
  }

  private reject(problem: string, remedy: string): never {
    throw new UserError(`${this.path}: ${problem}`, remedy);
  }
}
