import type { CrashPointCount } from '../plan/crash-point-sum.ts';

export const triedText = ({ tried, reached }: CrashPointCount): string => `${tried} of ${reached} crash points tried`;

function faultsText(faults: readonly string[], most: number): string {
  return faults.slice(0, most).join(', ') + (faults.length > most ? `, and ${faults.length - most} more` : '');
}

/** The count, and at most `most` of the sites that are left. */
export function crashPointLines(count: CrashPointCount | undefined, most: number): string[] {
  if (count === undefined) return [];
  const { sites, open, secondFaults } = count;
  const more = open.length - most;
  const places = sites === 1 ? 'the one file call (site)' : `the ${sites} file calls (sites)`;
  const seconds =
    secondFaults === 0
      ? ''
      : `, and ${secondFaults === 1 ? 'one sequence' : `${secondFaults} sequences`} of two faults on one host`;
  return [
    `Files: ${triedText(count)}, at ${places} that some run reached${seconds}`,
    ...open.slice(0, most).map(({ site, faults }) => `Not tried: ${site}: ${faultsText(faults, most)}`),
    ...(more > 0
      ? [`Not tried: faults at ${more} more site${more === 1 ? '' : 's'} (--json and the HTML report list all)`]
      : []),
  ];
}
