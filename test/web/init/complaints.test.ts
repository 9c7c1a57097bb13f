import { expect, it } from 'vitest';
import { complaintsIn, errorsAmong } from '../../../src/web/init/complaints.ts';
import { valuesByComplaint } from '../../../src/web/init/values.ts';

it.each([
  [
    'class-validator',
    { message: ['size must be a number conforming to the specified constraints'], error: 'Bad Request' },
    1,
  ],
  [
    'its plain list',
    [{ target: { name: 'a' }, property: 'size', constraints: { isInt: 'size must be an integer' } }],
    1,
  ],
  ['RealWorld', { errors: { body: ['size must be a number'] } }, 1],
  ['Joi', { message: '"size" must be one of [small, large]' }, 'small'],
  ['Ajv', { message: 'body/size must be boolean', code: 'FST_ERR_VALIDATION' }, true],
  ['zod', { issues: [{ code: 'invalid_value', values: ['s', 'm'], path: ['body', 'size'] }] }, 's'],
  [
    'express-validator',
    { errors: [{ type: 'field', value: 'x', msg: 'must be at least 4 characters', path: 'size' }] },
    'xxxx',
  ],
  ['a map of fields', { errors: { size: ['must be a valid date'] } }, '2030-01-01T00:00:00.000Z'],
])('reads an error of %s', (_, answer, value) => {
  const complaints = complaintsIn(JSON.stringify(answer), [], { name: 'a', size: 'x' }, (text) => text);
  expect(complaints.map(({ path }) => path)).toEqual([['size']]);
  expect(valuesByComplaint(complaints[0]!.text, 'x', 1)[0]).toBe(value);
});

it('finds the field from its value or its column in an error of PostgreSQL', () => {
  const pathsFor = (error) =>
    complaintsIn('', [error], { note: { dueAt: 'soon' } }, (text) => text).map(({ path }) => path);
  expect(pathsFor('invalid input syntax for type date: "soon"')).toEqual([['note', 'dueAt']]);
  expect(pathsFor('null value in column "title" violates not-null constraint')).toEqual([['note', 'title']]);
});

it('takes no path from an answer that leads to a prototype', () => {
  expect(complaintsIn('{"errors":[{"path":["__proto__","x"]}]}', [], {}, (text) => text)).toEqual([]);
});

it('reads only the messages of a structured log', () => {
  const err = { type: 'TypeError', message: 'title is required' };
  const printed = ['ready', JSON.stringify({ level: 50, hostname: 'api', reqId: 'req-1', err, msg: err.message })];
  expect(complaintsIn(errorsAmong(printed), [], {}, (text) => text).map(({ path }) => path)).toEqual([['title']]);
  expect(errorsAmong(['ready', 'Error: no title'])).toBe('Error: no title');
});
