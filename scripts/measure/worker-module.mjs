// For scripts that also measure other checkouts of firedrill.
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

/** The URL of a workers' module in this `src` or `dist`. Older checkouts have no folder `workers`. */
export function workerModule(folder, name) {
  const path = resolve(folder, 'campaign/workers', name);
  return pathToFileURL(existsSync(path) ? path : resolve(folder, 'campaign', name));
}
