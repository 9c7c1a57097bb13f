/** A small Express service on PostgreSQL, for `init` to set up. */
import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { firedrillIn } from './firedrill.ts';
import { userProject } from './user-project.ts';

export const START = `const express = require('express');
const pool = new (require('pg').Pool)({ connectionString: process.env.DATABASE_URL });
pool.on('error', () => {});
const one = async (text, ...values) => (await pool.query(text, values)).rows[0];
const app = express().use(express.json());
`;
const SCHEMA = `CREATE TABLE users (id serial PRIMARY KEY, email text UNIQUE NOT NULL, password text NOT NULL);
CREATE TABLE lists (id serial PRIMARY KEY, title text NOT NULL, kind text NOT NULL);
CREATE TABLE items (id serial PRIMARY KEY, list_id int NOT NULL REFERENCES lists ON DELETE CASCADE, effort int NOT NULL);`;

export function project(server, files = {}, scripts = {}) {
  const manifest = { scripts: { start: 'node server.js', ...scripts }, dependencies: { express: '5', pg: '8' } };
  const cwd = userProject({
    'package.json': JSON.stringify(manifest),
    'server.js': START + server,
    'schema.sql': SCHEMA,
    ...files,
  });
  for (const name of ['express', 'hono', 'pg'])
    symlinkSync(join(import.meta.dirname, '../../node_modules', name), join(cwd, 'node_modules', name));
  const read = (path) => readFileSync(join(cwd, path), 'utf8');
  const init = (...flags) => {
    const { code, out, err } = firedrillIn(cwd, 'init', '--json', '--ci', 'none', ...flags);
    return { code, err, ...JSON.parse(out || '{}') };
  };
  return { cwd, read, init };
}

export const WRITES = `app.post('/lists', async (req, res) => res.json(await one("INSERT INTO lists (title, kind) VALUES ('a', 'b') RETURNING id")));`;
