import { lastAtMost } from '../tracing/breakpoints.ts';
import { CallFrames } from './call-frames.ts';
import type { CodeMap } from './code-map.ts';
import { lockPlaces } from './decoding.ts';
import { damaged, Elf, type Routine } from './elf.ts';
import type { FrameRule } from './frame-rules.ts';
import { mapGo, outsideStandardLibrary } from './go-code.ts';
import { GoTable } from './go-table.ts';
import { type Launcher, launcherOf } from './launchers.ts';
import { mapNative } from './native-code.ts';
import { goSleepAddresses, nativeSleepAddresses, type SleepAddresses } from './sleep-places.ts';

/** Nothing has called these on the same stack. */
const GO_STACK_ENDS = /^runtime\.(goexit|mstart|mcall|morestack|systemstack|rt0_go|sigtramp|asmcgocall)(\.abi0)?$/;

/** What an executable or library says about its code. Each part is read when it is first needed. */
export class Binary {
  readonly elf: Elf;
  /** Changes when the file does. */
  readonly key: string;
  private functions: { go: GoTable | undefined; routines: readonly Routine[]; starts: number[] } | undefined;
  private otherRoutines: readonly Routine[] | undefined;
  private frames: CallFrames | undefined;
  private launches: { readonly as: Launcher | undefined } | undefined;
  private readonly rules = new Map<number, FrameRule | undefined>();

  constructor(path: string, key: string) {
    this.key = key;
    this.elf = new Elf(path);
  }

  get isGo(): boolean {
    return this.elf.sections.has('.go.buildinfo');
  }

  get hasSymbols(): boolean {
    return this.isGo || this.elf.sections.has('.symtab');
  }

  /** Undefined unless it is a known interpreter or wrapper. */
  get launcher(): Launcher | undefined {
    this.launches ??= { as: launcherOf(this.elf) };
    return this.launches.as;
  }

  /** The user's own code, and the code that the patterns name. A library of the system has only the latter. */
  map(patterns: readonly string[] = [], isOfSystem = false): CodeMap {
    const { go, routines } = this.table();
    const choice = { patterns, hasOwn: !isOfSystem };
    const map = this.checked(() => (go ? mapGo(this.elf, go, choice) : mapNative(this.elf, routines, choice)));
    if (this.isGo && routines.length === 0)
      return { ...map, lack: 'has a table of functions that is damaged, or from an unknown release of Go' };
    if (map.functions.length > 0 || routines.length === 0) return map;
    const lack =
      patterns.length > 0 ? `has no function in ${patterns.join(', ')}` : 'has only functions that look like libraries';
    return { ...map, lack: `${lack}; name its code under \`packages\` of the service` };
  }

  lockPlaces(): Float64Array {
    const { go, routines } = this.table();
    const isChosen = go ? outsideStandardLibrary(this.elf, go) : () => true;
    return lockPlaces(
      this.elf,
      routines,
      routines.filter(({ name }) => isChosen(name)),
    );
  }

  sleepAddresses(isOwn: (routine: Routine) => boolean): SleepAddresses {
    const { go, routines } = this.table();
    return this.isGo ? goSleepAddresses(this.elf, go, isOwn) : nativeSleepAddresses(this.elf, routines, isOwn);
  }

  routineAt(address: number): Routine | undefined {
    const { routines, starts } = this.table();
    const routine = routines[lastAtMost(starts, address)];
    return routine !== undefined && address < routine.to ? routine : undefined;
  }

  /** This also knows the C functions of a Go program, and the functions that a stripped file exports. */
  symbolAt(address: number): string | undefined {
    const others = (): readonly Routine[] =>
      (this.otherRoutines ??= this.checked(() => [...this.elf.routines(), ...this.elf.routines('.dynsym')]));
    return (this.routineAt(address) ?? others().find(({ from, to }) => from <= address && address < to))?.name;
  }

  ruleAt(address: number): FrameRule | undefined {
    if (!this.rules.has(address))
      this.rules.set(
        address,
        this.checked(() => this.findRule(address)),
      );
    return this.rules.get(address);
  }

  private findRule(address: number): FrameRule | undefined {
    const { go, starts } = this.table();
    const routine = go?.routines[lastAtMost(starts, address)];
    if (routine === undefined || address >= routine.to) {
      this.frames ??= new CallFrames(this.elf);
      return this.frames.ruleAt(address);
    }
    const bytes = GO_STACK_ENDS.test(routine.name) ? -1 : go!.frameBytes(routine, address);
    return bytes < 0 ? undefined : { register: 'rsp', offset: bytes + 8, savedRbp: 0 };
  }

  private table(): NonNullable<Binary['functions']> {
    this.functions ??= this.checked(() => {
      const go = GoTable.of(this.elf);
      const routines = go?.routines ?? this.elf.routines();
      return { go, routines, starts: routines.map(({ from }) => from) };
    });
    return this.functions;
  }

  private checked<Value>(read: () => Value): Value {
    try {
      return read();
    } catch (error) {
      if (!/^ERR_(BUFFER_)?OUT_OF_/.test(Object(error).code)) throw error;
      throw damaged(this.elf.path, 'its table of functions points outside the file');
    }
  }
}
