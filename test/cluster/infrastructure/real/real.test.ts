import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { postgres, Rig, redis } from '../rig.ts';
import { differences, RECORDED } from './answers.ts';
import { randomStatements } from './random-sql.ts';

const fixture = (name: string): string => readFileSync(`test/fixtures/services/${name}`, 'utf8');

describe('as scripts/compare/real-services.mjs has recorded it from the real servers', () => {
  it('2,000 random statements are answered', () => {
    const answers = fixture('random-sql.jsonl')
      .trimEnd()
      .split('\n')
      .map((line): string => JSON.parse(line));
    expect(answers.filter((answer) => !/^(ERROR|$)/.test(answer)).length).toBeGreaterThan(1_500);
    expect(differences(randomStatements(RECORDED.seed, RECORDED.count), answers).slice(0, 3)).toEqual([]);
  });

  it.each([
    ['psql', postgres({ database: 'postgres', schema: '' })],
    ['redis-cli', redis()],
  ])('%s prints and exits', (name, server) => {
    expect(new Rig([server]).sh(fixture(`${name}.sh`))).toBe(fixture(`${name}.out`));
  });
});
