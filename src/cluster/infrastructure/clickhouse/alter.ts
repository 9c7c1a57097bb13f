import { Failure, unmodelled } from '../runtime/failure.ts';
import type { MergeTree, SkipIndex } from './merge-tree.ts';

const ADD = /^ADD INDEX (IF NOT EXISTS )?(\w+) \(?(\w+)\)? TYPE minmax(?: GRANULARITY ([1-9]\d*))?$/i;

function refuse(code: number, text: string, name: string): never {
  throw new Failure(String(code), `Code: ${code}. DB::Exception: ${text}. (${name})`);
}

/** What the words after `ALTER TABLE name` make of an index; null when there is nothing to do. */
export function alteredIndex({ indexes, options }: MergeTree, action: string): SkipIndex | null {
  const [, verb = '', isOptional, named] = /^(MATERIALIZE|DROP) INDEX (IF EXISTS )?(\w+)$/i.exec(action) ?? [];
  if (named !== undefined) {
    const index = indexes.find(({ name }) => name === named);
    if (index !== undefined) return { ...index, state: /^DROP/i.test(verb) ? 'dropped' : 'materializing' };
    return isOptional ? null : refuse(36, `Unknown index: ${named}`, 'BAD_ARGUMENTS');
  }
  const [, mayExist, name = '', column = '', granularity = 1] = ADD.exec(action) ?? unmodelled(`ALTER TABLE ${action}`);
  if (column !== options.timeColumn && column !== options.sequenceColumn) unmodelled(`an index on ${column}`);
  if (indexes.every((each) => each.name !== name))
    return { name, column, granularity: Number(granularity), state: 'added' };
  return mayExist
    ? null
    : refuse(44, `Cannot add index ${name}: index with this name already exists`, 'ILLEGAL_COLUMN');
}
