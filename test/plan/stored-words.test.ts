/** Users' accepted failures and corpus entries have these strings, so each must keep its meaning. */
import { expect, it } from 'vitest';
import { type Circumstance, readCircumstance, writeCircumstance } from '../../src/plan/circumstance.ts';
import { readSiteWords, type SiteWords, writeSiteWords } from '../../src/plan/site-words.ts';

it.each<[string, Circumstance]>([
  ['without a restart', { restart: 'none' }],
  ['across a restart', { restart: 'restart' }],
  ['across a power loss', { restart: 'power-loss' }],
  ['across a restart during add member', { restart: 'restart', action: { name: 'add member', when: 'during' } }],
  ['across a restart just after defrag', { restart: 'restart', action: { name: 'defrag', when: 'just after' } }],
])('the circumstance "%s"', (stored, record) => {
  expect([readCircumstance(stored), writeCircumstance(record)]).toEqual([record, stored]);
});

it('a line that a node has printed is no circumstance of a workload', () => {
  expect(readCircumstance('printing lost across a restart')).toBeUndefined();
});

it.each<[string, SiteWords]>([
  ['write of *.log', { call: 'write of *.log', functions: [] }],
  ['write of *.log in append < put', { call: 'write of *.log', functions: ['append', 'put'] }],
  ['rename of tmp, after the fsync of tmp', { call: 'rename of tmp', functions: [], after: 'fsync of tmp' }],
  [
    'fsync of in use in save, after the write of db',
    { call: 'fsync of in use', functions: ['save'], after: 'write of db' },
  ],
])('the site "%s"', (stored, record) => {
  expect([readSiteWords(stored), writeSiteWords(record)]).toEqual([record, stored]);
});
