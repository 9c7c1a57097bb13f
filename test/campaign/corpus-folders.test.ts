import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { keepEntry, readCorpus } from '../../src/campaign/known-failures/corpus.ts';
import { corpusOf } from '../../src/commands/explore/corpus.ts';
import { userProject } from '../support/user-project.ts';

it('a corpus has the entries of its subfolders, and not the inputs of another fuzzer', async () => {
  const [own] = globSync(join(import.meta.dirname, '../../corpus/*.json')).sort();
  const name = `disk/${own.replace(/.*\//, '')}`;
  const project = userProject({ [`corpus/${name}`]: readFileSync(own, 'utf8'), 'corpus/parser/1.json': '[1, 2' });
  const kept = readCorpus(join(project, 'corpus'));
  expect(kept.map((each) => each.name)).toEqual([name]);
  expect(keepEntry(join(project, 'corpus'), kept[0].entry)).toEqual({ name, isNew: false });
  const { entries, omissions } = await corpusOf({ id: kept[0].entry.plan.system }, join(project, 'corpus'), undefined);
  expect(JSON.stringify([entries.map(({ path }) => path), omissions])).toContain(basename(name));
});
