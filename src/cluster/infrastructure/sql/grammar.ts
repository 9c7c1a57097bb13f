// biome-ignore-all lint/correctness/noNodejsModules: the parser is loaded at its first use.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Node, ParseResult } from 'libpg-query';
import { Failure, unmodelled } from '../runtime/failure.ts';

/**
 * PostgreSQL's own parser, compiled to WebAssembly. This file alone is exempt from the bans of its layer
 * (docs/internals/determinism.md): it loads at the first statement, and keeps trees from run to run. A tree is a function of its
 * text and is frozen, so no run can tell.
 */

export interface Statement {
  readonly text: string;
  readonly tree: Node;
}

/** The package's documented entry loads through a promise, which a run cannot await. Hence its exact version is pinned. */
interface Library {
  readonly HEAPU8: Uint8Array;
  _malloc(bytes: number): number;
  _free(pointer: number): void;
  _wasm_parse_query_raw(text: number): number;
  _wasm_free_parse_result(result: number): void;
  getValue(pointer: number, type: 'i32'): number;
  UTF8ToString(pointer: number): string;
}

declare const WebAssembly: { Module: new (bytes: Uint8Array) => unknown };

const TEXTS_MAX = 1_000;
/** Bounds the recursion of all that walks a tree (R23). */
const DEPTH_MAX = 300;

let library: Library | undefined;
const known = new Map<string, readonly Statement[]>();

export function parse(text: string): readonly Statement[] {
  let statements = known.get(text);
  if (statements === undefined) {
    library ??= load();
    statements = parseWith(library, new TextEncoder().encode(text));
    if (known.size === TEXTS_MAX) known.clear();
    known.set(text, statements);
  }
  return statements;
}

/** What a node is called in PostgreSQL's source: `SelectStmt`. */
export function kindOf(node: Node): string {
  return Object.keys(node)[0] ?? '';
}

function load(): Library {
  const require = createRequire(import.meta.url);
  const bytes = readFileSync(require.resolve('libpg-query/wasm/libpg-query.wasm'));
  const loaded: object = { compiledWasm: new WebAssembly.Module(bytes) };
  require('libpg-query/wasm/libpg-query.js')(loaded);
  return loaded as Library;
}

function parseWith(wasm: Library, bytes: Uint8Array): Statement[] {
  const input = wasm._malloc(bytes.length + 1);
  wasm.HEAPU8.set(bytes, input);
  wasm.HEAPU8[input + bytes.length] = 0;
  // A PgQueryParseResult: the tree as JSON, the parser's stderr, and an error that begins with its message.
  const result = wasm._wasm_parse_query_raw(input);
  const error = wasm.getValue(result + 8, 'i32');
  const answer = wasm.UTF8ToString(wasm.getValue(error === 0 ? result : error, 'i32'));
  wasm._wasm_free_parse_result(result);
  wasm._free(input);
  if (error !== 0) throw new Failure('42601', `ERROR:  ${answer}`);
  const { stmts = [] } = JSON.parse(answer) as ParseResult;
  freeze(stmts, 0);
  return stmts.map(({ stmt, stmt_location: from = 0, stmt_len: length = bytes.length }) => ({
    text: new TextDecoder().decode(bytes.subarray(from, from + length)).trim(),
    tree: stmt as Node,
  }));
}

function freeze(part: unknown, depth: number): void {
  if (typeof part !== 'object' || part === null) return;
  if (depth > DEPTH_MAX) unmodelled('a statement that is nested so deeply');
  for (const inner of Object.values(Object.freeze(part))) freeze(inner, depth + 1);
}
