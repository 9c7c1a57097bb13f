/** The modes of redis-cli that walk over all keys: --scan, --bigkeys and --memkeys. */
import { lines, type Steps } from '../../../platform/host/tool.ts';
import type { Reply } from '../../../programs/servers/redis/resp.ts';
import { quoted } from './replies.ts';

/** Sends commands together, and gives their replies. An error ends the tool. */
export type Ask = (...commands: (string | number)[][]) => Steps<Reply[]>;

export function* scan(ask: Ask, options: readonly string[], take: (keys: string[]) => Steps<void> | void): Steps<void> {
  let cursor = '0';
  do {
    const [[next, keys]] = (yield* ask(['SCAN', cursor, ...options])) as [[string, string[]]];
    cursor = next;
    yield* take(keys) ?? [];
  } while (cursor !== '0');
}

const TYPES = [
  ['string', 'STRLEN', 'bytes'],
  ['list', 'LLEN', 'items'],
  ['hash', 'HLEN', 'fields'],
  ['stream', 'XLEN', 'entries'],
  ['set', 'SCARD', 'members'],
  ['zset', 'ZCARD', 'members'],
] as const;

const INTRODUCTION = `
# Scanning the entire keyspace to find biggest keys as well as
# average sizes per key type.  You can use -i 0.1 to sleep 0.1 sec
# per 100 SCAN commands (not usually needed).

`;

const percent = (part: number, whole: number): string => ((100 * part) / (whole || 1)).toFixed(2).padStart(5, '0');

export function* biggestKeys(ask: Ask, byMemory: boolean, print: (bytes: string) => void): Steps<void> {
  const tallies = TYPES.map(([type, command, unit]) => ({
    type,
    command,
    unit: byMemory ? 'bytes' : unit,
    keys: 0,
    total: 0,
    most: 0,
    biggest: '',
  }));
  const [all] = yield* ask(['DBSIZE']);
  let [sampled, nameBytes] = [0, 0];
  print(INTRODUCTION);
  yield* scan(ask, [], function* (keys) {
    const progress = percent(sampled, Number(all));
    const types = yield* ask(...keys.map((key) => ['TYPE', key]));
    const found = keys.flatMap((key, at) =>
      tallies.filter(({ type }) => type === types[at]).map((tally) => ({ key, tally })),
    );
    const sizes = yield* ask(
      ...found.map(({ key, tally }) => (byMemory ? ['MEMORY', 'USAGE', key] : [tally.command, key])),
    );
    for (const [at, { key, tally }] of found.entries()) {
      const size = Number(sizes[at]);
      sampled++;
      nameBytes += key.length;
      tally.keys++;
      tally.total += size;
      if (size <= tally.most) continue;
      Object.assign(tally, { most: size, biggest: quoted(key) });
      print(
        `[${progress}%] Biggest ${tally.type.padEnd(6)} found so far '${tally.biggest}' with ${size} ${tally.unit}\n`,
      );
    }
  });
  const average = (total: number, count: number): string => (total / (count || 1)).toFixed(2);
  print(
    lines([
      '\n-------- summary -------\n',
      `Sampled ${sampled} keys in the keyspace!`,
      `Total key length in bytes is ${nameBytes} (avg len ${average(nameBytes, sampled)})\n`,
      ...tallies.flatMap(({ type, biggest, most, unit }) =>
        most === 0 ? [] : [`Biggest ${type.padStart(6)} found '${biggest}' has ${most} ${unit}`],
      ),
      '',
      ...tallies.map(
        ({ type, keys, total, unit }) =>
          `${keys} ${type}s with ${total} ${unit} (${percent(keys, sampled)}% of keys, avg size ${average(total, keys)})`,
      ),
    ]),
  );
}
