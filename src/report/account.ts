import { accountForm } from '../plan/account-form.ts';
import { IS_CI } from '../plan/publishing/mode.ts';
import { hasWithheld } from '../plan/publishing/text.ts';
import { type Explanation, faultsInSteps } from './explanation.ts';
import type { ReportListing } from './model.ts';

/** What a bundle keeps of its failure, so that it can be read without a run. */
export interface Account {
  readonly explanation: Explanation;
  readonly signature: string;
  readonly isExpected: boolean;
  readonly virtualUs: number;
  /** Only of a user's programs: the parts of a bug report, and the last lines that each node has printed. */
  readonly listings?: readonly ReportListing[];
  readonly output?: Readonly<Record<string, readonly string[]>>;
  /** By host, of its command lines and settings, which the listings do not have. Accounts of 0.5.0 and earlier lack it. */
  readonly launchDigests?: Readonly<Record<string, string>>;
}

export const isAccount = (value: unknown): value is Account => accountForm.safeParse(value).success;

/** An account from CI lacks the text of the programs. On the user's own machine, a run can tell more than it does. */
export const isWholeAccount = (value: unknown): value is Account =>
  isAccount(value) && (IS_CI || !hasWithheld(JSON.stringify(value.explanation)));

/** The labels of the plan's faults that are among the steps of a bundle's account. */
export const faultsInAccount = (account: unknown): string[] =>
  faultsInSteps(isAccount(account) ? account.explanation : undefined);
