import { expect, it } from 'vitest';
import { type PolicyNames, policyWarnings, readPolicy } from '../../src/commands/gate/policy/read-policy.ts';
import { kindOfText } from '../../src/plan/input/file-kind.ts';

const NAMES: PolicyNames = {
  systems: ['log'],
  written: [{ id: 'one', system: 'log', variants: ['safe'] }],
  scenarios: ['one'],
  marks: [],
  mutants: [],
  severities: [],
};
const file = (keys: string) => `version: 1\nname: a\n${keys}\n`;
const read = (keys: string) => readPolicy(file(keys), 'gate.yaml', NAMES);

it.each([
  ['scenarios: [one]', 'rehearsals: {scenarios: [one]}'],
  ['scenarios: {scenarios: [one]}', 'rehearsals: {scenarios: [one]}'],
  ['scenarios: {names: [one], seeds: 3}', 'rehearsals: {scenarios: [one], seeds: 3}'],
  ['random: {runs: 4}\nbaseline: {}', 'drawn: {runs: 4}\naccepted: {}'],
  ['random: {runs: 4, strategies: [portfolio, rounds]}', 'drawn: {runs: 4, strategies: [guided, returns]}'],
])('%j means what it did under the former names', (present, former) => {
  expect(read(present)).toStrictEqual(read(former));
  expect(kindOfText(present)).toBe('policy');
});

it.each([
  ['random: {runs: 4}\ndrawn: {runs: 4}', '4:1: drawn: is the former name of random, and the file has both'],
  ['rehearsals: {systems: [log]}\nscenarios: [one]', '3:1: rehearsals: is the former name of scenarios'],
  ['scenarios: [one]\naccepted: {}\nbaseline: {}', '4:1: accepted: is the former name of baseline'],
  ['scenarios: {names: [one], scenarios: [one]}', '3:27: scenarios.scenarios: is the former name of names'],
  ['scenarios: {names: [one, two]}', '3:26: scenarios.names[1]: there is no scenario two'],
  ['rehearsals: {scenarios: [two]}', '3:26: scenarios.names[0]: there is no scenario two'],
  ['scenarios: []', '3:12: scenarios.names: is below 1'],
  ['random: {runs: 1, system: lag}', '3:27: random.system: there is no system lag'],
  ['xxxxxxxx: 1', 'use one of allow, baseline, bounds'],
])('%j is an error at its place in the file', (keys, message) => {
  expect(() => read(keys)).toThrow(message);
});

it.each(['random', 'drawn'])('lint warns of %s.time', (key) => {
  expect(policyWarnings(file(`${key}: {time: 5m}`), 'gate.yaml')).toMatchObject([{ line: 3, path: 'random.time' }]);
});
