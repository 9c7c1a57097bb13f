import { extname } from 'node:path';
import type { OutsideApi } from './programs.ts';

/** An entry of `outside` that refuses every connection, for a call that the service can do without, such as a version check. */
export function unreachable(): OutsideApi {
  // It is TypeScript until firedrill is built.
  return { entry: new URL(`../../programs/servers/outside/unreachable${extname(import.meta.url)}`, import.meta.url) };
}
