import type { Import } from './imports.ts';
import type { Finding } from './source.ts';

/**
 * The layer table of ARCHITECTURE.md as data: a layer imports itself and what stands in its row. A row for
 * `cluster/<system>` stands for each folder under src/cluster that has no row of its own; two systems never import each
 * other. `types` may be imported with `import type` only.
 */
interface Row {
  readonly layer: string;
  readonly values: readonly string[];
  readonly types?: readonly string[];
}

const PROTOCOLS = [
  'cluster/host',
  'cluster/storage',
  'cluster/vsr',
  'cluster/raft',
  'cluster/services',
  'cluster',
] as const;
const CLUSTER = [...PROTOCOLS, 'cluster/<system>'] as const;
const ABOVE_SCENARIOS = [
  'sim',
  'plan',
  'shell',
  ...CLUSTER,
  'faults',
  'histories',
  'cluster/<protocol>/properties',
  'input',
  'alerts',
] as const;

export const LAYERS: readonly Row[] = [
  { layer: 'sim', values: [] },
  { layer: 'plan', values: [], types: ['sim'] },
  // Bash and the tools of a Debian in virtual time: it knows no system and no scenario.
  { layer: 'shell', values: ['sim'] },
  { layer: 'cluster/host', values: ['sim'] },
  { layer: 'cluster/storage', values: ['sim'] },
  { layer: 'cluster/vsr', values: ['sim', 'cluster/host', 'cluster/storage'] },
  { layer: 'cluster/raft', values: ['sim', 'cluster/host', 'cluster/storage'] },
  { layer: 'cluster/services', values: ['sim'] },
  // Files directly under src/cluster: the contract that every system implements.
  { layer: 'cluster', values: ['sim', 'cluster/host', 'cluster/storage'] },
  {
    layer: 'cluster/<system>',
    values: ['sim', 'plan', ...PROTOCOLS, 'faults', 'histories', 'cluster/<protocol>/properties', 'engine'],
  },
  { layer: 'faults', values: ['sim', 'plan'] },
  // What clients were answered, and whether an order explains it: the judge of recorded files and of runs alike.
  { layer: 'histories', values: [] },
  { layer: 'cluster/<protocol>/properties', values: ['sim', 'plan', 'histories'], types: [...PROTOCOLS, 'engine'] },
  // Files of people: their text, YAML and JSON with places, and how a mistake is told.
  { layer: 'input', values: ['plan'] },
  { layer: 'alerts', values: ['sim', 'plan', 'input'] },
  { layer: 'engine', values: ['sim', 'plan', 'faults'], types: ['cluster/host'] },
  // Steps of a runbook in shells on the hosts of any system.
  { layer: 'operator', values: ['sim', 'plan', 'shell', 'cluster/host'], types: ['engine'] },
  { layer: 'systems', values: ['cluster/<system>'], types: ['engine'] },
  { layer: 'scenarios', values: [...ABOVE_SCENARIOS, 'engine', 'operator', 'systems'] },
  { layer: 'store', values: ['plan'] },
  { layer: 'report', values: ['plan', 'engine', 'systems'] },
  // Browser code: scripts/build.mjs bundles it, nothing in node imports it.
  { layer: 'page', values: [], types: ['report'] },
  {
    layer: 'selfcheck',
    values: ['sim', 'plan', ...CLUSTER, 'faults', 'histories', 'cluster/<protocol>/properties', 'engine', 'scenarios'],
  },
  { layer: 'campaign', values: ['sim', 'plan', 'input', 'faults', 'systems', 'scenarios', 'store'] },
  { layer: 'tui', values: ['plan', 'report'], types: ['engine'] },
  {
    layer: 'cli',
    values: [
      ...ABOVE_SCENARIOS,
      'engine',
      'operator',
      'systems',
      'scenarios',
      'store',
      'report',
      'selfcheck',
      'campaign',
      'tui',
    ],
  },
];

/** Observation types that checkers may also import as values (their constants and guards). */
const OBSERVATIONS = /^src\/cluster\/[^/]+\/observe\.ts$/;

/** Which layers, or which of their files, may import a package. A package that is not listed is refused. */
export const PACKAGES: readonly { readonly name: RegExp; readonly from: readonly RegExp[] }[] = [
  // Files, processes and the environment are met at the edge; scenarios reads its files.
  {
    name: /^node:/,
    from: [/^src\/(cli|campaign|store|tui)\//, /^src\/scenarios\/format\/(load|files)/, /^src\/input\/text/],
  },
  // Checksums and gzip are pure functions of their bytes.
  { name: /^node:(crypto|zlib)$/, from: [/^src\/shell\/programs\/(digests|gzip)/] },
  { name: /^seedrandom$/, from: [/^src\/sim\//] },
  { name: /^@noble\/hashes$/, from: [/^src\/(sim|cluster\/storage)\//] },
  { name: /^fast-check$/, from: [/^src\/(faults|campaign)\//] },
  { name: /^zod$/, from: [/^src\/(plan|input|scenarios|alerts|campaign)\//] },
  { name: /^jsonc-parser$/, from: [/^src\/input\//] },
  { name: /^yaml$/, from: [/^src\/(input|scenarios|alerts|campaign)\//] },
  { name: /^re2js$/, from: [/^src\/(plan|scenarios|alerts)\//] },
  { name: /^(ink|react)$/, from: [/^src\/(tui|cli)\//] },
  { name: /^(preact|@observablehq\/plot)$/, from: [/^src\/page\//] },
  { name: /^cli-table3$/, from: [/^src\/(report|cli)\//] },
  { name: /^yargs$/, from: [/^src\/cli\//] },
  { name: /^better-sqlite3$/, from: [/^src\/store\//] },
  { name: /^(bullmq|ioredis)$/, from: [/^src\/campaign\//] },
];

const rows = new Map(LAYERS.map((row) => [row.layer, row]));

/** The layer of a file under src (`cluster/kimberlite` for that system); undefined for an unknown folder. */
export function layerOf(path: string): string | undefined {
  const [, first, second, third] = path.split('/');
  if (first !== 'cluster') return second !== undefined && rows.has(first ?? '') ? first : undefined;
  if (second === undefined) return undefined;
  if (third === 'properties' && rows.has(`cluster/${second}`)) return 'cluster/<protocol>/properties';
  return third === undefined ? 'cluster' : `cluster/${second}`;
}

/** The row that speaks for a layer: systems share one. */
export function rowOf(layer: string): string {
  return rows.has(layer) ? layer : 'cluster/<system>';
}

/** Imports that the table does not allow, each with the sentence that says so. */
export function layerFindings(imports: readonly Import[]): Finding[] {
  const findings: Finding[] = [];
  for (const each of imports) {
    const message = each.own ? judgeOwn(each) : judgePackage(each);
    if (message !== undefined) findings.push({ path: each.from, line: each.line, rule: 'layer', message });
  }
  return findings;
}

function judgeOwn({ from, target, kind }: Import): string | undefined {
  const fromLayer = layerOf(from);
  if (fromLayer === undefined) return `${from} stands in no layer; see ARCHITECTURE.md and test/tidy/layers.ts`;
  const layer = target.startsWith('src/') ? layerOf(target) : undefined;
  if (layer === undefined) return `${fromLayer} may not import ${target}; see ARCHITECTURE.md`;
  if (layer === fromLayer) return undefined;
  if (fromLayer === 'cluster/<protocol>/properties' && OBSERVATIONS.test(target)) return undefined;
  const row = rows.get(rowOf(fromLayer));
  if (row?.values.includes(rowOf(layer))) return undefined;
  if (row?.types?.includes(rowOf(layer))) {
    return kind === 'type' ? undefined : `${fromLayer} may import only types of ${layer}; see ARCHITECTURE.md`;
  }
  return `${fromLayer} may not import ${layer}; see ARCHITECTURE.md`;
}

function judgePackage({ from, target }: Import): string | undefined {
  const rules = PACKAGES.filter(({ name }) => name.test(target));
  if (rules.length === 0) return `${target} is not listed in test/tidy/layers.ts: say there which layers may import it`;
  if (rules.some((rule) => rule.from.some((pattern) => pattern.test(from)))) return undefined;
  return `${layerOf(from) ?? from} may not import ${target}; see ARCHITECTURE.md`;
}
