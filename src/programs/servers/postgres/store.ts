import { touchedBy } from '../sql/text.ts';
import { type Store, statementsAndCommits } from '../store.ts';
import { POINT } from './faults.ts';

const CHATTER = /^(?:SELECT|SET|SHOW|BEGIN|START|COMMIT|ROLLBACK|DISCARD|LISTEN|SELECT pg_\w+|)$/;

export const POSTGRES_STORE: Store = {
  mixesSessions: false,
  workAt: statementsAndCommits(POINT, CHATTER),
  touched: touchedBy,
};
