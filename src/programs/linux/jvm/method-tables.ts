/** Reads the local variables and the handlers of a method. These tables lie at its end, each before its number of rows. */
import type { JavaMethod } from './classes.ts';
import type { Jvm } from './jvm.ts';

export interface Variable {
  readonly name: string;
  readonly signature: string;
  readonly slot: number;
  /** The bytecodes in which it has a value. */
  readonly from: number;
  readonly length: number;
}

/** From the end of a method towards its beginning: the flag of each table, and the type of its rows. */
const TABLES = {
  method_parameters: 'MethodParametersElement',
  checked_exceptions: 'CheckedExceptionElement',
  exception_table: 'ExceptionTableElement',
  localvariable_table: 'LocalVariableTableElement',
};
const ANNOTATIONS = ['method', 'parameter', 'type', 'default'];

type Row = (column: string) => number;

function rowsOf({ vm, classes }: Jvm, { constant }: JavaMethod, wanted: keyof typeof TABLES): Row[] | undefined {
  const has = (name: string): boolean => classes.hasTable(constant, name);
  let end = classes.endOf(constant) - 8 * ANNOTATIONS.filter((kind) => has(`${kind}_annotations`)).length;
  if (has('generic_signature')) end -= 2;
  for (const [name, type] of Object.entries(TABLES)) {
    if (!has(name)) continue;
    const [length, rowBytes] = [vm.u16(end - 2), vm.tables.of(type)];
    const first = end - 2 - length * rowBytes;
    const rowAt = (index: number): Row => {
      return (column) => vm.u16(first + index * rowBytes + vm.tables.of(`${type}.${column}`));
    };
    if (name === wanted) return Array.from({ length }, (_, index) => rowAt(index));
    end = first;
  }
  return undefined;
}

/** Undefined for a method that was compiled without `-g`, or has no variable. */
export function variablesOf(jvm: Jvm, method: JavaMethod): Variable[] | undefined {
  const text = (index: number): string => jvm.classes.textIn(method.holder.pool, index);
  return rowsOf(jvm, method, 'localvariable_table')?.map((row) => ({
    name: text(row('name_cp_index')),
    signature: text(row('descriptor_cp_index')),
    slot: row('slot'),
    from: row('start_bci'),
    length: row('length'),
  }));
}

export function argumentSlotsOf({ vm }: Jvm, { constant }: JavaMethod): number {
  return vm.u16(constant + vm.tables.of('ConstMethod._size_of_parameters'));
}

/** The bci of the handler that catches an exception at this bci. `classNames` are its class and its superclasses. */
export function handlerOf(
  jvm: Jvm,
  method: JavaMethod,
  bci: number,
  classNames: readonly string[],
): number | undefined {
  const catches = (type: number): boolean =>
    type === 0 || classNames.includes(jvm.classes.classNameIn(method.holder.pool, type));
  const row = rowsOf(jvm, method, 'exception_table')?.find(
    (each) => each('start_pc') <= bci && bci < each('end_pc') && catches(each('catch_type_index')),
  );
  return row?.('handler_pc');
}
