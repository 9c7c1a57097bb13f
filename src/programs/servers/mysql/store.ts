import { type Store, statementsAndCommits } from '../store.ts';
import { POINT } from './faults.ts';

const CHATTER = /^(?:SELECT|DO|SET|USE|BEGIN|START|COMMIT|ROLLBACK|SHOW\b.*|)$/;
const SQL =
  /^\s*(?:((?:insert|replace)\s+(?:ignore\s+)?into|update|delete\s+from)\s+|select\b.*?\bfrom\s+)(?:`?\w+`?\.)?`?(\w+)/is;

export const MYSQL_STORE: Store = {
  mixesSessions: false,
  workAt: statementsAndCommits(POINT, CHATTER),
  touched(text, outcome) {
    const [, write, table] = SQL.exec(text) ?? [];
    const writes = write !== undefined;
    return table === undefined || (writes && !outcome.includes(' affected')) ? undefined : { table, writes };
  },
};
