import { accountForm } from '../plan/account-form.ts';
import { shownStoredLines } from '../plan/secrets/command-lines.ts';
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
  /** The command lines in the listings have only harmless values. Accounts of 0.4.0 and earlier releases lack it. */
  readonly valuesLeftOut?: true;
}

export function shownListings({ listings, valuesLeftOut }: Omit<Account, 'output'>): Account['listings'] {
  return valuesLeftOut ? listings : listings?.map((each) => ({ ...each, lines: shownStoredLines(each.lines) }));
}

export const isAccount = (value: unknown): value is Account => accountForm.safeParse(value).success;

/** The labels of the plan's faults that are among the steps of a bundle's account. */
export const faultsInAccount = (account: unknown): string[] =>
  faultsInSteps(isAccount(account) ? account.explanation : undefined);
