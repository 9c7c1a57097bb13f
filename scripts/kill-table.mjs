// Writes the kill table of docs/mutants.md from the results of hunts; of two rows for one bug the later file's counts.
//
//   npx firedrill mutants --json > mutants.json && node scripts/kill-table.mjs mutants.json
import { readFileSync, writeFileSync } from 'node:fs';

const PAGE = new URL('../docs/mutants.md', import.meta.url);
const HEAD = '| planted bug | killed by | median | p95 | max |\n|---|---|--:|--:|--:|\n';

const files = process.argv.slice(2);
if (files.length === 0) {
  console.error('usage: node scripts/kill-table.mjs FILE .. (FILE: the output of firedrill mutants --json)');
  process.exit(64);
}
const hunted = files.flatMap((file) => JSON.parse(readFileSync(file, 'utf8')).mutants);
const rows = [...new Map(hunted.map((row) => [row.id, row])).values()].filter(({ part }) => part === 'protocol');
const rank = ({ killed, medianSeeds }) => (killed ? medianSeeds : Number.MAX_SAFE_INTEGER);
const lines = rows
  .sort((left, right) => rank(right) - rank(left))
  .map(({ id, property, killed, status, medianSeeds, p95Seeds, maxSeeds }) => {
    const figures = killed ? [medianSeeds, p95Seeds, maxSeeds] : [status, '', ''];
    return `| \`${id}\` | \`${property}\` | ${figures.join(' | ')} |\n`;
  });
const [before, after] = readFileSync(PAGE, 'utf8').split(HEAD);
writeFileSync(PAGE, before + HEAD + lines.join('') + after.replace(/^(\|.*\n)*/, ''));
console.log(`${rows.filter(({ killed }) => killed).length} of ${rows.length} killed`);
