import { readFileSync } from 'node:fs';
import { UserError } from '../../../plan/user-error.ts';
import type { User } from '../tasks/credentials.ts';
import type { ImageTree } from './image-tree.ts';

function rowsOf(tree: ImageTree, path: string): string[][] {
  const real = tree.entry(tree.resolve(path))?.real;
  if (real === undefined) return [];
  tree.opened.set(tree.resolve(path), real);
  const lines = readFileSync(real, 'utf8').split('\n');
  return lines.map((line) => line.split(':')).filter((row) => /^\d+$/.test(row[2] ?? ''));
}

function idOf(name: string, rows: readonly string[][], kind: string): number {
  const id = /^\d{1,10}$/.test(name) ? name : rows.find((row) => row[0] === name)?.[2];
  if (id !== undefined && Number(id) < 2 ** 31) return Number(id);
  throw new UserError(`the image has no ${kind} ${name}`, 'set `user` to a name that the image has, or to a number');
}

/** Reads `USER` or `USER:GROUP`, each a name or a number, as Docker does. */
export function userIn(tree: ImageTree, given: string): User & { readonly home: string } {
  const [user, group] = given.split(':');
  const users = rowsOf(tree, '/etc/passwd');
  const groups = rowsOf(tree, '/etc/group');
  const uid = idOf(user || '0', users, 'user');
  const [name, , , ownGroup, , home] = users.find((row) => Number(row[2]) === uid) ?? [];
  const gid = idOf(group || ownGroup || '0', groups, 'group');
  const joined = group || !name ? [] : groups.filter((row) => row[3]?.split(',').includes(name));
  return { uid, gid, groups: [...new Set([gid, ...joined.map((row) => Number(row[2]))])], home: home || '/' };
}
