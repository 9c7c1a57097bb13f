/** Secrets are masked on the way out, so only the files listed here may write, print or compress by themselves. */
import { at, type Finding, type Source, walk } from './source.ts';

const WRITERS =
  /^(writeUnmasked|writeFile(Sync)?|appendFile(Sync)?|createWriteStream|writev?Sync|copyFile(Sync)?|cp(Sync)?|(gzip|deflate(Raw)?|\w+Compress)(Sync)?|create(Gzip|Deflate))$/;
const WRITING_MODULES = /^node:(fs|zlib)|\/write-file\.ts$/;

/** By the reason, the beginnings of their paths below `src`. */
const ALLOWED: Readonly<Record<string, readonly string[]>> = {
  'the ways out, which mask': [
    'plan/input/write-file.ts',
    'plan/input/packed-json.ts',
    'plan/publishing/private.ts',
    'cli/terminal/output.ts',
  ],
  'they mask what they print or pack, and may run without a command': [
    'cli/main.ts',
    'commands/explore/exploration.ts',
    'campaign/reduce/bisect/',
    'campaign/storage/bundles/recording-file.ts',
    'campaign/storage/database/published-cells.ts',
    'campaign/storage/database/schema.ts',
  ],
  'plans and masked results, for workers': ['campaign/workers/bullmq/job.ts'],
  'plans and masked results, for the merge of a gate': ['commands/gate/records.ts'],
  'masked results, which are left out if they show a secret': ['campaign/storage/bundles/known-runs.ts'],
  'a pack takes no file with a secret': ['campaign/storage/pack/pack.ts'],
  'the numbers of system calls, for workers': ['campaign/settle/differing-call.ts'],
  'they print only our own words': [
    'campaign/workers/run-progress.ts',
    'plan/secrets/leaving.ts',
    'system/programs/tracer.ts',
  ],
  "the user's own files, and plans, which must work as they are": [
    'campaign/known-failures/accepted-file.ts',
    'campaign/known-failures/corpus.ts',
    'cli/bisect/bisect.ts',
    'cli/runbook/runbook.ts',
    'cli/shrink/shrink.ts',
    'commands/init/',
    'system/project/',
    'web/init/',
    'web/record/',
  ],
  'masked data under a checksum, and copies of what a shard has masked': [
    'commands/totals/shard-file.ts',
    'commands/fuzz/shard-bundles.ts',
  ],
  'the documented exports': ['cli/replay/export-files.ts', 'programs/linux/debugging/core-file.ts'],
  'the memory and disks of programs and servers': [
    'programs/linux/',
    'programs/servers/',
    'programs/toolchain/cached.ts',
    'web/databases/mysql-reader.ts',
    'system/programs/jvm/archive.ts',
  ],
  'caches of code and images, and counters of coverage': [
    'campaign/code-coverage/',
    'programs/containers/images/',
    'programs/node/',
    'scenarios/selection/prebuilt.ts',
  ],
  'the disks of real runs, their outcome for the command, and a reproduction, which masks its schedule': [
    'replicated/confirm/machine/',
    'replicated/confirm/play/main.ts',
    'replicated/confirm/folder/',
  ],
  'encrypted under a key that follows from their inputs': ['system/prepare/encrypted-cache.ts'],
  'our own example, as the input of a benchmark': ['cli/bench/waits-project.ts'],
  "a model's answers and errors, which only connection.ts reads": ['replicated/own/module.ts'],
  'programs that run on simulated hosts': ['commands/assembly/bench/buyer.ts', 'replicated/adapters/'],
};

export function outputFindings(source: Source): Finding[] {
  const allowed = Object.values(ALLOWED).flat();
  if (allowed.some((start) => source.path.startsWith(`src/${start}`))) return [];
  const findings: Finding[] = [];
  const refuse = (node: { start: number }, what: string): void =>
    void findings.push(
      at(source, node, 'output', `${what} masks no secret; use writeWhole, packedJson or CommandOutput`),
    );
  walk(source.program, (node) => {
    if (node.type === 'ImportDeclaration' && WRITING_MODULES.test(node.source.value))
      for (const each of node.specifiers) {
        const name = each.type === 'ImportSpecifier' && each.imported.type === 'Identifier' ? each.imported.name : '';
        if (name === '' || WRITERS.test(name)) refuse(each, name || node.source.value);
      }
    const text = node.type === 'CallExpression' ? source.text.slice(node.callee.start, node.callee.end) : '';
    if (/^(console\.\w+|process\.std(out|err)\.write)$/.test(text)) refuse(node, text);
  });
  return findings;
}
