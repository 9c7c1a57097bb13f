import type { Import } from './imports.ts';
import { FOLDERS, LAYERS, PROTOCOLS, SYSTEM_FOLDERS } from './layer-table.ts';
import type { Finding } from './source.ts';

const SEE = 'see test/tidy/layer-table.ts';

/** The layers of users' systems that may meet files and processes. */
const USERS_SYSTEMS = /^src\/(system|runbooks(?!\/oncall\/)|replicated|web|commands\/(assembly|explore|init))\//;

/** Observation types that checkers may also import as values (their constants and guards). */
const OBSERVATIONS = /^src\/cluster\/[^/]+\/observe\.ts$/;

/** Which layers, or which of their files, may import a package. A package that is not listed is refused. */
const PACKAGES: readonly { readonly name: RegExp; readonly from: readonly RegExp[] }[] = [
  // Files, processes and the environment are met at the edge; scenarios reads its files.
  {
    name: /^node:/,
    from: [
      /^src\/(cli|commands\/(totals|investigate|runner|report|fuzz|gate)|programs|campaign)\//,
      USERS_SYSTEMS,
      /^src\/report\/(tui\/|recording\/saved-odds)/,
      /^src\/scenarios\/(selection\/|runbook\/(published-steps|stand-ins))/,
      /^src\/scenarios\/format\/(load|files)/,
      /^src\/plan\/input\/(text|write-file|packed-json)/,
      /^src\/plan\/(cache-folder|publishing\/(file-names|own-words|private|text|words))/,
    ],
  },
  // Checksums and gzip are pure functions of their bytes.
  { name: /^node:(crypto|zlib)$/, from: [/^src\/platform\/shell\/programs\/(digests|archives\/gzip)/] },
  {
    name: /^(fast-xml-parser|ini|pako|papaparse|smol-toml|yaml)$/,
    from: [/^src\/platform\/shell\/programs\/libraries/],
  },
  { name: /^smol-toml$/, from: [/^src\/commands\/init\/own-tests/] },
  { name: /^node:module$/, from: [/^src\/platform\/shell\/programs\/libraries/] },
  { name: /^node:(module|url)$/, from: [/^src\/cluster\/registry\/registry/] },
  // Nothing else can interrupt a regular expression.
  { name: /^node:vm$/, from: [/^src\/plan\/pattern/] },
  { name: /^libpg-query$/, from: [/^src\/cluster\/infrastructure\//] },
  { name: /^node:(fs|module)$/, from: [/^src\/cluster\/infrastructure\/sql\/grammar/] },
  { name: /^yaml$/, from: [/^src\/platform\/host\/yaml-documents/] },
  { name: /^jmespath$/, from: [/^src\/platform\/host\//] },
  { name: /^(esbuild)$/, from: [/^src\/(programs\/node\/|replicated\/confirm\/folder\/write)/] },
  {
    name: /^(acorn|bcryptjs|cjs-module-lexer|@noble\/hashes|oxc-(resolver|transform))$/,
    from: [/^src\/programs\/node\/loading\//],
  },
  { name: /^acorn$/, from: [/^src\/campaign\/code-coverage\//] },
  { name: /^(dayjs(\/plugin\/utc\.js)?|jsonpath-plus)$/, from: [/^src\/web\/races\/journeys\//] },
  { name: /^tar$/, from: [/^src\/programs\/containers\/images\/tar-file/] },
  { name: /^(yaml|zod)$/, from: [/^src\/programs\/containers\//] },
  { name: /^iced-x86$/, from: [/^src\/programs\/linux\//] },
  { name: /^dotenv$/, from: [/^src\/system\/definition\/dotenv/] },
  { name: /^@secretlint\//, from: [/^src\/web\/record\//] },
  { name: /^letterparser$/, from: [/^src\/programs\/servers\/smtp\//] },
  { name: /^(acorn|bcryptjs|diff|esbuild|ioredis)$/, from: [/^src\/web\/record\//] },
  { name: /^openapi-sampler$/, from: [/^src\/web\/init\//] },
  { name: /^seedrandom$/, from: [/^src\/sim\//] },
  { name: /^fast-check$/, from: [/^src\/(faults|campaign(?!\/storage\/database\/))\//] },
  {
    name: /^zod$/,
    from: [
      /^src\/(plan|scenarios(?!\/operator\/)|platform\/alerts|campaign(?!\/storage\/database\/)|commands\/gate\/policy|programs\/(servers|supervisor))\//,
      USERS_SYSTEMS,
    ],
  },
  { name: /^markdown-it$/, from: [/^src\/plan\/input\//] },
  { name: /^jsonc-parser$/, from: [/^src\/(plan\/input|programs\/node)\//] },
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
  { name: /^(string-width|wrap-ansi|fast-xml-builder)$/, from: [/^src\/report\//] },
  { name: /^(ci-info|fastest-levenshtein|@exodus\/bytes(\/.*)?)$/, from: [/^src\/plan\//] },
  { name: /^fflate$/, from: [/^src\/campaign\/storage\/pack\/zip/] },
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

const heightOf = (layer: string): number => FOLDERS.indexOf(layer.split('/')[0]!);

function judgeOwn({ from, target, kind }: Import): string | undefined {
  const fromLayer = layerOf(from);
  if (fromLayer === undefined) return `${from} stands in no layer; ${SEE}`;
  const layer = target.startsWith('src/') ? layerOf(target) : undefined;
  if (layer === undefined) return `${fromLayer} may not import ${target}; ${SEE}`;
  if (heightOf(layer) > heightOf(fromLayer)) return `${fromLayer} may not import ${layer}, which is above it; ${SEE}`;
  if (layer === 'cli' && fromLayer === 'cli') return judgeInCli(from, target);
  if (layer === fromLayer) return layer === 'system' ? judgeInSystem(from, target) : undefined;
  if (fromLayer === 'cluster/<protocol>/properties' && OBSERVATIONS.test(target)) return undefined;
  const row = rows.get(rowOf(fromLayer));
  if (row?.values.includes(rowOf(layer))) return undefined;
  if (row?.types.includes(rowOf(layer))) {
    return kind === 'type' ? undefined : `${fromLayer} may import only types of ${layer}; ${SEE}`;
  }
  return `${fromLayer} may not import ${layer}; ${SEE}`;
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
  if (unknown !== undefined) return `system/${unknown} is not listed in test/tidy/layer-table.ts`;
  if (SYSTEM_FOLDERS.indexOf(imported) <= SYSTEM_FOLDERS.indexOf(importing)) return undefined;
  return `system/${importing} may not import system/${imported}; ${SEE}`;
}

function judgePackage({ from, target }: Import): string | undefined {
  const rules = PACKAGES.filter(({ name }) => name.test(target));
  if (rules.length === 0) return `${target} is not listed in test/tidy/layers.ts: say there which layers may import it`;
  if (rules.some((rule) => rule.from.some((pattern) => pattern.test(from)))) return undefined;
  return `${layerOf(from) ?? from} may not import ${target}; see test/tidy/layers.ts`;
}
