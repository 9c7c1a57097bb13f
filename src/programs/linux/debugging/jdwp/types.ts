/**
 * The classes as a debugger knows them. A debugger takes all starts of a node for one JVM, so a class keeps its id and
 * its description when the node restarts, and so do the breakpoints in it.
 */
import { ACCESS, type JavaClass, type JavaMethod } from '../../jvm/classes.ts';
import type { Jvm } from '../../jvm/jvm.ts';
import { argumentSlotsOf, type Variable, variablesOf } from '../../jvm/method-tables.ts';
import type { Field, Objects } from '../../jvm/objects.ts';
import { byte, type Data, id, refuse } from './wire.ts';

const TAG = { class: 1, interface: 2, array: 3 };
/** The id of a method or a field has that of its class, and its own number in these lower bits. */
const MEMBERS_MAX = 2 ** 17;

interface MethodOfType extends Pick<JavaMethod, 'name' | 'signature' | 'flags' | 'codeBytes' | 'lines'> {
  readonly argumentSlots: number;
  readonly variables: readonly Variable[] | undefined;
}

interface Description {
  readonly flags: number;
  readonly file: string;
  readonly superclass: Type | undefined;
  readonly interfaces: readonly Type[];
  readonly methods: readonly MethodOfType[];
  readonly fields: readonly Omit<Field, 'offset'>[];
}

export interface Type {
  readonly id: number;
  readonly name: string;
  readonly tag: number;
  /** Undefined while the present JVM has not loaded it. */
  loaded: JavaClass | undefined;
  /** It is read when the debugger first asks. */
  description?: Description;
  /** Whether the debugger takes it for loaded. */
  isKnown: boolean;
}

export interface Location {
  readonly type: Type;
  readonly method: MethodOfType;
  readonly bci: number;
}

export interface Readers {
  readonly jvm: Jvm;
  readonly objects: Objects;
}

export const isSameMethod = (one: Pick<JavaMethod, 'name' | 'signature'>, other: typeof one): boolean =>
  one.name === other.name && one.signature === other.signature;

/** The name of a hidden class ends with its address. */
export function signatureOf({ name }: Type): string {
  const path = name.replaceAll('.', '/').replace('+0x', '.0x');
  return name.startsWith('[') ? path : `L${path};`;
}

export const taggedType = (type: Type): Data => [byte(type.tag), id(type.id)];
export const memberId = (type: Type, index: number): Data => id(type.id * MEMBERS_MAX + index);
export const isArray = ({ tag }: Type): boolean => tag === TAG.array;

export class Types {
  /** The classes that a debugger has seen, and that a later start has loaded with other code. */
  readonly replaced: Type[] = [];
  private readonly all: Type[] = [];
  private readonly byName = new Map<string, Type>();
  private readonly readers: () => Readers;

  constructor(readers: () => Readers) {
    this.readers = readers;
  }

  get known(): Type[] {
    return this.all.filter(({ isKnown }) => isKnown);
  }

  /** Classes of one name count as one, whichever loaders they have. */
  of(loaded: JavaClass): Type {
    const type = this.byName.get(loaded.name);
    if (type === undefined) return this.add(loaded);
    if (type.loaded === undefined && type.description !== undefined && !this.isAlike(type.description, loaded)) {
      this.replaced.push(type);
      return this.add(loaded);
    }
    type.loaded = loaded;
    return type;
  }

  withId(given: number): Type {
    return this.all[given - 1] ?? refuse('invalidClass');
  }

  /** To be called when the JVM has ended. */
  unloadAll(): void {
    for (const type of this.all) type.loaded = undefined;
  }

  describe(type: Type): Description {
    type.description ??= this.read(type.loaded ?? refuse('invalidClass'));
    return type.description;
  }

  methodWithId(given: number): Omit<Location, 'bci'> {
    const type = this.withId(Math.floor(given / MEMBERS_MAX));
    return { type, method: this.describe(type).methods[given % MEMBERS_MAX] ?? refuse('invalidMethod') };
  }

  fieldWithId(given: number): { holder: JavaClass; field: Field } {
    const holder = this.withId(Math.floor(given / MEMBERS_MAX)).loaded ?? refuse('invalidField');
    return { holder, field: this.readers().objects.fieldsOf(holder)[given % MEMBERS_MAX] ?? refuse('invalidField') };
  }

  location({ method, bci }: { readonly method: JavaMethod; readonly bci: number }): Data {
    const type = this.of(method.holder);
    const index = this.describe(type).methods.findIndex((each) => isSameMethod(each, method));
    if (index < 0) refuse('invalidMethod');
    return [taggedType(type), memberId(type, index), id(method.flags & ACCESS.native ? -1 : bci)];
  }

  private add(loaded: JavaClass): Type {
    const isInterface = (this.readers().jvm.classes.flagsOf(loaded) & ACCESS.interface) !== 0;
    const tag = loaded.pool === 0 ? TAG.array : isInterface ? TAG.interface : TAG.class;
    const type = { id: this.all.length + 1, name: loaded.name, tag, loaded, isKnown: false };
    this.all.push(type);
    this.byName.set(type.name, type);
    return type;
  }

  private isAlike({ methods, fields }: Description, loaded: JavaClass): boolean {
    const now = this.read(loaded);
    return JSON.stringify([methods, fields]) === JSON.stringify([now.methods, now.fields]);
  }

  private read(loaded: JavaClass): Description {
    const { jvm, objects } = this.readers();
    const { classes } = jvm;
    const [, superclass] = classes.withSuperclasses(loaded);
    const methods = classes.methodsOf(loaded).map((method) => {
      const { name, signature, flags, codeBytes, lines } = method;
      const [argumentSlots, variables] = [argumentSlotsOf(jvm, method), variablesOf(jvm, method)];
      return { name, signature, flags, codeBytes, lines, argumentSlots, variables };
    });
    // HotSpot orders the methods by the addresses of their names, which may differ between two starts.
    const keyOf = ({ name, signature }: MethodOfType): string => name + signature;
    return {
      flags: classes.flagsOf(loaded),
      file: loaded.file,
      superclass: superclass && this.of(superclass),
      interfaces: classes.interfacesOf(loaded).map((each) => this.of(each)),
      methods: methods.sort((one, other) => (keyOf(one) < keyOf(other) ? -1 : 1)),
      fields: objects.fieldsOf(loaded).map(({ name, signature, flags }) => ({ name, signature, flags })),
    };
  }
}
