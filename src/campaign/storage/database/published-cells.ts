/** A database is published. Every text goes into it in its published form, and comes back whole on the machine that wrote it. */

import { gunzipSync, gzipSync } from 'node:zlib';
import type Database from 'better-sqlite3';
import { attempt } from '../../../plan/attempt.ts';
import {
  declarePublished,
  learnFrom,
  maskedBesidePlans,
  published,
  publishedJson,
} from '../../../plan/publishing/data.ts';
import { withholdsText } from '../../../plan/publishing/mode.ts';
import { keepWhole, restored, wholeOf } from '../../../plan/publishing/private.ts';
import { WITHHELD, withheldMessage } from '../../../plan/publishing/text.ts';

/** The digest keeps two marks apart that differ only in what is withheld. */
function cellOf(value: unknown, path: string): unknown {
  if (typeof value !== 'string') return value;
  const plain = published(value);
  const shown = plain === value || /^[{[]/.test(value) ? plain : plain.replace(WITHHELD, withheldMessage(value));
  if (shown.includes(WITHHELD.slice(0, -1))) keepWhole(shown, value, path);
  return shown;
}

function wholeRow(row: unknown, path: string): unknown {
  if (typeof row === 'string') return restored(row, path);
  if (typeof row !== 'object' || row === null || ArrayBuffer.isView(row)) return row;
  for (const [name, value] of Object.entries(row))
    if (typeof value === 'string') Reflect.set(row, name, restored(value, path));
  return row;
}

/** The memory of a search has only plans and the names of targets, and the next campaign needs them as they are. */
export function ofSearch(...cells: string[]): string[] {
  if (withholdsText()) declarePublished(cells.map((cell) => attempt(() => JSON.parse(cell), cell)));
  return cells;
}

export function packedCell(value: object): Buffer {
  const shown = publishedJson(withholdsText() ? { ...value, isTextWithheld: true } : value);
  if (withholdsText()) keepWhole(shown, JSON.stringify(maskedBesidePlans(value)));
  return gzipSync(shown);
}

export function unpackedCell(packed: Buffer): object {
  const shown = gunzipSync(packed).toString();
  const { isTextWithheld, ...value } = JSON.parse(wholeOf(shown) ?? shown);
  (isTextWithheld ? declarePublished : learnFrom)(value);
  return value;
}

/** The values of a query are changed too, because it must find what was stored. */
export function withPublishedCells(database: Database.Database): Database.Database {
  const { name: path } = database;
  const prepare = database.prepare.bind(database);
  database.prepare = ((sql: string) => {
    const statement = prepare<unknown[]>(sql);
    const [run, get, all] = [
      statement.run.bind(statement),
      statement.get.bind(statement),
      statement.all.bind(statement),
    ];
    const cells = (values: readonly unknown[]): unknown[] => values.map((value) => cellOf(value, path));
    return Object.assign(statement, {
      run: (...values: unknown[]) => run(...cells(values)),
      get: (...values: unknown[]) => wholeRow(get(...cells(values)), path),
      all: (...values: unknown[]) => all(...cells(values)).map((row) => wholeRow(row, path)),
    });
  }) as Database.Database['prepare'];
  return database;
}
