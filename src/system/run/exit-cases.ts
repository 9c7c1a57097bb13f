/** The cases in which the crash or exit of a program does not fail the run. A fault that was only near is none of them. */

import { withoutTime } from '../../plan/line-kinds.ts';
import { quoted } from '../../plan/publishing/knowledge.ts';
import { ACCIDENT } from '../../programs/linux/last-words.ts';
import { FROM_FAULTS, LACKS_PEER } from '../../programs/supervisor/boot.ts';
import type { SystemDefinition } from '../definition/programs.ts';
import { AFTER_DISK_ERROR, WITHOUT_PEER } from './disturbances.ts';

/** Stands before a fact in the place of a `code`, for a message that is listed under `logLines.givesUp`. */
export const GAVE_UP = 'gave-up:';
/** How SQLite words ENOSPC and EIO. Its drivers, and the libraries above them, give these errors many different codes. */
export const FROM_DISK = /database or disk is full|disk I\/O error/;
const PATTERN_LENGTH_MAX = 80;

/** What the run knows about one crash or exit. */
export interface EndFacts {
  /** The error that its message passes on, if the run shows that the program can have got it. */
  readonly code: string;
  readonly error: string;
  readonly failOnCrash: NonNullable<SystemDefinition['failOnCrash']>;
  readonly isHarmless: boolean;
  /** It is a Linux service or belongs to a cluster, so that `code` says whether a call has failed. */
  readonly isWatched: boolean;
  /** It may throw any error of its own while it starts without a host that it needs. */
  readonly mayLackPeer: boolean;
}

interface ExitCase {
  readonly applies: (end: EndFacts) => boolean;
  /** In the words of the summary. With '' the end fails the run. */
  readonly excuse: (end: EndFacts) => string;
}

/** The first case that applies decides. */
const CASES: Readonly<Record<string, ExitCase>> = {
  'the user calls its message harmless': {
    applies: ({ isHarmless }) => isHarmless,
    excuse: () => 'by logLines.harmless',
  },
  'the user allows every crash, or none': {
    applies: ({ failOnCrash }) => failOnCrash !== 'unexpected',
    excuse: ({ failOnCrash }) => (failOnCrash === 'none' ? 'by failOnCrash' : ''),
  },
  'it is a programming error': { applies: ({ code }) => code === ACCIDENT, excuse: () => '' },
  'the user has named its message, and a fault has disturbed its host': {
    applies: ({ code }) => code.startsWith(GAVE_UP),
    excuse: ({ code }) => code.slice(GAVE_UP.length),
  },
  'it passes on an error of the disk': {
    applies: ({ code, error, isWatched }) =>
      code === 'EIO' || code === 'ENOSPC' || (!isWatched && FROM_DISK.test(error)),
    excuse: () => AFTER_DISK_ERROR,
  },
  'it passes on an error of the network': {
    applies: ({ code }) => FROM_FAULTS.test(code),
    excuse: () => 'after a network error',
  },
  'it starts without a host that it needs': {
    applies: ({ code, mayLackPeer }) => code === LACKS_PEER && mayLackPeer,
    excuse: () => WITHOUT_PEER,
  },
};

/** Why an end is no failure, in the words of the summary. '' if it is one. */
export function excuseOfEnd(end: EndFacts): string {
  const found = Object.values(CASES).find(({ applies }) => applies(end));
  return found?.excuse(end) ?? '';
}

/** The line of a config that names this message. It has the longest part without a number, a quote or a secret. */
export function givesUpLine(error: string): string {
  const parts = withoutTime(quoted(error)).split(/<secret[^>]*>|\w*\d\w*|["\p{Cc}]/u);
  const words = parts.map((part) => part.replace(/^\W+|[\s:,=]+$/g, ''));
  const longest = words.reduce((one, other) => (other.length > one.length ? other : one));
  const pattern = (longest || quoted(error)).slice(0, PATTERN_LENGTH_MAX).replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&');
  return `logLines: { givesUp: [/${quoted(pattern) || '^$'}/] }`;
}
