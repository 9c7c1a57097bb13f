/**
 * Valid concerns and time limits would make the real server wait in real time, so they are taken out of a command.
 * Invalid ones stay, and the server answers with its own error.
 */
import { type Doc, doc, docOf, integerOf, isTrue, listOf, nameOf, Raw, TYPE, type Value } from './bson.ts';
import { AT_ONCE } from './real.ts';
import { commandName, isEnding, isSchemaChange, isWrite } from './statement.ts';

const MEMBERS_MAX = 50;
/** All but the first are defined by Atlas. */
const MODES: readonly unknown[] = ['majority', 'twoRegions', 'threeRegions', 'twoProviders'];

const hasStage = (command: Doc, ...names: string[]): boolean =>
  listOf(command.get('pipeline')).some((each) => names.includes(nameOf(docOf(each))));

function isCount(value: Value | undefined, max: number): boolean {
  const isWhole =
    value instanceof Raw
      ? value.type !== TYPE.double || Number.isInteger(value.bytes.readDoubleLE())
      : Number.isInteger(value);
  return isWhole && integerOf(value) >= 0 && integerOf(value) <= max;
}

function levelsFor(command: Doc): unknown[] {
  if (command.has('autocommit')) return ['local', 'majority', 'snapshot'];
  if (hasStage(command, '$changeStream')) return ['majority'];
  if (!/^(find|aggregate|count|distinct)$/.test(commandName(command))) return ['local'];
  return ['local', 'majority', 'available', ...(hasStage(command, '$out', '$merge') ? [] : ['linearizable'])];
}

function withoutWaiting(given: Doc): Doc {
  const isValid = (name: string, value: Value): boolean => {
    if (name === 'w') return value instanceof Map || isCount(value, MEMBERS_MAX) || MODES.includes(value);
    if (name !== 'j' && name !== 'fsync') return name === 'wtimeout';
    return typeof value !== 'string' && !(isTrue(given.get('j')) && isTrue(given.get('fsync')));
  };
  return new Map([...doc(AT_ONCE), ...[...given].filter(([name, value]) => !isValid(name, value))]);
}

export function dropValidConcerns(command: Doc): void {
  const name = commandName(command);
  const level = docOf(command.get('readConcern')).get('level');
  const quorum = command.get('commitQuorum');
  // On one member, which runs one command at a time, every level reads the same.
  if (command.has('readConcern')) command.set('readConcern', doc(levelsFor(command).includes(level) ? {} : { level }));
  if (isCount(command.get('maxTimeMS'), 2 ** 31 - 1)) command.delete('maxTimeMS');
  if (typeof quorum !== 'string' || [...MODES, 'votingMembers'].includes(quorum)) command.delete('commitQuorum');
  const writes = isWrite(name) || isSchemaChange(name) || hasStage(command, '$out', '$merge');
  if (command.has('writeConcern') || isEnding(name) || (writes && !command.has('autocommit')))
    command.set('writeConcern', withoutWaiting(docOf(command.get('writeConcern'))));
}
