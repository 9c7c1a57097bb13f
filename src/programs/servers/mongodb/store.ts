import { type Store, statementsAndCommits } from '../store.ts';
import { POINT } from './faults.ts';

const CHATTER = /^(?:ping|buildInfo|buildinfo|getParameter|(?:list\w+|create|createIndexes|getMore|killCursors)\b.*)$/;
const CALL = /^([^\s(]+)\.(?:find|findOne|count|distinct|aggregate|((?:insert|update|replace|delete|findOneAnd)\w+))\(/;

export const MONGODB_STORE: Store = {
  mixesSessions: true,
  workAt: statementsAndCommits(POINT, CHATTER),
  touched(text, outcome) {
    const [, table, write] = CALL.exec(text) ?? [];
    const writes = write !== undefined;
    return table === undefined || (writes && /(modified|deleted) 0$|^null$/.test(outcome))
      ? undefined
      : { table, writes };
  },
};
