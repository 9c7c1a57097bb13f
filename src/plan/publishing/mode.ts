/** Whether the text of programs is kept out of published output, and whether the terminal is such output. */
import { isCI } from 'ci-info';
import { known } from './knowledge.ts';

export const IS_CI: boolean = isCI;

export function declareSystem(name: string, publishesText: boolean): void {
  known.systems.set(name, publishesText);
}

/** For whoever reads a config or a private file. Until a system says otherwise, what follows may hold a secret. */
export function declareUsersText(): void {
  known.hasUsersText = true;
}

/** The built-in models have no secrets. Of several systems in one command, each must publish its text. */
export function withholdsText(): boolean {
  if (process.env['FIREDRILL_PUBLISH_TEXT'] === '1') return false;
  return known.systems.size === 0 ? known.hasUsersText : [...known.systems.values()].includes(false);
}

export const WITHHELD_NOTICE =
  'In CI, [withheld] replaces the text of your programs and settings: the same command or `npx firedrill replay RUN` shows it on your machine, and `publishText: true` in the config shows it here.';
