import type * as Stores from '../../programs/servers/stores.ts';
import type { StatementData, TraceRecord } from '../../sim/trace.ts';
import { atFirstUse } from '../definition/load-at-once.ts';

const stores = atFirstUse<typeof Stores>(new URL('../../programs/servers/stores.ts', import.meta.url));

/** A statement that was answered, with the position of its record. */
interface Answered {
  readonly place: number;
  readonly session: string;
  readonly data: StatementData;
  readonly table: string;
  readonly writes: boolean;
  readonly mixesSessions: boolean;
}

/** A read and a write this many statements apart are no longer taken for one piece of work. */
const APART_MAX = 60;

/**
 * The positions of statements that show one of two common patterns: two requests read the same thing and then both write,
 * or the same write succeeds twice. Either may be harmless, so this only decides which statements are shown.
 */
export function suspectStatements(records: readonly TraceRecord[], isClue: (text: string) => boolean): Set<number> {
  const all = records.flatMap(({ host, data }, place): Answered[] => {
    if (data === undefined || data.waitsFor !== undefined || /^(ERROR|FATAL|-)/.test(data.outcome)) return [];
    for (const store of Object.values(stores().STORES)) {
      const touched = store.touched(data.text, data.outcome);
      const { mixesSessions } = store;
      if (touched !== undefined)
        return [{ place, session: `${host} ${data.session}`, data, mixesSessions, ...touched }];
    }
    return [];
  });
  const rolledBack = new Set(
    records.flatMap(({ data }) =>
      data !== undefined && (data.mishap === 'rollback' || data.outcome.includes('ROLLBACK')) ? [data.transaction] : [],
    ),
  );
  const lasting = all.filter(({ data }) => data.transaction === undefined || !rolledBack.has(data.transaction));
  const cases = [...races(lasting), ...racesInOneSession(lasting), ...repeats(lasting)];
  const chosen = cases.find((each) => each.some(({ data }) => isClue(data.text))) ?? cases[0] ?? [];
  const transactions = new Set(chosen.flatMap(({ data }) => data.transaction ?? []));
  const commits = records.flatMap(({ data }, place) =>
    data?.outcome.startsWith('COMMIT') && transactions.has(data.transaction ?? -1) ? [place] : [],
  );
  return new Set([...chosen.map(({ place }) => place), ...commits]);
}

function races(all: readonly Answered[]): Answered[][] {
  return all.flatMap((first, at) => {
    if (first.writes) return [];
    const following = all.slice(at + 1, at + APART_MAX);
    const writeAfter = (read: Answered): Answered | undefined => {
      const next = following.find(
        ({ session, place, writes }) => session === read.session && place > read.place && writes,
      );
      return next?.data.transaction === read.data.transaction ? next : undefined;
    };
    const second = following.find(
      ({ session, data }) =>
        session !== first.session && data.text === first.data.text && data.outcome === first.data.outcome,
    );
    const [one, other] = [writeAfter(first), second && writeAfter(second)];
    return second === undefined || one === undefined || other?.table !== one.table ? [] : [[first, second, one, other]];
  });
}

/** All requests of a service share its one connection to Redis, so there a race is two equal reads and then two writes. */
function racesInOneSession(all: readonly Answered[]): Answered[][] {
  return all.flatMap((first, at) => {
    if (first.writes || !first.mixesSessions) return [];
    const following = all.slice(at + 1, at + APART_MAX).filter(({ session }) => session === first.session);
    const second = following.find(({ table }) => table === first.table);
    if (second?.data.text !== first.data.text || second.data.outcome !== first.data.outcome) return [];
    const [one, ...later] = following.filter(({ place, writes }) => writes && place > second.place);
    const other = later.find(({ table }) => table === one?.table);
    return one === undefined || other === undefined ? [] : [[first, second, one, other]];
  });
}

/** A write that is always the same, such as that of a counter or a heartbeat, is no repeat. */
function repeats(all: readonly Answered[]): Answered[][] {
  const writes = all.filter((each) => each.writes);
  const same = [...Map.groupBy(writes, ({ data }) => data.text).values()];
  const isRetry = ([first, second]: readonly Answered[]): boolean => first?.session !== second?.session;
  return same
    .filter((group) => group.length === 2 || (group.length === 3 && isRetry(group)))
    .sort((one, other) => Number(isRetry(other)) - Number(isRetry(one)));
}
