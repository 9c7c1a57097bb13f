/** How the user has started firedrill, so that printed commands can be typed in the same way. */
import { basename, dirname } from 'node:path';

/** Workers and other processes of ours inherit it. */
const VARIABLE = 'FIREDRILL_ON_PATH';

/** `script` is the path by which Node has got the command. npm starts a project's own through node_modules/.bin. */
export function noteStart(script: string): void {
  if (basename(script) === 'firedrill') process.env[VARIABLE] = basename(dirname(script)) === '.bin' ? '0' : '1';
}

/** True for the release, and for a package that is installed for the whole machine. */
export const isOnPath = (): boolean => process.env[VARIABLE] === '1';

export const startedAs = (): string => (isOnPath() ? 'firedrill' : 'npx firedrill');
