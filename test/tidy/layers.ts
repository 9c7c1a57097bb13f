import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Import } from './imports.ts';
import { type Finding, ROOT } from './source.ts';

/** A layer imports itself and what stands in its row; `types` with `import type` only. */
interface Row {
  readonly layer: string;
  readonly values: readonly string[];
  readonly types: readonly string[];
}

const PAGE = readFileSync(join(ROOT, 'ARCHITECTURE.md'), 'utf8');

const namesIn = (text = ''): string[] => [...text.matchAll(/`([^`]+)`/g)].map(([, name]) => name ?? '');

/** Folders that share the row `cluster/<protocol>`. Those that share a row never import each other. */
const PROTOCOLS = namesIn(/`<protocol>` is ([^.]*)\./.exec(PAGE)?.[1]).map((name) => `cluster/${name}`);

/** The layer table of ARCHITECTURE.md. */
export const LAYERS: Row[] = [];
for (const [, layer = '', text = '', types] of PAGE.matchAll(/^\| `([^`|]+)` \|[^|\n]*\|([^|\n]*)\|([^|\n]*)\|$/gm)) {
  const named = namesIn(text);
  const inherited = LAYERS.flatMap((row) => (text.includes(`\`${row.layer}\` and its imports`) ? row.values : []));
  const others = LAYERS.flatMap((row) => (named.includes(row.layer) ? [] : [row.layer]));
  LAYERS.push({ layer, values: text.includes('all above') ? others : [...named, ...inherited], types: namesIn(types) });
}

/** The folders of src/system as ARCHITECTURE.md numbers them. Each may import only those before it. */
const SYSTEM_FOLDERS = [...PAGE.matchAll(/^\| \d+ \| `system\/(\w+)` \|/gm)].map(([, folder]) => folder);

/** The layers of users' systems that may meet files and processes. */
const USERS_SYSTEMS = /^src\/(system|runbooks(?!\/oncall\/)|replicated|races|assembly|explore|setup)\//;

/** Observation types that checkers may also import as values (their constants and guards). */
const OBSERVATIONS = /^src\/cluster\/[^/]+\/observe\.ts$/;

/** Which layers, or which of their files, may import a package. A package that is not listed is refused. */
const PACKAGES: readonly { readonly name: RegExp; readonly from: readonly RegExp[] }[] = [
  // Files, processes and the environment are met at the edge; scenarios reads its files.
  {
    name: /^node:/,
    from: [
      /^src\/(cli|records|runner|fuzz|gate|containers|kernel|linux|node|supervisor|toolchain|servers|campaign)\//,
      USERS_SYSTEMS,
      /^src\/report\/(tui\/|assemble\/|recording\/saved-odds)/,
      /^src\/scenarios\/(selection\/|runbook\/(published-steps|stand-ins))/,
      /^src\/scenarios\/format\/(load|files)/,
      /^src\/plan\/input\/(text|write-file|packed-json)/,
    ],
  },
  // Checksums and gzip are pure functions of their bytes.
  { name: /^node:(crypto|zlib)$/, from: [/^src\/platform\/shell\/programs\/(digests|archives\/gzip)/] },
  {
    name: /^(fast-xml-parser|ini|pako|papaparse|smol-toml|yaml)$/,
    from: [/^src\/platform\/shell\/programs\/libraries/],
  },
  { name: /^node:module$/, from: [/^src\/platform\/shell\/programs\/libraries/] },
  {
    name: /^(node:module|dotenv|fast-xml-parser|ini|jsonc-parser|smol-toml|yaml)$/,
    from: [/^src\/plan\/secrets\/parsed-settings/],
  },
  { name: /^node:(module|url)$/, from: [/^src\/cluster\/registry\/registry/] },
  // Nothing else can interrupt a regular expression.
  { name: /^node:vm$/, from: [/^src\/plan\/pattern/] },
  { name: /^libpg-query$/, from: [/^src\/cluster\/infrastructure\//] },
  { name: /^node:(fs|module)$/, from: [/^src\/cluster\/infrastructure\/sql\/grammar/] },
  { name: /^yaml$/, from: [/^src\/platform\/host\/yaml-documents/] },
  { name: /^jmespath$/, from: [/^src\/platform\/host\//] },
  { name: /^(esbuild)$/, from: [/^src\/node\//] },
  {
    name: /^(acorn|bcryptjs|cjs-module-lexer|@noble\/hashes|oxc-(resolver|transform))$/,
    from: [/^src\/node\/loading\//],
  },
  { name: /^es-module-lexer$/, from: [/^src\/campaign\/loading\//] },
  { name: /^acorn$/, from: [/^src\/campaign\/code-coverage\//] },
  { name: /^(dayjs(\/plugin\/utc\.js)?|jsonpath-plus)$/, from: [/^src\/races\/journeys\//] },
  { name: /^tar(\/.*)?$/, from: [/^src\/containers\/images\/tar-file/] },
  { name: /^(yaml|zod)$/, from: [/^src\/containers\//] },
  { name: /^iced-x86$/, from: [/^src\/linux\//] },
  { name: /^dotenv$/, from: [/^src\/system\/definition\/dotenv/] },
  { name: /^@secretlint\//, from: [/^src\/setup\/record\//] },
  { name: /^letterparser$/, from: [/^src\/servers\/smtp\//] },
  { name: /^(acorn|bcryptjs|diff|esbuild|ioredis)$/, from: [/^src\/setup\/record\//] },
  { name: /^openapi-sampler$/, from: [/^src\/setup\/init\//] },
  { name: /^seedrandom$/, from: [/^src\/sim\//] },
  { name: /^fast-check$/, from: [/^src\/(faults|campaign(?!\/storage\/database\/))\//] },
  {
    name: /^zod$/,
    from: [
      /^src\/(plan|scenarios(?!\/operator\/)|platform\/alerts|campaign(?!\/storage\/database\/)|gate\/policy|servers|supervisor)\//,
      USERS_SYSTEMS,
    ],
  },
  { name: /^markdown-it$/, from: [/^src\/plan\/input\//] },
  { name: /^jsonc-parser$/, from: [/^src\/(plan\/input|node)\//] },
  {
    name: /^yaml$/,
    from: [
      /^src\/(plan\/input|scenarios(?!\/operator\/)|platform\/alerts|campaign(?!\/storage\/database\/))\//,
      /^src\/cluster\/raftkv\//,
    ],
  },
  { name: /^re2js$/, from: [/^src\/(plan(?!\/input\/)|scenarios(?!\/operator\/)|platform\/alerts)\//] },
  { name: /^(ink|react)$/, from: [/^src\/(report\/tui|cli)\//] },
  { name: /^(preact|@observablehq\/plot)$/, from: [/^src\/report\/page\//] },
  { name: /^cli-table3$/, from: [/^src\/(report\/[^/]+$|cli\/)/] },
  { name: /^yargs$/, from: [/^src\/cli\//] },
  { name: /^better-sqlite3$/, from: [/^src\/campaign\/storage\/database\//] },
  { name: /^(bullmq|ioredis)$/, from: [/^src\/campaign\/workers\/bullmq\//] },
];

const rows = new Map(LAYERS.map((row) => [row.layer, row]));

/** The layer of a file under src (`cluster/kimberlite` for that system); undefined for an unknown folder. */
export function layerOf(path: string): string | undefined {
  const [, first, second, third] = path.split('/');
  if (rows.has(`${first}/${second}/${third}`)) return `${first}/${second}/${third}`;
  if (third !== undefined && rows.has(`${first}/${second}`)) return `${first}/${second}`;
  if (first !== 'cluster') return second !== undefined && rows.has(first ?? '') ? first : undefined;
  if (third === undefined) return undefined;
  if (third === 'properties' && PROTOCOLS.includes(`cluster/${second}`)) return 'cluster/<protocol>/properties';
  return `cluster/${second}`;
}

/** The row that speaks for a layer: protocols share one, and so do systems. */
function rowOf(layer: string): string {
  if (PROTOCOLS.includes(layer)) return 'cluster/<protocol>';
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
  if (layer === 'cli' && fromLayer === 'cli') return judgeInCli(from, target);
  if (layer === fromLayer) return layer === 'system' ? judgeInSystem(from, target) : undefined;
  if (fromLayer === 'cluster/<protocol>/properties' && OBSERVATIONS.test(target)) return undefined;
  const row = rows.get(rowOf(fromLayer));
  if (row?.values.includes(rowOf(layer))) return undefined;
  if (row?.types?.includes(rowOf(layer))) {
    return kind === 'type' ? undefined : `${fromLayer} may import only types of ${layer}; see ARCHITECTURE.md`;
  }
  return `${fromLayer} may not import ${layer}; see ARCHITECTURE.md`;
}

/** Every folder of src/cli but `terminal` is that of a command. */
const commandOf = (path: string): string | undefined => /^src\/cli\/(?!terminal\/)([^/]+)\//.exec(path)?.[1];

function judgeInCli(from: string, target: string): string | undefined {
  const [importing, imported] = [commandOf(from), commandOf(target)];
  if (importing === undefined || imported === undefined || importing === imported) return undefined;
  return `the command ${importing} may not import the command ${imported}; move what they share to a lower layer`;
}

/** The two files at the top of src/system hold public types and functions, and count as a part of the definition. */
const systemFolderOf = (path: string): string => /^src\/system\/([^/]+)\//.exec(path)?.[1] ?? 'definition';

function judgeInSystem(from: string, target: string): string | undefined {
  const importing = systemFolderOf(from);
  const imported = systemFolderOf(target);
  const unknown = [importing, imported].find((folder) => !SYSTEM_FOLDERS.includes(folder));
  if (unknown !== undefined) return `system/${unknown} is not listed in ARCHITECTURE.md`;
  if (SYSTEM_FOLDERS.indexOf(imported) <= SYSTEM_FOLDERS.indexOf(importing)) return undefined;
  return `system/${importing} may not import system/${imported}; see ARCHITECTURE.md`;
}

function judgePackage({ from, target }: Import): string | undefined {
  const rules = PACKAGES.filter(({ name }) => name.test(target));
  if (rules.length === 0) return `${target} is not listed in test/tidy/layers.ts: say there which layers may import it`;
  if (rules.some((rule) => rule.from.some((pattern) => pattern.test(from)))) return undefined;
  return `${layerOf(from) ?? from} may not import ${target}; see ARCHITECTURE.md`;
}
