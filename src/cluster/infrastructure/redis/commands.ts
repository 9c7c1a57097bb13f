import { MS, SECOND, type Us } from '../../../sim/time.ts';
import { Failure, unmodelled } from '../runtime/failure.ts';
import { isLike } from '../sql/operators.ts';
import { type Item, type Keyspace, type KeyType, lengthOf } from './keyspace.ts';
import type { Reply } from './protocol.ts';

/** `grows` is a write that is refused while memory is short. */
type Access = 'reads' | 'writes' | 'grows';
type Run = (keys: Keyspace, first: string, ...rest: string[]) => Reply;
/** The arity counts the name too, and a negative one is a minimum: as COMMAND INFO gives it. */
type Command = readonly [arity: number, access: Access, run: Run];

export function error(text: string): never {
  throw new Failure(text.split(' ')[0] as string, text);
}

export function integerOf(text = ''): number {
  return /^(0|-?[1-9]\d{0,14})$/.test(text) ? Number(text) : error('ERR value is not an integer or out of range');
}

/** Those that go through every element of their keys, while all other clients wait. */
export const LINEAR: readonly string[] = ['del', 'hgetall', 'smembers', 'lrange'];

export const KEY_COMMANDS: ReadonlyMap<string, Command> = new Map<string, Command>([
  ['get', [2, 'reads', (keys, key) => itemOf(keys, key, 'string').texts[0] ?? null]],
  ['set', [-3, 'grows', set]],
  ['setex', [4, 'grows', (keys, key, seconds = '', value) => set(keys, key, value, 'ex', seconds)]],
  ['setnx', [3, 'grows', (keys, key, value) => Number(set(keys, key, value, 'nx') !== null)]],
  ['incr', [2, 'grows', (keys, key) => increment(keys, key, 1)]],
  ['decr', [2, 'grows', (keys, key) => increment(keys, key, -1)]],
  ['incrby', [3, 'grows', (keys, key, by) => increment(keys, key, integerOf(by))]],
  ['del', [-2, 'writes', remove]],
  ['unlink', [-2, 'writes', remove]],
  ['flushall', [-1, 'writes', flush]],
  ['flushdb', [-1, 'writes', flush]],
  ['exists', [-2, 'reads', (keys, ...names) => names.filter((key) => keys.peek(key) !== undefined).length]],
  ['type', [2, 'reads', (keys, key) => keys.peek(key)?.type ?? 'none']],
  ['keys', [2, 'reads', matching]],
  ['scan', [-2, 'reads', (keys, _cursor, ...options) => ['0', matching(keys, scanPattern(options))]]],
  ['dbsize', [1, 'reads', (keys) => keys.keys().length]],
  ['expire', [-3, 'writes', expireAfter]],
  ['persist', [2, 'writes', (keys, key) => (keys.peek(key)?.expiresUs === null ? 0 : expire(keys, key, null))]],
  ['ttl', [2, 'reads', (keys, key) => timeLeft(keys, key, SECOND)]],
  ['pttl', [2, 'reads', (keys, key) => timeLeft(keys, key, MS)]],
  ['strlen', lengthCommand('string')],
  ['llen', lengthCommand('list')],
  ['scard', lengthCommand('set')],
  ['hlen', lengthCommand('hash')],
  ['zcard', lengthCommand('zset')],
  ['hset', [-4, 'grows', setFields]],
  ['hget', [3, 'reads', (keys, key, field = '') => pairsOf(itemOf(keys, key, 'hash').texts).get(field) ?? null]],
  ['hgetall', [2, 'reads', (keys, key) => itemOf(keys, key, 'hash').texts]],
  ['sadd', [-3, 'grows', (keys, key, ...added) => edit(keys, key, 'set', (had) => [...new Set([...had, ...added])])]],
  [
    'srem',
    [-3, 'writes', (keys, key, ...gone) => edit(keys, key, 'set', (had) => had.filter((each) => !gone.includes(each)))],
  ],
  ['sismember', [3, 'reads', (keys, key, member = '') => Number(itemOf(keys, key, 'set').texts.includes(member))]],
  ['smembers', [2, 'reads', (keys, key) => itemOf(keys, key, 'set').texts]],
  ['rpush', [-3, 'grows', push]],
  ['lpop', [-2, 'writes', pop]],
  ['lrange', [4, 'reads', range]],
]);

/** An empty one where there is no such key. */
function itemOf(keys: Keyspace, key: string, type: KeyType): Item {
  const item = keys.use(key) ?? { type, texts: [], expiresUs: null };
  return item.type === type ? item : error('WRONGTYPE Operation against a key holding the wrong kind of value');
}

/** Returns by how many elements the length has changed. A collection without any is no key. */
function edit(keys: Keyspace, key: string, type: KeyType, change: (texts: readonly string[]) => string[]): number {
  const before = itemOf(keys, key, type);
  const after = { ...before, texts: change(before.texts) };
  if (lengthOf(after) === 0) keys.remove(key, 'deleted');
  else keys.set(key, after);
  return Math.abs(lengthOf(after) - lengthOf(before));
}

function lengthCommand(type: KeyType): Command {
  return [2, 'reads', (keys, key) => lengthOf(itemOf(keys, key, type))];
}

function set(keys: Keyspace, key: string, value = '', ...options: string[]): Reply {
  const before = keys.use(key);
  let expiresUs: Us | null = null;
  let isWanted = true;
  for (let option = options.shift()?.toLowerCase(); option !== undefined; option = options.shift()?.toLowerCase()) {
    if (option === 'nx' || option === 'xx') isWanted = (before === undefined) === (option === 'nx');
    else if (option === 'keepttl') expiresUs = before?.expiresUs ?? null;
    else if (/^(get|[ep]xat)$/.test(option)) unmodelled(`SET with ${option.toUpperCase()}`);
    else if (option !== 'ex' && option !== 'px') error('ERR syntax error');
    else {
      const count = integerOf(options.shift());
      if (count <= 0) error("ERR invalid expire time in 'set' command");
      expiresUs = keys.nowUs() + count * (option === 'ex' ? SECOND : MS);
    }
  }
  if (isWanted) keys.set(key, { type: 'string', texts: [value], expiresUs });
  return isWanted ? 'OK' : null;
}

function increment(keys: Keyspace, key: string, by: number): number {
  const item = itemOf(keys, key, 'string');
  const value = integerOf(item.texts[0] ?? '0') + by;
  keys.set(key, { ...item, texts: [String(value)] });
  return value;
}

function remove(keys: Keyspace, ...names: string[]): number {
  const present = new Set(names.filter((key) => keys.use(key) !== undefined));
  for (const key of present) keys.remove(key, 'deleted');
  return present.size;
}

function flush(keys: Keyspace): Reply {
  for (const key of keys.keys()) keys.remove(key, 'deleted');
  return 'OK';
}

function matching(keys: Keyspace, pattern: string): string[] {
  if (pattern.includes('[')) unmodelled('a pattern with [ ]');
  return keys.keys().filter((key) => isLike(key, pattern, '*', '?'));
}

function scanPattern(options: readonly string[]): string {
  const given = [...pairsOf(options)];
  for (const [name] of given) if (!/^(match|count)$/i.test(name)) unmodelled(`SCAN with ${name}`);
  return given.find(([name]) => /^match$/i.test(name))?.[1] ?? '*';
}

function expireAfter(keys: Keyspace, key: string, seconds?: string, option?: string): number {
  if (option !== undefined) unmodelled(`EXPIRE with ${option}`);
  return expire(keys, key, keys.nowUs() + integerOf(seconds) * SECOND);
}

function expire(keys: Keyspace, key: string, expiresUs: Us | null): number {
  const item = keys.use(key);
  if (item !== undefined) keys.set(key, { ...item, expiresUs });
  return Number(item !== undefined);
}

function timeLeft(keys: Keyspace, key: string, unitUs: Us): number {
  const expiresUs = keys.peek(key)?.expiresUs;
  if (expiresUs === undefined) return -2;
  return expiresUs === null ? -1 : Math.floor((expiresUs - keys.nowUs()) / unitUs + 0.5);
}

export function pairsOf(texts: readonly string[]): Map<string, string> {
  return new Map(texts.flatMap((text, at) => (at % 2 === 0 ? [[text, texts[at + 1] ?? ''] as const] : [])));
}

function setFields(keys: Keyspace, key: string, ...pairs: string[]): number {
  if (pairs.length % 2 === 1) error("ERR wrong number of arguments for 'hset' command");
  return edit(keys, key, 'hash', (had) => [...pairsOf([...had, ...pairs])].flat());
}

function push(keys: Keyspace, key: string, ...added: string[]): number {
  edit(keys, key, 'list', (had) => [...had, ...added]);
  return lengthOf(itemOf(keys, key, 'list'));
}

function pop(keys: Keyspace, key: string, count?: string): Reply {
  if (count !== undefined) unmodelled('LPOP with a count');
  const [first = null, ...rest] = itemOf(keys, key, 'list').texts;
  edit(keys, key, 'list', () => rest);
  return first;
}

function range(keys: Keyspace, key: string, first?: string, last?: string): Reply {
  const [from, to] = [integerOf(first), integerOf(last)];
  return itemOf(keys, key, 'list').texts.slice(from, to === -1 ? undefined : to + 1);
}
