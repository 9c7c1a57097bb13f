import { piecesOf } from '../../programs/servers/postgres/sql-text.ts';

/** The statements of a text, split as `setup` of postgres() splits them. */
export const statementsOf = (sql: string): string[] => piecesOf(sql).map(({ text }) => text);
