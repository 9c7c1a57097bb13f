// Writes docs/findings/runbook-errors.md from the scenarios and their stored controls. It runs nothing, and needs no build.
//
//   node scripts/generate/findings.mjs
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { STANDINGS } from '../../src/plan/classified.ts';
import { ownScenarios } from '../../src/scenarios/selection/own-scenarios.ts';
import { storedClasses } from '../../src/scenarios/selection/stored-controls.ts';

/** The documents, at the commits that the models follow. */
const DOCUMENTS = {
  aitbc: "AITBC's [Incident Runbooks](https://github.com/oib/AITBC/blob/a4d4be4a1/docs/operator/incident-runbooks.md)",
  kimberlite:
    "Kimberlite's [Operational Runbook](https://github.com/kimberlitedb/kimberlite/blob/221c1b3/docs/operating/runbook.md) and its\n" +
    '[Troubleshooting guide](https://github.com/kimberlitedb/kimberlite/blob/221c1b3/docs/operating/troubleshooting.md)',
  offload:
    "the offload pipeline's [runbooks](https://github.com/rjdscott/k2-market-data-platform/tree/d132fe9/docs/operations/runbooks)",
  raftkv: "RaftKV's [Operations Runbook](https://github.com/RashikAnsar/RaftKV/blob/44cdac2/docs/OPERATIONS.md)",
};

const line = (cells) => `| ${cells.join(' | ')} |`;
const table = (head, rows) => [line(head), `|${'---|'.repeat(head.length)}`, ...rows.map(line)].join('\n');
const escaped = (text) => text.replaceAll(/[*<]/g, '\\$&');
const block = (text) => `\`\`\`text\n${text}\n\`\`\``;

function judgedVariants() {
  const [source, stored] = [ownScenarios(), storedClasses()];
  return source.list().flatMap(({ id, system, file, literal }) => {
    if (literal === undefined || file !== undefined) return [];
    const found = stored((seed) => source.plan(id, 'literal', seed), literal.grounds);
    if (found?.standing === undefined)
      throw new Error(`${id} has no stored standing: run scripts/generate/controls.mjs first`);
    return [{ id, system, ...literal, ...found }];
  });
}

function entry({ id, instruction, seed, class: name, grounds: { happens, correction, cites } }) {
  return `### ${instruction}

${escaped(happens)} The class is *${name}*.

\`\`\`sh
npx firedrill run ${id} --variant literal --seed ${seed}
\`\`\`

The corrected step:

${block(correction)}

${cites.map((source) => `- Source: ${escaped(source)}`).join('\n')}`;
}

export function findingsPage() {
  const variants = judgedVariants();
  const systems = [...Map.groupBy(variants, ({ system }) => system)].sort(([one], [other]) => (one < other ? -1 : 1));
  const counts = [...systems, ['all', variants]].map(([system, own]) => [
    system,
    own.length,
    ...STANDINGS.map((name) => own.filter(({ standing }) => standing === name).length),
  ]);
  const sections = systems.map(([system, own]) => {
    const findings = own.filter(({ standing }) => standing === 'finding');
    const head = `${findings.length === 0 ? 'There is no finding about' : 'These are about'} ${DOCUMENTS[system]}.`;
    return [`## ${system}`, head, ...findings.map(entry)].join('\n\n');
  });
  return `# Runbook errors

This page is for the authors of the runbooks. Each entry names a section that fails when it is followed as written, in the
situation that it was written for. The entry's command prints the steps with their output. The runs are on firedrill's models, and not
on the shipped software.

A scenario that follows a runbook as written (a literal variant) is a finding only if it meets [four conditions](../guides/verdicts.md#the-standing).
The others rest on an assumption (\`what-if\`) or on a mistake of the simulated operator, and \`npx firedrill explain ID\` gives the reason.
The symptoms, assumptions and sources that the scenarios state are [model-labelled](../reference/figures.md).

${table(['system', 'literal variants', ...STANDINGS], counts)}

\`node scripts/generate/findings.mjs\` writes this page from the stored results, which CI measures again.

${sections.join('\n\n')}
`;
}

if (process.argv[1] === fileURLToPath(import.meta.url))
  writeFileSync('docs/findings/runbook-errors.md', findingsPage());
